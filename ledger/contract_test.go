package ledger_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/verify"
)

// clause is one thing that whoever uses a Ledger may rely on.
type clause struct {
	name  string
	reads uint32 // of the pair's consent; 0 is no bound
	// try makes use of it, and returns what must hold from then on, also after a
	// restart of every node.
	try func(*testing.T, pair) (lasts func(*testing.T))
}

// contract lists the clauses. They run one after the other on a ledger, each with a
// consent of its own.
func contract() []clause {
	return []clause{
		{name: "a release has a deadline", try: deadline}, // first: it has time go by, and the others' answers would be late
		{name: "an entry is placed once, and found again by its id", try: placedOnce},
		{name: "what has changed makes an access stale, and is named", try: staleNames},
		{name: "what the author may not write is refused", try: refused},
		{name: "other content under a used id is a conflict", try: conflict},
		{name: "an unknown outcome is settled by asking again", try: askedAgain},
		{name: "a receipt opens the gates for its own response", try: gates},
		{name: "only a committed answer gives a receipt", try: receipts},
		{name: "releases end while they stay uncosigned", try: uncosigned},
		{name: "a withdrawal divides the accesses", try: withdrawal},
		{name: "a denial rests on nothing", try: denial},
		{name: "reads are counted exactly", reads: 3, try: counted},
		{name: "a proof convinces an outsider", try: proven},
		{name: "all nodes have one tree", try: oneTree},
	}
}

// rounds is how often the contract is tried: on a new ledger, and after a restart.
const rounds = 2

// TestContract holds every kind of ledger to one contract.
func TestContract(t *testing.T) {
	t.Parallel()
	for name, g := range grounds() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, g)
			pairs := w.pairs()
			lasting := map[string]func(*testing.T){}
			for round := range rounds {
				if round > 0 {
					if err := errors.Join(w.end(), w.start()); err != nil {
						t.Fatal(err)
					}
				}
				for _, c := range contract() {
					if lasts := lasting[c.name]; lasts != nil {
						t.Run(c.name+", after a restart", lasts)
					}
				}
				for _, c := range contract() {
					p := pairs[0]
					pairs = pairs[1:]
					t.Run(c.name, func(t *testing.T) {
						lasting[c.name] = c.try(t, p)
						lasting[c.name](t)
					})
				}
			}
		})
	}
}

func placedOnce(t *testing.T, p pair) func(*testing.T) {
	first, e := p.node().Size(), p.access(t, "answer")
	at := make([]ledger.Placed, 8)
	var all sync.WaitGroup
	for i := range at {
		all.Go(func() { at[i], _ = p.append(t, e) })
	}
	all.Wait()
	if at[0].Result != ledger.Committed || len(slices.Compact(slices.Clone(at))) != 1 {
		t.Errorf("sent at the same time, it is at %+v", at)
	}
	return func(t *testing.T) {
		if again := p.write(t, e); again != at[0] {
			t.Errorf("it is at %+v, was at %+v", again, at[0])
		}
		p.once(t, first, e)
		for _, d := range p.world.nodes() {
			index, leaf, entry, err := p.world.on(d).Await(soon(t), p.holder, e.ID)
			if err != nil || index != at[0].Index || leaf.Result != ledger.Committed || entry.ID != e.ID || entry.Author != p.holder {
				t.Errorf("on the node of %s it is %s at %d: %v", d, leaf.Result, index, err)
			}
		}
	}
}

func staleNames(t *testing.T, p pair) func(*testing.T) {
	by := map[ledger.Slot][]ledger.Entry{}
	for _, s := range ledger.Slots() {
		missing, other := p.access(t, "without "+s.String()), p.access(t, "with another "+s.String())
		*missing.Access.Basis.At(s) = ledger.Ref{}
		other.Access.Basis.At(s).Version++
		by[s] = []ledger.Entry{missing, other}
	}
	return func(t *testing.T) {
		var all sync.WaitGroup
		for s, entries := range by {
			for _, e := range entries {
				all.Go(func() {
					if at, err := p.append(t, e); err != nil || at.Result != ledger.Stale || at.Slot != s {
						t.Errorf("%s: it is %s by %s: %v", s, at.Result, at.Slot, err)
					}
				})
			}
		}
		all.Wait()
	}
}

