package xinqiao.client;

/** The matter and the parties of a new case. */
public final class CasePlan extends Body<CasePlan> {
    public CasePlan(String matter, String number) {
        super("matter", matter, "case", number);
    }

    /** Adds a party in one of the matter's roles. */
    public CasePlan party(String role, String name, Subject subject) {
        return add("parties", Json.object("role", role, "name", name, "subject", subject));
    }

    /** States that this department has a material already. */
    public CasePlan supplied(String party, String need) {
        return add("materials", Json.object("party", party, "need", need));
    }
}
