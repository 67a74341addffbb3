package xinqiao.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UnsupportedEncodingException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Calls the department's own node. It is thread-safe and needs no closing: create one and share it.
 *
 * <p>A request body is a {@link Body}, JSON as a string or bytes, a map, or an object whose fields have the names in
 * openapi.yaml. Calls block, retry where that is safe, and fail with {@link XinqiaoException}. If an idempotency key is
 * null, the client makes one; pass your own to repeat a call safely after your system restarts. It can be Chinese.
 */
public final class XinqiaoClient {
    private static final int MAX_ROLL_BYTES = 128 << 20;

    private final Transport transport;

    private XinqiaoClient(Builder settings) { transport = new Transport(settings); }

    /** Takes the HTTPS address of the node or its gateway. */
    public static Builder builder(String url) { return new Builder().standby(url); }

    /** Sends a {@link Question} to another department. A denial is a {@link DeniedException}. */
    public Answer ask(Object question, String idempotencyKey) {
        return new Answer(call("POST", "/api/v1/exchanges", question, idempotencyKey).json);
    }

    /** Sends a question with a new idempotency key. */
    public Answer ask(Object question) { return ask(question, null); }

    /** Returns the exchange's id even if the holder is unavailable. The node then retries for seven days. */
    public String askLater(Object question, String idempotencyKey) {
        Request request = new Request("POST", "/api/v1/exchanges", question, idempotencyKey);
        request.headers.put("prefer", "respond-async");
        return new Document(Json.parse(transport.send(request)), "id").text("id");
    }

    /** Fetches an exchange's result. One that is still pending is an {@link UndeterminedException}. */
    public Answer getAnswer(String id) { return new Answer(get("exchanges/" + escape(id)).json); }

    /** Checks that a quorum of witnesses cosigned the receipt's entry, or throws {@link VerificationException}. */
    public void verify(Document receipt, Witnesses witnesses) {
        witnesses.verify(receipt.toJson(), get("ledger/entries/" + escape(receipt.text("index")) + "/proof").toJson());
    }

    /** Returns the {@code text} to show before a single consent, and the {@code notice} to register with it. */
    public Document consentNotice(Object scope) { return post("authorities/notice", scope); }

    /** Registers a consent outside a planned case, and returns its id. */
    public String registerConsent(Object consent, String idempotencyKey) {
        return new Document(call("POST", "/api/v1/authorities", consent, idempotencyKey).json, "id").text("id");
    }

    /** Stores a {@link CasePlan} as a draft, and returns it with a consent sheet for each party. */
    public Case planCase(Object plan) { return new Case(post("cases/plan", plan).json); }

    /** Registers the consents of a {@link CaseApplication}, and requests every material. */
    public Case submitCase(Object application) { return new Case(post("cases", application).json); }

    /** Returns a case's current state. */
    public Case getCase(String id) { return new Case(get("cases/" + escape(id)).json); }

    /** Adds materials or form values, or requests failed needs again. */
    public Case updateCase(String id, Object update) { return changeCase(id, "/updates", update); }

    /** Withdraws the consent to one line of a party's sheet. */
    public Case withdrawLine(String id, String party, int line, String officer) {
        return changeCase(id, "/withdrawal", Json.object("party", party, "line", line, "officer", officer));
    }

    /** Ends a case. Its materials cannot be read afterwards. */
    public Case closeCase(String id, String operator) {
        return changeCase(id, "/closing", Json.object("operator", operator));
    }

    /** Gives the node a {@link MatchForm} and a roll: a CSV file or workbook of up to 128 MiB. */
    public Match prepareMatch(Object form, byte[] roll, String idempotencyKey) {
        if (roll.length > MAX_ROLL_BYTES) {
            throw new IllegalArgumentException("the roll's file is larger than 128 MiB");
        }
        return new Match(Json.parse(transport.send(Request.multipart("/api/v1/matches", form, roll, idempotencyKey))));
    }

    /** Signs a match with the operator's or the supervisor's own key. It starts with the second signature. */
    public Match signMatch(Match match, String officer, Signer key) {
        Instant now = Instant.now();
        byte[] signature;
        try {
            signature = key.sign(match.statement(officer, now));
        } catch (Exception e) {
            throw new XinqiaoException("the key of " + officer + " did not sign", null, e);
        }
        return signMatch(match.getId(), officer, now, signature);
    }

    /** Submits a signature over {@link Match#statement} that was made elsewhere, within the last hour. */
    public Match signMatch(String id, String officer, Instant at, byte[] signature) {
        Object[] list = {Json.object("by", officer, "at", at.truncatedTo(ChronoUnit.SECONDS), "value", signature)};
        return new Match(post("matches/" + escape(id) + "/signatures", Json.object("signatures", list)).json);
    }

    /** Returns a match's current state. */
    public Match getMatch(String id) { return new Match(get("matches/" + escape(id)).json); }

    /** Polls until the match is not running. Check its state: a denial or a missing signature is no exception. */
    public Match waitMatch(String id) throws InterruptedException {
        for (long delay = 100; ; delay = Math.min(2 * delay, 2000)) {
            Match match = getMatch(id);
            if (!match.isRunning()) {
                return match;
            }
            Thread.sleep(delay);
        }
    }

    /** Starts or resumes one ordinary request for each hit, for the values of the item's fields. */
    public Match confirmMatch(String id, String item, String... fields) {
        List<Object> views = new ArrayList<>();
        for (String field : fields) {
            views.add(Json.object("field", field, "mode", "value"));
        }
        Object form = Json.object("item", item, "fields", views);
        return new Match(post("matches/" + escape(id) + "/confirmation", form).json);
    }

