package govern

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

func needsOf(t *testing.T, fields string, feature ledger.Feature) string {
	t.Helper()
	content := []byte(`{"format": "` + governance.SnapshotFormat + `"` + fields + "}")
	s, err := snapshot.DecodeInbox(content)
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Members {
		s.Members[i].Standby.Peer = "192.0.2.1:7001"
	}
	var out strings.Builder
	cmd := new(cobra.Command)
	cmd.SetErr(&out)
	printRequiredUpgrades(cmd, hostVersions(cmd, s.Snapshot, s.Versions), []ledger.FactChange{feature.Enable()})
	return out.String()
}

func TestFeatureNeedsNameHosts(t *testing.T) {
	got := needsOf(t, `, "members": [{"department": "aa", "active": true, "certActive": true},
			{"department": "bb", "active": true, "certActive": true}, {"department": "lost", "active": true},
			{"department": "gone"}],
		"versions": {"members": [
			{"department": "aa", "version": "0.6.0", "features": ["0.6"], "standby": {"version": "0.5.0"}},
			{"department": "bb", "error": "no route"}]}`, ledger.Feature06)
	want := `Upgrade and start these nodes first, or submitting the change will be refused:
  the other host of aa: version 0.5.0, which is too old
  bb: version unknown (unreachable, or not in the snapshot)
No node can check these. Confirm that they are upgraded before you submit the change:
  the other host of bb: version unknown (unreachable, or not in the snapshot)
  xqverify and the offline verify page, wherever they are used
  every saved copy of the signer page, and the xinqiao program of everyone who signs or audits
  the calling systems and proxies that the steps in the changelog name
`
	if got != want {
		t.Error(got)
	}
}
