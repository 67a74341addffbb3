//go:build e2e

package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/askbatch"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// questionJSON is a question as the API takes it.
func questionJSON(t *testing.T, q exchange.Question) string {
	t.Helper()
	fields := []map[string]string{}
	for _, v := range q.Views {
		f := map[string]string{"field": string(v.Field), "mode": v.Mode.String()}
		if v.Predicate != "" {
			f["predicate"] = v.Predicate
		}
		fields = append(fields, f)
	}
	m := map[string]any{"holder": q.Holder, "item": q.Item, "subject": q.Subject, "fields": fields, "purpose": q.Purpose, "matter": q.Matter,
		"case": q.Case, "operator": q.Operator}
	if q.Authority != "" {
		m["authority"] = q.Authority
	}
	b, err := json.MarshalIndent(m, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// commandsOf returns how a system of the department runs xinqiao: with which exit code it ends, and
// what it prints.
func commandsOf(t *testing.T, c nodetest.Processes, dept exchange.Dept) func(want int, args ...string) string {
	site := c.Site(dept)
	return func(want int, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), args...)
		cmd.Env = append(os.Environ(), "XINQIAO_NODE="+site.URL, "XINQIAO_CA="+filepath.Join(c.Dir, "web-ca.pem"),
			"XINQIAO_TOKEN_FILE="+filepath.Join(filepath.Dir(site.Config), "token"))
		out, err := cmd.Output()
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) || cmd.ProcessState.ExitCode() != want {
			t.Fatalf("%v: %v, want exit code %d: %s", args, err, want, out)
		}
		return string(out)
	}
}

// outcomesOf reads the lines of `xinqiao ask`, which are in the order of the questions.
func outcomesOf(t *testing.T, said string) string {
	t.Helper()
	var outcomes []string
	for line := range strings.Lines(said) {
		var a askbatch.Result
		if err := json.Unmarshal([]byte(line), &a); err != nil || a.Question != len(outcomes)+1 {
			t.Fatalf("%v: %s", err, line)
		}
		outcomes = append(outcomes, a.Outcome)
	}
	return fmt.Sprint(outcomes)
}

// asksATable does what deploy/examples/README.md shows: 住建 asks about each person of a table, on a
// duty of its own that is registered for each. Asked again, nobody is asked about twice.
func asksATable(t *testing.T, c nodetest.Processes) {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "examples", "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	for i, block := range regexp.MustCompile("(?s)```json\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		writeFile(t, in([]string{"question.json", "duty.json"}[i]),
			strings.Replace(block[1], "YYYY-MM-DD", time.Now().AddDate(0, 1, 0).Format(time.DateOnly), 1))
	}
	writeFile(t, in("people.csv"), "\ufeff身份证号,办件,姓名\n"+demo.Wife().ID+",ZJ-T-1,\n"+demo.Unmarried().ID+",ZJ-T-2,\n"+
		demo.Widow().ID+",ZJ-T-3,\"别人\"\"\"\n,ZJ-T-4,\n")
	run := commandsOf(t, c, demodata.Zhujian)
	ask := []string{"ask", "--idempotency-key", "a-table", in("question.json"), "--table", in("people.csv"), "--duty", in("duty.json")}
	first := run(cli.ExitFailed, ask...)
	if got := outcomesOf(t, first); got != "[allowed no_record denied failed]" || !strings.Contains(first, string(exchange.DenyIdentity)) {
		t.Errorf("outcomes %s: %s", got, first)
	}
	before := len(access(t, c.Client(demodata.Zhujian), exchange.Allowed))
	if again := run(cli.ExitFailed, ask...); outcomesOf(t, again) != outcomesOf(t, first) || len(access(t, c.Client(demodata.Zhujian), exchange.Allowed)) != before {
		t.Errorf("asked again: %s", again)
	}
}

// asksAFile has a file of questions answered, twice: each is one access.
func asksAFile(t *testing.T, c nodetest.Processes) {
	t.Helper()
	q := subsidy(t, c, 7)
	denied := q
	denied.Authority = ""
	file := filepath.Join(t.TempDir(), "questions")
	writeFile(t, file, "\ufeff"+questionJSON(t, q)+"\n"+questionJSON(t, denied)+questionJSON(t, subsidy(t, c, 8))+`{"holder":"nobody"}`)
	run := commandsOf(t, c, demodata.Renshe)
	before := len(access(t, c.Client(demodata.Renshe), exchange.Allowed))
	first := run(cli.ExitFailed, "ask", "--idempotency-key", "a-file-of-four", file)
	if got := outcomesOf(t, first); got != "[allowed denied allowed failed]" {
		t.Errorf("outcomes %s: %s", got, first)
	}
	if again := run(cli.ExitFailed, "ask", "--idempotency-key", "a-file-of-four", file); again == "" || len(access(t, c.Client(demodata.Renshe), exchange.Allowed)) != before+2 {
		t.Errorf("asked again, there are %d accesses, want %d", len(access(t, c.Client(demodata.Renshe), exchange.Allowed)), before+2)
	}
	answers, evidence := filepath.Join(t.TempDir(), "answers"), filepath.Join(t.TempDir(), "evidence.zip")
	writeFile(t, answers, first)
	run(0, "ledger", "export", "--of", answers, "--out", evidence)
	if code, out := verified(t, evidence, filepath.Join(c.Dir, "trust.json")); code != 0 || strings.Count(out, "tax/income-certificate") < 3 {
		t.Errorf("the evidence of three answers and a failure: exit code %d\n%s", code, out)
	}
	writeFile(t, answers, `{"question":1,"outcome":"failed"}`)
	run(cli.ExitFailed, "ledger", "export", "--of", answers, "--out", evidence)
	writeFile(t, file, questionJSON(t, denied))
	run(cli.ExitDenied, "ask", file)
	writeFile(t, file, questionJSON(t, subsidy(t, c, 9))+questionJSON(t, denied)+`{"holder":"nobody"}`)
	table := strings.Join(strings.Fields(run(cli.ExitFailed, "ask", "-o", "table", "--lang", "en", file)), " ")
	rows := `^NO\. OUTCOME .* 1 allowed \d+ taxable_income<=120000 (true|false) .*2 denied \d+ XQ-DENY-NO-AUTHORITY Register .* 3 failed - - \w`
	if !regexp.MustCompile(rows).MatchString(table) {
		t.Errorf("ask -o table: %s", table)
	}
	if list := run(0, "call", "GET", "/api/v1/catalogue?q=tax"); !strings.Contains(list, "tax/income-certificate") {
		t.Errorf("the catalogue: %s", list)
	}
	run(cli.ExitFailed, "call", "GET", "/api/v1/catalogue", "--get", "nothing")
	run(cli.ExitFailed, "call", "GET", "/api/v1/exchanges/0123456789abcdef0123456789abcdef")
	run(cli.ExitUsage, "call", "PATCH", "/api/v1/catalogue")
}