func refused(t *testing.T, p pair) func(*testing.T) {
	e := p.entry(ledger.KindFact, "baseline")
	e.Fact = &ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Action: ledger.Withdraw}
	alien := p.entry(ledger.KindAck, "of another")
	alien.Author, alien.Ack = p.requester, &ledger.Ack{Holder: p.holder, Entries: []ledger.ID{e.ID}}
	return func(t *testing.T) {
		p.want(t, e, ledger.Rejected, ledger.SlotRights)
		for _, bad := range []ledger.Entry{alien, {Author: p.holder}} {
			if _, err := p.node().Append(soon(t), bad); !errors.Is(err, ledger.ErrFormat) {
				t.Errorf("another's entry, or half of one: %v", err)
			}
		}
	}
}

func conflict(t *testing.T, p pair) func(*testing.T) {
	e := p.access(t, "answer")
	at := p.want(t, e, ledger.Committed, ledger.SlotNone)
	other := *e.Access
	other.Request = gm.Digest{2}
	changed := e
	changed.Access = &other
	return func(t *testing.T) {
		if _, err := p.node().Append(soon(t), changed); !errors.Is(err, ledger.ErrConflict) || p.node().Stats().Conflicts == 0 {
			t.Errorf("other content is no conflict, or not counted: %v", err)
		}
		if again := p.write(t, e); again != at {
			t.Errorf("the first is at %+v, was at %+v", again, at)
		}
	}
}

// askedAgain gives up on entries: on one while its frame is handed on, and on some at
// once, of which some are never sent.
func askedAgain(t *testing.T, p pair) func(*testing.T) {
	first, entries := p.node().Size(), make([]ledger.Entry, 9)
	for i := range entries {
		entries[i] = p.access(t, fmt.Sprint("answer ", i))
	}
	ctx, cancel := context.WithCancel(t.Context())
	told, open := make(chan error), make(chan error, 1)
	handedOn := func(frame []byte) {
		if bytes.Contains(frame, entries[0].ID[:]) && ctx.Err() == nil {
			cancel()
			open <- <-told
		}
	}
	p.node().proposing.Store(&handedOn)
	go func() {
		_, err := p.node().Append(ctx, entries[0])
		told <- err
	}()
	if err := <-open; !errors.Is(err, ledger.ErrUndetermined) {
		t.Errorf("given up while its frame was handed on: %v", err)
	}
	p.node().proposing.Store(nil)
	for _, e := range entries[1:] {
		_, err := p.node().Append(ctx, e)
		p.write(t, p.access(t, "after "+e.ID.String())) // an author's frames follow each other: e is not on its way any more
		_, there, _ := p.node().Lookup(p.holder, e.ID)
		// The commit can finish before Append notices the cancellation. Any definite result must be true.
		if !errors.Is(err, ledger.ErrUndetermined) && there != (err == nil) {
			t.Errorf("given up at once, it is there: %t; its author was told %v", there, err)
		}
	}
	return func(t *testing.T) {
		for _, e := range entries {
			p.want(t, e, ledger.Committed, ledger.SlotNone)
		}
		p.once(t, first, entries...)
	}
}

func gates(t *testing.T, p pair) func(*testing.T) {
	p.world.mute.Store(true)
	defer p.world.mute.Store(false)
	e, r := p.recorded(t, "answer")
	p.gate(t, r, ledger.Cosigned, responseTo(e), exchange.CodeNoQuorum)
	p.world.mute.Store(false)
	return func(t *testing.T) {
		r := p.receipt(t, e)
		p.gate(t, r, ledger.OwnNode, responseTo(e), "")
		p.gate(t, r, ledger.OwnNode, gm.Digest{2}, exchange.CodeBinding)
		p.gate(t, ledger.Receipt{}, ledger.OwnNode, responseTo(e), exchange.CodeBinding)
		p.gate(t, r, 0, responseTo(e), exchange.CodeNoQuorum)
		if err := p.node().AwaitCosigned(soon(t), r); err != nil {
			t.Fatal(err)
		}
		p.gate(t, r, ledger.Cosigned, responseTo(e), "")
	}
}

