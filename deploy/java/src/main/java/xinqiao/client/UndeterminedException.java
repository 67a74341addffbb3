package xinqiao.client;

/** An outage in which the call may have taken effect. Repeat it only with the same key, or look up its result. */
public final class UndeterminedException extends UnavailableException {
    private static final long serialVersionUID = 1;

    UndeterminedException(String message, Response response, Throwable cause) {
        super("the outcome is not known: " + message, response, cause);
    }
}
