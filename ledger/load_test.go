package ledger

import (
	"errors"
	"testing"

	"xinqiao/exchange"
)

func TestLoadRights(t *testing.T) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.settle()
		set := func(author exchange.Dept, name string, number int, replaces uint64) (Placed, error) {
			c := FactChange{Type: FactLoad, Key: CatalogueKey("minzheng", number), Action: Set, Replaces: replaces}
			return w.node(author).Append(t.Context(), factEntry(author, label(name), c))
		}
		if p, err := set("zhujian", "foreign", 0, 0); err != nil || p.Result != Rejected {
			t.Errorf("another department's load: %v, %v", p.Result, err)
		}
		if _, err := set("minzheng", "beyond", MaxLoadFacts, 0); !errors.Is(err, ErrFormat) {
			t.Errorf("beyond the bound: %v", err)
		}
		first, err := set("minzheng", "first", 0, 0)
		if err != nil || first.Result != Committed {
			t.Fatalf("first load: %v, %v", first.Result, err)
		}
		if p, err := set("minzheng", "unaware", 0, 0); err != nil || p.Result != Stale {
			t.Errorf("from a host that missed it: %v, %v", p.Result, err)
		}
		if p, err := set("minzheng", "second", 0, first.Index+1); err != nil || p.Result != Committed {
			t.Errorf("second load: %v, %v", p.Result, err)
		}
	})
}
