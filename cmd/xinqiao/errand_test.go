package main

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/nodetest"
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
	run := errandsAt(t, c, demo.Zhujian)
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

	run = errandsAt(t, c, demo.Renshe)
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
	asks, holds := errandsAt(t, c, demo.Minzheng), errandsAt(t, c, demo.Zhujian)
	given, said := asks("consent", "register", "--provider", "zhujian", "--subject-file", who, "--matter", "000714003000", "--case", "MZ-CLI-1", "--purpose", "social-subsidy",
		"--view", "housing/property-record:status", "--evidence", form, "--officer", "op-0417", "--officer", "op-0502")
	id, _ := given["id"].(string)
	if given["state"] != "pending_confirmation" {
		t.Fatalf("registered: %s", said)
	}
	a, err := c.Client(demo.Minzheng).Ask(t.Context(), "whether-theirs", exchange.Question{Holder: demo.Zhujian, Item: demo.PropertyRecord, Subject: demo.Husband(), Authority: id,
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

// TestNoticeIsText: what a node gives somebody to read before they consent hides nothing in their terminal.
func TestNoticeIsText(t *testing.T) {
	t.Parallel()
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"notice": {}, "text": "告知书\n\u001b[2J\u202e"}`)
	}))
	defer node.Close()
	dir := t.TempDir()
	ca, token := filepath.Join(dir, "ca"), filepath.Join(dir, "token")
	writeFile(t, ca, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})))
	writeFile(t, token, "token")
	var out strings.Builder
	cmd := newRoot()
	cmd.SetOut(&out)
	cmd.SetArgs([]string{"consent", "notice", "--node", node.URL, "--ca", ca, "--token-file", token})
	if err := cmd.ExecuteContext(t.Context()); err != nil || !strings.HasPrefix(out.String(), "告知书\n") || strings.ContainsAny(out.String(), "\x1b\u202e") {
		t.Errorf("%q, %v", out.String(), err)
	}
}

// TestNothingIsNoEvidence: a scan that has failed proves nothing, and neither does standard input that was read
// for another flag.
func TestNothingIsNoEvidence(t *testing.T) {
	t.Parallel()
	cmd := newConsentCommand()
	cmd.SetIn(strings.NewReader("990102198808080037\n"))
	if _, err := aSubject()(cmd, []string{"-"}); err != nil {
		t.Fatal(err)
	}
	empty, full := filepath.Join(t.TempDir(), "empty"), filepath.Join(t.TempDir(), "full")
	writeFile(t, empty, "")
	writeFile(t, full, "signed")
	for path, want := range map[string]bool{"-": false, empty: false, full: true} {
		if got, err := hashes()(cmd, []string{path}); (err == nil) != want {
			t.Errorf("%s: %v, %v", path, got, err)
		}
	}
}

// TestSlipNamesNobody: who asks for a member that there is not learns which there are, and no log learns
// whom the answer is about.
func TestSlipNamesNobody(t *testing.T) {
	t.Parallel()
	_, err := member([]byte(`{"subject": {"id": "990102198808080037"}, "id": "1"}`), "subjects")
	if err == nil || strings.Contains(err.Error(), "990102198808080037") || !strings.Contains(err.Error(), "id, subject") {
		t.Errorf("%v", err)
	}
}

// TestAnswersHoldNoCommands: what others have written makes no line of its own.
func TestAnswersHoldNoCommands(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	printAnswer(&out, "", json.RawMessage(`{"id": "1", "views": [{"item": "a\u001b[2J", "reads": 12345678901}], "text": "one\nstate  withdrawn\u202e"}`))
	if want := "id\t1\nviews.item\t\"a\\x1b[2J\"\nviews.reads\t12345678901\ntext\tone\n\t\"state  withdrawn\\u202e\"\n"; out.String() != want {
		t.Errorf("%q", out.String())
	}
}
