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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Sends requests over HTTPS, and retries those for which that is safe. */
final class Transport {
    private final List<String> addresses;
    private final Hosts hosts;
    private final Map<String, String> headers;
    private final BiConsumer<Request, HttpURLConnection> signing;
    private final SSLSocketFactory sockets;
    private final int connectMillis;
    private final int readMillis;
    private final long retryMillis;

    Transport(XinqiaoClient.Builder settings) {
        addresses = new ArrayList<>(settings.hosts);
        hosts = new Hosts(addresses.size(), this::readyz);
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
        long maxBackoff = addresses.size() > 1 ? 2000 : 5000;
        for (long backoff = 200; ; backoff = Math.min(2 * backoff, maxBackoff)) {
            int host = hosts.active();
            try {
                return attempt(host, request, true);
            } catch (XinqiaoException e) {
                boolean undetermined = e instanceof UndeterminedException;
                boolean outage = e instanceof UnavailableException;
                inDoubt |= undetermined;
                if (outage && (e.getCode() == null ? e.getStatus() != 202 : e.getCode().equals("XQ-NODE-STANDBY"))) {
                    hosts.leave(host);
                } else if (outage) {
                    hosts.probe(host); // a sick host may not know that it has been replaced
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
    private byte[] attempt(int host, Request request, boolean streamed) {
        // Set by the write or by the failure, whichever is first, so that an abandoned attempt starts no write.
        AtomicBoolean claimed = new AtomicBoolean();
        try {
            Response response = roundTrip(host, request, streamed, claimed);
            if (response.status / 100 == 2 && (response.status != 202 || request.headers.containsKey("prefer"))) {
                return response.body;
            } else if (response.status == 401 && request.writes && streamed && request.repeatable) {
                return attempt(host, request, false);
            }
            throw response.failure(request.writes);
        } catch (IOException e) {
            boolean written = claimed.getAndSet(true);
            String message = addresses.get(host) + ": " + e;
            if (e.getCause() instanceof CertificateException) {
                throw new VerificationException(message + "; check the address and the CA", e);
            }
            throw written ? new UndeterminedException(message, null, e) : new UnavailableException(message, null, e);
        }
    }

    private Response roundTrip(int host, Request request, boolean streamed, AtomicBoolean claimed) throws IOException {
        HttpsURLConnection connection = open(host, request.path);
        configure(connection, request);
        if (request.writes && streamed) {
            connection.setFixedLengthStreamingMode(request.body.length);
        }
        try {
            return hosts.watch(host, unused -> {
                if (request.writes) {
                    write(connection, request.body, claimed);
                }
                return new Response(connection);
            });
        } catch (IOException e) {
            hosts.discard(connection::disconnect);
            throw e;
        }
    }

    private static void write(HttpsURLConnection connection, byte[] body, AtomicBoolean claimed) throws IOException {
        connection.connect();
        if (claimed.getAndSet(true)) {
            connection.disconnect();
            throw new IOException("the attempt was abandoned");
        }
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body);
        }
    }

    private Response readyz(int host) throws IOException {
        HttpsURLConnection connection = open(host, "/readyz");
        connection.setConnectTimeout(Hosts.PROBE_MILLIS);
        connection.setReadTimeout(Hosts.PROBE_MILLIS);
        return new Response(connection);
    }

    private HttpsURLConnection open(int host, String path) throws IOException {
        HttpsURLConnection connection =
                (HttpsURLConnection) URI.create(addresses.get(host) + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(sockets);
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setRequestProperty("Accept", "*/*");
        headers.forEach(connection::setRequestProperty);
        return connection;
    }

    private void configure(HttpsURLConnection connection, Request request) throws IOException {
        connection.setConnectTimeout(connectMillis);
        connection.setReadTimeout(readMillis);
        connection.setRequestMethod(request.method);
        connection.setDoOutput(request.writes);
        request.headers.forEach(connection::setRequestProperty);
        signing.accept(request, connection);
    }
}
