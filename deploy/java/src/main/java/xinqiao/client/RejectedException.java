package xinqiao.client;

/** The node cannot serve this request: a field is wrong, an id is unknown, or the state does not allow it. */
public final class RejectedException extends XinqiaoException {
    private static final long serialVersionUID = 1;

    RejectedException(String message, Response response) { super(message, response, null); }
}
