package ledger

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

// Heads lets nodes hear each other's; the dead answer nothing.
func (w *witnesses) Heads(_ context.Context, d exchange.Dept) ([][]byte, error) {
	if w.dead[d] {
		return nil, context.DeadlineExceeded
	}
	return w.world.node(d).Heads(), nil
}

// drawer is an Evidence in memory.
type drawer map[string][]byte

func (d drawer) Keep(name string, file []byte) error { d[name] = file; return nil }
func (d drawer) Kept() (map[string][]byte, error)    { return maps.Clone(d), nil }
func keepIn(d drawer, dept exchange.Dept) func(*Config) {
	return func(c *Config) { keepFor(c, d, dept) }
}
func keepFor(c *Config, d drawer, dept exchange.Dept) {
	if c.Self == dept {
		c.Evidence = d
	}
}
func otherRoot(c checkpoint.Checkpoint) checkpoint.Checkpoint { c.Root[5] ^= 1; return c }

// jammed is a drawer that does not open at first.
type jammed struct {
	drawer
	tries int
}

func (j *jammed) Keep(name string, file []byte) error {
	if j.tries++; j.tries == 1 {
		return errors.New("no space left on device")
	}
	return j.drawer.Keep(name, file)
}

// TestEvidenceIsWrittenAgain: a fork file that could not be written counts, and is
// written when that is possible again.
func TestEvidenceIsWrittenAgain(t *testing.T) {
	t.Parallel()
	kept := &jammed{drawer: drawer{}}
	config := func(c *Config) {
		if c.Self == "gongan" {
			c.Evidence = kept
		}
	}
	inWorld(t, worldConfig{config: config}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		w.cosignAll(t, n.Size())
		n.weigh(t.Context(), parsed(t, w.note(t, otherRoot(n.headOf(t, n.Size())), "renshe")))
		if s := n.Stats(); s.Forks != 1 || len(kept.drawer) != 0 {
			t.Errorf("%+v, %d files", s, len(kept.drawer))
		}
		for range 3 {
			n.recheckHeads(t.Context())
		}
		if got := kept.convicts(t); !slices.Equal(got, []exchange.Dept{"renshe"}) || kept.tries != 2 {
			t.Errorf("convicted %v after %d tries", got, kept.tries)
		}
	})
}

// convicts are those whom the only file in the drawer convicts, after its heads were
// found to contradict each other by both engines.
func (d drawer) convicts(t *testing.T) []exchange.Dept {
	t.Helper()
	if len(d) != 1 {
		t.Fatalf("%d files are kept", len(d))
	}
	for _, b := range d {
		f, first, second, err := ParseFork(b)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range []gm.Engine{gm.Emmansun(), gm.Tjfoc()} {
			if err := f.Contradicts(e, first.Checkpoint, second.Checkpoint); err != nil {
				t.Errorf("%s: %v", e.Name(), err)
			}
		}
		if len(f.Certificates) == 0 {
			t.Error("no certificates")
		}
		return f.Convicts
	}
	return nil
}

// TestForkIsKept: heads that contradict the tree here are kept with the answer that
// says most about who signed both, whatever their sizes and however few signed them.
func TestForkIsKept(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		back    uint64 // the lie is so much smaller than the ledger
		answer  []exchange.Dept
		liars   []exchange.Dept
		convict []exchange.Dept
		halts   bool
	}{
		"a liar who signed the checkpoint":   {answer: depts(), liars: []exchange.Dept{"renshe"}, convict: []exchange.Dept{"renshe"}},
		"an older head":                      {back: 7, answer: depts(), liars: []exchange.Dept{"renshe"}, convict: []exchange.Dept{"renshe"}},
		"one leaf":                           {back: 31, answer: depts(), liars: []exchange.Dept{"renshe"}, convict: []exchange.Dept{"renshe"}},
		"nobody has cosigned anything":       {liars: []exchange.Dept{"renshe"}, convict: []exchange.Dept{}},
		"it did not sign here":               {answer: depts()[:3], liars: []exchange.Dept{"renshe"}, convict: []exchange.Dept{}},
		"this node's own key":                {answer: depts(), liars: []exchange.Dept{"gongan"}, convict: []exchange.Dept{"gongan"}, halts: true},
		"a quorum of liars":                  {answer: depts(), liars: depts()[1:], convict: depts()[1:], halts: true},
		"a quorum, of an older head":         {back: 5, answer: depts(), liars: depts()[1:], convict: depts()[1:], halts: true},
		"a quorum, and no checkpoint before": {liars: []exchange.Dept{"minzheng", "zhujian", "renshe"}, convict: []exchange.Dept{}, halts: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			kept := drawer{}
			inWorld(t, worldConfig{config: keepIn(kept, "gongan")}, func(t *testing.T, w *world) {
				n := w.nodes["gongan"]
				if len(c.answer) > 0 {
					if err := n.Accept(t.Context(), w.note(t, n.headOf(t, n.Size()), c.answer...)); err != nil {
						t.Fatal(err)
					}
				}
				lie := w.note(t, otherRoot(n.headOf(t, n.Size()-c.back)), c.liars...)
				for range 2 {
					if err := n.Accept(t.Context(), lie); err == nil {
						t.Error("accepted")
					}
				}
				if got := kept.convicts(t); !slices.Equal(got, slices.Sorted(slices.Values(c.convict))) {
					t.Errorf("convicted %v, want %v", got, c.convict)
				}
				s := n.Stats()
				if (n.Halted() != nil) != c.halts || s.Forks != 1 || s.Convicted != len(c.convict) || s.Contradictions == 0 {
					t.Errorf("halted: %v; %+v", n.Halted(), s)
				}
			})
		})
	}
}

