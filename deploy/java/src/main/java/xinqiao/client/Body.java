package xinqiao.client;

import com.google.gson.JsonArray;

/** A request body under construction. It is not thread-safe. */
public abstract class Body<T extends Body<T>> extends Document {
    Body(Object... pairs) {
        super(Json.object(pairs));
    }

    /** Sets any field by its name in openapi.yaml. Null means absent. */
    @SuppressWarnings("unchecked")
    public final T set(String name, Object value) {
        json.add(name, Values.tree("/" + name, value));
        return (T) this;
    }

    /** Appends to any array by its name in openapi.yaml. */
    public final T add(String name, Object element) {
        JsonArray array = json.get(name) instanceof JsonArray ? json.getAsJsonArray(name) : new JsonArray();
        array.add(Values.tree("/" + name + "/" + array.size(), element));
        return set(name, array);
    }
}
