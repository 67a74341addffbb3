import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.bouncycastle.util.io.Streams;
import xinqiao.client.*;

/** The client side of TestJavaOnBothSides, which passes its settings as system properties. */
public final class Interop {
    private static final Path DIR = Paths.get(setting("dir"));
    private static final String MATTER = "000725001000";
    private static final String OPERATOR = "op-0417";
    private static final BlockingQueue<Event> PUSHED = new LinkedBlockingQueue<>();
    private static volatile Runnable webhookForgeries;

    public static void main(String[] args) throws Exception {
        Bodies.structures("captured");
        Bodies.times();
        HttpServer receiver = receiveWebhooks();
        try {
            String url = setting("gateway");
            XinqiaoClient token = at(url).tokenFile(DIR.resolve("token")).build();
            Signer key = Signer.fromPem(DIR.resolve("counter.key"));
            XinqiaoClient signed = at(url + "/").signer("counter", key).build();
            exchanges(signed, at(url).signer("counter", key).retryFor(Duration.ZERO).build());
            String ca = DIR.resolve("ca.pem").toString();
            HousingCase.main(new String[] {url, ca, DIR.resolve("token").toString(), "ZJ-JAVA-TOKEN", ca});
            events(token, wholeCase(signed));
            webhookForgeries.run();
            match(signed, token);
            refusals(signed, url, key);
            faults();
        } finally {
            receiver.stop(0);
        }
    }

    private static Question income(String person, String authority) {
        return new Question("shuiwu", "tax/income-certificate", Subject.person(setting(person))).value("year")
                .forCase(MATTER, "ZJ-JAVA-" + person, "housing-eligibility", OPERATOR).authority(authority);
    }

    /** A plain object as a request body. */
    private static final class Consent {
        String provider = "shuiwu", matter = MATTER, channel;
        @SerializedName("case") String number;
        Subject subject;
        String[] purposes = {"housing-eligibility"}, officers, evidence;
        Object views = new Gson().fromJson("[{item: 'tax/income-certificate', field: year, mode: value}]", List.class);
        OffsetDateTime notAfter = OffsetDateTime.now().plusDays(3).withSecond(0).withNano(0);
        int maxReads = 5;
        Document notice;
    }

    private static String consent(XinqiaoClient node, String person) {
        Consent consent = new Consent();
        consent.subject = Subject.person(setting(person));
        consent.number = "ZJ-JAVA-" + person;
        consent.notice = node.consentNotice(consent).object("notice").get();
        consent.channel = "window";
        consent.officers = new String[] {OPERATOR, "op-0502"};
        consent.evidence = new String[] {consent.notice.text("hash")};
        return node.registerConsent(consent, null);
    }

    private static void exchanges(XinqiaoClient node, XinqiaoClient impatient) throws Exception {
        Question question = income("known", consent(node, "known"));
        Path lose = Files.createFile(DIR.resolve("lose"));
        UndeterminedException lost = fails(UndeterminedException.class, () -> impatient.ask(question));
        equal(502, lost.getStatus());
        Files.createFile(lose);
        Answer answer = node.ask(question.set("supervisor", null), lost.getIdempotencyKey());
        equal(false, Files.exists(lose));
        equal(true, answer.hasRecord());
        equal(Optional.of(setting("year")), answer.value("year"));
        equal(answer.getId(), node.askLater(question, lost.getIdempotencyKey()));
        equal(answer.toJson(), node.getAnswer(answer.getId()).toJson());

        Question damaged = income("known", null).set("subjectName", "陈?");
        equal("sm3:ff0c208085f106315feca54ed30c760a795fda047d5da35bd96da8e9ddc76a20",
                fails(RejectedException.class, () -> node.ask(damaged, "住保〔2026〕1号:marriage")).getIdempotencyKey());

        Question unknown = income("unknown", consent(node, "unknown"));
        Files.createFile(lose);
        equal(false, node.ask(unknown, "住保〔2026〕2号:income").hasRecord());
        DeniedException denied = fails(DeniedException.class, () -> node.ask(income("known", null)));
        equal(setting("denial"), denied.getReasons().get(0).text("code"));

        Witnesses members = new Witnesses(Paths.get(setting("members")));
        node.verify(answer.getReceipt(), members);
        node.verify(denied.getReceipt().get(), members);
        Witnesses nobody = new Witnesses(Files.createDirectory(DIR.resolve("nobody")));
        fails(VerificationException.class, () -> node.verify(answer.getReceipt(), nobody));
        String receipt = answer.getReceipt().toJson();
        String index = answer.getReceipt().text("index");
        String proof = new String(node.download("/api/v1/ledger/entries/" + index + "/proof"), UTF_8);
        members.verify(receipt, proof);
        fails(VerificationException.class, () -> members.verify(denied.getReceipt().get().toJson(), proof));
        fails(VerificationException.class, () -> members.verify(receipt.replace("x\":" + index, "x\":1"), proof));
        String forged = proof.replaceAll("(— \\S+ .{40}).{8}", "$1AAAAAAAA");
        fails(VerificationException.class, () -> members.verify(receipt, forged));
        fails(VerificationException.class, () -> members.verify(receipt, "{}"));
    }

