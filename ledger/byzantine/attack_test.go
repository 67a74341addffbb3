package byzantine

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/store"
)

// halted reports whether all those nodes have halted, and says so in their figures.
func (w *world) halted(depts ...exchange.Dept) bool {
	for _, d := range depts {
		if s := w.node(d).Stats(); !s.Halted {
			return false
		}
	}
	return true
}

// TestForgedAuthor: an entry in another department's name. An honest leader takes no
// such frame; a lying one gets it into everybody's tree, where every node finds it
// before anything is decided, released, opened or cosigned behind it.
func TestForgedAuthor(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		forged := w.parties[liar].frame(t, w.parties[holder], w.access("forged"))
		for _, d := range honest() {
			if err := w.node(d).CheckFrame(forged); exchange.KindOf(err) != exchange.Forged {
				t.Errorf("%s would propose it: %v", d, err)
			}
		}
		before, later := w.node(holder).Size(), w.access("later")
		opened := make(chan error)
		go func() { // while it waits for an answer's entry
			_, _, _, err := w.node(requester).Await(t.Context(), holder, id("forged"))
			opened <- err
		}()
		synctest.Wait()
		w.set(func() { w.verifying = 10 * time.Millisecond })
		w.give(w.batch(time.Now(), forged), depts()...)
		w.within(twoRounds, "every honest node halts", func() bool { return w.halted(honest()...) })
		for _, d := range honest() {
			if s := w.node(d).Stats(); s.VerifyFailures != 1 || s.Verified != before || s.CosignedSize > before {
				t.Errorf("%s: %+v", d, s)
			}
		}
		if err := <-opened; !errors.Is(err, ledger.ErrHalted) {
			t.Errorf("the requester, who waited for it: %v", err)
		}
		w.wantSecret("forged")
		if _, err := w.record(later); !errors.Is(err, ledger.ErrHalted) {
			t.Errorf("the holder goes on: %v", err)
		}
	})
}

// forge opens a ledger of the liar's beside its node, over frames of its choice: what
// its node would be like had it been changed.
func (w *world) forge(name string, frames ...[]byte) *ledger.Ledger {
	w.Helper()
	s, err := store.Open(filepath.Join(w.TempDir(), name+".db"), store.Options{Origin: origin})
	if err != nil {
		w.Fatal(err)
	}
	p := w.parties[liar]
	l, err := ledger.Open(ledger.Config{Origin: origin, Self: liar, AuthorityCert: w.parties[exchange.Authority].cert,
		Engine: gm.Emmansun(), Second: gm.Tjfoc(), Storage: s, Identify: w.identify, Log: quiet(), Clock: time.Now,
		Signers: func(gm.Digest) (ledger.SigningKey, bool) {
			return ledger.SigningKey{Signer: p.keys, Public: p.keys.SignPublic()}, true
		}})
	if err != nil {
		w.Fatal(err)
	}
	for i, f := range frames {
		if err := l.ApplyBatch(uint64(i)+1, w.batch(time.Now(), f)); err != nil {
			w.Fatal(err)
		}
	}
	l.Start(w.node(liar))
	if err := l.AwaitVerified(w.Context(), l.Size()); err != nil {
		w.Fatal(err)
	}
	w.ends = append(w.ends, func() {
		if err := errors.Join(l.Close(), s.Close()); err != nil {
			w.Error(err)
		}
	})
	return l
}

// headOf is the newest head of a ledger that is no node's.
func headOf(t *testing.T, l *ledger.Ledger) checkpoint.Checkpoint {
	t.Helper()
	root, err := l.Root(l.Size())
	if err != nil {
		t.Fatal(err)
	}
	return checkpoint.Checkpoint{Origin: origin, Size: l.Size(), Root: root}
}

