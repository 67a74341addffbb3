package correction

import (
	"fmt"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

func TestTrackerKeepsOpenAndLatestCorrections(t *testing.T) {
	t.Parallel()
	var tr tracker
	answer := func(n int, requester, by exchange.Dept) string {
		key := fmt.Sprintf("%032x", n)
		ruling, err := authority.Ruling{Suite: gm.Suite, Correction: key, State: exchange.CorrectionDone}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		tr.add(&ledger.Fact{Key: key, Provider: "holder", Grantee: requester, Author: requester})
		tr.add(&ledger.Fact{Provider: by, Grantee: requester, Author: by, Content: ruling})
		return key
	}
	open := answer(1, "quiet", "stranger")
	answer(2, "quiet", "holder")
	var last string
	for n := range 300 {
		last = answer(3+n, "busy", "holder")
	}
	busy := tr.answered["busy"]
	if len(tr.open) != 1 || tr.open[open] == nil || len(tr.answered["quiet"]) != 1 || len(busy) != 256 ||
		busy[255][0].Key != last {
		t.Errorf("%d open, %d and %d answered", len(tr.open), len(tr.answered["quiet"]), len(busy))
	}
}
