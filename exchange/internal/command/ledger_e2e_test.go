//go:build e2e

package command

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/audit"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
	law "xinqiao/policy/profile"
)

// TestLedgerCommands searches, shows and exports as an officer does, on a node
// that is a party and on one that is not, and has past decisions judged again.
func TestLedgerCommands(t *testing.T) {
	t.Parallel()
	c, started := cluster(t), time.Now().Add(-time.Minute)
	q := subsidy(t, c, 1)
	allowed, err := c.Client(demodata.Renshe).Ask(t.Context(), "ledger-commands-1", q)
	if err != nil {
		t.Fatal(err)
	}
	consent := q.Authority
	q.Authority = ""
	denied, err := c.Client(demodata.Renshe).Ask(t.Context(), "ledger-commands-2", q)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := rowAt(t, c, demodata.Gongan, denied.Receipt.Index); err != nil {
		t.Fatal(err)
	}
	subject := filepath.Join(t.TempDir(), "subject")
	writeFile(t, subject, q.Subject.ID+"\n")

	as := func(dept exchange.Dept, args ...string) (string, error) {
		site := c.Site(dept)
		cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), append([]string{"ledger"}, args...)...)
		cmd.Env = append(os.Environ(), "XINQIAO_NODE="+site.URL, "XINQIAO_CA="+filepath.Join(c.Dir, "web-ca.pem"),
			"XINQIAO_TOKEN_FILE="+filepath.Join(filepath.Dir(site.Config), "token"))
		out, err := cmd.Output()
		return string(out), err
	}
	search := func(dept exchange.Dept, args ...string) []uint64 {
		t.Helper()
		out, err := as(dept, append([]string{"search", "--kind", "access", "-o", "json"}, args...)...)
		if err != nil {
			t.Fatalf("%s searches %v: %v", dept, args, err)
		}
		var page struct{ Entries []exchange.LedgerRow }
		if err := json.Unmarshal([]byte(out), &page); err != nil {
			t.Fatal(err)
		}
		var found []uint64
		for _, r := range page.Entries {
			found = append(found, r.Index)
		}
		return found
	}
	both := fmt.Sprint([]uint64{denied.Receipt.Index, allowed.Receipt.Index})
	for _, try := range []struct {
		dept exchange.Dept
		args []string
		want string
	}{
		{demodata.Renshe, []string{"--department", "shuiwu"}, both},
		{demodata.Gongan, []string{"--department", "shuiwu"}, both},
		{demodata.Renshe, []string{"--outcome", "denied"}, fmt.Sprint([]uint64{denied.Receipt.Index})},
		{demodata.Shuiwu, []string{"--item", "tax/income-certificate", "--operator", "op-0417"}, both},
		{demodata.Shuiwu, []string{"--subject-file", subject}, both},
		{demodata.Shuiwu, []string{"--purpose", string(q.Purpose)}, both},
		{demodata.Renshe, []string{"--authority", consent}, fmt.Sprint([]uint64{allowed.Receipt.Index})},
		{demodata.Renshe, []string{"--from", started.Format(time.RFC3339)}, both},
		{demodata.Renshe, []string{"--to", started.Format(time.RFC3339)}, "[]"},
		// Who is no party cannot find by what it may not read.
		{demodata.Gongan, []string{"--item", "tax/income-certificate"}, "[]"},
		{demodata.Gongan, []string{"--operator", "op-0417"}, "[]"},
		{demodata.Gongan, []string{"--subject-file", subject}, "[]"},
		{demodata.Gongan, []string{"--purpose", string(q.Purpose)}, "[]"},
		{demodata.Gongan, []string{"--authority", consent}, "[]"},
	} {
		if got := fmt.Sprint(search(try.dept, try.args...)); got != try.want {
			t.Errorf("%s searches %v: %s, want %s", try.dept, try.args, got, try.want)
		}
	}
	shown, err := as(demodata.Renshe, "show", fmt.Sprint(denied.Receipt.Index))
	if err != nil || !strings.Contains(shown, string(exchange.DenyNoAuthority)) || !strings.Contains(shown, denied.Receipt.Entry) {
		t.Errorf("show: %v\n%s", err, shown)
	}
	explainsDenial(t, func(args ...string) (string, error) { return as(demodata.Renshe, args...) },
		denied.Receipt.Index)
	showsWhoLooked(t, as, denied.Receipt.Index)
	if shown, err := as(demodata.Gongan, "show", fmt.Sprint(denied.Receipt.Index)); err != nil || strings.Contains(shown, "op-0417") {
		t.Errorf("a node that is no party shows the detail: %v\n%s", err, shown)
	}
	exported(t, c, as, "--entry", fmt.Sprint(allowed.Receipt.Index), "--entry", fmt.Sprint(denied.Receipt.Index))
	exported(t, c, as, "--subject-file", subject)
	t.Run("with --config", func(t *testing.T) { readsLocally(t, c, subject, allowed, denied) })
	t.Run("language", func(t *testing.T) { speaksOneLanguage(t, c, subject, denied) })
	follows(t, func(args ...string) (string, error) { return as(demodata.Renshe, args...) }, allowed)
	audited(t, c, subject, allowed, denied)
	listsNotices(t, c, allowed, q)
	asksAFile(t, c)
	asksATable(t, c)
	byHand(t, c, allowed, q)
	replaysThePast(t, c)
	erases(t, c, as, allowed)
	if got := fmt.Sprint(search(demodata.Shuiwu, "--subject-file", subject)); got != fmt.Sprint([]uint64{denied.Receipt.Index}) {
		t.Errorf("the subject's entries after the erasure: %s", got)
	}
}