    /** Returns the whole report roll, hits, not-sent or confirmed, as CSV in UTF-8. */
    public byte[] matchReport(String id, String report) {
        return download("/api/v1/matches/" + escape(id) + "/reports/" + escape(report));
    }

    /** Passes every due notice to the sender, and records its delivery through the channel unless the sender throws. */
    public void deliverNotices(String channel, Consumer<Document> sender) {
        String cursor = null;
        do {
            Document page = page("notices", cursor);
            for (Document notice : page.list("notices")) {
                sender.accept(notice);
                post("notices/" + escape(notice.text("id")) + "/delivery",
                        Json.object("channel", channel, "at", Instant.now()));
            }
            cursor = page.text("next");
        } while (cursor != null);
    }

    /**
     * Handles the events after a cursor in order, and returns when there are no more. Call it periodically.
     *
     * @param cursor the saved cursor, null for the oldest event, or "latest" to skip the past
     * @param handler ends the call by throwing; the next call then starts with the same event
     * @param saveCursor stores the position after each handled event and each page
     */
    public void readEvents(String cursor, Consumer<Event> handler, Consumer<String> saveCursor) {
        Document page;
        do {
            page = page("events", cursor);
            for (Event event : page.list("events", Event::new)) {
                handler.accept(event);
                saveCursor.accept(event.text("cursor"));
            }
            cursor = page.text("next");
            saveCursor.accept(cursor);
        } while (Boolean.parseBoolean(page.text("more")));
    }

    /** Calls any JSON route, such as /api/v1/catalogue. The key is used only on routes that take one. */
    public Document call(String method, String path, Object body, String idempotencyKey) {
        return new Document(Json.parse(transport.send(new Request(method, path, body, idempotencyKey))));
    }

    /** Fetches a file, a printable sheet or another response that is not JSON, of up to 256 MiB. */
    public byte[] download(String path) { return transport.send(new Request("GET", path, null, null)); }

    private Document get(String route) { return call("GET", "/api/v1/" + route, null, null); }

    private Document post(String route, Object body) { return call("POST", "/api/v1/" + route, body, null); }

    private Document page(String list, String cursor) {
        return new Document(get(cursor == null ? list : list + "?cursor=" + escape(cursor)).json, list);
    }

    private Case changeCase(String id, String action, Object body) {
        return new Case(post("cases/" + escape(id) + action, body).json);
    }

    private static String escape(String text) {
        try {
            return URLEncoder.encode(text, "UTF-8");
        } catch (UnsupportedEncodingException e) {
            throw new AssertionError(e);
        }
    }

    /** A client's settings. Give it a token, a signer, or an SSL context with a client certificate. */
    public static final class Builder {
        final List<String> hosts = new ArrayList<>();
        final Map<String, String> headers = new HashMap<>();
        BiConsumer<Request, HttpURLConnection> signing = (request, connection) -> { };
        SSLSocketFactory sockets;
        Duration connectTimeout = Duration.ofSeconds(10);
        Duration readTimeout = Duration.ofSeconds(90);
        Duration retryFor = Duration.ofMinutes(2);

        private Builder() { Sm.requireSm3(); }

        /** Adds the department's other host. The client changes hosts when one is unreachable, silent or not active. */
        public Builder standby(String url) {
            // A signature covers the address in lower case and without the default port.
            String origin = url.trim().toLowerCase(Locale.ROOT).replaceFirst("(:443)?/*$", "");
            if (!origin.matches("https://[^/?#@\\s]+")) {
                throw new IllegalArgumentException("the node's address must be https://HOST[:PORT]");
            }
            hosts.add(origin);
            return this;
        }

        /** Authenticates with a bearer token. */
        public Builder token(String token) {
            if (!token.trim().matches("[!-~]+")) { // the JDK's own error would quote the token
                throw new IllegalArgumentException("the token must be one word of ASCII characters");
            }
            return header("Authorization", "Bearer " + token.trim());
        }

        /** Authenticates with the token in a file, which is read once. */
        public Builder tokenFile(Path file) throws IOException { return token(Sm.readText(file)); }

        /** Signs each attempt as the system with this name in node.yaml. The clock must be accurate to a minute. */
        public Builder signer(String system, Signer signer) {
            signing = (request, connection) -> request.sign(connection, system, signer);
            return this;
        }

        /** Trusts only the certificates in a PEM file, instead of the JVM's. It replaces an SSL context. */
        public Builder ca(Path file) throws IOException {
            try {
                KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
                roots.load(null, null);
                for (byte[] der : Sm.readPem(file, "CERTIFICATE")) {
                    roots.setCertificateEntry("ca" + roots.size(),
                            CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
                }
                TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
                trust.init(roots);
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(null, trust.getTrustManagers(), null);
                return sslContext(context);
            } catch (GeneralSecurityException e) {
                throw new IOException("read the CA certificates in " + file, e);
            }
        }

        /** Uses your own TLS set-up, as for a client certificate. It replaces {@link #ca}. */
        public Builder sslContext(SSLContext context) {
            sockets = context.getSocketFactory();
            return this;
        }

        /** Sends a header with every request, such as {@code Accept-Language: en} or a gateway's own. */
        public Builder header(String name, String value) {
            headers.put(name, value);
            return this;
        }

        /** Limits each attempt's wait for a connection (default 10 s) and for data (default 90 s). */
        public Builder timeouts(Duration connect, Duration read) {
            connectTimeout = connect;
            readTimeout = read;
            return this;
        }

        /** Starts no attempt later than this after the first (default 2 minutes). Zero turns retries off. */
        public Builder retryFor(Duration duration) {
            retryFor = duration;
            return this;
        }

        public XinqiaoClient build() { return new XinqiaoClient(this); }
    }
}
