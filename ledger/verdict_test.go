package ledger

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

func verdict(commitment gm.Digest) FactChange {
	return FactChange{Type: FactVerdict, Key: "minzheng", Action: Set, Commitment: commitment}
}

func TestVerdictFormat(t *testing.T) {
	c := verdict(gm.Digest{1, 2, 3})
	c.Replaces = 40
	golden.Value(t, "verdict", c)
}

func TestVerdictRights(t *testing.T) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.settle()
		commit := func(author exchange.Dept, name string, replaces uint64) (Placed, error) {
			c := verdict(gm.Digest{1})
			c.Replaces = replaces
			return w.node(author).Append(t.Context(), factEntry(author, label(name), c))
		}
		if p, err := commit("zhujian", "foreign", 0); err != nil || p.Result != Rejected {
			t.Errorf("another department's verdict: %v, %v", p.Result, err)
		}
		first, err := commit("minzheng", "first", 0)
		if err != nil || first.Result != Committed {
			t.Fatalf("first verdict: %v, %v", first.Result, err)
		}
		if p, err := commit("minzheng", "second", first.Index+1); err != nil || p.Result != Committed {
			t.Errorf("second verdict: %v, %v", p.Result, err)
		}
	})
}
