package govern

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange/governance"
	"xinqiao/ledger"
)

func needsOf(t *testing.T, snapshot string, feature ledger.Feature) string {
	t.Helper()
	content := []byte(`{"format": "` + governance.StandingFormat + `"` + snapshot + "}")
	s, err := governance.ReadStanding(content)
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Members {
		s.Members[i].Standby.Peer = "192.0.2.1:7001"
	}
	var out strings.Builder
	cmd := new(cobra.Command)
	cmd.SetErr(&out)
	sayNeeds(cmd, hostVersions(cmd, s, versionsIn(content)), []ledger.FactChange{feature.Enable()})
	return out.String()
}

func TestFeatureNeedsNameHosts(t *testing.T) {
	got := needsOf(t, `, "members": [{"department": "aa", "active": true}, {"department": "bb", "active": true},
		{"department": "gone"}],
		"versions": {"members": [
			{"department": "aa", "version": "0.5.0", "features": ["bystanders"], "standby": {"version": "0.3.0"}},
			{"department": "bb", "error": "no route"}]}`, ledger.FeatureBystanders)
	want := `Upgrade and start these nodes first, or submitting the change will be refused:
  the other host of aa: version 0.3.0, which lacks bystanders
  bb: version unknown (unreachable, or not in the snapshot)
No node can check these. Confirm that they are upgraded before you submit the change:
  the other host of bb: version unknown (unreachable, or not in the snapshot)
`
	if got != want {
		t.Error(got)
	}
}

func TestFeatureNeedsMatchTheGuide(t *testing.T) {
	guide, err := os.ReadFile("../../../../../deploy/docs/operate/upgrade.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range ledger.Features() {
		row := regexp.MustCompile("(?m)^\\| `" + string(f) + "` \\|.*").Find(guide)
		prerequisite := string(regexp.MustCompile(`(Upgrade|Replace|Check) .* first`).Find(row))
		needs := needsOf(t, "", f)
		for _, name := range []string{"xqverify", "signer page", "xinqiao", "nginx", "systems"} {
			if strings.Contains(prerequisite, name) && !strings.Contains(needs, name) {
				t.Errorf("%s: the guide says %q, and the command %q", f, prerequisite, needs)
			}
		}
	}
}
