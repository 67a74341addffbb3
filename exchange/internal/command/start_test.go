//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"unicode"

	"xinqiao/exchange/testkit/wait"
)

// TestStart does what deploy/docs/start.md says, and before its end what deploy/docs/integrate/units.md and deploy/docs/integrate/systems.md do in the
// same trial, with every command and every file as they stand there. It holds that the newcomer
// gets what the texts promise. Only the three addresses are others, so that several runs can go
// on at once.
func TestStart(t *testing.T) {
	t.Parallel()
	page := func(name string) string {
		text, err := os.ReadFile("../../../deploy/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	steps, end, found := strings.Cut(page("docs/start.md"), "\n## 9. ")
	if !found {
		t.Fatal("the text has no step 9")
	}
	script := "set -e -o pipefail\n" + shellBlocks(steps+page("docs/integrate/units.md")+page("docs/integrate/systems.md")+end)
	script = strings.ReplaceAll(script, "127.0.0.", fmt.Sprintf("127.%d.%d.", 1+rand.IntN(254), rand.IntN(256)))
	// With one signature, publishing must fail and leave the catalogue to the tutorial's own publish command.
	const secondSignature = "xinqiao policy sign --config minzheng/node.yaml --keyring people/minzheng-security.xq"
	script = strings.Replace(script, secondSignature,
		"! xinqiao item publish --config minzheng/node.yaml\n"+secondSignature, 1)
	home := t.TempDir()
	said, err := os.Create(filepath.Join(home, "said"))
	if err != nil {
		t.Fatal(err)
	}
	defer said.Close()
	cmd := exec.CommandContext(t.Context(), "bash", "-c", script)
	cmd.Dir, cmd.Stdout, cmd.Stderr = home, said, said
	cmd.Env = append(os.Environ(), "HOME="+home, pathWithPrograms(t))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	err = cmd.Wait()
	// The text ends its nodes itself; after a failure they are still there.
	defer func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }()
	if err == nil {
		wait.Until(t, "the last command has stopped the nodes", func() bool { return syscall.Kill(-cmd.Process.Pid, 0) != nil })
	}
	log, _ := os.ReadFile(said.Name())
	if err != nil {
		t.Fatalf("%v:\n%s", err, log)
	}

	for _, want := range []string{"rows 3, repaired 2, quarantined 0", "do not have two signatures",
		"the item is not published yet",
		"catalogue: added: [civil/marriage-record]", "decision: re-evaluated, same result"} {
		if !strings.Contains(string(log), want) {
			t.Errorf("the output lacks %q:\n%s", want, log)
		}
	}
	trial := filepath.Join(home, "xinqiao-tutorial")
	for name, want := range map[string]string{"answer.json": "allowed 已婚", "denied.json": "denied",
		"town-answer.json": "allowed 已婚", "town-denied.json": "denied"} {
		b, err := os.ReadFile(filepath.Join(trial, name))
		if err != nil {
			t.Fatal(err)
		}
		var a struct {
			Outcome string
			Answer  struct {
				Title  string
				Fields []struct{ Value string }
			}
		}
		err = json.Unmarshal(b, &a)
		heard := a.Outcome
		for _, f := range a.Answer.Fields {
			heard += " " + f.Value
		}
		if err != nil || heard != want {
			t.Errorf("%s: housing hears %q, want %q: %v\n%s", name, heard, want, err, b)
		}
		if chinese := strings.ContainsFunc(a.Answer.Title, func(r rune) bool { return unicode.Is(unicode.Han, r) }); chinese != (name == "town-denied.json") {
			t.Errorf("%s is in the other language: %q", name, a.Answer.Title)
		}
	}
	b, err := os.ReadFile(filepath.Join(trial, "town-found.json"))
	if err != nil || strings.Count(string(b), `"index"`) != 1 || !strings.Contains(string(b), `"unit": "桃源乡便民服务中心"`) || !strings.Contains(string(b), `"outcome": "denied"`) {
		t.Errorf("the other township finds %s, %v", b, err)
	}
	for name, want := range map[string]string{"by-certificate.json": "civil/marriage-record", "by-both.json": "civil/marriage-record", "by-old-token.json": "XQ-AUTH-CREDENTIALS",
		"second-answer.json": `"mode":"value","value":"2017-05-20"`} {
		if b, err := os.ReadFile(filepath.Join(trial, name)); err != nil || !strings.Contains(string(b), want) {
			t.Errorf("%s has no %s: %s, %v", name, want, b, err)
		}
	}
	if code, out := verified(t, filepath.Join(trial, "evidence.zip"), filepath.Join(trial, "trust.json")); code != 0 || !strings.Contains(out, "civil/marriage-record") {
		t.Errorf("the evidence: exit code %d\n%s", code, out)
	}
}

// shellBlocks returns what stands between ```sh and ``` in a document.
func shellBlocks(text string) string {
	var all strings.Builder
	inside := false
	for line := range strings.Lines(text) {
		switch {
		case strings.HasPrefix(line, "```"):
			inside = strings.TrimSpace(line) == "```sh"
		case inside:
			all.WriteString(line)
		}
	}
	return all.String()
}
