package command

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
)

func TestOverview(t *testing.T) {
	t.Parallel()
	listed := regexp.MustCompile(`(?m)^  ([a-z-]+) `)
	for _, args := range [][]string{{}, {"--lang", "zh"}} {
		out, _, err := runHere(t, "", args...)
		names := listed.FindAllStringSubmatch(out, -1)
		if err != nil || len(names) < 10 || len(names) > 15 || !strings.Contains(out, "xinqiao --help") {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
		if strings.Contains(out, "  xinqiao ") {
			t.Errorf("the overview names a command that does not exist:\n%s", out)
		}
	}
	help, _, _ := runHere(t, "", "--help")
	for _, cmd := range newRoot().Commands() {
		if !cmd.Hidden && !strings.Contains(help, "\n  "+cmd.Name()+" ") {
			t.Errorf("--help lacks %s", cmd.Name())
		}
	}
}

// configClasses reads how each command treats a missing --config.
func configClasses(t *testing.T) map[string]string {
	text, err := os.ReadFile("testdata/config-defaults.txt")
	if err != nil {
		t.Fatal(err)
	}
	classes := map[string]string{}
	for group := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		class, names, _ := strings.Cut(group, "\n")
		class, _, _ = strings.Cut(class, ":")
		for name := range strings.SplitSeq(names, ",") {
			classes[strings.TrimSpace(name)] = class
		}
	}
	return classes
}

// TestConfigDefaults fails for a new command until somebody has decided whether it may guess its node.
func TestConfigDefaults(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "node.yaml")
	t.Setenv("XINQIAO_CONFIG", missing)
	classes := configClasses(t)
	for _, cmd := range commands(newRoot()) {
		if cmd.Flag("config") == nil {
			continue
		}
		name := strings.TrimPrefix(cmd.CommandPath(), "xinqiao ")
		class := classes[name]
		delete(classes, name)
		cmd.SetContext(t.Context())
		cmd.SetErr(new(strings.Builder))
		if err := cmd.ParseFlags(nil); err != nil {
			t.Fatal(err)
		}
		_ = cli.UsageFlags(cmd, nil) // other flags are missing
		got := "Optional"
		switch {
		case cli.ConfigPath(cmd) == missing:
			got = "Default"
		case cli.ReplacesData(cmd):
			got = "Explicit"
			if err := cli.RequireConfig(cmd); cli.ExitCode(err) != cli.ExitUsage {
				t.Errorf("%s takes a default: %v", name, err)
			}
		case class == "Inherited":
			if _, told, _ := runHere(t, "", withArguments(name)...); strings.Contains(told, missing) {
				got = class
			}
		}
		if got != class {
			t.Errorf("%s is %q, but testdata/config-defaults.txt says %q", name, got, class)
		}
	}
	if len(classes) > 0 {
		t.Errorf("there are no such commands: %v", classes)
	}
}

// withArguments completes a command with what it checks before it reads its configuration.
func withArguments(name string) []string {
	return strings.Fields(name + " " + map[string]string{"matter show": "1", "policy diff": "a b",
		"roster suspend": "op-1", "roster import": "people.csv", "policy replay": "drafts"}[name])
}

