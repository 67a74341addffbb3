package xinqiao.client;

/** An outage of the gateway, a node or a source outlasted the retries. Try again later, with the same key. */
public class UnavailableException extends XinqiaoException {
    private static final long serialVersionUID = 1;

    UnavailableException(String message, Response response, Throwable cause) { super(message, response, cause); }
}
