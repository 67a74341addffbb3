package ledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/merkle"
)

// appending is an entry on its way into a frame.
type appending struct {
	id    ID
	raw   []byte
	hash  gm.Digest
	there chan struct{} // the entry is on this replica; holds one
	fail  chan error    // the append loop has given up; holds one
	with  []*appending  // entries that follow it in the same frame
	once  bool          // not to be sent again after a refusal
	tried atomic.Bool   // handed to the replicator with an outcome other than ErrNotProposed

	renewal bool // an expired key may sign it
	status  statusUse
	roles   *Roles // those that it sets, with the version that it replaces

	// Who stops waiting sets gone and then looks at flying; the append loop sets
	// flying and then looks at gone. So an entry of which its caller was told that
	// nothing happened is never sent.
	flying atomic.Bool // in a frame that the replicator has or is about to get
	gone   atomic.Bool // nobody waits any more
}

// Placed is where an entry stands on this node's replica.
type Placed struct {
	Index  uint64
	Result Result
	Slot   Slot
	Time   time.Time
	Hash   gm.Digest // leaf hash
}

// Append has this department's entry committed and applied on this node. An
// entry with the same id and bytes that is there already is found again; with
// other bytes it is ErrConflict. ErrNotProposed and ErrBusy mean that nothing
// happened, ErrUndetermined that it may have: append the same entry again.
func (l *Ledger) Append(ctx context.Context, e Entry) (Placed, error) {
	return AppendAccess(ctx, l, e, nil)
}

// maxTogether bounds the entries of one AppendAll. gather leaves room for them.
const maxTogether = 4

// AppendAll is Append for up to four small entries, which it places in order and in one frame. Each is judged by
// itself, and those that are there already are left out. After an error, append all of them again.
func (l *Ledger) AppendAll(ctx context.Context, entries ...Entry) ([]Placed, error) {
	return l.appendAll(ctx, nil, entries...)
}

func (l *Ledger) appendAll(ctx context.Context, unaffected func(*View) bool, entries ...Entry) ([]Placed, error) {
	placed := make([]Placed, len(entries))
	var missing []*appending
	var at []int // of missing, in entries
	size := 0
	for i, e := range entries {
		a, err := l.newAppending(e)
		if err != nil {
			return nil, err
		}
		if size += len(a.raw); i >= maxTogether || size > MaxEntry {
			return nil, fmt.Errorf("%w: the entries are too many or too large for one frame", ErrFormat)
		}
		a.status = statusUseOf(e, unaffected)
		l.expect(a)
		defer l.forgo(a)
		found := false
		if placed[i], found, err = l.find(a); err != nil {
			return nil, err
		}
		if found {
			continue
		}
		if l.cfg.BeforeAppend != nil {
			if err := l.cfg.BeforeAppend(e); err != nil {
				return nil, err
			}
		}
		missing, at = append(missing, a), append(at, i)
	}
	if len(missing) == 0 {
		return placed, nil
	}
	missing[0].with = missing[1:]
	defer missing[0].leave()
	l.writers.add(1)
	defer l.writers.add(-1)
	if err := l.admit(entries, missing[0]); err != nil {
		return nil, err
	}
	for i, a := range missing {
		var err error
		if placed[at[i]], err = l.await(ctx, a); err != nil {
			return nil, err
		}
	}
	return placed, nil
}

// size returns the bytes of the entry and of those that go with it.
func (a *appending) size() int {
	n := len(a.raw)
	for _, b := range a.with {
		n += len(b.raw)
	}
	return n
}

func (l *Ledger) newAppending(e Entry) (*appending, error) {
	raw, err := e.Encode()
	if err != nil {
		return nil, err
	}
	if e.Author != l.cfg.Self {
		return nil, fmt.Errorf("%w: entry of another department", ErrFormat)
	}
	return &appending{id: e.ID, raw: raw, hash: merkle.LeafHash(l.cfg.Engine, raw), there: make(chan struct{}, 1), fail: make(chan error, 1),
		once: e.Kind == KindClock, renewal: e.IsRenewal()}, nil
}

