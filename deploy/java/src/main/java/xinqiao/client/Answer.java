package xinqiao.client;

import com.google.gson.JsonObject;
import java.util.List;

/** A record, or the holder's certified statement that there is none. Denials and outages are exceptions. */
public final class Answer extends Fields {
    Answer(JsonObject json) {
        super(json, "id", "receipt");
        if (!hasRecord() && !"no_record".equals(text("outcome"))) {
            throw new XinqiaoException("unknown outcome " + text("outcome"), null, null);
        }
    }

    public String getId() { return text("id"); }

    /** Returns false only if the holder certifies that it has no record. */
    public boolean hasRecord() { return "allowed".equals(text("outcome")); }

    /** Returns the rows of an item that is a list. */
    public List<Fields> getRows() { return list("rows", Fields::new); }

    /** Identifies the ledger entry, for {@link XinqiaoClient#verify}. */
    public Document getReceipt() { return object("receipt").get(); }
}
