package xinqiao.client;

/** The system's credentials were refused, or it lacks a scope. */
public final class AuthenticationException extends XinqiaoException {
    private static final long serialVersionUID = 1;

    AuthenticationException(String message, Response response) { super(message, response, null); }
}
