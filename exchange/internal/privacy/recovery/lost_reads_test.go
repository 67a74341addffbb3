package recovery

import (
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/ledger"
)

func TestPortalLoginsCountAsLostReads(t *testing.T) {
	t.Parallel()
	view := &ledger.Viewing{Body: gm.Digest{15: 7}}
	for name, tc := range map[string]struct {
		entry ledger.Entry
		lost  bool
	}{
		"own read":       {ledger.Entry{Author: "shuiwu", View: view}, true},
		"another's read": {ledger.Entry{Author: "renshe", View: view}, false},
		"portal login":   {ledger.Entry{Author: "renshe", View: view, ID: ledger.ID{15: 7}}, true},
	} {
		s := NewSurvey("shuiwu", gm.Emmansun(), nil, time.Now())
		s.Add(ledger.Recorded{Leaf: ledger.Leaf{Result: ledger.Committed}, Entry: tc.entry})
		if got := s.losses.AuditedReads == 1; got != tc.lost {
			t.Errorf("%s counts as lost: %v", name, got)
		}
	}
}