// find looks for the entry on this replica.
func (l *Ledger) find(a *appending) (Placed, bool, error) {
	l.mu.RLock()
	at, known, err := l.state.placed(l.cfg.Self, a.id)
	err = cmp.Or(l.haltErr, err)
	l.mu.RUnlock()
	switch {
	case !known:
		return Placed{}, false, err
	case at.hash != a.hash:
		l.mu.Lock()
		l.stats.Conflicts++
		l.mu.Unlock()
		return Placed{}, false, ErrConflict
	}
	leaf, _, hash, err := l.read(at.index)
	return Placed{at.index, leaf.Result, leaf.Slot, leaf.At(), hash}, err == nil, err
}

// expect has a told as soon as its entry is placed here, until forgo.
func (l *Ledger) expect(a *appending) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expected[a.id] = append(l.expected[a.id], a)
}

func (l *Ledger) forgo(a *appending) {
	l.mu.Lock()
	defer l.mu.Unlock()
	left := slices.DeleteFunc(l.expected[a.id], func(b *appending) bool { return a == b })
	if l.expected[a.id] = left; len(left) == 0 {
		delete(l.expected, a.id)
	}
}

// arrived tells those who append an entry that it is placed. The caller holds mu.
func (l *Ledger) arrived(e Entry) {
	if e.Author != l.cfg.Self {
		return
	}
	for _, a := range l.expected[e.ID] {
		select {
		case a.there <- struct{}{}:
		default:
		}
	}
}

// leave notes that nobody waits any more. The entries that go with a are marked first, so that none of them is sent
// without a.
func (a *appending) leave() {
	for _, b := range slices.Backward(a.with) {
		b.gone.Store(true)
	}
	a.gone.Store(true)
}

// await blocks until an entry that is expected is there or will not come.
func (l *Ledger) await(ctx context.Context, a *appending) (Placed, error) {
	defer a.gone.Store(true)
	select {
	case <-a.there:
		p, _, err := l.find(a)
		return p, err
	case err := <-a.fail:
		return Placed{}, err
	case <-l.halt:
		return Placed{}, l.Halted()
	case <-l.stop:
		return Placed{}, ErrUndetermined
	case <-ctx.Done():
		a.leave()
		if a.tried.Load() || a.flying.Load() {
			return Placed{}, fmt.Errorf("%w: %w", ErrUndetermined, ctx.Err())
		}
		return Placed{}, fmt.Errorf("%w: %w", ErrNotProposed, ctx.Err())
	}
}

const (
	proposeWithin = 3 * time.Second
	giveUpAfter   = 8 * time.Second
	retryPause    = 30 * time.Millisecond
)

// appendLoop is the department's one writer: it gathers what arrives while a
// frame is in flight into the next, so frames follow each other without a gap.
func (l *Ledger) appendLoop(r Replicator) {
	var next crowd
	for {
		select {
		case <-l.stop:
			return
		case <-l.halt:
			return
		case clock := <-l.clocks:
			l.carry(r, []*appending{clock})
		case first := <-l.queue:
			batch, writers := l.gather(first, &next)
			l.writers.reset()
			began := time.Now() // a duration is measured, not a time told
			l.carry(r, l.signable(batch))
			next.update(writers, l.writers.reset(), time.Since(began))
		}
	}
}

// carry brings a batch onto this node's replica, or tells each waiter why not.
// It signs a new frame only when the author's chain has moved on or an entry
// that was never handed on is no longer wanted or another certificate is in
// force; otherwise it sends the same bytes again.
func (l *Ledger) carry(r Replicator, batch []*appending) {
	started := time.Now()
	leader := watchLeader(r)
	var frame []byte
	var seq uint64
	var cert gm.Digest
	for {
		author, inForce, missing := l.board(batch)
		if len(missing) == 0 || l.Halted() != nil {
			return
		}
		if frame == nil || seq != author.Seq+1 || cert != inForce || len(missing) != len(batch) {
			batch, seq, cert = missing, author.Seq+1, inForce
			var err error
			if frame, err = l.sign(batch, author, cert); err != nil {
				giveUp(batch, err)
				return
			}
		}
		l.cfg.Crash("append-before-propose")
		ctx, cancel := context.WithTimeout(context.Background(), proposeWithin)
		err := r.Propose(ctx, frame)
		cancel()
		switch {
		case err == nil:
			mark(batch)
			l.waitApplied(batch, seq)
		case errors.Is(err, ErrNotProposed):
			for _, a := range batch {
				a.flying.Store(false)
			}
			if batch[0].once {
				giveUp(batch, err)
				return
			}
			l.carryClock(r)
			pause(l.stop, retryPause)
		default:
			mark(batch)
			pause(l.stop, retryPause)
		}
		select {
		case <-l.stop:
			return
		default:
		}
		if time.Since(started) > giveUpAfter {
			if leader.unchanged() {
				l.countWithheld(batch)
			}
			giveUp(batch, nil)
			return
		}
	}
}

