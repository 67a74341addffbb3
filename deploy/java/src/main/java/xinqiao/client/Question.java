package xinqiao.client;

/** A request for one item of another department. */
public final class Question extends Body<Question> {
    public Question(String holder, String item, Subject subject) {
        super("holder", holder, "item", item, "subject", subject);
    }

    /** States why the data is needed, and which officer asks. */
    public Question forCase(String matter, String number, String purpose, String operator) {
        return set("matter", matter).set("case", number).set("purpose", purpose).set("operator", operator);
    }

    /** Names the consent or other legal basis. */
    public Question authority(String id) { return set("authority", id); }

    /** Requests a field's value. */
    public Question value(String field) { return add("fields", Json.object("field", field, "mode", "value")); }

    /** Requests only whether a predicate, such as {@code age>=18}, is true. */
    public Question predicate(String field, String predicate) {
        return add("fields", Json.object("field", field, "mode", "predicate", "predicate", predicate));
    }
}
