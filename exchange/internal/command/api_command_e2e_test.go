//go:build e2e

package command

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// errandsAt runs commands as a system of a department. One that fails returns "".
func errandsAt(t *testing.T, c nodetest.Processes, at exchange.Dept) func(args ...string) (answer map[string]any, said string) {
	site := c.Site(at)
	return func(args ...string) (answer map[string]any, said string) {
		t.Helper()
		if args[0] != "__complete" {
			args = append(args, "-o", "json", "--lang", "en")
		}
		cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), args...)
		cmd.Env = append(os.Environ(), "XINQIAO_NODE="+site.URL, "XINQIAO_CA="+filepath.Join(c.Dir, "web-ca.pem"), "XINQIAO_TOKEN_FILE="+filepath.Join(filepath.Dir(site.Config), "token"))
		var told strings.Builder
		cmd.Stderr = &told
		out, err := cmd.Output()
		if err == nil {
			err = json.Unmarshal(out, &answer)
		}
		if err != nil {
			return nil, string(out) + told.String()
		}
		return answer, string(out)
	}
}

// runsErrands: an officer does without JSON what a day at a counter brings, and tells somebody about the
// answer that another department was given.
func runsErrands(t *testing.T, c nodetest.Processes, told exchange.Answer) {
	t.Helper()
	dir := t.TempDir()
	who, elder, form := filepath.Join(dir, "who"), filepath.Join(dir, "elder"), filepath.Join(dir, "signed form")
	writeFile(t, who, demo.Husband().ID+"\n")
	writeFile(t, elder, demo.Elder().ID+"\n")
	writeFile(t, form, "signed")
	run := errandsAt(t, c, demodata.Zhujian)
	asked := []string{"--provider", "minzheng", "--subject-file", who, "--purpose", "housing-eligibility"}
	extent := append([]string{"--matter", "000725001000", "--case", "ZJ-CLI-2"}, asked...)
	register := append([]string{"consent", "register", "--view", "civil/marriage-record:marital_status", "--reads", "3",
		"--evidence", form, "--officer", "op-0417"}, extent...)
	if _, said := run(register...); !strings.Contains(said, "two different officers") || strings.Contains(said, demo.Husband().ID) {
		t.Errorf("one officer registers a consent: %s", said)
	}
	given, said := run(append(register, "--officer", "op-0502")...)
	if given["state"] != "active" {
		t.Fatalf("registered: %s", said)
	}
	id, _ := given["id"].(string)
	if _, said := run("__complete", "consent", "register", "--provider", "m"); !strings.Contains(said, "minzheng") {
		t.Errorf("the shell completes a department by: %s", said)
	}
	if a, said := run("consent", "narrow", id, "--reads", "1"); a["maxReads"] != 1.0 {
		t.Errorf("narrowed: %s", said)
	}
	if a, said := run("consent", "narrow", id, "--reads", "2"); a != nil || !strings.Contains(said, "more than before") {
		t.Errorf("what was narrowed covers more again: %s", said)
	}
	if a, said := run("consent", "narrow", id, "--view", "civil/marriage-record:marital_status:loudly"); a != nil || !strings.Contains(said, "value of --view") {
		t.Errorf("a mode that there is not: %s", said)
	}
	if a, said := run("consent", "show", id); a["maxReads"] != 1.0 {
		t.Errorf("it stands so: %s", said)
	}
	if a, said := run("consent", "receipt", id); a == nil || !strings.Contains(said, "Marital status") || strings.Contains(said, demo.Husband().ID) {
		t.Errorf("to take home: %s", said)
	}
	if a, said := run(append([]string{"consent", "may-ask"}, asked...)...); a == nil || a["until"] != nil {
		t.Errorf("before a refusal: %s", said)
	}
	if a, said := run(append([]string{"consent", "refused"}, asked...)...); a["until"] == nil {
		t.Errorf("a refusal: %s", said)
	}
	if a, said := run(append(register, "--officer", "op-0502")...); a != nil || !strings.Contains(said, string(exchange.CodeRefused)) {
		t.Errorf("after a refusal: %s", said)
	}
	if a, said := run(append([]string{"consent", "agrees", "--officer", "op-0417"}, asked...)...); a == nil || a["until"] != nil {
		t.Errorf("they agree after all: %s", said)
	}
	if a, said := run(append([]string{"consent", "may-ask"}, asked...)...); a == nil || a["until"] != nil {
		t.Errorf("when they agree after all: %s", said)
	}
	if a, said := run(append([]string{"duty", "--view", "civil/marriage-record:marital_status", "--statute", "公共租赁住房管理办法:第七条:审核申请人的婚姻状况"}, extent...)...); a["basis"] != "statutory_duty" {
		t.Errorf("a duty: %s", said)
	}

	relative := filepath.Join(dir, "relative")
	writeFile(t, relative, demo.Wife().ID+"\n")
	died := append([]string{"consent", "deceased", "--view", "civil/marriage-record:marital_status", "--relative-file", relative, "--kinship-evidence", form,
		"--interest", "inheritance", "--evidence", form, "--officer", "op-0417", "--officer", "op-0502"}, extent...)
	died[slices.Index(died, who)] = elder
	if a, said := run(append(died, "--kinship", "neighbour")...); a != nil || !strings.Contains(said, "value of --kinship") || strings.Contains(said, demo.Elder().ID) {
		t.Errorf("a neighbour asks about somebody who has died: %s", said)
	}
	if a, said := run(append(died, "--kinship", "grandchild")...); a["basis"] != "deceased" || a["state"] != "pending_confirmation" {
		t.Errorf("a relative asks about somebody who has died: %s", said)
	}

	if _, said := run("call", "GET", "/api/v1/ledger/checkpoint"); !strings.Contains(said, c.Origin+"\n") {
		t.Errorf("what is no JSON: %s", said)
	}

	run = errandsAt(t, c, demodata.Renshe)
	if a, said := run("notice", "due"); a == nil || !strings.Contains(said, told.ID) {
		t.Errorf("who is to be told: %s", said)
	}
	later := []string{"notice", "defer", told.ID, "--reason", "obstructs_duty", "--until", "90d", "--supervisor"}
	if a, said := run(append(later, "op-0417")...); a != nil || !strings.Contains(said, "value of --supervisor") {
		t.Errorf("a notice is withheld without a supervisor: %s", said)
	}
	if a, said := run(append(later, "op-0601")...); a["state"] != "deferred" {
		t.Errorf("withheld: %s", said)
	}
	if a, said := run("notice", "due"); a == nil || strings.Contains(said, told.ID) {
		t.Errorf("due although withheld: %s", said)
	}
	if a, said := run("notice", "deliver", told.ID, "--channel", "window"); a["state"] != "delivered" {
		t.Errorf("told: %s", said)
	}
	asksWhetherTheirs(t, c, who, form)
}

