package ledger

import (
	"errors"
	"slices"
	"testing"

	"xinqiao/exchange"
)

// Version 0.1.0 halts at any kind above KindErase and any fact type above FactEarlierStatus.
func TestNewKindsAreGated(t *testing.T) {
	gated := func(e Entry) bool { return slices.ContainsFunc(gates(), func(g gate) bool { return g.covers(e) }) }
	for kind := range kindNames {
		if got, want := gated(Entry{Kind: kind}), kind > KindErase; got != want {
			t.Errorf("kind %s: gated is %t, want %t", kind, got, want)
		}
	}
	for typ := range factNames {
		if got, want := gated(Entry{Kind: KindFact, Fact: &FactChange{Type: typ}}), typ > FactFeature; got != want {
			t.Errorf("fact type %s: gated is %t, want %t", typ, got, want)
		}
	}
}

func TestFeatureFactFormat(t *testing.T) {
	for _, f := range Features() {
		if c := f.Enable(); c.check() != nil {
			t.Errorf("%s: %v", f, c.check())
		}
	}
	for name, change := range map[string]func(*FactChange){
		"withdrawn":      func(c *FactChange) { c.Action = Withdraw },
		"expires":        func(c *FactChange) { c.NotAfter = 1 },
		"replaced":       func(c *FactChange) { c.Replaces = 1 },
		"has content":    func(c *FactChange) { c.Content = []byte{1} },
		"malformed name": func(c *FactChange) { c.Key = "Data Time" },
	} {
		c := FeatureDataTime.Enable()
		change(&c)
		if err := c.check(); !errors.Is(err, ErrFormat) {
			t.Errorf("%s: got %v, want ErrFormat", name, err)
		}
	}
}

func TestGate(t *testing.T) {
	const feature = FeatureDataTime
	for name, g := range map[string]gate{
		"kind":      {feature: feature, kinds: []Kind{KindFact}},
		"fact type": {feature: feature, facts: []FactType{FactAuthority}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
				w.settle()
				author, entry := w.node("zhujian"), withdrawConsent("zhujian")
				author.gates, w.leader().gates = []gate{g}, []gate{g}

				w.write("gongan", factEntry("gongan", label("by a member"), feature.Enable()))
				w.settle()
				if _, err := author.Append(t.Context(), entry); !errors.Is(err, ErrFeatureDisabled) {
					t.Fatalf("author: got %v, want ErrFeatureDisabled", err)
				}
				frame := w.realm.parties["zhujian"].frameOf(t, w.last("zhujian"), entry)
				if err := w.leader().CheckFrame(frame); !errors.Is(err, ErrFeatureDisabled) {
					t.Fatalf("leader: got %v, want ErrFeatureDisabled", err)
				}

				w.write(exchange.Authority, factEntry(exchange.Authority, label("by the authority"), feature.Enable()))
				w.settle()
				if p, err := author.Append(t.Context(), entry); err != nil || p.Result != Committed {
					t.Fatalf("after enabling: %v, %v", p.Result, err)
				}

				w.settle()
				restarted := w.restart("zhujian", author.cfg.Storage)
				w.settle()
				if !restarted.Enabled(feature) || restarted.Enabled("another") {
					t.Error("the enabled features changed with a restart")
				}
			})
		})
	}
}

// On every way by which a ledger reaches a program, an unknown feature gives a TooOldError and nothing else.
func TestUnknownFeature(t *testing.T) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		const future Feature = "from-the-future"
		requireTooOld := func(path string, err error) {
			t.Helper()
			const want = "this program is too old for feature from-the-future; install a newer one"
			e, ok := errors.AsType[*TooOldError](err)
			if !ok || e.Error() != want || !errors.Is(err, ErrTooOld) || errors.Is(err, ErrFormat) {
				t.Errorf("%s: %v", path, err)
			}
		}
		upgrade := func(n *node) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.state.supported = append(Features(), future)
		}
		newer := w.leader()
		older := w.node("zhujian")
		upgrade(newer)
		enabling := factEntry(exchange.Authority, label("enable"), future.Enable())
		frame := w.realm.parties[exchange.Authority].frameOf(t, w.last(exchange.Authority), enabling)
		requireTooOld("proposal", older.CheckFrame(frame))

		w.write(exchange.Authority, enabling)
		w.settle()
		requireTooOld("replay", older.Halted())

		stored := newer.storage.(*memStorage).clone()
		_, err := Open(w.config("minzheng", stored))
		requireTooOld("start", err)
		_, err = Scrub(t.Context(), w.config("minzheng", stored))
		requireTooOld("scrub", err)
		_, _, err = rebuilt(w, stored, nil, func(int, *Carried) {})
		requireTooOld("restore", err)

		joining := w.fresh("gongan")
		defer joining.Close()
		fetch := archives(func(_ exchange.Dept, from, size uint64) (Stretch, error) {
			return newer.Stretch(from, size, 1<<20)
		})
		requireTooOld("catch-up", joining.CatchUp(t.Context(), manifestOf(t, newer.Ledger), fetch, "minzheng"))

		w.setCut("zhujian", true)
		upgraded := w.open("zhujian", older.storage.(*memStorage).clone(), nil)
		upgrade(upgraded)
		defer upgraded.Close()
		w.mu.Lock()
		w.deliver(upgraded)
		w.mu.Unlock()
		w.settle()
		if upgraded.Halted() != nil || !upgraded.Enabled(future) {
			t.Errorf("the newer program does not continue: %v", upgraded.Halted())
		}
	})
}
