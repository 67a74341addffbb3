package node

import (
	"slices"
	"testing"

	"xinqiao/ledger/store"
)

// CheckRecordKinds compares the store's kinds of record with the tables that a node's domains have declared.
func CheckRecordKinds(t *testing.T, n *Node) {
	declared := map[string]bool{store.KindRequest: true, store.KindSession: true} // nothing writes these two
	declared[store.KindAdminLog], declared[store.KindAdminSpool] = true, true     // each has a DB of its own
	declared[store.KindStandby] = true                                            // a position, below the tables
	declared[store.KindVault] = true                                              // its DB is opened before the sources
	for _, d := range slices.Concat(n.broker.Party().DB.Declarations(), n.domains.oversight.DB.Declarations()) {
		declared[d.Kind] = true
		if d.Retention == 0 || d.Erasure == 0 {
			t.Errorf("kind %q needs a retention rule and an erasure rule", d.Kind)
		}
		if !slices.Contains(store.Kinds(), d.Kind) {
			t.Errorf("kind %q is missing from store.Kinds", d.Kind)
		}
	}
	for _, kind := range store.Kinds() {
		if !declared[kind] {
			t.Errorf("no table declares the rules of kind %q", kind)
		}
	}
}
