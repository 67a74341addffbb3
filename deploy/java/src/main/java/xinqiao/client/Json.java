package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Base64;
import java.util.Date;
import java.util.function.Function;

/** Converts between Java values and the API's JSON. */
final class Json {
    private static final Gson GSON = new GsonBuilder()
            .registerTypeHierarchyAdapter(Document.class, (JsonSerializer<Document>) (v, type, c) -> v.json)
            .registerTypeHierarchyAdapter(Date.class, asText((Date v) -> Instant.ofEpochMilli(v.getTime())))
            .registerTypeHierarchyAdapter(Temporal.class,
                    asText((Temporal v) -> v.isSupported(ChronoField.INSTANT_SECONDS) ? Instant.from(v) : v))
            .registerTypeAdapter(byte[].class, asText(Base64.getEncoder()::encodeToString))
            .create();

    private Json() {}

    private static <T> JsonSerializer<T> asText(Function<T, Object> convert) {
        return (value, type, context) -> new JsonPrimitive(convert.apply(value).toString());
    }

    static JsonElement tree(Object value) {
        return GSON.toJsonTree(value);
    }

    /** Builds an object from alternating names and values. */
    static JsonObject object(Object... pairs) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < pairs.length; i += 2) {
            object.add((String) pairs[i], tree(pairs[i + 1]));
        }
        return object;
    }

    static byte[] encode(Object body) {
        if (body instanceof byte[]) {
            return (byte[]) body;
        }
        return (body instanceof String ? (String) body : tree(body).toString()).getBytes(UTF_8);
    }

    /** Returns null unless the bytes are a JSON object. */
    static JsonObject parse(byte[] bytes) {
        try {
            return GSON.fromJson(new String(bytes, UTF_8), JsonObject.class);
        } catch (JsonParseException e) {
            return null;
        }
    }
}