// TestForkOfTheFuture: of two heads beyond what is here, with the same size, one is a lie;
// which of them, the tree shows when it has grown so far.
func TestForkOfTheFuture(t *testing.T) {
	t.Parallel()
	kept := drawer{}
	inWorld(t, worldConfig{config: keepIn(kept, "gongan")}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		w.setCut("gongan", true)
		w.write("zhujian", withdrawConsent("zhujian"))
		w.settle()
		head := w.leader().headOf(t, w.leader().Size())
		n.weigh(t.Context(), parsed(t, w.note(t, head, "minzheng", "renshe")))
		n.weigh(t.Context(), parsed(t, w.note(t, otherRoot(head), "renshe")))
		if diff := cmp.Diff([]exchange.Dept{"renshe"}, kept.convicts(t)); diff != "" {
			t.Errorf("convicted (-want +got):\n%s", diff)
		}
		w.setCut("gongan", false)
		w.settle()
		n.recheckHeads(t.Context())
		if s := n.Stats(); s.Convicted != 1 || n.Halted() != nil {
			t.Errorf("%+v, %v", s, n.Halted())
		}
	})
}

func parsed(t *testing.T, text []byte) checkpoint.Note {
	t.Helper()
	n, err := checkpoint.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// TestNobodyFillsTheDrawer: a member that signs one lie after the other gets no more
// room than its share, and leaves that of the others alone.
func TestNobodyFillsTheDrawer(t *testing.T) {
	t.Parallel()
	kept := drawer{}
	inWorld(t, worldConfig{config: keepIn(kept, "gongan")}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		w.cosignAll(t, n.Size())
		head := n.headOf(t, n.Size())
		for i := range byte(20) {
			head.Root[0] = i
			n.weigh(t.Context(), parsed(t, w.note(t, head, "renshe")))
			ahead := head
			ahead.Size += uint64(i) + 1
			n.weigh(t.Context(), parsed(t, w.note(t, ahead, "renshe")))
		}
		if len(kept) != maxForksEach || len(n.heads.waiting) > maxWaitingEach {
			t.Errorf("%d files, %d waiting", len(kept), len(n.heads.waiting))
		}
		n.weigh(t.Context(), parsed(t, w.note(t, otherRoot(head), "zhujian")))
		if s := n.Stats(); s.Forks != maxForksEach+1 || s.Convicted != 2 {
			t.Errorf("another's lie: %+v", s)
		}
		// What is on disk is there after a restart.
		again := w.open("gongan", n.storage, keepIn(kept, "gongan"))
		if s := again.Stats(); s.Forks != maxForksEach+1 || s.Convicted != 2 {
			t.Errorf("after a restart: %+v", s)
		}
		if err := again.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestRumour: what one node was shown reaches another that asks around, and the two
// sides that a liar has signed for different nodes meet.
func TestRumour(t *testing.T) {
	t.Parallel()
	kept := drawer{}
	inWorld(t, worldConfig{config: keepIn(kept, "gongan")}, func(t *testing.T, w *world) {
		n, via := w.nodes["gongan"], &witnesses{world: w}
		w.cosignAll(t, n.Size())
		lie := w.note(t, otherRoot(n.headOf(t, n.Size())), "renshe")
		w.nodes["zhujian"].weigh(t.Context(), parsed(t, lie))
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { defer close(done); n.CompareLoop(ctx, via) }()
		time.Sleep(time.Duration(len(depts())) * compareEvery)
		cancel()
		<-done
		if diff := cmp.Diff([]exchange.Dept{"renshe"}, kept.convicts(t)); diff != "" {
			t.Errorf("convicted (-want +got):\n%s", diff)
		}
		if w.nodes["minzheng"].Stats().Contradictions != 0 {
			t.Error("minzheng was told nothing")
		}
	})
}

// TestHonestNodesKeepNothing: a ledger in use, with nodes that lag and leave, never
// makes evidence.
func TestHonestNodesKeepNothing(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		via := &witnesses{world: w}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		for _, d := range depts() {
			go func() { w.node(d).CompareLoop(ctx, via); done <- struct{}{} }()
		}
		w.publishing(t, via, func() {
			for i := range 12 {
				w.setCut("renshe", i%3 == 1)
				if _, err := w.node("zhujian").ack(string(rune('a' + i))); err != nil {
					t.Fatal(err)
				}
				time.Sleep(700 * time.Millisecond)
			}
		})
		w.setCut("renshe", false)
		cancel()
		for range depts() {
			<-done
		}
		for d, n := range w.nodes {
			if s := n.Stats(); s.Contradictions+s.RefusedHeads+s.SplitViews+s.SetBacks+s.Backdated != 0 || s.Forks != 0 || n.Halted() != nil {
				t.Errorf("%s: %+v", d, s)
			}
		}
	})
}

// TestSetBackIsRecalled: a node whose disk forgot what it cosigned learns it from its
// own signature, counts it, and does not cosign less.
func TestSetBackIsRecalled(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		early := n.storage.(*memStorage).clone()
		w.cosignAll(t, n.Size())
		size := n.Size()
		o := w.restart("gongan", early)
		if err := o.AwaitVerified(t.Context(), size); err != nil {
			t.Fatal(err)
		}
		o.compare(t.Context(), &witnesses{world: w}, "zhujian")
		if s := o.Stats(); s.SetBacks != 1 || o.Halted() != nil {
			t.Errorf("%+v, %v", s, o.Halted())
		}
		if kept, _, err := early.Cosigned(); err != nil || kept != size {
			t.Errorf("remembers %d, %v", kept, err)
		}
		smaller := o.headOf(t, size-1)
		if _, err := o.Cosign(t.Context(), smaller.Size, smaller.Root); exchange.KindOf(err) != exchange.Conflict {
			t.Errorf("a smaller head: %v", err)
		}
	})
}

