package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/policy/rule"
)

func runPolicy(t *testing.T, args ...string) (string, int) {
	t.Helper()
	out, told, err := runHere(t, "", append([]string{"policy"}, args...)...)
	if err != nil {
		told += err.Error()
	}
	return out + told, cli.ExitCode(err)
}

// TestPolicyCommands follows an owner who changes a rule: what it permits, a draft
// whose examples do not hold, and one that does, compared with what is published.
func TestPolicyCommands(t *testing.T) {
	t.Parallel()
	n := nodetest.Bootstrap(t)
	config := n.Site(demodata.Minzheng).Config
	policy := func(args ...string) (string, int) { return runPolicy(t, args...) }
	rules := filepath.Join(filepath.Dir(config), "rules")
	draft := func(replace ...string) string {
		t.Helper()
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(rules)); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, "civil-marriage-record.yaml")
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(strings.NewReplacer(replace...).Replace(string(b))), 0o600); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	if out, code := policy("check", "--config", config); code != 0 {
		t.Errorf("the shipped rules: exit %d: %s", code, out)
	}
	if out, code := policy("check", "--config", config, draft("  photo: never", "  photo: value")); code != cli.ExitFailed || !strings.Contains(out, "civil-marriage-record.yaml:27") {
		t.Errorf("a draft that opens the photo against its own example: exit %d: %s", code, out)
	}
	if out, code := policy("check", "--config", config, draft("fields:", "feilds:")); code != cli.ExitFailed || !strings.Contains(out, "feilds") {
		t.Errorf("an unknown key: exit %d: %s", code, out)
	}
	out, code := policy("diff", "--config", config, "-o", "json", rules, draft("basis: [consent, statutory_duty]", "basis: [consent]", "basis: statutory_duty, ", ""))
	var d struct{ Gained, Lost []rule.Access }
	if err := json.Unmarshal([]byte(out), &d); err != nil || code != 0 {
		t.Fatalf("exit %d, %v: %s", code, err, out)
	}
	if len(d.Gained) != 0 || len(d.Lost) != 4 || d.Lost[0].Basis != "statutory_duty" || d.Lost[0].Requester != demodata.Zhujian {
		t.Errorf("without the statutory basis: %+v", d)
	}
	relaxed := draft("per_case: 10", "per_case: 1000", "P30D", "P365D")
	for _, args := range [][]string{{"diff", rules, relaxed}, {"diff", "-o", "json", rules, relaxed}, {"sign", relaxed}} {
		out, code := policy(append(args, "--config", config)...)
		changes := regexp.MustCompile(`(?s)limits\.per_case.*\b10\b.*1000.*retain.*P30D.*P365D`)
		if code != 0 || !changes.MatchString(out) || strings.Contains(out, "both permit the same") {
			t.Errorf("%v with a higher limit and longer retention: exit %d: %s", args, code, out)
		}
	}
	out, code = policy("who-sees-what", "--config", config, "-o", "json")
	var can []rule.Access
	if err := json.Unmarshal([]byte(out), &can); err != nil || code != 0 || len(can) != 31 {
		t.Errorf("exit %d, %v, %d accesses", code, err, len(can))
	}
	snapshot, err := governance.GenesisSnapshot(filepath.Join(n.Dir, pki.GenesisFile))
	if err != nil {
		t.Fatal(err)
	}
	stood, next := filepath.Join(t.TempDir(), "standing.json"), draft("spouse_name: value", "spouse_name: mask")
	writeFile(t, stood, string(mustJSON(t, snapshot)))
	out, code = policy("sign", "--config", config, "--standing", stood, "--lang", "en", next)
	if code != 0 || !strings.Contains(out, "version 2") || !strings.Contains(out, "spouse_name mask") || !strings.Contains(out, "-- what changes") {
		t.Errorf("what would be signed: exit %d: %s", code, out)
	}
	if strings.Contains(out, "WARNING") {
		t.Errorf("the next version is warned of:\n%s", out)
	}
	restrictions := draft("spouse_name: value", "spouse_name: mask")
	text, err := os.ReadFile(filepath.Join(restrictions, "restrictions.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(restrictions, "restrictions.yaml"), string(text)+"# one more line\n")
	if out, code := policy("sign", "--config", config, "--standing", stood, restrictions); code != 0 || !strings.Contains(out, "\n+ # one more line\n") {
		t.Errorf("what changes in the restrictions: exit %d: %s", code, out)
	}
	far := snapshot
	far.Rules = &governance.RuleSnapshot{Baseline: snapshot.Rules.Baseline, Bundles: map[rule.Kind]governance.HeldBundle{rule.KindRules: {Serial: 999}}}
	writeFile(t, stood, string(mustJSON(t, far)))
	if out, code := policy("sign", "--config", config, "--standing", stood, next); code != 0 || !strings.Contains(out, "WARNING") || !strings.Contains(out, "1000") {
		t.Errorf("a version far ahead: exit %d: %s", code, out)
	}
	for i := range snapshot.Members { // others are told to sign for it
		snapshot.Members[i].Administrators = snapshot.Members[(i+1)%len(snapshot.Members)].Administrators
	}
	writeFile(t, stood, string(mustJSON(t, snapshot)))
	if out, code := policy("sign", "--config", config, "--standing", stood, next); code != cli.ExitUnverified {
		t.Errorf("administrators whom the authority has not admitted: exit %d: %s", code, out)
	}
	if half, err := filepath.Glob(filepath.Join(next, "*.half")); err != nil || len(half) > 0 {
		t.Errorf("without a key %v is signed, %v", half, err)
	}
	for _, args := range [][]string{{"explain", "--config", config}, {"explain", "--config", config, "minzheng-marriage-01", "--lang", "en"}, {"explain", "--config", config, "xq-deny-no-rule"}} {
		if out, code := policy(args...); code != 0 || len(out) < 40 {
			t.Errorf("%v: exit %d: %s", args, code, out)
		}
	}
	for _, args := range [][]string{{"check"}, {"check", "--config", config, "--lang", "fr"}, {"diff", "--config", config, rules}, {"who-sees-what", "--config", config, "-o", "xml"},
		{"replay", "--config", config}, {"replay", "--config", config, "--days", "0", rules},
		{"sign", "--config", config, "-o", "json"}, {"sign", "--config", config, "--until", "2001-01-01"}} {
		if _, code := policy(args...); code != cli.ExitUsage {
			t.Errorf("%v: exit %d", args, code)
		}
	}
	if _, code := policy("explain", "--config", config, "no-such-rule"); code != cli.ExitFailed {
		t.Errorf("an unknown rule: exit %d", code)
	}
}
