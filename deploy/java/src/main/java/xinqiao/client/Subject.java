package xinqiao.client;

/** The person or organisation that a request is about. */
public final class Subject extends Body<Subject> {
    private Subject(String kind, String id) {
        super("kind", kind, "id", id);
    }

    /** A person by citizen number. For another identity document, also set {@code document}. */
    public static Subject person(String id) { return new Subject("person", id); }

    /** An organisation by its unified social credit code. */
    public static Subject organisation(String code) { return new Subject("organisation", code); }
}