// TestAlteredStore: the liar takes an entry out of its own copy and stands by it. Its
// software, were it honest, would not open such a store (TestScrubFindsTamperedDisk in
// ledger); asked for the new head, every other node refuses, and the liar's own
// signatures, the one from before and the new one, convict it.
func TestAlteredStore(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		r, err := w.record(w.access("inconvenient"))
		if err != nil {
			t.Fatal(err)
		}
		w.covered(depts()...)
		if err := w.release(r, ledger.Cosigned, "inconvenient"); err != nil {
			t.Fatal(err)
		}
		w.set(func() { w.leads = "" })
		// The same founding, and something else in the place of the entry.
		altered := w.forge("altered", append(w.founded, w.parties[liar].sign(t, ack(liar, "instead")))...)
		head := headOf(t, altered)
		if head.Size != w.node(holder).Size() || head == w.head(holder, head.Size) {
			t.Fatal("the altered ledger is not another of the same size")
		}
		via := reach{w, liar}
		for _, d := range honest() {
			if _, err := via.Cosign(t.Context(), d, head.Size, head.Root); exchange.KindOf(err) != exchange.Integrity {
				t.Errorf("%s cosigns: %v", d, err)
			}
			if s := w.node(d).Stats(); s.RefusedHeads != 1 {
				t.Errorf("%s: %+v", d, s)
			}
		}
		alone := w.note(t, head, liar)
		if err := via.Publish(t.Context(), holder, alone.Encode()); !errors.Is(err, checkpoint.ErrQuorum) {
			t.Errorf("published: %v", err)
		}
		// It gave the head to one node; by asking around, all hear of it.
		w.wantConvicted(time.Millisecond, holder)
		w.wantConvicted(twoRounds, honest()...)
		if w.halted(holder) || w.halted(bystander) || w.halted(requester) {
			t.Error("one liar's signature stops an honest node")
		}
	})
}

// TestEquivocation: the leader gives one order of things to two nodes and another to
// the requester, and signs both. With its own signature and two honest ones the first
// is a checkpoint; the requester, who was cut off from it, opens nothing, halts on
// meeting it, and holds the liar's two signatures.
func TestEquivocation(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		other := w.parties[liar].sign(t, ack(liar, "for the requester"))
		w.set(func() {
			w.order = func(_ exchange.Dept, frame []byte) error {
				w.give(w.batch(time.Now(), frame), liar, holder, bystander)
				w.give(w.batch(time.Now(), other), requester)
				return nil
			}
			w.heads = func(asker exchange.Dept) [][]byte {
				size := w.node(asker).Size() // it tells everybody what they hold
				return [][]byte{w.note(t, w.head(asker, size), liar).Encode()}
			}
			w.leads = ""
		})
		r, err := w.record(w.access("split"))
		if err != nil {
			t.Fatal(err)
		}
		if err := w.release(r, ledger.Cosigned, "split"); err == nil {
			t.Error("released behind a checkpoint that nobody has seen")
		}
		w.wantClosed("split")
		w.within(twoRounds, "both sides see another head", func() bool {
			return w.node(requester).Stats().Contradictions > 0 || w.node(holder).Stats().Contradictions > 0 || w.node(bystander).Stats().Contradictions > 0
		})
		w.set(func() { w.leads = liar })
		w.within(twoRounds, "the requester halts", func() bool { return w.halted(requester) })
		w.wantClosed("split")
		if w.halted(holder) || w.halted(bystander) {
			t.Error("who is with the quorum has halted")
		}
		w.wantConvicted(twoRounds, honest()...)
	})
}

// TestCommitWithoutMajority: the leader tells the holder that its entry is committed
// and gives it to nobody else, and to the others each something else. No head finds a
// quorum; what leaves on the holder's own node is opened by nobody, and stops after ten
// seconds; nothing leaves behind a checkpoint.
func TestCommitWithoutMajority(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		p := *w.parties[liar]
		for _, d := range []exchange.Dept{bystander, requester} {
			fresh := p
			w.give(w.batch(time.Now(), fresh.sign(t, ack(liar, "only for "+string(d)))), d)
		}
		w.set(func() {
			w.order = func(_ exchange.Dept, frame []byte) error {
				w.give(w.batch(time.Now(), frame), holder)
				return nil
			}
		})
		r, err := w.record(w.access("alone"))
		if err != nil {
			t.Fatal(err)
		}
		if err := w.release(r, ledger.OwnNode, "alone"); err != nil {
			t.Errorf("mode A rests on the own node: %v", err)
		}
		w.wantClosed("alone")
		// Each node is asked for a head of the other's size, whoever leads.
		w.set(func() { w.leads = holder })
		w.within(twoRounds, "every other honest node refuses the holder's head", func() bool {
			return w.node(bystander).Stats().RefusedHeads > 0 && w.node(requester).Stats().RefusedHeads > 0
		})
		w.within(twoRounds, "the holder sees another head", func() bool { return w.node(holder).Stats().Contradictions > 0 })
		time.Sleep(releaseStop)
		w.wantSecret("alone")
		if size := w.node(holder).Stats().CosignedSize; size > r.Index() {
			t.Errorf("a checkpoint covers it: %d", size)
		}
		// Honest departments who were shown different things are not convicted of it.
		for _, d := range honest() {
			if got := w.convicted(d); len(got) > 0 {
				t.Errorf("%v are convicted on %s", got, d)
			}
		}
	})
}

