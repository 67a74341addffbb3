package xinqiao.client;

import java.time.Instant;

/** Says against which item a roll is matched, why and by whom. */
public final class MatchForm extends Body<MatchForm> {
    /** The hits are readable until notAfter, when the statutory duty ends. */
    public MatchForm(String holder, String item, Instant notAfter) {
        super("holder", holder, "item", item, "notAfter", notAfter);
    }

    /** States why the match is needed. */
    public MatchForm forCase(String matter, String number, String purpose) {
        return set("matter", matter).set("case", number).set("purpose", purpose);
    }

    /** Names the two officers who will sign. Both need a key on the roster. */
    public MatchForm officers(String operator, String supervisor) {
        return set("operator", operator).set("supervisor", supervisor);
    }

    /** Cites an article that creates the duty. */
    public MatchForm statute(String act, String article, String duty) {
        return add("statutes", Json.object("act", act, "article", article, "duty", duty));
    }
}