func TestConfigDefaultOrder(t *testing.T) {
	dir := t.TempDir()
	packaged := filepath.Join(dir, "packaged.yaml")
	try := func(line string) (told string, code int) {
		var stderr strings.Builder
		root := newRoot()
		root.SetErr(&stderr)
		root.SetOut(new(strings.Builder))
		root.SetArgs(strings.Fields(line))
		err := root.ExecuteContext(context.WithValue(t.Context(), cli.PackagedConfigKey{}, packaged))
		if err != nil {
			stderr.WriteString(err.Error())
		}
		return stderr.String(), cli.ExitCode(err)
	}
	expect := func(line string, want int, part string) {
		t.Helper()
		if told, code := try(line); code != want || !strings.Contains(told, part) {
			t.Errorf("%s: exit code %d, %q; want %d, %q", line, code, told, want, part)
		}
	}
	expect("status", cli.ExitUsage, "XINQIAO_CONFIG is not set")
	writeFile(t, packaged, "not a configuration")
	expect("status", cli.ExitFailed, "Using the configuration "+packaged+".")
	t.Setenv("XINQIAO_CONFIG", filepath.Join(dir, "chosen.yaml"))
	expect("status", cli.ExitFailed, "chosen.yaml, from XINQIAO_CONFIG")
	expect("rejoin", cli.ExitUsage, "can replace or delete data")
	expect("backup --dir "+dir+" --keep 1", cli.ExitUsage, "can replace or delete data")
	expect("item add civil/x1 --file x.csv --replace", cli.ExitUsage, "can replace or delete data")
	expect("ledger search", cli.ExitFailed, "chosen.yaml, from XINQIAO_CONFIG")
	expect("ledger export --entry 1 --out e.zip", cli.ExitFailed, "chosen.yaml, from XINQIAO_CONFIG")
	expect("ledger export --out e.zip", cli.ExitUsage, "--subject-file") // never the whole ledger by default
	expect("ledger search --token-file token", cli.ExitUsage, "missing connection settings")
	for _, line := range []string{"status --config given.yaml", "share list --standing none.json",
		"policy explain XQ-DENY-CASE", "policy profile", "matter check none.yaml"} {
		if told, _ := try(line); strings.Contains(told, "chosen.yaml") {
			t.Errorf("%s uses the default: %s", line, told)
		}
	}
}

func TestCodeIsExplainedWithoutConfig(t *testing.T) {
	t.Parallel()
	out, _, err := runHere(t, "", "policy", "explain", "XQ-DENY-CASE", "--lang", "en")
	if err != nil || !strings.Contains(out, "open case") {
		t.Errorf("%v: %s", err, out)
	}
	if _, _, err := runHere(t, "", "policy", "explain", "XQ-DENY-CAS"); !strings.Contains(err.Error(), "not a denial code") {
		t.Error(err)
	}
}

func TestItemNameErrorsNameTheCause(t *testing.T) {
	t.Parallel()
	for item, want := range map[string]string{"b/r01": `the class "b" is invalid: use 2 to 32`, "civil": "one slash",
		"civil/a/b": "one slash", "civil/Marriage": `the name "Marriage" is invalid`} {
		_, _, err := runHere(t, "", "item", "add", item, "--config", "none.yaml", "--file", "none.csv")
		if cli.ExitCode(err) != cli.ExitUsage || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", item, err, want)
		}
	}
}

func TestDeadlinesAreTranslated(t *testing.T) {
	t.Parallel()
	root := newRoot()
	cli.LocaleOf(root).Default("zh")
	if got := render.WithLate(root, "2027-01-04", 2); got != "2027-01-04，已逾期 2 个工作日" {
		t.Error(got)
	}
}

func TestEachKeyHasItsOwnFlag(t *testing.T) {
	t.Parallel()
	want := map[string][]string{
		"idempotency-key": {"ask", "call"},
		"key-id":          {"keyring device unbind", "keyring retire"},
		"public-key":      {"roster suspend", "sm verify"},
		"private-key": {"block sign", "case sign", "consent give", "consent withdraw", "court-order sign",
			"match sign", "restore", "sm open", "sm sign"},
	}
	for flag, names := range want {
		for _, name := range names {
			cmd, _, _ := newRoot().Find(strings.Fields(name))
			if cmd.Flag(flag) == nil {
				t.Errorf("%s has no --%s", name, flag)
			}
		}
	}
	for _, cmd := range commandTree(newRoot()) {
		if cmd.Flag("key") != nil {
			t.Errorf("%s has --key, which does not say what kind of key it takes", cmd.CommandPath())
		}
		if slices.Contains(strings.Fields(cmd.Use+" "+cmd.Example), "--key") {
			t.Errorf("the help of %s teaches --key", cmd.CommandPath())
		}
	}
}
