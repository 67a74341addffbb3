package host

import (
	"fmt"
	"slices"
	"testing"

	"xinqiao/ledger"
)

func TestSubscriberOrder(t *testing.T) {
	t.Parallel()
	var got []string
	entry := func(name string) func(ledger.VerifiedLeaf) {
		return func(e ledger.VerifiedLeaf) { got = append(got, fmt.Sprint(name, e.Index)) }
	}
	batch := func(b []ledger.VerifiedLeaf) { got = append(got, fmt.Sprint("batch of ", len(b))) }
	h := New(Config{}, Options{})
	h.Subscribe(Subscriber{Entry: entry("a"), Batch: batch}, Subscriber{})
	h.Subscribe(Subscriber{Entry: entry("b")})
	h.Subscribers.deliver([]ledger.VerifiedLeaf{{Index: 0}, {Index: 1}})
	h.Subscribers.deliver([]ledger.VerifiedLeaf{{Index: 2}})
	if want := []string{"a0", "b0", "a1", "b1", "batch of 2", "a2", "b2", "batch of 1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProgressNamesWhatComesAgain(t *testing.T) {
	h, restored := New(Config{}, Options{}), ""
	h.Subscribe(Subscriber{Keep: func(t ledger.VerifiedLeaf) bool { return t.Index == 2 || t.Index == 8 }},
		Subscriber{Pending: func() []uint64 { return []uint64{9, 4, 2} }},
		Subscriber{Name: "rules", Save: func() ([]byte, error) { return []byte("state"), nil },
			Restore: func(b []byte) error { restored = string(b); return nil }})
	for i := range uint64(10) {
		h.Subscribers.deliver([]ledger.VerifiedLeaf{{Index: i}})
	}
	p, err := h.Subscribers.Save(7)
	if err != nil || h.Subscribers.Delivered() != 10 || !slices.Equal(p.Again, []uint64{2, 4, 6}) {
		t.Errorf("progress %+v, %v", p, err)
	}
	if err := h.Subscribers.Restore(p); err != nil || restored != "state" {
		t.Errorf("restored %q, %v", restored, err)
	}
}
