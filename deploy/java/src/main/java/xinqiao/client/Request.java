package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Pattern;
import org.bouncycastle.util.Arrays;
import org.bouncycastle.util.encoders.Hex;

/** One call. Every attempt sends the same bytes and the same idempotency key. */
final class Request {
    private static final Pattern KEYED = Pattern.compile(
            "/api/v1/(exchanges|authorities|duties|deceased|emergencies|watches|changes|deposits|matches)");
    private static final Pattern IDEMPOTENT =
            Pattern.compile("/api/v1/(cases(/.*)?|matches/.*|files|.*/(search|notice|statement|withdrawal|delivery))");

    final String method;
    final String path;
    final String key;
    final byte[] body;
    final boolean writes;
    final boolean repeatable;
    /** The headers that a signature covers, by their lower-case names. */
    final Map<String, String> headers = new LinkedHashMap<>();

    Request(String method, String path, Object content, String givenKey) {
        writes = !method.equals("GET");
        if (!method.matches("GET|POST|PUT|DELETE") || !path.matches("/api/[^#]+") || !writes && content != null) {
            throw new IllegalArgumentException("want POST, PUT, DELETE or GET without a body, and a path under /api/");
        }
        this.method = method;
        this.path = URI.create(path).toASCIIString();
        boolean keyed = writes && KEYED.matcher(path).matches();
        key = !keyed ? null : givenKey == null ? UUID.randomUUID().toString() : headerKey(givenKey);
        repeatable = keyed || !method.equals("POST") || IDEMPOTENT.matcher(path).matches();
        body = content == null ? new byte[0] : Json.encode(content);
        if (writes) {
            headers.put("content-type", method.equals("PUT") ? "application/octet-stream" : "application/json");
            headers.put("content-digest", "sm3=:" + Sm.base64(Sm.hash(body)) + ":");
        }
        if (keyed) {
            headers.put("idempotency-key", key);
        }
    }

    /** Hashes a key that the API does not allow, such as one with a Chinese case number, as the Go library does. */
    private static String headerKey(String key) {
        if (key.trim().matches("[A-Za-z0-9._:-]{0,7}")) {
            throw new IllegalArgumentException("an idempotency key has at least 8 characters");
        }
        return key.trim().matches("[A-Za-z0-9._:-]{8,128}") ? key.trim()
                : "sm3:" + Hex.toHexString(Sm.hash(Values.whole("the idempotency key", key).getBytes(UTF_8)));
    }

    /** Returns a POST whose body has the parts form and file. */
    static Request multipart(String path, Object form, byte[] file, String key) {
        String boundary = UUID.randomUUID().toString();
        String part = "--" + boundary + "\r\nContent-Disposition: form-data; name=";
        byte[] body = Arrays.concatenate(new byte[][] {
                (part + "\"form\"\r\n\r\n").getBytes(UTF_8), Json.encode(form),
                ("\r\n" + part + "\"file\"; filename=\"roll\"\r\n\r\n").getBytes(UTF_8), file,
                ("\r\n--" + boundary + "--\r\n").getBytes(UTF_8)});
        Request request = new Request("POST", path, body, key);
        request.headers.put("content-type", "multipart/form-data; boundary=" + boundary);
        return request;
    }

    /** Adds an RFC 9421 signature with a new nonce. */
    void sign(HttpURLConnection connection, String system, Signer signer) {
        Map<String, String> covered = new LinkedHashMap<>(headers);
        covered.put("@method", method);
        covered.put("@authority", connection.getURL().getAuthority());
        covered.put("@target-uri", connection.getURL().toString());
        long now = Instant.now().getEpochSecond();
        String parameters = "(\"" + String.join("\" \"", covered.keySet()) + "\");created=" + now + ";expires="
                + (now + 120) + ";nonce=\"" + UUID.randomUUID() + "\";keyid=\"" + system + "\";tag=\"xinqiao-v1\"";
        covered.put("@signature-params", parameters);
        StringJoiner base = new StringJoiner("\n");
        covered.forEach((name, value) -> base.add("\"" + name + "\": " + value));
        try {
            byte[] signature = signer.sign(base.toString().getBytes(UTF_8));
            connection.setRequestProperty("Signature", "sig1=:" + Sm.base64(signature) + ":");
            connection.setRequestProperty("Signature-Input", "sig1=" + parameters);
        } catch (Exception e) {
            throw new XinqiaoException("the system's key did not sign", null, e);
        }
    }
}
