package ledger

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"

	"xinqiao/exchange"
)

func (n *node) statusChange(action Action, continues bool) Entry {
	c := FactChange{Type: FactStatus, Key: "minzheng", Action: action, Continues: continues}
	if action == Set {
		c.Replaces = n.version(c.Type, c.Key)
	}
	return factEntry("minzheng", label(fmt.Sprint("status ", n.Size())), c)
}

func withStatusChanges(t *testing.T, test func(t *testing.T, w *world, holder *node, access Entry)) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.settle()
		n := w.node("minzheng")
		test(t, w, n, accessEntry("minzheng", "zhujian", label("access"), n.basis()))
	})
}

func TestContinuedStatus(t *testing.T) {
	t.Parallel()
	accept, reject := func(*View) bool { return true }, func(*View) bool { return false }
	for name, test := range map[string]struct {
		first      Action // precedes two changes that continue the list
		unaffected func(*View) bool
		want       Result
		err        error
	}{
		"unaffected": {0, accept, Committed, nil},
		"affected":   {0, reject, 0, ErrStatusChanged},
		"unchecked":  {0, nil, 0, ErrStatusChanged},
		"replaced":   {Set, accept, Stale, nil},
		"withdrawn":  {Withdraw, accept, Stale, nil},
	} {
		t.Run(name, func(t *testing.T) {
			withStatusChanges(t, func(t *testing.T, w *world, n *node, access Entry) {
				if test.first != 0 {
					w.write("minzheng", n.statusChange(test.first, false))
				}
				for range 2 {
					w.write("minzheng", n.statusChange(Set, true))
				}
				p, err := AppendAccess(t.Context(), n.Ledger, access, test.unaffected)
				if p.Result != test.want || !errors.Is(err, test.err) {
					t.Errorf("got %v, %v; want %v, %v", p.Result, err, test.want, test.err)
				}
				if slot, _ := n.Current(access.Access); slot != SlotStatus {
					t.Errorf("the release does not ask for a revalidation: %v", slot)
				}
			})
		})
	}
}

func TestStatusChangeGoesLastInItsFrame(t *testing.T) {
	t.Parallel()
	withStatusChanges(t, func(t *testing.T, _ *world, n *node, access Entry) {
		p, err := n.AppendAll(t.Context(), n.statusChange(Set, true), access)
		if err != nil || p[0].Result != Committed || p[1].Result != Committed || p[1].Index > p[0].Index {
			t.Errorf("%+v, %v", p, err)
		}
	})
}

// The holder signs an access without knowing of a change, as after a restart or an undetermined append.
func TestStatusChangeOvertakesSignedAccess(t *testing.T) {
	t.Parallel()
	withStatusChanges(t, func(t *testing.T, w *world, n *node, access Entry) {
		gate := make(chan struct{})
		w.setFate(func(exchange.Dept, []byte) fate { <-gate; return commits })
		var wg sync.WaitGroup
		var err error
		wg.Go(func() { _, err = AppendAccess(t.Context(), n.Ledger, access, func(*View) bool { return false }) })
		synctest.Wait()
		w.write("minzheng", n.statusChange(Set, true))
		close(gate)
		wg.Wait()
		if _, placed, _ := n.Lookup("minzheng", access.ID); placed || !errors.Is(err, ErrStatusChanged) {
			t.Errorf("placed is %t: %v", placed, err)
		}
	})
}

func TestOnlyStatusSetsContinue(t *testing.T) {
	for _, c := range []FactChange{{Type: FactRoster, Action: Set}, {Type: FactStatus, Action: Withdraw}} {
		if c.Key, c.Continues = "minzheng", true; !errors.Is(c.check(), ErrFormat) {
			t.Errorf("%s %s is accepted", c.Action, c.Type)
		}
	}
}
