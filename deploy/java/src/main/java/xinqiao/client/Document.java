package xinqiao.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.Method;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A JSON object of the API. Fields without a getter are read by their names in openapi.yaml. It is a read-only map so
 * that Jackson and similar libraries write the API's JSON, but it equals only itself.
 */
public class Document extends AbstractMap<String, Object> {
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

    /** Returns the JSON in ASCII, which survives any charset. Unlike {@code toString}, it can contain personal data. */
    public final String toJson() { return Json.ascii(json); }

    @Override
    public final Set<Entry<String, Object>> entrySet() { return Json.plainFields(json).entrySet(); }

    /** Prefers a getter to the field of that name, because page templates read a map's properties with this method. */
    @Override
    public final Object get(Object name) {
        for (Method getter : getClass().getDeclaredMethods()) {
            String prefix = getter.getReturnType() == boolean.class ? "is" : "get";
            if (getter.getName().equalsIgnoreCase(prefix + name) && getter.getParameterCount() == 0) {
                try {
                    return getter.invoke(this);
                } catch (ReflectiveOperationException e) {
                    throw new XinqiaoException("cannot read " + name, null, e);
                }
            }
        }
        return super.get(name);
    }

    @Override
    public final boolean equals(Object other) { return this == other; }

    @Override
    public final int hashCode() { return System.identityHashCode(this); }

    @Override
    public final String toString() { return getClass().getName() + "@" + Integer.toHexString(hashCode()); }
}
