package xinqiao.client;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A case at the time of the call that returned it. */
public final class Case extends Document {
    Case(JsonObject json) {
        super(json, "id", "state");
    }

    public String getId() { return text("id"); }

    /** Returns {@code draft}, {@code open} or {@code closed}. */
    public String getState() { return text("state"); }

    /** Reports whether every required material and form field is there and valid. */
    public boolean isReady() { return Boolean.parseBoolean(text("ready")); }

    public List<Need> getNeeds() { return list("needs", Need::new); }

    public List<Sheet> getSheets() {
        return list("parties").stream().filter(p -> p.json.has("sheet")).map(Sheet::new).collect(Collectors.toList());
    }

    /** One party's consent sheet. */
    public static final class Sheet extends Document {
        private final String party;

        Sheet(Document party) {
            super(party.json.getAsJsonObject("sheet"));
            this.party = party.text("party");
        }

        public String getParty() { return party; }

        /** Returns the text that the person must see before signing. */
        public String getText() { return text("text"); }

        /** Returns the number of every box that the person can tick. */
        public List<Integer> getLineNumbers() { return list("lines", line -> line.get("number").getAsInt()); }
    }

    /** One material of one party. If it is not met, {@code cause} and {@code remedy} say why and what to do. */
    public static final class Need extends Document {
        Need(JsonObject json) {
            super(json);
        }

        public String getParty() { return text("party"); }

        public String getId() { return text("need"); }

        public String getTitle() { return text("title"); }

        /** Returns a status such as {@code fetched}, {@code no_record}, {@code denied} or {@code waiting}. */
        public String getStatus() { return text("status"); }

        /** Returns the holder's response. Empty does not mean "no record": see the status. */
        public Optional<Answer> getAnswer() {
            return object("answer").filter(a -> !"denied".equals(a.text("outcome"))).map(a -> new Answer(a.json));
        }
    }
}
