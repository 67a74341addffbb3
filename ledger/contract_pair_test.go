package ledger_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// pair is a holder and whom it answers under the consent of one clause.
type pair struct {
	world             *world
	holder, requester exchange.Dept
	consent           string
	reads             uint32
}

// pairs are those of all rounds. The members with a node hold in turn.
func (w *world) pairs() (list []pair) {
	for round := range rounds {
		for i, c := range contract() {
			holder := w.nodes()[(i+round)%len(w.nodes())]
			list = append(list, pair{w, holder, asker(holder), named("consent", round, i).String(), c.reads})
		}
	}
	return list
}

func (p pair) node() *node { return p.world.on(p.holder) }

// other is the requester, or the holder where the requester runs no node.
func (p pair) other() exchange.Dept {
	if p.world.on(p.requester) != nil {
		return p.requester
	}
	return p.holder
}

// soon bounds what must not take long, on a machine that is busy.
func soon(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

func (p pair) entry(kind ledger.Kind, name string) ledger.Entry {
	return ledger.Entry{Suite: gm.Suite, Kind: kind, ID: named(p.consent, name), Author: p.holder, Origin: p.world.clock().UnixMilli()}
}

// access is an entry about an answer that rests on what is in force at the holder.
func (p pair) access(t *testing.T, name string) ledger.Entry {
	t.Helper()
	e := p.entry(ledger.KindAccess, name)
	e.Access = &ledger.Access{Holder: p.holder, Requester: p.requester, Class: "civil", Outcome: exchange.Allowed, Request: gm.Digest{1},
		Response: responseTo(e), Body: gm.Digest{3}, HolderTag: ledger.Tag{7}, RequesterTag: ledger.Tag{8}, Size: 12, Epoch: ledger.Epoch(p.world.clock())}
	ofPair := map[ledger.FactType]string{ledger.FactGrant: named("grant", p.holder).String(), ledger.FactCase: named("case", p.holder).String(),
		ledger.FactAuthority: p.consent}
	if err := p.node().Read(soon(t), func(v *ledger.View) error {
		for _, s := range ledger.Slots() {
			kind, key := ledger.SlotFact(s, p.holder, p.requester)
			if key == "" {
				key = ofPair[kind]
			}
			*e.Access.Basis.At(s) = v.Fact(kind, key).Ref()
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return e
}

func responseTo(e ledger.Entry) gm.Digest { return gm.Emmansun().Sum([]byte("response"), e.ID[:]) }

// denied is an entry about a request that was refused.
func (p pair) denied(t *testing.T, name string) ledger.Entry {
	t.Helper()
	e := p.access(t, name)
	e.Access.Outcome, e.Access.Response, e.Access.Basis = exchange.Refused, gm.Digest{}, ledger.Basis{}
	return e
}

// append has the author's node append e, again while it is not told what became of it.
func (p pair) append(t *testing.T, e ledger.Entry) (at ledger.Placed, err error) {
	for ctx := soon(t); ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		at, err = p.world.on(e.Author).Append(ctx, e)
		if !errors.Is(err, ledger.ErrBusy) && !errors.Is(err, ledger.ErrNotProposed) && !errors.Is(err, ledger.ErrUndetermined) {
			break
		}
	}
	return at, err
}

func (p pair) write(t *testing.T, e ledger.Entry) ledger.Placed {
	t.Helper()
	at, err := p.append(t, e)
	if err != nil {
		t.Fatalf("append on the node of %s: %v", e.Author, err)
	}
	return at
}

// want appends e and fails unless that comes out.
func (p pair) want(t *testing.T, e ledger.Entry, result ledger.Result, slot ledger.Slot) ledger.Placed {
	t.Helper()
	at := p.write(t, e)
	if at.Result != result || at.Slot != slot {
		t.Errorf("it is %s by %s, not %s by %s", at.Result, at.Slot, result, slot)
	}
	return at
}

// recorded is the receipt of a new answer.
func (p pair) recorded(t *testing.T, name string) (ledger.Entry, ledger.Receipt) {
	t.Helper()
	e := p.access(t, name)
	p.want(t, e, ledger.Committed, ledger.SlotNone)
	return e, p.receipt(t, e)
}

func (p pair) receipt(t *testing.T, e ledger.Entry) ledger.Receipt {
	t.Helper()
	r, err := p.node().Receipt(soon(t), e.ID)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// gate tries to release e's response; the empty code means that it may leave.
func (p pair) gate(t *testing.T, r ledger.Receipt, g ledger.Gate, response gm.Digest, want exchange.Code) {
	t.Helper()
	switch err := p.node().Release(r, g, response); {
	case want == "" && err != nil:
		t.Errorf("not released: %v", err)
	case want != "" && (!errors.Is(err, ledger.ErrRelease) || exchange.AsError(err).Code != want):
		t.Errorf("released, or not for %s: %v", want, err)
	}
}

// settled waits until a checkpoint covers all that the holder has, on every node.
func (p pair) settled(t *testing.T) {
	t.Helper()
	size := p.node().Size()
	for _, d := range p.world.nodes() {
		err := p.world.on(d).AwaitVerified(soon(t), size)
		if err == nil {
			_, err = p.world.on(d).Proof(soon(t), size-1)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// once fails unless each entry is one leaf among those from first on.
func (p pair) once(t *testing.T, first uint64, entries ...ledger.Entry) {
	t.Helper()
	times := map[ledger.ID]int{}
	for i := first; i < p.node().Size(); i++ {
		b, err := p.node().Leaf(i)
		if err != nil {
			t.Fatal(err)
		}
		_, e, err := ledger.DecodeLeaf(b)
		if err != nil {
			t.Fatal(err)
		}
		times[e.ID]++
	}
	for _, e := range entries {
		if times[e.ID] != 1 {
			t.Errorf("it is there %d times", times[e.ID])
		}
	}
}
