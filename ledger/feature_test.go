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
	const feature Feature = "example"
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
