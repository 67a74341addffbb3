package xinqiao.client;

import java.util.List;
import org.bouncycastle.util.encoders.Hex;

/** Submits a draft with the consent sheets that its parties have signed. */
public final class CaseApplication extends Body<CaseApplication> {
    public CaseApplication(String draftId, String operator) {
        super("plan", draftId, "operator", operator);
    }

    /** Adds a sheet that was signed before two officers, with the ticked lines. Only the scan's hash is sent. */
    public CaseApplication signedOnPaper(Case.Sheet sheet, List<Integer> agreed, byte[] scan, String... officers) {
        return add("sheets", Json.object("party", sheet.getParty(), "root", sheet.text("root"), "agreed", agreed,
                "channel", "window", "evidence", new String[] {Hex.toHexString(Sm.hash(scan))}, "officers", officers));
    }
}