// TestWithheldFrames: the leader drops one department's frames and calls them
// committed, keeps them back, and brings them in another order. Nothing is
// acknowledged, the department's node says that it cannot write, and an honest leader
// brings each entry to its place, once.
func TestWithheldFrames(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		var mu sync.Mutex
		var kept [][]byte
		w.set(func() {
			w.order = func(from exchange.Dept, frame []byte) error {
				if from != holder {
					return w.honestly(frame)
				}
				mu.Lock()
				defer mu.Unlock()
				kept = append(kept, frame)
				return nil
			}
		})
		n := w.node(holder)
		first := w.access("first")
		err := w.shortly(20*time.Second, func(ctx context.Context) error {
			_, err := n.Append(ctx, first)
			return err
		})
		if !errors.Is(err, ledger.ErrUndetermined) {
			t.Errorf("a dropped frame: %v", err)
		}
		if s := n.Stats(); s.GivenUp == 0 {
			t.Errorf("%+v", s)
		}
		w.wantSecret("first")
		// Later frames, in the wrong order and one of them twice, between frames of others.
		second := append([]byte(nil), w.parties[holder].ahead(t, first, w.access("second"))...)
		size := n.Size()
		w.give(w.batch(time.Now(), second, second), depts()...)
		if n.Size() != size {
			t.Error("a frame before the one it follows is taken")
		}
		w.wantSecret("second")
		mu.Lock()
		late := kept[0]
		mu.Unlock()
		w.give(w.batch(time.Now(), late, late), depts()...)
		w.give(w.batch(time.Now(), late), depts()...)
		w.set(func() { w.order = nil })
		r, err := w.record(first)
		if err != nil || n.Size() != size+1 {
			t.Errorf("with an honest leader: %v; %d entries more", err, n.Size()-size)
		}
		if err := w.release(r, ledger.OwnNode, "first"); err != nil {
			t.Error(err)
		}
	})
}

// ahead is the frame that would follow one of the given entry.
func (p *party) ahead(t *testing.T, before, e ledger.Entry) []byte {
	t.Helper()
	q := *p
	q.sign(t, before)
	return q.sign(t, e)
}

// TestForwardDate: a leader whose clock is ahead beyond the bound gets no leaf; one
// ahead within it finds nobody to cosign, so that what leaves stops after ten seconds.
func TestForwardDate(t *testing.T) {
	for name, ahead := range map[string]time.Duration{"an hour": time.Hour, "nine minutes": 9 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			attack(t, func(t *testing.T, w *world) {
				w.set(func() {
					w.order = func(_ exchange.Dept, frame []byte) error {
						w.give(w.batch(time.Now().Add(ahead), frame), depts()...)
						return nil
					}
				})
				r, err := w.record(w.access("future"))
				if ahead > ledger.ClockBound {
					if s := w.node(holder).Stats(); err == nil || s.LateFrames == 0 {
						t.Errorf("%v, %+v", err, s)
					}
					w.wantSecret("future")
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				if err := w.release(r, ledger.OwnNode, "future"); err != nil && exchange.KindOf(err) != exchange.Expired {
					t.Error(err)
				}
				w.within(twoRounds, "entries wait for a checkpoint", func() bool { s := w.node(holder).Stats(); return s.CosignedSize < s.Size })
				time.Sleep(releaseStop)
				again, err := w.record(w.access("more"))
				if err == nil {
					err = w.release(again, ledger.OwnNode, "more")
				}
				if err == nil {
					t.Error("releases go on without checkpoints")
				}
				if size := w.node(holder).Stats().CosignedSize; size > r.Index() {
					t.Errorf("cosigned at %d", size)
				}
			})
		})
	}
}

// TestBackdate: the leader dates an entry back to when the consent was still good.
// The ledger cannot know, and every node counts what is dated before its author wrote
// it; the holder's own clock keeps the answer in.
func TestBackdate(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		good := time.Now()
		time.Sleep(consented + time.Minute)
		w.set(func() {
			w.order = func(_ exchange.Dept, frame []byte) error {
				w.give(w.batch(good.Add(time.Minute), frame), depts()...)
				return nil
			}
		})
		e := w.access("yesterday")
		if _, err := w.record(e); err != nil {
			t.Logf("the entry: %v", err)
		}
		_, leaf, _, err := w.node(holder).Await(t.Context(), holder, e.ID)
		if err != nil || leaf.Result != ledger.Committed || leaf.At().After(good.Add(consented)) {
			t.Fatalf("the lie has not worked: %v, %+v", err, leaf)
		}
		for _, d := range honest() {
			w.within(twoRounds, string(d)+" counts it", func() bool { return w.node(d).Stats().Backdated > 0 })
		}
		r, err := w.node(holder).Receipt(t.Context(), e.ID)
		for _, g := range []ledger.Gate{ledger.OwnNode, ledger.Cosigned} {
			if err := w.release(r, g, "yesterday"); err == nil {
				t.Errorf("released behind gate %d", g)
			}
		}
		if err != nil {
			t.Error(err)
		}
	})
}

