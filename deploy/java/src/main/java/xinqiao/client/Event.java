package xinqiao.client;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.OffsetDateTime;

/** An event of the node's journal. It can arrive more than once, with the same id. */
public final class Event extends Document {
    Event(JsonObject json) {
        super(json, "id", "type", "cursor");
    }

    public String getId() { return text("id"); }

    /** Returns a type such as {@code case.ready}. Ignore the types that you do not know. */
    public String getType() { return text("type"); }

    /** Returns the id of the case, exchange or other object concerned. */
    public String getRef() { return text("ref"); }

    public Instant getTimestamp() { return OffsetDateTime.parse(text("timestamp")).toInstant(); }
}
