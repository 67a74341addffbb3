package xinqiao.client;

import com.google.gson.ExclusionStrategy;
import com.google.gson.FieldAttributes;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Converts an application's values to JSON, or fails with the field's pointer. Gson alone writes some as null. */
final class Values {
    private static final int MAX_DEPTH = 32;
    private static final Gson GSON = new Gson();

    private Values() {}

    static JsonElement tree(String pointer, Object value) {
        if (pointer.chars().filter(c -> c == '/').count() > MAX_DEPTH) {
            throw refusal(pointer, "the value contains itself, or is nested too deeply");
        }
        try {
            return convert(pointer, value);
        } catch (ReflectiveOperationException e) {
            throw unsupported(pointer, value);
        }
    }

    static IllegalArgumentException refusal(String pointer, String cause) {
        return new IllegalArgumentException((pointer.isEmpty() ? "the body" : pointer) + ": " + cause);
    }

    /** Refuses a lone surrogate, which UTF-8 would turn into a question mark. */
    static String whole(String pointer, String text) {
        if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw refusal(pointer, "the text has half of a character: do not cut it between two surrogates");
        }
        return text;
    }

    private static JsonElement convert(String pointer, Object value) throws ReflectiveOperationException {
        if (value == null || value instanceof JsonNull) {
            return JsonNull.INSTANCE;
        } else if (value instanceof Document) {
            return tree(pointer, ((Document) value).json);
        } else if (value instanceof JsonPrimitive) {
            return tree(pointer, Json.plain((JsonPrimitive) value));
        } else if (value instanceof Enum || value.getClass().isAnnotationPresent(JsonAdapter.class)) {
            return tree(pointer, byGson(GSON, pointer, value));
        } else if (value instanceof Optional) {
            return tree(pointer, ((Optional<?>) value).orElse(null));
        } else if (value instanceof JsonObject) {
            return object(pointer, ((JsonObject) value).entrySet().iterator());
        } else if (value instanceof Map) {
            return object(pointer, ((Map<?, ?>) value).entrySet().iterator());
        } else if (value instanceof Collection || value instanceof JsonArray) {
            return array(pointer, ((Iterable<?>) value).iterator());
        } else if (value.getClass().isArray() && !(value instanceof byte[])) {
            IntStream indexes = IntStream.range(0, Array.getLength(value));
            return array(pointer, indexes.mapToObj(i -> Array.get(value, i)).iterator());
        }
        JsonElement scalar = scalar(pointer, value);
        return scalar == null ? bean(pointer, value) : scalar;
    }

    /** Returns null for any other type. */
    private static JsonElement scalar(String pointer, Object value) {
        if (value instanceof CharSequence || value instanceof Character) {
            return new JsonPrimitive(whole(pointer, value.toString()));
        } else if (value instanceof Boolean) {
            return new JsonPrimitive((Boolean) value);
        } else if (value instanceof Number) {
            if (!value.toString().matches("-?\\d+(\\.\\d+)?([Ee][-+]?\\d+)?")) {
                throw refusal(pointer, "the number is not a finite decimal");
            }
            return GSON.fromJson(value.toString(), JsonPrimitive.class);
        } else if (value instanceof byte[]) {
            return new JsonPrimitive(Base64.getEncoder().encodeToString((byte[]) value));
        } else if (value.getClass().getName().matches("java\\..*\\.(UUID|UR[IL]|Locale|Currency|AtomicBoolean)")) {
            return GSON.toJsonTree(value);
        }
        String time = Times.format(pointer, value);
        return time == null ? null : new JsonPrimitive(time);
    }

    private static JsonObject object(String pointer, Iterator<?> entries) {
        JsonObject object = new JsonObject();
        while (entries.hasNext()) {
            Map.Entry<?, ?> entry = (Map.Entry<?, ?>) entries.next();
            String name = whole(pointer, String.valueOf(entry.getKey()));
            if (entry.getKey() == null || object.has(name)) {
                throw refusal(pointer + "/" + name, "the name is null or occurs twice");
            }
            object.add(name, tree(pointer + "/" + name, entry.getValue()));
        }
        object.entrySet().removeIf(entry -> entry.getValue().isJsonNull());
        return object;
    }

    private static JsonArray array(String pointer, Iterator<?> elements) {
        JsonArray array = new JsonArray();
        elements.forEachRemaining(element -> array.add(tree(pointer + "/" + array.size(), element)));
        return array;
    }

    private static JsonElement bean(String pointer, Object value) throws ReflectiveOperationException {
        List<Field> fields = new ArrayList<>();
        Class<?> type = value.getClass();
        for (; !type.getName().matches("java\\.lang\\.(Object|Record)"); type = type.getSuperclass()) {
            if (type.getName().endsWith(".jackson.databind.JsonNode")) {
                return jacksonNode(pointer, value);
            } else if (type.getName().matches("(javax?|jdk|sun)\\..*|.*(\\$\\$|\\$HibernateProxy).*")) {
                throw unsupported(pointer, value); // the fields of the JDK's classes and of proxies are not their value
            }
            for (Field field : type.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0 && !field.isSynthetic()) {
                    fields.add(field);
                }
            }
        }
        if (fields.isEmpty()) {
            throw unsupported(pointer, value);
        }
        List<Map.Entry<String, Object>> entries = new ArrayList<>();
        for (Field field : fields) {
            SerializedName renamed = field.getAnnotation(SerializedName.class);
            String name = renamed == null ? field.getName() : renamed.value();
            field.setAccessible(true);
            entries.add(new SimpleEntry<>(name, !field.isAnnotationPresent(JsonAdapter.class) ? field.get(value)
                    : byGson(writingOnly(field), pointer, value).getAsJsonObject().get(name)));
        }
        return object(pointer, entries.iterator());
    }

    private static JsonElement jacksonNode(String pointer, Object node) throws ReflectiveOperationException {
        switch (call(node, "getNodeType").toString()) {
            case "OBJECT": return object(pointer, (Iterator<?>) call(node, "fields"));
            case "ARRAY": return array(pointer, ((Iterable<?>) node).iterator());
            case "STRING": case "BINARY": return tree(pointer, call(node, "asText"));
            case "NUMBER": return tree(pointer, call(node, "numberValue"));
            case "BOOLEAN": return tree(pointer, call(node, "booleanValue"));
            case "POJO": return tree(pointer, call(node, "getPojo"));
            case "NULL": return JsonNull.INSTANCE;
            default: throw unsupported(pointer, node);
        }
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    /** Applies the application's Gson annotations. */
    private static JsonElement byGson(Gson gson, String pointer, Object value) {
        Class<?> type = value instanceof Enum ? ((Enum<?>) value).getDeclaringClass() : value.getClass();
        JsonElement tree = gson.toJsonTree(value, type);
        if (tree.isJsonNull()) {
            throw unsupported(pointer, value);
        }
        return tree;
    }

    private static Gson writingOnly(Field field) {
        return new GsonBuilder().setExclusionStrategies(new ExclusionStrategy() {
            @Override
            public boolean shouldSkipField(FieldAttributes other) {
                Class<?> owner = field.getDeclaringClass();
                Class<?> declaring = other.getDeclaringClass();
                boolean sameBean = owner.isAssignableFrom(declaring) || declaring.isAssignableFrom(owner);
                return sameBean && !other.getName().equals(field.getName());
            }

            @Override
            public boolean shouldSkipClass(Class<?> type) { return false; }
        }).create();
    }

    private static IllegalArgumentException unsupported(String pointer, Object value) {
        return refusal(pointer, "cannot write " + value.getClass().getName() + ": pass text, a number, list or map");
    }
}
