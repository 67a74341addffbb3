package xinqiao.client;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Sends requests over HTTPS, and retries those for which that is safe. */
final class Transport {
    private final List<String> hosts;
    private final AtomicInteger active = new AtomicInteger();
    private final Map<String, String> headers;
    private final BiConsumer<Request, HttpURLConnection> signing;
    private final SSLSocketFactory sockets;
    private final int connectMillis;
    private final int readMillis;
    private final long retryMillis;

    Transport(XinqiaoClient.Builder settings) {
        hosts = new ArrayList<>(settings.hosts);
        headers = new HashMap<>(settings.headers);
        signing = settings.signing;
        sockets = settings.sockets == null ? HttpsURLConnection.getDefaultSSLSocketFactory() : settings.sockets;
        connectMillis = Math.toIntExact(settings.connectTimeout.toMillis());
        readMillis = Math.toIntExact(settings.readTimeout.toMillis());
        retryMillis = settings.retryFor.toMillis();
    }

    byte[] send(Request request) {
        long start = System.nanoTime();
        boolean inDoubt = false;
        for (long backoff = 200; ; backoff = Math.min(2 * backoff, 5000)) {
            int host = active.get();
            try {
                return attempt(hosts.get(host), request, true);
            } catch (XinqiaoException e) {
                boolean undetermined = e instanceof UndeterminedException;
                boolean outage = e instanceof UnavailableException;
                inDoubt |= undetermined;
                if (outage && (e.getCode() == null ? e.getStatus() != 202 : e.getCode().equals("XQ-NODE-STANDBY"))) {
                    active.compareAndSet(host, (host + 1) % hosts.size());
                }
                long delay = Math.max(backoff, e.response == null ? 0 : e.response.retryAfterMillis)
                        + ThreadLocalRandom.current().nextLong(backoff / 2);
                boolean inTime = (System.nanoTime() - start) / 1_000_000 + delay <= retryMillis;
                if (outage && (request.repeatable || !inDoubt) && inTime && pause(delay)) {
                    continue;
                }
                // An attempt that did not get through says nothing about an earlier one that did.
                boolean blocked = outage || e.getCode() == null || e instanceof AuthenticationException;
                XinqiaoException failure = inDoubt && blocked && !undetermined
                        ? new UndeterminedException(e.getMessage(), e.response, e) : e;
                failure.idempotencyKey = request.key;
                throw failure;
            }
        }
    }

    private static boolean pause(long millis) {
        try {
            Thread.sleep(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Unless a write is streamed, the JDK silently resends it. If it is, the JDK discards the body of a 401. */
    private byte[] attempt(String host, Request request, boolean streamed) {
        HttpsURLConnection connection = null;
        boolean written = false;
        try {
            connection = (HttpsURLConnection) URI.create(host + request.path).toURL().openConnection(Proxy.NO_PROXY);
            configure(connection, request);
            if (request.writes) {
                if (streamed) {
                    connection.setFixedLengthStreamingMode(request.body.length);
                }
                connection.connect();
                written = true;
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(request.body);
                }
            }
            Response response = new Response(connection);
            if (response.status / 100 == 2 && (response.status != 202 || request.headers.containsKey("prefer"))) {
                return response.body;
            } else if (response.status == 401 && written && streamed && request.repeatable) {
                return attempt(host, request, false);
            }
            throw response.failure(written);
        } catch (IOException e) {
            if (connection != null) {
                connection.disconnect();
            }
            String message = host + ": " + e;
            if (e.getCause() instanceof CertificateException) {
                throw new VerificationException(message + "; check the address and the CA", e);
            }
            throw written ? new UndeterminedException(message, null, e) : new UnavailableException(message, null, e);
        }
    }

    private void configure(HttpsURLConnection connection, Request request) throws IOException {
        connection.setSSLSocketFactory(sockets);
        connection.setConnectTimeout(connectMillis);
        connection.setReadTimeout(readMillis);
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setRequestMethod(request.method);
        connection.setDoOutput(request.writes);
        connection.setRequestProperty("Accept", "*/*");
        headers.forEach(connection::setRequestProperty);
        request.headers.forEach(connection::setRequestProperty);
        signing.accept(request, connection);
    }
}
