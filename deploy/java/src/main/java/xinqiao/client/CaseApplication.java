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
                "channel", "window", "evidence", hashes(scan), "officers", officers));
    }

    /** Adds one party's application for the records of another, who has died. Only the scans' hashes are sent. */
    public CaseApplication heir(String deceased, String relative, String kinship, String interest,
            byte[] deathAndApplication, byte[] kinshipProof, String... officers) {
        return add("heirs", Json.object("deceased", deceased, "relative", relative, "kinship", kinship,
                "interest", interest, "evidence", hashes(deathAndApplication), "kinshipEvidence", hashes(kinshipProof),
                "officers", officers));
    }

    /**
     * Confirms a party's name, in case no holder can compare it. The second officer enters the number from the
     * identity document, without seeing the first entry.
     */
    public CaseApplication confirmName(String party, String number, String... officers) {
        return add("names", Json.object("party", party, "reason", "not-compared", "number", number,
                "officers", officers));
    }

    private static String[] hashes(byte[] scan) {
        return new String[] {Hex.toHexString(Sm.hash(scan))};
    }
}
