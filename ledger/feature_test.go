package ledger

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"xinqiao/exchange"
)

// A node halts at an entry kind or fact type that it does not know. Whoever adds one must have its author and the
// leader refuse it until Feature06 is enabled, and test that in place of these limits.
func TestLastReleaseKnowsEveryEntry(t *testing.T) {
	if kind := slices.Max(slices.Collect(maps.Keys(kindNames))); kind != KindStatement {
		t.Errorf("the kind %s is new", kind)
	}
	if typ := slices.Max(slices.Collect(maps.Keys(factNames))); typ != FactSignedSystems {
		t.Errorf("the fact type %s is new", typ)
	}
}

func TestFeatureKeys(t *testing.T) {
	if key := Feature06.Key(); key != "release-0-6" {
		t.Errorf("the key of 0.6 is %s", key)
	}
	for _, f := range append(Features(), "0.7", "1.10") {
		if got := FeatureOf(f.Key()); got != f {
			t.Errorf("%s comes back as %s", f, got)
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
		c := Feature06.Enable()
		change(&c)
		if err := c.check(); !errors.Is(err, ErrFormat) {
			t.Errorf("%s: got %v, want ErrFormat", name, err)
		}
	}
}

func TestOnlyTheAuthorityEnablesAFeature(t *testing.T) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.settle()
		member := w.node("zhujian")
		w.write("gongan", factEntry("gongan", label("by a member"), Feature06.Enable()))
		w.settle()
		if member.Enabled(Feature06) {
			t.Fatal("a member has enabled the feature")
		}
		w.write(exchange.Authority, factEntry(exchange.Authority, label("by the authority"), Feature06.Enable()))
		w.settle()
		restarted := w.restart("zhujian", member.cfg.Storage)
		w.settle()
		if !restarted.Enabled(Feature06) || restarted.Enabled("another") {
			t.Error("the enabled features changed with a restart")
		}
	})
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