// TestRollbackIsReportedWithItsProof: a comparison of heads must not use up the proof that stops a voter.
func TestRollbackIsReportedWithItsProof(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		early := n.storage.(*memStorage).clone()
		w.cosignAll(t, n.Size())
		size := n.Size()
		n = w.restart("gongan", early)
		if err := n.AwaitVerified(t.Context(), size); err != nil {
			t.Fatal(err)
		}
		reports := 0
		n.cfg.OnRollback = func(note []byte) {
			reports++
			head, forgotten, err := n.Forgotten(note, []gm.PublicKey{w.realm.parties["gongan"].key})
			if err != nil || !forgotten || head.Size != size {
				t.Errorf("the reported checkpoint of size %d proves a rollback: %t, %v", head.Size, forgotten, err)
			}
			if err := n.Remember(head); err != nil { // as a node does
				t.Error(err)
			}
		}
		for range 2 {
			n.compare(t.Context(), &witnesses{world: w}, "zhujian")
		}
		if reports != 1 || n.Halted() != nil {
			t.Errorf("got %d reports and %v, want one report and no halt", reports, n.Halted())
		}
	})
}

// TestNobodyShieldsAnother: lies beside the true heads of a department leave that
// department's share alone, also where this node cannot tell yet which of them is true.
func TestNobodyShieldsAnother(t *testing.T) {
	t.Parallel()
	kept := drawer{}
	inWorld(t, worldConfig{config: keepIn(kept, "gongan")}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		w.setCut("gongan", true)
		for i := range 6 {
			w.write("zhujian", ackEntry("zhujian", label(string(rune('a'+i))), "minzheng"))
			w.settle()
			head := w.leader().headOf(t, w.leader().Size())
			n.weigh(t.Context(), parsed(t, w.note(t, head, "minzheng")))
			n.weigh(t.Context(), parsed(t, w.note(t, otherRoot(head), "renshe")))
		}
		if s := n.Stats(); s.Forks != 0 || s.Contradictions != 6 {
			t.Errorf("before it can tell: %+v", s)
		}
		w.setCut("gongan", false)
		w.settle()
		n.recheckHeads(t.Context())
		head := n.headOf(t, n.Size())
		n.weigh(t.Context(), parsed(t, w.note(t, head, "minzheng")))
		n.weigh(t.Context(), parsed(t, w.note(t, otherRoot(head), "minzheng")))
		if s := n.Stats(); s.Forks != maxForksEach+1 || s.Convicted != 1 {
			t.Errorf("%+v", s)
		}
	})
}
