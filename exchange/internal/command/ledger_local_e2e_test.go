//go:build e2e

package command

import (
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// onTerminal runs a shell command whose output is a terminal, with further environment variables.
func onTerminal(t *testing.T, command string, env ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "script", "--quiet", "--command", command, os.DevNull)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return string(out)
}

// speaksOneLanguage checks that the environment selects the language of the output, but not that of a notice.
func speaksOneLanguage(t *testing.T, c nodetest.Processes, subject string, denied exchange.Answer) {
	site := c.Site(demodata.Renshe)
	program := bin(t, "xinqiao")
	piped := func(command string, env ...string) string {
		t.Helper()
		return onTerminal(t, command+" | cat", env...)
	}
	show := program + " ledger show " + denied.ID + " --config " + site.Config
	if out := onTerminal(t, show, "LANG=en_US.UTF-8"); !strings.Contains(out, "does not cite a valid consent") {
		t.Errorf("on an English terminal:\n%s", out)
	}
	if out := piped(show, "XINQIAO_LANG=zh"); strings.Contains(out, "requester") {
		t.Errorf("with XINQIAO_LANG=zh:\n%s", out)
	}
	treeSize := regexp.MustCompile(`\d+ hashes|size \d+`) // each read is recorded, so the tree grows between them
	got := treeSize.ReplaceAllString(piped(show, "LANG=en_US.UTF-8"), "N")
	want := treeSize.ReplaceAllString(piped(show), "N")
	if got != want || strings.Contains(want, "does not cite") {
		t.Errorf("the locale changes a pipe:\n%s\nwithout it:\n%s", got, want)
	}
	notice := fmt.Sprintf("%s consent notice --node %s --ca %s/web-ca.pem --token-file %s/token --subject-file %s "+
		"--provider minzheng --matter 000725001000 --case ZJ-1 --purpose housing-eligibility "+
		"--view civil/marriage-record:marital_status", program, c.Site(demodata.Zhujian).URL, c.Dir,
		filepath.Dir(c.Site(demodata.Zhujian).Config), subject)
	for flag, want := range map[string]bool{"": true, " --lang en": false} {
		out := onTerminal(t, notice+flag, "XINQIAO_LANG=en", "LANG=en_US.UTF-8")
		if strings.Contains(out, "撤回") != want {
			t.Errorf("consent notice%s:\n%s", flag, out)
		}
	}
}

// readsLocally searches, shows and exports with --config, as a user of the node's machine.
func readsLocally(t *testing.T, c nodetest.Processes, subject string, allowed, denied exchange.Answer) {
	local := func(dept exchange.Dept, want int, args ...string) (stdout, stderr string) {
		t.Helper()
		args = append(append([]string{"ledger"}, args...), "--config", c.Site(dept).Config)
		stdout, stderr, err := runHere(t, "", args...)
		if cli.ExitCode(err) != want {
			t.Fatalf("%v: %v, want exit code %d", args, err, want)
		}
		if err != nil {
			stderr += cli.ErrorText(new(cli.Locale), err)
		}
		return stdout, stderr
	}
	has := func(text string, want ...string) {
		t.Helper()
		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("%q is missing from:\n%s", part, text)
			}
		}
	}
	api := commandsOf(t, c, demodata.Renshe)
	day := func(offset int) string {
		return denied.Receipt.Time.In(exchange.Zone()).AddDate(0, 0, offset).Format(time.DateOnly)
	}
	for filters, found := range map[string]bool{
		"--subject-file " + subject: true, "--outcome denied": true, "--operator op-0417": true,
		"--from " + day(0) + " --to " + day(0): true, "--from " + day(1): false, "--to " + day(-1): false,
	} {
		args := append([]string{"search", "--kind", "access", "-o", "json"}, strings.Fields(filters)...)
		got, _ := local(demodata.Renshe, 0, args...)
		if want := api(0, append([]string{"ledger"}, args...)...); got != want {
			t.Errorf("%s:\n%s\nthe API gives:\n%s", filters, got, want)
		}
		if strings.Contains(got, denied.Receipt.Entry) != found {
			t.Errorf("%s: want the denial: %v\n%s", filters, found, got)
		}
	}
	_, note := local(demodata.Gongan, 0, "search", "--subject-file", subject)
	has(note, "Only this department's accesses were searched")

	for _, answer := range []exchange.Answer{allowed, denied} {
		shown, _ := local(demodata.Renshe, 0, "show", answer.ID)
		has(shown, answer.Receipt.Entry, "op-0417")
		has(api(0, "ledger", "show", answer.ID), answer.Receipt.Entry)
	}
	shown, _ := local(demodata.Shuiwu, 0, "show", denied.Receipt.Entry)
	has(shown, string(exchange.DenyNoAuthority))
	_, refusal := local(demodata.Gongan, cli.ExitFailed, "show", denied.ID)
	has(refusal, "only the requester's node knows")

	file := filepath.Join(t.TempDir(), "accesses.zip")
	local(demodata.Shuiwu, 0, "export", "--subject-file", subject, "--out", file)
	if code, out := verified(t, file, filepath.Join(c.Dir, "trust.json")); code != 0 {
		t.Errorf("xqverify: exit code %d\n%s", code, out)
	}
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	local(demodata.Shuiwu, 0, "search", "--outcome", "no_record")
	c.Sync(t, demodata.Shuiwu)
	reads, _ := local(demodata.Shuiwu, 0, "search", "--kind", "view", "--operator", me.Username)
	has(reads, "search outcome=no_record", fmt.Sprint("show entry=", denied.Receipt.Index), "export entry=")
	reads, _ = local(demodata.Shuiwu, 0, "search", "--kind", "view", "--subject-file", subject)
	has(reads, "person=", me.Username)

	mistyped := filepath.Join(t.TempDir(), "mistyped")
	writeFile(t, mistyped, "99010219900101001")
	_, refusal = local(demodata.Shuiwu, cli.ExitFailed, "search", "--subject-file", mistyped)
	has(refusal, "not a valid citizen number")
	writeFile(t, mistyped, "\n")
	local(demodata.Shuiwu, cli.ExitUsage, "search", "--subject-file", mistyped)

	piped, _ := local(demodata.Renshe, 0, "search", "--outcome", "denied")
	has(piped, "COSIGNED\n")
	has(onTerminal(t, bin(t, "xinqiao")+" ledger search --outcome denied --config "+c.Site(demodata.Renshe).Config),
		"PURPOSE", "CASE", "DENIAL", string(exchange.DenyNoAuthority))
}
