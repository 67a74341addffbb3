import java.nio.file.Files;
import java.nio.file.Paths;
import xinqiao.client.*;

/** A whole case. Arguments: URL CA-FILE TOKEN-FILE CASE-NUMBER SCAN-FILE */
public final class HousingCase {
    public static void main(String[] args) throws Exception {
        XinqiaoClient node = XinqiaoClient.builder(args[0])
                .ca(Paths.get(args[1])).tokenFile(Paths.get(args[2])).build();
        Case draft = node.planCase(new CasePlan("000725001000", args[3])
                .party("applicant", "陈𬱖", Subject.person("990102199403120023")).supplied("applicant", "homes"));

        Case.Sheet sheet = draft.getSheets().get(0);
        System.out.println(sheet.getText()); // she ticks every line and signs before two officers
        byte[] scan = Files.readAllBytes(Paths.get(args[4]));
        Case open = node.submitCase(new CaseApplication(draft.getId(), "op-0417")
                .signedOnPaper(sheet, sheet.getLineNumbers(), scan, "op-0417", "op-0502"));

        for (Case.Need need : open.getNeeds()) {
            System.out.println(need.getId() + ": " + need.getStatus());
            need.getAnswer().flatMap(answer -> answer.value("name")).ifPresent(System.out::println);
        }
        if (open.isReady()) { // otherwise wait for the event case.ready
            System.out.println("case: " + node.closeCase(open.getId(), "op-0417").getState());
        }
    }
}