// TestRollback: the liar sets its node back to before an entry and goes on without it.
// It must sign heads to be a witness; one signature beside its earlier ones convicts it,
// at whatever size it goes on.
func TestRollback(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		if _, err := w.record(w.access("one")); err != nil {
			t.Fatal(err)
		}
		if _, err := w.record(w.access("two")); err != nil {
			t.Fatal(err)
		}
		w.covered(depts()...)
		w.set(func() { w.leads = "" })
		back := w.forge("back", append(w.founded, w.parties[liar].sign(t, ack(liar, "another way")))...)
		head := headOf(t, back)
		if head.Size >= w.node(holder).Size() {
			t.Fatal("it was not set back")
		}
		w.set(func() {
			w.heads = func(exchange.Dept) [][]byte { return [][]byte{w.note(t, head, liar).Encode()} }
		})
		w.wantConvicted(twoRounds, honest()...)
	})
}

// TestStall: the leader takes frames and does nothing, asks for no cosignature and
// answers none. What has left stays uncosigned for ten seconds at most.
func TestStall(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		w.set(func() { w.leads = "" })
		r, err := w.record(w.access("before"))
		if err != nil {
			t.Fatal(err)
		}
		if err := w.release(r, ledger.OwnNode, "before"); err != nil {
			t.Fatal(err)
		}
		w.set(func() {
			w.order = func(exchange.Dept, []byte) error { return errors.New("no answer") }
			w.cosign = func(uint64, gm.Digest) (checkpoint.Cosignature, error) {
				return checkpoint.Cosignature{}, errors.New("no answer")
			}
		})
		w.within(twoRounds, "entries wait for a checkpoint", func() bool { s := w.node(holder).Stats(); return s.CosignedSize < s.Size })
		if _, err := w.record(w.access("stalled")); !errors.Is(err, ledger.ErrUndetermined) {
			t.Errorf("recorded: %v", err)
		}
		if s := w.node(holder).Stats(); s.GivenUp == 0 {
			t.Errorf("%+v", s)
		}
		w.wantSecret("stalled")
		if err := w.release(r, ledger.OwnNode, "before"); exchange.KindOf(err) != exchange.Unavailable {
			t.Errorf("after ten seconds without a checkpoint: %v", err)
		}
		// With another leader the three others are a quorum.
		w.set(func() { w.leads, w.order = holder, nil })
		w.covered(honest()...)
		if err := w.release(r, ledger.Cosigned, "before"); err != nil {
			t.Error(err)
		}
	})
}

// TestUnloggedRelease: the data owner itself sends an answer and writes no entry, or
// one about something else. The requester's ledger is what it opens by.
func TestUnloggedRelease(t *testing.T) {
	attack(t, func(t *testing.T, w *world) {
		w.wantClosed("never written")
		denied := w.access("denied")
		denied.Access.Outcome, denied.Access.Response, denied.Access.Basis = exchange.Refused, gm.Digest{}, ledger.Basis{}
		if err := w.shortly(time.Second, func(ctx context.Context) error {
			_, err := w.node(holder).Append(ctx, denied)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		_, _, entry, err := w.node(requester).Await(t.Context(), holder, denied.ID)
		if err != nil || entry.Access.Response == responseOf("denied") {
			t.Errorf("%v: the entry of a denial names a response", err)
		}
		stale := w.access("stale")
		stale.Access.Basis.At(ledger.SlotAuthority).Version++
		if err := w.shortly(time.Second, func(ctx context.Context) error {
			_, err := w.node(holder).Append(ctx, stale)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		w.wantSecret("stale")
		// The requester's own tree is behind: the entry is there on the holder's node alone.
		late := w.parties[holder].next(t, w.node(holder), w.access("late"))
		w.give(w.batch(time.Now(), late), holder)
		w.wantClosed("late")
	})
}

// next is the frame that follows the chain as the node has it.
func (p *party) next(t *testing.T, n *node, e ledger.Entry) []byte {
	t.Helper()
	q := *p
	if err := n.Read(t.Context(), func(v *ledger.View) error { q.seq, q.last = v.Chain(p.dept); return nil }); err != nil {
		t.Fatal(err)
	}
	return q.sign(t, e)
}