// erases has both parties erase the detail of an access, and nobody else.
func erases(t *testing.T, c nodetest.Processes, as func(exchange.Dept, ...string) (string, error), allowed exchange.Answer) {
	t.Helper()
	erase := func(dept exchange.Dept, args ...string) (int, string) {
		out, err := as(dept, append(args, "--config", c.Site(dept).Config)...)
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			return exit.ExitCode(), out + string(exit.Stderr)
		}
		if err != nil {
			t.Fatal(err)
		}
		return 0, out
	}
	at := fmt.Sprint(allowed.Receipt.Index)
	dir := t.TempDir()
	approval := func(dept exchange.Dept) string { return filepath.Join(dir, string(dept)) }
	approved := func(dept exchange.Dept, entry string) []string {
		return []string{"erase", entry, "--reason", "request", "--approval", approval(dept)}
	}
	sign := func(dept exchange.Dept, role string, args ...string) []string {
		keys := filepath.Join(filepath.Dir(c.Site(dept).Config), role)
		return append([]string{"sign-erasure", approval(dept), "--keyring", filepath.Join(keys, "keys.xq"),
			"--passphrase-file", filepath.Join(keys, "passphrase")}, args...)
	}
	create := []string{"--entry", at, "--reason", "request"}
	for _, try := range []struct {
		dept exchange.Dept
		args []string
		want int
	}{
		{demodata.Shuiwu, []string{"erase", at}, cli.ExitUsage},
		{demodata.Shuiwu, []string{"erase", at, "--reason", "because"}, cli.ExitUsage},
		{demodata.Shuiwu, []string{"erase", "nothing", "--reason", "request"}, cli.ExitFailed},
		{demodata.Shuiwu, []string{"erase", "0", "--reason", "request"}, cli.ExitFailed}, // no access
		{demodata.Shuiwu, []string{"erase", at, "--reason", "retention"}, cli.ExitFailed},
		{demodata.Renshe, []string{"erase", at, "--reason", "error"}, cli.ExitDenied},
		{demodata.Gongan, sign(demodata.Gongan, "owner", create...), 0},
		{demodata.Gongan, sign(demodata.Gongan, "security"), 0},
		{demodata.Gongan, approved(demodata.Gongan, at), cli.ExitDenied}, // no party
		{demodata.Renshe, sign(demodata.Renshe, "system", create...), cli.ExitFailed},
		{demodata.Renshe, sign(demodata.Renshe, "owner", create...), 0},
		{demodata.Renshe, sign(demodata.Renshe, "owner"), cli.ExitFailed},
		{demodata.Renshe, approved(demodata.Renshe, at), cli.ExitDenied},
		{demodata.Renshe, sign(demodata.Renshe, "security", create...), cli.ExitUsage},
		{demodata.Renshe, sign(demodata.Renshe, "security"), 0},
		{demodata.Renshe, approved(demodata.Renshe, at), 0},
		{demodata.Shuiwu, sign(demodata.Shuiwu, "security", create...), 0},
		{demodata.Shuiwu, sign(demodata.Shuiwu, "owner"), 0},
		{demodata.Shuiwu, approved(demodata.Shuiwu, allowed.Receipt.Entry), 0},
	} {
		if code, text := erase(try.dept, try.args...); code != try.want {
			t.Errorf("%s erases %v: exit code %d, want %d: %s", try.dept, try.args, code, try.want, text)
		}
	}
	if shown, err := as(demodata.Shuiwu, "show", at); err != nil || strings.Contains(shown, "op-0417") || !strings.Contains(shown, "reason: request") {
		t.Errorf("an erased entry: %v\n%s", err, shown)
	}
}

