package xinqiao.client;

import com.google.gson.JsonObject;
import java.util.Objects;
import java.util.Optional;

/** The released fields of a record, or of one row of a list. */
public class Fields extends Document {
    Fields(JsonObject json, String... required) {
        super(json, required);
    }

    /** Returns a field's value, if one was released. */
    public final Optional<String> value(String field) { return find(field, "value"); }

    /** Returns the result of a predicate by its text, or of a comparison or existence check by its field. */
    public final Optional<Boolean> holds(String name) { return find(name, "holds").map(Boolean::valueOf); }

    private Optional<String> find(String name, String result) {
        return list("fields").stream().filter(f -> name.equals(f.text(f.json.has("predicate") ? "predicate" : "field")))
                .map(f -> f.text(result)).filter(Objects::nonNull).findFirst();
    }
}
