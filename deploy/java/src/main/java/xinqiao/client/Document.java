package xinqiao.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A JSON object of the API. Fields without a getter are read by their names in openapi.yaml. */
public class Document {
    final JsonObject json;

    Document(JsonObject json, String... required) {
        if (json == null || !Arrays.stream(required).allMatch(json::has)) {
            throw new XinqiaoException("the response is not the JSON that this route returns", null, null);
        }
        this.json = json;
    }

    /** Returns a string, number or boolean as text, or null if the field is absent. */
    public final String text(String name) {
        return json.get(name) instanceof JsonPrimitive ? json.get(name).getAsString() : null;
    }

    /** Returns a nested object. */
    public final Optional<Document> object(String name) {
        return Optional.ofNullable(json.getAsJsonObject(name)).map(Document::new);
    }

    /** Returns an array of objects, which is empty if the field is absent. */
    public final List<Document> list(String name) {
        return list(name, Document::new);
    }

    final <T> List<T> list(String name, Function<JsonObject, T> convert) {
        List<T> list = new ArrayList<>();
        if (json.get(name) instanceof JsonArray) {
            json.getAsJsonArray(name).forEach(element -> list.add(convert.apply(element.getAsJsonObject())));
        }
        return list;
    }

    /** Returns the JSON text. Unlike {@code toString}, it can contain personal data. */
    public final String toJson() { return json.toString(); }
}
