package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The state of a match of a roll against a register. It names nobody on the roll. */
public final class Match extends Document {
    Match(JsonObject json) {
        super(json, "id", "state", "form");
    }

    public String getId() { return text("id"); }

    /** Returns prepared, admitting, sending, matching, done, denied, failed or cancelled. */
    public String getState() { return text("state"); }

    /** Reports whether the node is working on the match or on its confirmation. */
    public boolean isRunning() {
        return getState().matches("admitting|sending|matching")
                || object("confirmation").map(c -> Boolean.parseBoolean(c.text("running"))).orElse(false);
    }

    /** Returns the bytes that the operator or the supervisor signs, as a {@link Signer} takes them. */
    public byte[] statement(String officer, Instant at) {
        Map<String, Object> fields = new TreeMap<>(); // canonical JSON has sorted names
        for (String name : new String[] {"holder", "item", "purpose", "matter", "case", "operator", "supervisor"}) {
            fields.put(name, json.getAsJsonObject("form").get(name));
        }
        for (String name : new String[] {"authority", "ledger", "requester"}) {
            fields.put(name, text(name));
        }
        fields.put("subject", Json.object("id", text("roll"), "kind", "roll"));
        fields.put("fields", Collections.singletonList(Json.object("field", "name", "mode", "exists")));
        fields.put("signedBy", officer);
        fields.put("signedAt", at.truncatedTo(ChronoUnit.SECONDS));
        return ("SM-1\0xinqiao/question/v1\0" + Values.tree("", fields)).getBytes(UTF_8);
    }
}
