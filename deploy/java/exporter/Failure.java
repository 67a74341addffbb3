package xinqiao.exporter;

/** A failed run, with a message for the operator that quotes no value and no secret. */
final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    Failure(String message) { super(message); }
}