func receipts(t *testing.T, p pair) func(*testing.T) {
	stale, denied, ack := p.access(t, "stale"), p.denied(t, "denied"), p.entry(ledger.KindAck, "acknowledgement")
	stale.Access.Basis.At(ledger.SlotCase).Version++
	ack.Ack = &ledger.Ack{Holder: p.requester, Entries: []ledger.ID{stale.ID}}
	return func(t *testing.T) {
		for _, e := range []ledger.Entry{stale, denied, ack} {
			p.write(t, e)
			if _, err := p.node().Receipt(soon(t), e.ID); !errors.Is(err, ledger.ErrRelease) {
				t.Errorf("a receipt for %s: %v", e.Kind, err)
			}
		}
	}
}

func deadline(t *testing.T, p pair) func(*testing.T) {
	e, r := p.recorded(t, "answer")
	p.settled(t)
	p.gate(t, r, ledger.OwnNode, responseTo(e), "")
	p.world.pass(ledger.ReleaseWithin + time.Second)
	return func(t *testing.T) {
		p.gate(t, p.receipt(t, e), ledger.OwnNode, responseTo(e), exchange.CodeReleaseLate)
		p.recorded(t, fmt.Sprint("answer at ", p.world.clock()))
	}
}

func uncosigned(t *testing.T, p pair) func(*testing.T) {
	p.settled(t)
	p.world.mute.Store(true)
	defer p.world.mute.Store(false)
	first, r := p.recorded(t, "first")
	second, s := p.recorded(t, "second")
	p.gate(t, r, ledger.OwnNode, responseTo(first), "")
	p.world.pass(11 * time.Second)
	p.gate(t, s, ledger.OwnNode, responseTo(second), exchange.CodeNoQuorum)
	if _, err := p.node().Append(soon(t), p.access(t, "third")); !errors.Is(err, ledger.ErrBusy) {
		t.Errorf("another answer is recorded: %v", err)
	}
	p.want(t, p.denied(t, "denied"), ledger.Committed, ledger.SlotNone)
	p.world.mute.Store(false)
	p.settled(t)
	return func(t *testing.T) { p.gate(t, p.receipt(t, second), ledger.OwnNode, responseTo(second), "") }
}

func withdrawal(t *testing.T, p pair) func(*testing.T) {
	before, r := p.recorded(t, "before")
	end := p.entry(ledger.KindFact, "withdrawal")
	end.Author, end.Fact = p.other(), &ledger.FactChange{Type: ledger.FactAuthority, Key: p.consent, Action: ledger.Withdraw, Provider: p.holder, Grantee: p.requester}
	again := func(words ...any) ledger.Entry { // on the old basis
		e, a := before, *before.Access
		e.ID, e.Access = named(p.consent, words), &a
		a.Response = responseTo(e)
		return e
	}
	lists := make([][]ledger.Placed, 4) // of clients that ask until they are told that it is over
	var all sync.WaitGroup
	for i := range lists {
		all.Go(func() {
			for n := range 500 {
				at, err := p.append(t, again("meanwhile", i, n))
				if err != nil {
					t.Errorf("append: %v", err)
					return
				}
				if lists[i] = append(lists[i], at); at.Result != ledger.Committed {
					return
				}
			}
		})
	}
	divide := p.want(t, end, ledger.Committed, ledger.SlotNone)
	all.Wait()
	for _, at := range slices.Concat(lists...) {
		if late := at.Index > divide.Index; late != (at.Result == ledger.Stale) || late && at.Slot != ledger.SlotAuthority {
			t.Errorf("the access at %d is %s by %s, and the withdrawal is at %d", at.Index, at.Result, at.Slot, divide.Index)
		}
	}
	if _, _, _, err := p.node().Await(soon(t), end.Author, end.ID); err != nil {
		t.Fatal(err)
	}
	p.gate(t, r, ledger.OwnNode, responseTo(before), exchange.DenyWithdrawn)
	return func(t *testing.T) {
		p.gate(t, p.receipt(t, before), ledger.OwnNode, responseTo(before), exchange.DenyWithdrawn)
		if slot, holds := p.node().Current(before.Access); holds || slot != ledger.SlotAuthority {
			t.Errorf("what it rested on still holds: %t, but for %s", holds, slot)
		}
		p.want(t, again("after it", p.world.clock()), ledger.Stale, ledger.SlotAuthority)
	}
}