    private static String wholeCase(XinqiaoClient node) throws Exception {
        Case draft = node.planCase(new CasePlan(MATTER, "ZJ-JAVA-SIGNED")
                .party("applicant", "陈𬱖", Subject.person(setting("known"))));
        String id = draft.getId();
        Case.Sheet sheet = draft.getSheets().get(0);
        equal(true, sheet.getText().contains("陈𬱖"));
        Files.createFile(DIR.resolve("lose"));
        equal(false, node.submitCase(new CaseApplication(id, OPERATOR)
                .signedOnPaper(sheet, sheet.getLineNumbers(), new byte[1], OPERATOR, "op-0502")).isReady());
        node.updateCase(id, "{\"materials\": [{\"party\": \"applicant\", \"need\": \"homes\"}], \"form\": null}");
        awaitWebhook("case.ready", id);
        Case ready = node.getCase(id);
        equal(true, ready.isReady());
        Answer household = ready.getNeeds().get(0).getAnswer().get();
        equal(Optional.of("陈𬱖"), household.value("name"));
        equal(Optional.of(true), household.holds("age>=18"));
        equal(Optional.of("李浩然"), ready.getNeeds().get(1).getAnswer().get().getRows().get(0).value("spouse_name"));
        Set<String> told = new HashSet<>();
        node.deliverNotices("window", notice -> told.add(notice.text("id")));
        equal(false, told.isEmpty());
        node.deliverNotices("window", notice -> equal(false, told.contains(notice.text("id"))));
        equal("declined", node.withdrawLine(id, "applicant", 1, OPERATOR).getNeeds().get(0).getStatus());
        equal("closed", node.closeCase(id, OPERATOR).getState());
        return id;
    }

    private static void events(XinqiaoClient node, String caseId) throws Exception {
        Event closed = awaitWebhook("case.closed", caseId);
        AtomicReference<String> cursor = new AtomicReference<>();
        fails(AssertionError.class,
                () -> node.readEvents(null, event -> equal(false, event.getId().equals(closed.getId())), cursor::set));
        List<Event> rest = new ArrayList<>();
        node.readEvents(cursor.get(), rest::add, cursor::set);
        equal(closed.getId(), rest.get(0).getId());
        equal(closed.getTimestamp(), rest.get(0).getTimestamp());
        node.readEvents(cursor.get(), event -> equal(false, event.getId().equals(closed.getId())), cursor::set);
    }

    private static Event awaitWebhook(String type, String ref) throws InterruptedException {
        while (true) {
            Event event = PUSHED.take();
            if (event.getType().equals(type) && event.getRef().equals(ref)) {
                return event;
            }
        }
    }

    /** The node signs with two secrets, as in a rotation, and the receiver knows only the second. */
    private static HttpServer receiveWebhooks() throws IOException {
        String secret = Files.readAllLines(DIR.resolve("hook.secret")).get(1);
        String other = "whsec_" + Base64.getEncoder().encodeToString(new byte[32]);
        WebhookVerifier verifier = new WebhookVerifier(other + "\r\n" + secret + "\r\n");
        URI address = URI.create(setting("webhook"));
        HttpServer server = HttpServer.create(new InetSocketAddress(address.getHost(), address.getPort()), 0);
        server.createContext("/", request -> {
            byte[] body = Streams.readAll(request.getRequestBody());
            Function<String, String> header = request.getRequestHeaders()::getFirst;
            webhookForgeries = () -> {
                fails(VerificationException.class, () -> new WebhookVerifier(other).verify(header, body));
                fails(VerificationException.class, () -> verifier.verify(header, Arrays.copyOf(body, body.length + 1)));
                for (String name : Arrays.asList("webhook-id", "webhook-timestamp", "webhook-signature")) {
                    for (String value : Arrays.asList(null, "", "v1,", "1", "999999999999", "99999999999999999999")) {
                        String message = fails(VerificationException.class,
                                () -> verifier.verify(n -> n.equals(name) ? value : header.apply(n), body))
                                .getMessage();
                        equal((name + value).matches(".*timestamp\\d{1,12}"), message.contains("tolerance"));
                    }
                }
            };
            PUSHED.add(verifier.verify(header, body));
            request.sendResponseHeaders(204, -1);
            request.close();
        });
        server.start();
        return server;
    }

