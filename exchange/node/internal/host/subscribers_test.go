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
	entry := func(name string) func(ledger.Told) {
		return func(e ledger.Told) { got = append(got, fmt.Sprint(name, e.Index)) }
	}
	batch := func(b []ledger.Told) { got = append(got, fmt.Sprint("batch of ", len(b))) }
	h := New(Config{}, Options{})
	h.Subscribe(Subscriber{Entry: entry("a"), Batch: batch}, Subscriber{})
	h.Subscribe(Subscriber{Entry: entry("b")})
	h.deliver([]ledger.Told{{Index: 0}, {Index: 1}})
	h.deliver([]ledger.Told{{Index: 2}})
	if want := []string{"a0", "b0", "a1", "b1", "batch of 2", "a2", "b2", "batch of 1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
