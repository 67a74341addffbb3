package node_test

import (
	"slices"
	"testing"

	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/ledger/store"
)

// TestOversightRecordKindsHaveRules covers the kinds that the broker's TestEveryRecordKindHasRules exempts.
func TestOversightRecordKindsHaveRules(t *testing.T) {
	t.Parallel()
	n := found(t)
	n.Start(t, demodata.Zhujian)
	cfg, _ := node.ReviewConfigs(n.Nodes[demodata.Zhujian]) // all oversight components share cfg.DB
	var got []string
	for _, d := range cfg.DB.Declarations() {
		got = append(got, d.Kind)
		if d.Retention == 0 || d.Erasure == 0 {
			t.Errorf("kind %q needs a retention rule and an erasure rule", d.Kind)
		}
	}
	want := []string{store.KindFlag, store.KindFlagCursor, store.KindReview, store.KindReviewNotice,
		store.KindStaffLink,
		store.KindStatement, store.KindSyslog, store.KindWatch}
	slices.Sort(got)
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("the oversight components declare the kinds %v, want %v", got, want)
	}
}