// exported has both parties export the two accesses about a person, named or searched for: none is left out.
func exported(t *testing.T, c nodetest.Processes, as func(exchange.Dept, ...string) (string, error), what ...string) {
	t.Helper()
	for _, dept := range []exchange.Dept{demodata.Shuiwu, demodata.Renshe} {
		file := filepath.Join(t.TempDir(), "evidence.zip")
		if _, err := as(dept, append([]string{"export", "--out", file}, what...)...); err != nil {
			t.Fatal(err)
		}
		_, text := exits(t, "xqverify", file, "--trust", filepath.Join(c.Dir, "trust.json"), "-o", "json")
		var r verify.Report
		if err := json.Unmarshal([]byte(text), &r); err != nil || !r.Proven || len(r.Entries) != 2 || len(r.Chains) != 2 || len(r.Chains[0].Missing)+len(r.Chains[1].Missing) > 0 {
			t.Errorf("%s exports %v: %v %s", dept, what, err, text)
		}
	}
}

// explainsDenial: who looks at a denial for want of an authority reads why, and what to do.
func explainsDenial(t *testing.T, run func(...string) (string, error), at uint64) {
	t.Helper()
	text, article, remedy := policy.Explain(law.CN(), exchange.DenyNoAuthority, policy.LangEN)
	shown, err := run("show", "--lang", "en", fmt.Sprint(at))
	for _, want := range []string{text, article, remedy, "\nrule "} {
		if !strings.Contains(shown, want) {
			t.Errorf("a denial is shown without %q: %v\n%s", want, err, shown)
		}
	}
}

// showsWhoLooked: a department reads which of its systems has opened the entry, and another that one
// has opened something.
func showsWhoLooked(t *testing.T, as func(exchange.Dept, ...string) (string, error), opened uint64) {
	t.Helper()
	for dept, want := range map[exchange.Dept]bool{demodata.Renshe: true, demodata.Gongan: false} {
		var found []exchange.LedgerRow
		wait.Until(t, "the audited read is listed", func() bool {
			out, err := as(dept, "search", "--kind", "view", "--department", string(demodata.Renshe), "-o", "json")
			var page struct{ Entries []exchange.LedgerRow }
			if err != nil || json.Unmarshal([]byte(out), &page) != nil {
				t.Fatalf("%v: %s", err, out)
			}
			for _, r := range page.Entries {
				if r.Viewing != nil && r.Viewing.Action == "show" {
					found = append(found, r)
				}
			}
			return len(found) > 0
		})
		if len(found) != 1 || (found[0].Viewing.By != "") != want || (found[0].Viewing.For["entry"] == fmt.Sprint(opened)) != want {
			t.Errorf("%s sees %+v", dept, found)
			continue
		}
		shown, err := as(dept, "show", fmt.Sprint(found[0].Index))
		if err != nil || strings.Contains(shown, "entry="+fmt.Sprint(opened)) != want || !strings.Contains(shown, "show, 1 shown") {
			t.Errorf("%s shows %v\n%s", dept, err, shown)
		}
	}
}

// follows reads the ledger as a log platform does, interrupted once: every entry comes
// once, and what this department asked with its detail.
func follows(t *testing.T, run func(...string) (string, error), asked exchange.Answer) {
	t.Helper()
	read := func(after int) (rows []exchange.LedgerRow) {
		t.Helper()
		out, err := run("tail", "-o", "json", "--once", "--after", fmt.Sprint(after))
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(out) {
			var r exchange.LedgerRow
			if err := json.Unmarshal([]byte(line), &r); err != nil {
				t.Fatalf("%v: %s", err, line)
			}
			rows = append(rows, r)
		}
		return rows
	}
	first := read(-1)
	half := len(first) / 2
	all := append(first[:half], read(half-1)...)
	for i, r := range all {
		if r.Index != uint64(i) || !r.Cosigned {
			t.Fatalf("place %d has entry %d, cosigned: %v", i, r.Index, r.Cosigned)
		}
	}
	if at := int(asked.Receipt.Index); at >= len(all) || all[at].Operator != "op-0417" {
		t.Errorf("%d entries, without the detail of entry %d", len(all), at)
	}
}

// byHand does with the commands alone what departments do beside asking.
func byHand(t *testing.T, c nodetest.Processes, answer exchange.Answer, q exchange.Question) {
	t.Helper()
	signsWithOwnKey(t, c)
	runsErrands(t, c, answer)
	licensesByHand(t, c)
	correctsByHand(t, c, answer, q)
	certifiesDisposal(t, c, answer)
}

