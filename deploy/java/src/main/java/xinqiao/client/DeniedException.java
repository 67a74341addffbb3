package xinqiao.client;

import java.util.List;
import java.util.Optional;

/** The request was denied by policy. Repeating it gives the same result. */
public final class DeniedException extends XinqiaoException {
    private static final long serialVersionUID = 1;

    DeniedException(String message, Response response) { super(message, response, null); }

    /** Returns every reason, with its {@code code}, {@code text}, {@code article} and {@code remedy}. */
    public List<Document> getReasons() { return getProblem().list("reasons"); }

    /** Identifies the denial's ledger entry, if it has one. */
    public Optional<Document> getReceipt() { return getProblem().object("receipt"); }
}
