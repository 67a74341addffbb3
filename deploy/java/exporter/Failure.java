package xinqiao.exporter;

/** A failed run, with a message for the operator that quotes no value and no secret. */
class Failure extends Exception {
    private static final long serialVersionUID = 1;

    Failure(String message) { super(message); }

    /** Wrong settings that show only when the driver is loaded. */
    static final class NoDriver extends Failure {
        private static final long serialVersionUID = 1;

        NoDriver(String message) { super(message); }
    }
}
