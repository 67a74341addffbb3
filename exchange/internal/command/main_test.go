package command

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
)

// runHere runs xinqiao in this process.
func runHere(t *testing.T, stdin string, args ...string) (stdout, stderr string, err error) {
	t.Helper()
	root := newRoot()
	var out, told bytes.Buffer
	root.SetIn(strings.NewReader(stdin))
	root.SetOut(&out)
	root.SetErr(&told)
	root.SetArgs(args)
	ctx := context.WithValue(t.Context(), cli.PackagedConfigKey{}, "testdata/not-installed.yaml") // never this machine's node
	err = root.ExecuteContext(context.WithValue(ctx, keystore.CostKey{}, lowestCost))
	return out.String(), told.String(), err
}

// commands returns all that do something themselves.
func commands(cmd *cobra.Command) (all []*cobra.Command) {
	if !cmd.HasSubCommands() {
		return []*cobra.Command{cmd}
	}
	for _, sub := range cmd.Commands() {
		if !sub.Hidden && (sub.Runnable() || sub.HasSubCommands()) {
			all = append(all, commands(sub)...)
		}
	}
	return all
}

// TestOutput: a script reads what any command has found or done, but for those that have nothing to
// tell it.
func TestOutput(t *testing.T) {
	t.Parallel()
	without := map[string]string{
		"admin key":          "prints a line of a file that other commands read",
		"bench evidence":     "writes files of a size",
		"catalogue standing": "prints a file that other commands read, in JSON",
		"demo":               "runs until it is ended",
		"keyring passphrase": "changes nothing that can be shown",
		"keyring serve":      "runs until it is ended",
		"login":              "prints a link",
		"manual":             "prints a page",
		"member standing":    "prints a file that other commands read, in JSON",
		"sandbox":            "runs until it is ended",
		"serve":              "runs until it is ended",
		"share standing":     "prints a file that other commands read, in JSON",
		"sm hash":            "prints as sha256sum does",
		"sm keygen":          "writes files as openssl does",
		"sm open":            "writes what was sealed",
		"sm seal":            "writes a file as openssl does",
		"sm sign":            "writes a file as openssl does",
		"standby add":        "writes files and prints instructions",
		"standby switch":     "says it by its exit code",
		"trial endpoint":     "prints a shell command",
		"trial stop":         "changes nothing that can be shown",
		"sm verify":          "says it by its exit code",

		"keyring device wrap": "changes nothing that can be shown",
	}
	for _, cmd := range commands(newRoot()) {
		name := strings.TrimPrefix(cmd.CommandPath(), "xinqiao ")
		if _, excepted := without[name]; excepted == (cmd.Flag("output") != nil) {
			t.Errorf("%s has -o: %v", name, !excepted)
		}
		delete(without, name)
	}
	if len(without) > 0 {
		t.Errorf("there are no such commands: %v", without)
	}
}

// TestCompletion: the shell offers what is one of a few words.
func TestCompletion(t *testing.T) {
	t.Parallel()
	for typed, want := range map[string]string{
		"pki revoke --reason key": "keyCompromise\n:4\n", "ledger erase 1 --reason c": "court\n:4\n", "notice defer x --reason o": "obstructs_duty\n:4\n",
		"emergency review x u": "unjustified\n:4\n", "emergency list -o j": "json\n:4\n", "catalogue show --config none.yaml x": ":4\n", "backup --out x": ":0\n",
	} {
		if out, _, err := runHere(t, "", append([]string{"__complete"}, strings.Fields(typed)...)...); err != nil || out != want {
			t.Errorf("%s: %q, %v", typed, out, err)
		}
	}
}

// TestAdvice: who makes a slip is told what to do, also where the command itself does not know.
func TestAdvice(t *testing.T) {
	t.Parallel()
	ca := filepath.Join(t.TempDir(), "ca")
	writeFile(t, ca+".pass", "right")
	writeFile(t, ca+".other", "wrong")
	mustPKI(t, "init", "--dir", ca, "--name", "root", "--passphrase-file", ca+".pass")
	for _, c := range []struct {
		typed, want string
		code        int
	}{
		{"serve --config none.yaml", "xinqiao init", cli.ExitFailed}, {"ask none.json --node https://h --ca " + ca + "/web-ca.pem --token-file " + ca + ".pass", "the path", cli.ExitFailed},
		{"keyring show --keyring " + ca + "/keys.xq --passphrase-file " + ca + ".other", "its own passphrase", cli.ExitFailed}, {"consent registr", "did you mean register?", cli.ExitUsage}, {"share list", "--config or --standing", cli.ExitUsage},
		{"emergency list", "--help", cli.ExitUsage}, {"duty --view marriage", "ITEM:FIELD", cli.ExitUsage}, {"pki list --ca x -o xml", "table or json", cli.ExitUsage},
	} {
		_, _, err := runHere(t, "", strings.Fields(c.typed)...)
		if err == nil || cli.ExitCode(err) != c.code || !strings.Contains(err.Error()+cli.HintOf(err), c.want) {
			t.Errorf("%s: %v, and %q", c.typed, err, cli.HintOf(err))
		}
	}
}

// lowestCost is the passphrase cost of tests. At the default cost, opening keyrings takes most of a test's time.
var lowestCost = keyring.Cost{Time: 1, MemoryKiB: 8, Threads: 1}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func mustJSON(t *testing.T, v any) []byte {
	t.Helper()
	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
