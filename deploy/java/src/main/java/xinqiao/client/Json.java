package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts between Java values and the API's JSON. */
final class Json {
    private static final Gson GSON = new Gson();

    private Json() {}

    /** Builds an object from alternating names and values. */
    static JsonObject object(Object... pairs) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < pairs.length; i += 2) {
            object.add((String) pairs[i], Values.tree("/" + pairs[i], pairs[i + 1]));
        }
        return object;
    }

    static byte[] encode(Object body) {
        if (body instanceof byte[]) {
            return (byte[]) body;
        }
        String text = body instanceof String ? Values.whole("", (String) body) : Values.tree("", body).toString();
        return text.getBytes(UTF_8);
    }

    /** Returns a read-only copy made of the JDK's maps, lists and scalars. */
    static Object plain(JsonElement value) {
        if (value instanceof JsonObject) {
            return plainFields((JsonObject) value);
        } else if (value instanceof JsonArray) {
            List<Object> list = new ArrayList<>();
            value.getAsJsonArray().forEach(element -> list.add(plain(element)));
            return Collections.unmodifiableList(list);
        } else if (!(value instanceof JsonPrimitive)) {
            return null;
        }
        JsonPrimitive scalar = (JsonPrimitive) value;
        if (!scalar.isNumber()) {
            return scalar.isBoolean() ? scalar.getAsBoolean() : scalar.getAsString();
        } else if (scalar.getAsString().matches("-?\\d{1,18}")) {
            return scalar.getAsLong();
        }
        return Double.isFinite(scalar.getAsDouble()) ? scalar.getAsBigDecimal() : scalar.getAsNumber();
    }

    static Map<String, Object> plainFields(JsonObject object) {
        Map<String, Object> map = new LinkedHashMap<>();
        object.entrySet().forEach(field -> map.put(field.getKey(), plain(field.getValue())));
        return Collections.unmodifiableMap(map);
    }

    /** Writes JSON with escapes for everything outside ASCII. */
    static String ascii(JsonElement value) {
        StringBuilder text = new StringBuilder();
        for (char c : value.toString().toCharArray()) {
            text.append(c < 0x80 ? String.valueOf(c) : "\\u" + Integer.toHexString(0x10000 | c).substring(1));
        }
        return text.toString();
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