// asksWhetherTheirs: 民政 says that somebody has agreed, and 住建, which has the data, asks them.
func asksWhetherTheirs(t *testing.T, c nodetest.Processes, who, form string) {
	t.Helper()
	asks, holds := errandsAt(t, c, demodata.Minzheng), errandsAt(t, c, demodata.Zhujian)
	given, said := asks("consent", "register", "--provider", "zhujian", "--subject-file", who, "--matter", "000714003000", "--case", "MZ-CLI-1", "--purpose", "social-subsidy",
		"--view", "housing/property-record:status", "--evidence", form, "--officer", "op-0417", "--officer", "op-0502")
	id, _ := given["id"].(string)
	if given["state"] != "pending_confirmation" {
		t.Fatalf("registered: %s", said)
	}
	a, err := c.Client(demodata.Minzheng).Ask(t.Context(), "whether-theirs", exchange.Question{Holder: demodata.Zhujian, Item: demodata.PropertyRecord, Subject: demo.Husband(), Authority: id,
		Views: []exchange.View{{Field: "status", Mode: exchange.Value}}, Purpose: "social-subsidy", Matter: "000714003000", Case: "MZ-CLI-1", Operator: "op-0417"})
	if err != nil || len(a.Reasons) != 1 || a.Reasons[0].Code != exchange.DenyUnconfirmed {
		t.Fatalf("asked on it: %+v, %v", a, err)
	}
	if a, said := holds("notice", "inquiries"); a == nil || !strings.Contains(said, id) {
		t.Errorf("who is to be asked: %s", said)
	}
	if a, said := holds("notice", "answer", id, "--channel", "window"); a != nil || !strings.Contains(said, "value of --given") {
		t.Errorf("nothing is taken for an answer: %s", said)
	}
	if a, said := holds("notice", "answer", id, "--channel", "window", "--given", "no"); a != nil || !strings.Contains(said, "value of --officer") {
		t.Errorf("nobody has heard it: %s", said)
	}
	if a, said := holds("notice", "answer", id, "--channel", "window", "--given", "no", "--officer", "op-0417"); a["state"] != "invalid" || a["confirmation"] != exchange.Disowned {
		t.Errorf("it is not theirs: %s", said)
	}
	if a, said := holds("notice", "inquiries"); a == nil || strings.Contains(said, id) {
		t.Errorf("asked again: %s", said)
	}
}

