package xinqiao.client;

/** A webhook, a receipt or the server's certificate could not be verified. */
public final class VerificationException extends XinqiaoException {
    private static final long serialVersionUID = 1;

    VerificationException(String message, Throwable cause) { super(message, null, cause); }
}