// carryClock brings a waiting clock entry forward of the frame that the leader
// refuses without it.
func (l *Ledger) carryClock(r Replicator) {
	select {
	case clock := <-l.clocks:
		l.carry(r, []*appending{clock})
	default:
	}
}

func (l *Ledger) sign(batch []*appending, author authorState, cert gm.Digest) ([]byte, error) {
	key, ok := l.cfg.Signers(cert)
	if !ok {
		return nil, errNoKey()
	}
	entries, hashes := make([][]byte, len(batch)), make([]gm.Digest, len(batch))
	for i, a := range batch {
		entries[i], hashes[i] = a.raw, a.hash
	}
	body := FrameBody{Origin: l.cfg.Origin, Dept: l.cfg.Self, Cert: cert, Seq: author.Seq + 1, Prev: author.Last}
	frame, hash, err := newFrame(l.cfg.Engine, key, body, entries, hashes)
	if err == nil {
		l.vouched.addSigned(hash)
	}
	return frame, err
}

// signingCert returns the fingerprint of this department's signing certificate
// in force; no certificate has the zero one. The caller holds mu.
func (l *Ledger) signingCert() gm.Digest {
	if cert := l.state.signCert(l.cfg.Self); cert != nil {
		return l.state.prints.of(cert)
	}
	return gm.Digest{}
}

// board returns the author's chain, its certificate in force, and what of the
// batch is not yet applied and still of interest to someone, marked as flying. What
// flies for the first time was looked for when it came.
func (l *Ledger) board(batch []*appending) (author authorState, cert gm.Digest, left []*appending) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for _, a := range batch {
		if a.flying.Load() || a.tried.Load() {
			if _, known, err := l.state.placed(l.cfg.Self, a.id); known || err != nil {
				continue // a store that cannot be read halts the ledger
			}
		}
		a.flying.Store(true)
		if a.gone.Load() && !a.tried.Load() {
			a.flying.Store(false)
			continue
		}
		left = append(left, a)
	}
	left = orderByStatus(&View{state: l.state, now: l.now()}, l.cfg.Self, l.fence(left))
	return l.state.authors[l.cfg.Self], l.signingCert(), left
}

// waitApplied gives the own replica time to catch up with what the leader has
// said is committed.
func (l *Ledger) waitApplied(batch []*appending, seq uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), proposeWithin)
	defer cancel()
	// A timeout shows as entries that are still missing.
	_ = l.waitFor(ctx, func() bool {
		if l.state.authors[l.cfg.Self].Seq >= seq {
			return true
		}
		_, known, err := l.state.placed(l.cfg.Self, batch[0].id)
		return known || err != nil
	})
}

func mark(batch []*appending) {
	for _, a := range batch {
		a.tried.Store(true)
	}
}

func giveUp(batch []*appending, cause error) {
	for _, a := range batch {
		err := cause
		switch {
		case a.tried.Load() && cause != nil:
			err = fmt.Errorf("%w: %w", ErrUndetermined, cause)
		case a.tried.Load():
			err = ErrUndetermined
		case cause == nil:
			err = ErrNotProposed
		}
		select {
		case a.fail <- err:
		default:
		}
	}
}

func pause(stop <-chan struct{}, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-stop:
	case <-t.C:
	}
}
