import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import xinqiao.client.*;

/** Returns a node's results from a controller, with the defaults of Spring and Jackson. It runs after Interop. */
@RestController
public class InSpring {
    private Document result;

    @GetMapping("/object")
    public Document object() { return result; }

    @GetMapping("/text")
    public String text() { return result.toJson(); }

    public static void main(String[] args) throws Exception {
        Path dir = Paths.get(System.getProperty("dir"));
        XinqiaoClient node = XinqiaoClient.builder(System.getProperty("gateway")).ca(dir.resolve("ca.pem"))
                .signer("counter", Signer.fromPem(dir.resolve("counter.key"))).build();
        ObjectMapper mapper = new ObjectMapper();
        ObjectNode plan = mapper.createObjectNode().put("matter", "000725001000").put("case", "ZJ-JAVA-SPRING");
        plan.putNull("lang").putArray("parties").addObject().put("role", "applicant").put("name", "陈𬱖")
                .putPOJO("subject", Subject.person(System.getProperty("known")));
        Case draft = node.planCase(plan);
        Case.Sheet sheet = draft.getSheets().get(0);
        Interop.equal("applicant", sheet.get("party"));
        Interop.equal(false, draft.toString().contains("陈"));
        Case open = node.submitCase(new CaseApplication(draft.getId(), "op-0417")
                .signedOnPaper(sheet, sheet.getLineNumbers(), new byte[2], "op-0417", "op-0502"));
        Case.Need need = open.getNeeds().get(0);
        List<Document> results = new ArrayList<>(List.of(draft, sheet, open, need, need.getAnswer().get()));
        node.readEvents(null, results::add, cursor -> { });

        InSpring controller = new InSpring();
        MockMvc mvc = MockMvcBuilders.standaloneSetup(controller).build();
        for (Document result : results) {
            controller.result = result;
            Object want = mapper.readTree(result.toJson());
            Interop.equal(want, mapper.readTree(mapper.writeValueAsString(result)));
            for (String path : List.of("/object", "/text")) {
                byte[] body = mvc.perform(MockMvcRequestBuilders.get(path)).andReturn().getResponse()
                        .getContentAsByteArray();
                Interop.equal(want, mapper.readTree(body));
            }
        }
        Bodies.written("v", mapper.readTree("[1, 0.5, true, {\"a\": null}]"), "[1,0.5,true,{}]");
        Bodies.refused("v", mapper.createObjectNode().put("a", Double.NaN), "/v/a");
        Bodies.refused("v", plan.path("absent"), "/v");
    }
}