func denial(t *testing.T, p pair) func(*testing.T) {
	e := p.denied(t, "denied")
	return func(t *testing.T) { p.want(t, e, ledger.Committed, ledger.SlotNone) }
}

func counted(t *testing.T, p pair) func(*testing.T) {
	entries := make([]ledger.Entry, 9)
	for i := range entries {
		entries[i] = p.access(t, fmt.Sprint("answer ", i))
	}
	at := make([]ledger.Placed, 2*len(entries)) // each is sent twice and counts once
	var all sync.WaitGroup
	for i := range at {
		all.Go(func() {
			var err error
			if at[i], err = p.append(t, entries[i%len(entries)]); err != nil {
				t.Errorf("append: %v", err)
			}
		})
	}
	all.Wait()
	committed := uint32(0)
	for _, at := range at[:len(entries)] {
		switch {
		case at.Result == ledger.Committed:
			committed++
		case at.Slot != ledger.SlotQuota:
			t.Errorf("it is %s by %s", at.Result, at.Slot)
		}
	}
	if committed != p.reads {
		t.Errorf("%d reads of %d", committed, p.reads)
	}
	return func(t *testing.T) {
		p.want(t, p.access(t, fmt.Sprint("one more at ", p.world.clock())), ledger.Stale, ledger.SlotQuota)
	}
}

// proven has one member's node prove an entry of another's, and verifies that without
// either.
func proven(t *testing.T, p pair) func(*testing.T) {
	e, r := p.recorded(t, "answer")
	trust := verify.Trust{Format: verify.FormatTrust, Origin: contractOrigin, Root: p.world.root, Quorum: checkpoint.Quorum(len(members())),
		Authority: verify.Fingerprint(gm.Emmansun(), p.world.ids[exchange.Authority].sign)}
	var certs []verify.Certificate
	for _, d := range members() {
		id := p.world.ids[d]
		trust.Members = append(trust.Members, verify.Member{Dept: d, Name: string(d), Certificates: []string{verify.Fingerprint(gm.Emmansun(), id.sign)}})
		certs = append(certs, verify.Certificate{Dept: d, DER: id.sign, Key: id.keys.SignPublic()})
	}
	return func(t *testing.T) {
		by := p.world.on(p.other())
		if _, _, _, err := by.Await(soon(t), p.holder, e.ID); err != nil {
			t.Fatal(err)
		}
		if _, err := by.Proof(soon(t), by.Size()+1000); !errors.Is(err, ledger.ErrNotFound) {
			t.Errorf("proof of nothing: %v", err)
		}
		proof, err := by.Proof(soon(t), r.Index())
		if err != nil {
			t.Fatal(err)
		}
		b, err := verify.Export(gm.Emmansun(), p.world.ids[p.other()].keys, verify.Selection{Exporter: p.other(), Created: p.world.clock(),
			Proofs: []exchange.LedgerProof{proof}, Certificates: certs})
		if err != nil {
			t.Fatal(err)
		}
		if report, err := verify.Run(b, trust, nil); err != nil || len(report.Entries) != 1 {
			t.Errorf("not proven: %v", err)
		}
	}
}

func oneTree(t *testing.T, p pair) func(*testing.T) {
	size := p.write(t, p.access(t, "answer")).Index + 1
	root, err := p.node().Root(size)
	if err != nil {
		t.Fatal(err)
	}
	return func(t *testing.T) {
		for _, d := range p.world.nodes() {
			if err := p.world.on(d).AwaitVerified(soon(t), size); err != nil {
				t.Fatal(err)
			}
			if now, err := p.world.on(d).Root(size); err != nil || now != root {
				t.Errorf("%s has another root at size %d: %v", d, size, err)
			}
		}
	}
}
