package xinqiao.client;

import com.google.gson.JsonObject;

/** A failed call. It never means "no record". Subclasses name the failures that a caller can handle. */
public class XinqiaoException extends RuntimeException {
    private static final long serialVersionUID = 1;
    final transient Response response;
    String idempotencyKey;

    XinqiaoException(String message, Response response, Throwable cause) {
        super(message, cause);
        this.response = response;
    }

    /** Returns the HTTP status, or 0 without a response. */
    public int getStatus() { return response == null ? 0 : response.status; }

    /** Returns the node's stable error code, or null if the error is not from a node. */
    public String getCode() { return getProblem().text("code"); }

    /** Returns the node's error with its {@code hint}, {@code pointer} and {@code traceId}, or an empty document. */
    public Document getProblem() { return response == null ? new Document(new JsonObject()) : response.problem(); }

    /** Returns the key with which to repeat the call, or null if it had none. */
    public String getIdempotencyKey() { return idempotencyKey; }
}
