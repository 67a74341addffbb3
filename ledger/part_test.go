package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/parts"
)

// try appends a change and returns the ledger's result.
func (w *world) try(author exchange.Dept, c FactChange) Result {
	w.t.Helper()
	id := NewID()
	n := w.node(author)
	if c.Type != FactPart {
		c.Replaces = n.version(c.Type, c.Key)
	}
	p, err := n.Append(w.t.Context(), factEntry(author, id, c))
	if err != nil {
		w.t.Fatalf("%s: %v", c.Type, err)
	}
	return p.Result
}

func TestDocumentTakesEffectOnlyWithAllParts(t *testing.T) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		e := gm.Emmansun()
		text := bytes.Repeat([]byte("a line\n"), 10)
		tree := parts.OfText(e, text)
		leaf, root := SetPart(e, tree.Parts[0]), SetPart(e, tree.Parts[1])
		rules := FactChange{Type: FactRules, Key: "minzheng", Action: Set, Serial: 9, Commitment: tree.Root}
		w.write(exchange.Authority, factEntry(exchange.Authority, label("enable"), FeatureParts.Enable()))
		w.settle()

		forged := leaf
		forged.Key = root.Key
		for i, step := range []struct {
			author exchange.Dept
			change FactChange
			want   Result
		}{
			{"minzheng", rules, Rejected},
			{"minzheng", root, Rejected},
			{"zhujian", forged, Rejected},
			{"zhujian", leaf, Committed},
			{"minzheng", leaf, Stale},
			{"minzheng", root, Committed},
			{"minzheng", rules, Committed},
		} {
			if got := w.try(step.author, step.change); got != step.want {
				t.Errorf("step %d: %v, want %v", i, got, step.want)
			}
		}
		withdrawal := FactChange{Type: FactPart, Key: leaf.Key, Action: Withdraw}
		if _, err := factEntry("zhujian", label("withdraw"), withdrawal).Encode(); !errors.Is(err, ErrFormat) {
			t.Errorf("withdrawing a part: %v", err)
		}

		w.settle()
		n := w.restart("gongan", w.node("gongan").storage)
		if got, err := n.PartSource().Text(tree.Root); err != nil || !bytes.Equal(got, text) {
			t.Errorf("after a restart: %q, %v", got, err)
		}
		if inMemory := len(n.state.facts[FactPart]); inMemory != 0 {
			t.Errorf("%d parts are loaded at start-up", inMemory)
		}
	})
}

func TestSuspensionsHaveNoLifetimeCap(t *testing.T) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		digest := func(i int) gm.Digest { return gm.Emmansun().Sum(fmt.Append(nil, i)) }
		strike := func(first, count int) Result {
			c := FactChange{Type: FactRoster, Key: "zhujian", Action: Strike}
			for i := range count {
				d := digest(first + i)
				c.Content = append(c.Content, d[:]...)
			}
			return w.try("zhujian", c)
		}
		if strike(0, MaxStruck) != Committed || strike(MaxStruck, 1) != Rejected {
			t.Fatal("without the feature, the cap is not that of release 0.3.0")
		}
		early := w.node("zhujian").version(FactRoster, "zhujian")
		w.write(exchange.Authority, factEntry(exchange.Authority, label("enable"), FeatureLiveLimits.Enable()))
		w.settle()
		if strike(MaxStruck, MaxStruck) != Committed {
			t.Fatal("with the feature, a strike is refused")
		}
		late := w.node("zhujian").version(FactRoster, "zhujian")
		if strike(2*MaxStruck-1, 2) != Committed { // one of them again
			t.Fatal("with the feature, the next strike is refused")
		}
		w.settle()

		n := w.restart("gongan", w.node("gongan").storage)
		w.settle()
		err := n.Read(t.Context(), func(v *View) error {
			roster := v.Fact(FactRoster, "zhujian")
			for i, want := range map[int]uint64{0: early, 2*MaxStruck - 1: late, 2 * MaxStruck: roster.Version, -1: 0} {
				if got := v.StruckAt(roster, digest(i)); got != want {
					t.Errorf("digest %d is struck at %d, want %d", i, got, want)
				}
			}
			if got := len(v.Struck("zhujian")); got != 2*MaxStruck+1 || len(roster.Struck) != MaxStruck {
				t.Errorf("%d are struck, %d of them in memory", got, len(roster.Struck))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	})
}
