package xinqiao.client;

import com.google.gson.JsonObject;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.util.io.Streams;

/** A complete HTTP response. */
final class Response {
    private static final int MAX_BYTES = 256 << 20;

    final int status;
    final byte[] body;
    final long retryAfterMillis;
    private final boolean isProblem;

    Response(HttpURLConnection connection) throws IOException {
        status = connection.getResponseCode();
        isProblem = String.valueOf(connection.getContentType()).startsWith("application/problem+json");
        long seconds = connection.getHeaderFieldInt("Retry-After", -1);
        retryAfterMillis = seconds >= 0 ? seconds * 1000
                : connection.getHeaderFieldDate("Retry-After", 0) - System.currentTimeMillis();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            body = in == null ? new byte[0] : Streams.readAllLimited(in, MAX_BYTES);
            if (in != null && body.length < connection.getContentLengthLong()) {
                throw new EOFException("the response ended early");
            }
        }
    }

    /** Returns an empty document unless the body is a node's error. */
    Document problem() {
        JsonObject json = isProblem ? Json.parse(body) : null;
        boolean fromNode = json != null && String.valueOf(new Document(json).text("code")).startsWith("XQ-");
        return new Document(fromNode ? json : new JsonObject());
    }

    XinqiaoException failure(boolean writes) {
        Document problem = problem();
        String code = problem.text("code");
        String message = "HTTP " + status + ": " + (code == null ? "no result from the node"
                : Stream.of("code", "pointer", problem.json.has("detail") ? "detail" : "title", "hint", "traceId")
                        .map(problem::text).filter(Objects::nonNull).collect(Collectors.joining("; ")));
        // A replay means that the JDK or a gateway resent the request, so the first copy reached the node.
        boolean lost = code == null ? status >= 502 && status <= 504 : status == 401 && code.equals("XQ-MSG-REPLAY");
        if (status == 202 || "undetermined".equals(problem.text("kind")) || lost && writes) {
            return new UndeterminedException(message, this, null);
        } else if (lost || status == 429 || status == 503) {
            return new UnavailableException(message, this, null);
        } else if (status == 401 || "XQ-AUTH-SCOPE".equals(code)) {
            return new AuthenticationException(message, this);
        } else if (code == null || status >= 500) {
            return new XinqiaoException(message, this, null);
        }
        return status == 403 ? new DeniedException(message, this) : new RejectedException(message, this);
    }
}
