package command

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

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
	cmd := new(cobra.Command)
	cmd.SetIn(strings.NewReader("990102198808080037\n"))
	if _, err := apiform.Subject()(cmd, []string{"-"}); err != nil {
		t.Fatal(err)
	}
	empty, full := filepath.Join(t.TempDir(), "empty"), filepath.Join(t.TempDir(), "full")
	writeFile(t, empty, "")
	writeFile(t, full, "signed")
	for path, want := range map[string]bool{"-": false, empty: false, full: true} {
		if got, err := apiform.Hashes()(cmd, []string{path}); (err == nil) != want {
			t.Errorf("%s: %v, %v", path, got, err)
		}
	}
}

// TestSlipNamesNobody: who asks for a member that there is not learns which there are, and no log learns
// whom the answer is about.
func TestSlipNamesNobody(t *testing.T) {
	t.Parallel()
	_, err := cli.JSONField([]byte(`{"subject": {"id": "990102198808080037"}, "id": "1"}`), "subjects")
	if err == nil || strings.Contains(err.Error(), "990102198808080037") || !strings.Contains(err.Error(), "id, subject") {
		t.Errorf("%v", err)
	}
}

// TestAnswersHoldNoCommands: what others have written makes no line of its own.
func TestAnswersHoldNoCommands(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	cli.PrintFields(&out, "", json.RawMessage(`{"id": "1", "views": [{"item": "a\u001b[2J", "reads": 12345678901}], "text": "one\nstate  withdrawn\u202e"}`))
	if want := "id\t1\nviews.item\t\"a\\x1b[2J\"\nviews.reads\t12345678901\ntext\tone\n\t\"state  withdrawn\\u202e\"\n"; out.String() != want {
		t.Errorf("%q", out.String())
	}
}