// audited has the sharing authority find a person's accesses in what departments disclose:
// the holder's file tells all, and the requester's alone shows who is missing.
func audited(t *testing.T, c nodetest.Processes, subject string, asked ...exchange.Answer) {
	t.Helper()
	dir := t.TempDir()
	files, until := map[exchange.Dept]string{}, time.Now().Format(time.RFC3339Nano)
	for _, dept := range []exchange.Dept{demodata.Shuiwu, demodata.Renshe} {
		files[dept] = filepath.Join(dir, string(dept))
		if out, err := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "ledger", "disclose", "--config", c.Site(dept).Config,
			"--since", "2020-01-01T00:00:00+08:00", "--out", files[dept]).CombinedOutput(); err != nil {
			t.Fatalf("%s discloses: %v\n%s", dept, err, out)
		}
	}
	own := func(name string) string { return filepath.Join(c.Dir, "authority", name) }
	for _, try := range []struct {
		from   []exchange.Dept
		exit   int
		silent string
	}{{[]exchange.Dept{demodata.Shuiwu, demodata.Renshe}, 0, "[]"}, {[]exchange.Dept{demodata.Renshe}, cli.ExitUnverified, "[shuiwu]"}} {
		args := []string{"ledger", "audit", "-o", "json", "--trust", filepath.Join(c.Dir, "trust.json"), "--keyring", own("keys.xq"),
			"--passphrase-file", own("passphrase"), "--enc-cert", own("enc.pem"), "--subject-file", subject,
			"--from", "2020-01-01T00:00:00+08:00", "--to", until}
		for _, dept := range try.from {
			args = append(args, files[dept])
		}
		cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), args...)
		out, err := cmd.Output()
		var found struct {
			Entries []exchange.LedgerRow
			Report  audit.Report
		}
		if json.Unmarshal(out, &found) != nil || cmd.ProcessState.ExitCode() != try.exit || fmt.Sprint(found.Report.Silent) != try.silent {
			t.Fatalf("disclosed by %v: %v\n%s", try.from, err, out)
		}
		if len(found.Entries) != len(asked) {
			t.Errorf("disclosed by %v: %d accesses, want %d", try.from, len(found.Entries), len(asked))
		}
		for i, r := range found.Entries {
			if r.Index != asked[len(asked)-1-i].Receipt.Index || r.Operator != "op-0417" {
				t.Errorf("disclosed by %v: %+v", try.from, r)
			}
		}
	}
}

// replaysThePast: an owner holds a draft that gives an item to other officers against
// what its running node has decided.
func replaysThePast(t *testing.T, c nodetest.Processes) {
	t.Helper()
	q := subsidy(t, c, 7)
	var asked [2]exchange.Answer
	for i, by := range []exchange.Operator{"op-0417", "op-0502"} {
		var err error
		q.Operator = by
		if asked[i], err = c.Client(demodata.Renshe).Ask(t.Context(), "past-"+string(by), q); err != nil {
			t.Fatal(err)
		}
	}
	config := c.Site(demodata.Shuiwu).Config
	rules, draft := filepath.Join(filepath.Dir(config), "rules"), t.TempDir()
	if out, code := runPolicy(t, "replay", "--config", config, rules); code != 0 || !strings.Contains(out, " 0 would change") {
		t.Errorf("the present rules: exit %d: %s", code, out)
	}
	if err := os.CopyFS(draft, os.DirFS(rules)); err != nil {
		t.Fatal(err)
	}
	names, err := filepath.Glob(filepath.Join(draft, "*.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, name, strings.ReplaceAll(string(b), "roles: [case_handler]}", "roles: [reviewer]}"))
	}
	out, code := runPolicy(t, "replay", "--config", config, "--days", "1", "-o", "json", draft)
	var all admin.Replayed
	if err := json.Unmarshal([]byte(out), &all); err != nil || code != 0 {
		t.Fatalf("exit %d, %v: %s", code, err, out)
	}
	if strings.Contains(out, q.Subject.ID) {
		t.Error("it says whom a decision was about")
	}
	now := map[uint64]string{}
	for _, f := range all.Flips {
		now[f.Index] = decision(f.Was) + " " + decision(f.Now)
	}
	if now[asked[0].Receipt.Index] != "allowed XQ-DENY-OPERATOR" || now[asked[1].Receipt.Index] != "XQ-DENY-OPERATOR allowed" {
		t.Errorf("entries %d and %d: %s", asked[0].Receipt.Index, asked[1].Receipt.Index, out)
	}
	out, code = runPolicy(t, "replay", "--config", config, draft)
	if code != 0 || !strings.Contains(out, string(demodata.IncomeCertificate)) || !strings.Contains(out, "XQ-DENY-OPERATOR") {
		t.Errorf("exit %d: %s", code, out)
	}
	writeFile(t, filepath.Join(draft, "more.yaml"), "rule: [")
	if out, code := runPolicy(t, "replay", "--config", config, draft); code != cli.ExitFailed || !strings.Contains(out, "more.yaml") {
		t.Errorf("a draft that does not read: exit %d: %s", code, out)
	}
}

// decision is a decision in a table: the codes of a denial.
func decision(codes []exchange.Code) string {
	return cmp.Or(strings.Join(cli.ConvertAll[string](codes), ","), "allowed")
}