// signsWithOwnKey gives a consent and takes it back, at the other department, as its subject.
func signsWithOwnKey(t *testing.T, c nodetest.Processes) {
	t.Helper()
	form := filepath.Join(t.TempDir(), "consent.json")
	writeFile(t, form, ownConsentForm())
	if text := atCounter(t, c, demodata.Zhujian, "notice", "--form", form); !strings.Contains(text, "住房") || !strings.Contains(text, "婚姻") || strings.Contains(text, "{") {
		t.Errorf("the person is told:\n%s", text)
	}
	run := func(at exchange.Dept, args ...string) map[string]any {
		t.Helper()
		own := filepath.Join(c.Dir, "citizens")
		out := atCounter(t, c, at, append(args, "--private-key", filepath.Join(own, "wife.key"), "--certificate", filepath.Join(own, "wife.pem"))...)
		answer := map[string]any{}
		if err := json.Unmarshal([]byte(out), &answer); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
		return answer
	}
	given := run(demodata.Zhujian, "give", form)
	id, nonce := given["id"].(string), given["nonce"].(string)
	if given["state"] != "active" || nonce == "" {
		t.Errorf("given: %v", given)
	}
	c.Sync(t, demodata.Minzheng)
	if gone := run(demodata.Minzheng, "withdraw", id, "--ledger", c.Origin, "--nonce", nonce); gone["state"] != "withdrawn" {
		t.Errorf("taken back: %v", gone)
	}
	withdrawsAtWindow(t, c, run(demodata.Zhujian, "give", form)["id"].(string))
}

// atCounter runs `xinqiao consent` as a department's system, and returns what it prints.
func atCounter(t *testing.T, c nodetest.Processes, at exchange.Dept, args ...string) string {
	t.Helper()
	site := c.Site(at)
	cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), append([]string{"consent"}, args...)...)
	cmd.Env = append(os.Environ(), "XINQIAO_NODE="+site.URL, "XINQIAO_CA="+filepath.Join(c.Dir, "web-ca.pem"), "XINQIAO_TOKEN_FILE="+filepath.Join(filepath.Dir(site.Config), "token"))
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", args, err, out, said.String())
	}
	return string(out)
}

// withdrawsAtWindow: who has lost the receipt of a consent withdraws it with their identity card alone.
func withdrawsAtWindow(t *testing.T, c nodetest.Processes, consent string) {
	t.Helper()
	who := filepath.Join(t.TempDir(), "who")
	writeFile(t, who, demo.Wife().ID+"\n")
	list := func() string {
		return atCounter(t, c, demodata.Zhujian, "list", "--officer", "op-0417", "--subject-file", who)
	}
	if found := list(); !strings.Contains(found, consent+"  minzheng  civil/marriage-record") {
		t.Fatalf("found:\n%s", found)
	}
	atCounter(t, c, demodata.Zhujian, "withdraw", consent, "--officer", "op-0417")
	if found := list(); strings.Contains(found, consent) {
		t.Errorf("still found:\n%s", found)
	}
	c.Sync(t, demodata.Zhujian)
	looked := commandsOf(t, c, demodata.Zhujian)(0, "ledger", "search", "--operator", "op-0417")
	if !strings.Contains(looked, "consents=window officer=op-0417 person=") || !strings.Contains(looked, "authority="+consent+" done=withdrawn officer=op-0417") {
		t.Fatalf("nobody finds who has looked:\n%s", looked)
	}
}