    private static void match(XinqiaoClient node, XinqiaoClient byToken) throws Exception {
        MatchForm form = new MatchForm("minzheng", "civil/deaths-match", OffsetDateTime.now().plusDays(3).toInstant())
                .forCase(MATTER, "比对〔1〕号", "housing-eligibility").officers("op-match", "op-match-head")
                .statute("政务数据共享条例", "第二十条", "核验领取资格");
        byte[] roll = Files.readAllBytes(DIR.resolve("roll.csv"));
        Match match = node.prepareMatch(form, roll, "java-match-1");
        String id = match.getId();
        equal(id, byToken.prepareMatch(form, roll, "java-match-1").getId());
        fails(RejectedException.class, () -> byToken.prepareMatch(form.set("supervisor", null), roll, null));

        node.signMatch(match, "op-match", Signer.fromPem(DIR.resolve("op-match.pem.key")));
        equal("prepared", node.waitMatch(id).getState());
        node.signMatch(match, "op-match-head", Signer.fromPem(DIR.resolve("op-match-head.pem.key")));
        equal("done", node.waitMatch(id).getState());
        equal(true, new String(node.matchReport(id, "hits"), UTF_8).endsWith(",比对样例0,found,2\n"));
        equal(1501, new String(node.matchReport(id, "not-sent"), UTF_8).split("\n").length);
        node.confirmMatch(id, "civil/death-entry", "name");
        equal("1", node.waitMatch(id).object("confirmation").get().text("allowed"));
        equal(true, new String(node.matchReport(id, "confirmed"), UTF_8).contains(",found,2,allowed,"));
    }

    private static void refusals(XinqiaoClient node, String url, Signer key) throws Exception {
        Question question = income("known", null).set("姓名", "");
        equal(true, fails(RejectedException.class, () -> node.ask(question)).getMessage().contains("/姓名"));
        equal(false, node.call("GET", "/api/v1/catalogue?q=婚姻", null, null).list("items").isEmpty());
        CasePlan plan = new CasePlan(MATTER, "ZJ-JAVA-GBK").party("applicant", "陈?", Subject.person(setting("known")));
        equal(true, fails(RejectedException.class, () -> node.planCase(plan)).getMessage().contains("/parties/0/name"));
        plan.set("notAfter", OffsetDateTime.now().toLocalDateTime());
        equal(true, fails(RejectedException.class, () -> node.planCase(plan)).getMessage().contains("RFC 3339"));
        String absent = "/api/v1/events/dead-letters/0123456789abcdef0123456789abcdef";
        equal(404, fails(RejectedException.class, () -> node.call("DELETE", absent, null, null)).getStatus());
        XinqiaoClient stranger = at(url).signer("archive", key).build();
        equal("XQ-MSG-SIGNATURE", fails(AuthenticationException.class, () -> stranger.ask(question)).getCode());
        fails(AuthenticationException.class, () -> stranger.call("POST", "/api/v1/corrections", "{}", null));
        XinqiaoClient archive = at(url).signer("archive", Signer.fromPem(DIR.resolve("archive.key"))).build();
        equal(403, fails(AuthenticationException.class, () -> archive.planCase("{}")).getStatus());
        XinqiaoClient untrusting = XinqiaoClient.builder(url).ca(DIR.resolve("faulty.pem")).build();
        fails(VerificationException.class, () -> untrusting.ask(question));
    }

    /** The Go test counts the attempts of each script. */
    private static void faults() throws Exception {
        equal(302, fault(XinqiaoException.class, "exchanges", "302").getStatus());
        fault(XinqiaoException.class, "exchanges", "200");
        fault(XinqiaoException.class, "exchanges", "403");
        fault(XinqiaoException.class, "exchanges", "404");
        fault(UnavailableException.class, "exchanges", "429");
        fault(UndeterminedException.class, "corrections", "502");
        fault(UndeterminedException.class, "corrections", "drop");
        fault(UndeterminedException.class, "exchanges", "cut 202 429");
        XinqiaoClient pair = at(setting("faulty")).standby(setting("gateway")).header("Script", "503")
                .tokenFile(DIR.resolve("token")).build();
        for (int i = 0; i < 2; i++) {
            equal(false, pair.call("GET", "/api/v1/matters", null, null).list("matters").isEmpty());
        }
    }

    private static <T extends Throwable> T fault(Class<T> want, String route, String script) throws IOException {
        XinqiaoClient node = at(setting("faulty")).header("Script", script).build();
        return fails(want, () -> node.call("POST", "/api/v1/" + route, "{}", "key-0001"));
    }

    private static XinqiaoClient.Builder at(String url) throws IOException {
        return XinqiaoClient.builder(url).ca(DIR.resolve("ca.pem"));
    }

    private static String setting(String name) {
        return Objects.requireNonNull(System.getProperty(name), name);
    }

    static void equal(Object want, Object got) {
        if (!want.equals(got)) {
            throw new AssertionError("got " + got + ", want " + want);
        }
    }

    static <T extends Throwable> T fails(Class<T> want, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | AssertionError e) {
            if (e.getClass() != want) {
                throw new AssertionError("want " + want, e);
            }
            return want.cast(e);
        }
        throw new AssertionError("no error, want " + want);
    }
}
