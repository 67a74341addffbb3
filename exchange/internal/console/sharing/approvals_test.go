package sharing

import (
	"testing"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
)

func TestFingerprintHintNeedsANewKey(t *testing.T) {
	for _, c := range []struct {
		before, after string
		want          bool
	}{{"", "", false}, {"a", "a", false}, {"a", "", false}, {"", "a", true}, {"a", "b", true}} {
		var changed, added approval.Change
		changed.Roster.Changed = [][2]governance.Listed{{{Key: c.before}, {Key: c.after}}}
		added.Roster.Added = []governance.Listed{{Key: c.after}}
		if hasNewKey(changed) != c.want || hasNewKey(added) != (c.after != "") {
			t.Errorf("from %q to %q: changed %v, added %v", c.before, c.after, hasNewKey(changed), hasNewKey(added))
		}
	}
}
