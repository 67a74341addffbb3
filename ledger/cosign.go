package ledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

// cosignState is the newest checkpoint with a quorum of cosignatures and the
// releases that it does not cover yet. Ledger.mu protects it.
type cosignState struct {
	size     uint64
	note     []byte
	at       time.Time // when this node accepted it
	released []release // not covered, oldest first
	// by holds each department's newest checkpoint that it has cosigned itself, since
	// this process began: what it is told when it may have forgotten.
	by map[string][]byte
}

type release struct {
	index uint64
	at    time.Time
}

// mayRelease records a release at index unless an earlier one has waited too
// long for its checkpoint.
func (c *cosignState) mayRelease(index uint64, now time.Time) bool {
	if c.overdue(now) {
		return false
	}
	if index >= c.size {
		c.released = append(c.released, release{index, now})
	}
	return true
}

// overdue reports whether a released answer has gone without a checkpoint over its
// entry for too long.
func (c *cosignState) overdue(now time.Time) bool {
	return len(c.released) > 0 && now.Sub(c.released[0].at) > uncosignedRelease
}

func (c *cosignState) accept(size uint64, note []byte, now time.Time) {
	c.size, c.note, c.at = size, note, now
	var waiting []release
	for _, r := range c.released {
		if r.index >= size {
			waiting = append(waiting, r)
		}
	}
	c.released = waiting
}

// openCosigned refuses a ledger that is behind what this node has cosigned: it
// was rolled back, or rots.
func (l *Ledger) openCosigned() error {
	size, root, err := l.cfg.Storage.Cosigned()
	if err != nil {
		return err
	}
	// What was cosigned was verified, hence applied, but perhaps not flushed: the
	// replicated log then brings it back and cosign compares again.
	if size > 0 && size <= l.tree.Size() {
		if now, err := l.tree.RootAt(size); err != nil || now != root {
			return fmt.Errorf("%w: the stored ledger is not the one this node has cosigned at size %d: restore it from a peer", ErrHalted, size)
		}
	}
	size, note, err := l.cfg.Storage.Checkpoint()
	if err != nil {
		return err
	}
	if size > 0 && size <= l.tree.Size() {
		l.cosigned = cosignState{size: size, note: note, at: l.cfg.Clock()}
		if err := l.holds(note); err != nil {
			return err
		}
	}
	if err := l.loadLastCheckpoints(); err != nil {
		return err
	}
	l.cosigned.released, err = l.perhapsReleased()
	return err
}

// loadLastCheckpoints reads each member's last checkpoint, which can prove to it that its disk was rolled back.
func (l *Ledger) loadLastCheckpoints() (err error) {
	if l.cosigned.by, err = l.cfg.Storage.LastCheckpoints(); err != nil || l.cosigned.size == 0 {
		return err
	}
	newest, err := checkpoint.Parse(l.cosigned.note)
	for _, c := range newest.Cosignatures {
		l.cosigned.by[c.Name] = l.cosigned.note
	}
	return err
}

// absentFrom returns the cosigners of the newest checkpoint who are not among those of the next one.
func (l *Ledger) absentFrom(next []string) (absent []string) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for name, note := range l.cosigned.by {
		if !slices.Contains(next, name) && string(note) == string(l.cosigned.note) {
			absent = append(absent, name)
		}
	}
	return absent
}

// holds compares a stored checkpoint with the stored tree: tiles that rot or were
// changed lead to another root.
func (l *Ledger) holds(note []byte) error {
	n, err := checkpoint.Parse(note)
	if err != nil {
		return err
	}
	if now, err := l.tree.RootAt(n.Size); err != nil || now != n.Root {
		return errors.Join(fmt.Errorf("%w: the stored ledger is not the one that was cosigned at size %d: restore it from a peer", ErrHalted, n.Size), err)
	}
	return nil
}

// perhapsReleased lists the answers of this department that no checkpoint here
// covers. Which of them left before the restart is not known, so all count, from
// now on. The tail that the replicated log brings back is not among them.
func (l *Ledger) perhapsReleased() (list []release, err error) {
	return list, l.cfg.Storage.Leaves(l.cosigned.size, l.state.size, func(index uint64, b []byte) error {
		leaf, e, err := DecodeLeaf(b)
		if err == nil && e.Author == l.cfg.Self && e.Access != nil && e.Access.Outcome != exchange.Refused && leaf.Result == Committed {
			list = append(list, release{index, l.opened})
		}
		return err
	})
}

// Cosign gives this node's cosignature to a tree head that is its own: of a
// size it has verified, second verdicts included, with the root it computed itself, and never smaller
// than one it cosigned before. The size is on disk before the signature leaves.
func (l *Ledger) Cosign(ctx context.Context, size uint64, root gm.Digest) (checkpoint.Cosignature, error) {
	var none checkpoint.Cosignature
	if err := l.waitFor(ctx, func() bool { return l.verified >= size }); err != nil {
		return none, fmt.Errorf("this node has not verified %d leaves: %w", size, err)
	}
	l.settle(size)
	l.cosigning.Lock()
	defer l.cosigning.Unlock()
	lastSize, lastRoot, err := l.cfg.Storage.Cosigned()
	if err != nil {
		return none, l.haltWith(err)
	}
	if err := l.mayCosign(size, root, lastSize, lastRoot); err != nil {
		return none, err
	}
	if lastSize < size {
		l.cfg.Crash("cosign-before-persist")
		if err := l.cfg.Storage.PutCosigned(size, root); err != nil {
			return none, l.haltWith(err)
		}
		l.cfg.Crash("cosign-after-persist")
	}
	if err := l.Halted(); err != nil {
		return none, err
	}
	l.mu.RLock()
	key, ok := l.cfg.Signers(l.signingCert())
	l.mu.RUnlock()
	if !ok {
		return none, errNoKey()
	}
	head := checkpoint.Checkpoint{Origin: l.cfg.Origin, Size: size, Root: root}
	c, err := checkpoint.Cosign(key, l.cfg.Engine, string(l.cfg.Self), key.Public, l.cfg.Clock(), head)
	if err == nil {
		l.agreed(checkpoint.Note{Checkpoint: head, Cosignatures: []checkpoint.Cosignature{c}})
	}
	return c, err
}

// mayCosign compares a head with this node's tree and with the head that it
// cosigned last.
func (l *Ledger) mayCosign(size uint64, root gm.Digest, lastSize uint64, lastRoot gm.Digest) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.haltErr != nil {
		return l.haltErr
	}
	if l.fenced() {
		return Fenced("ledger.Cosign")
	}
	own, err := l.tree.RootAt(size)
	if err != nil {
		return err
	}
	if ahead := time.UnixMilli(l.state.time).Sub(l.cfg.Clock()); ahead > clockSkew {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Op: "ledger.Cosign",
			Msg:  fmt.Sprintf("ledger time is %v ahead of this node's clock", ahead.Round(time.Second)),
			Hint: "compare the clocks of this node and of the leader"}
	}
	if own != root {
		l.stats.RefusedHeads++ // anyone may ask: it accuses the asker, and is no fork yet
		return &exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Op: "ledger.Cosign",
			Msg: fmt.Sprintf("this node has another root at size %d", size), Hint: "compare the two nodes' ledgers: one of them lies or rots"}
	}
	if lastSize > size {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: "ledger.Cosign",
			Msg: fmt.Sprintf("this node has cosigned size %d, beyond %d", lastSize, size), Hint: "ask for a newer head"}
	}
	if was, err := l.tree.RootAt(lastSize); lastSize > 0 && (err != nil || was != lastRoot) {
		return l.haltLocked(fmt.Errorf("this node has cosigned another history at size %d", lastSize))
	}
	return nil
}

// Accept takes a cosigned checkpoint from anyone. It must carry a quorum of the
// witnesses' cosignatures; one that does and contradicts this node's tree, at
// whatever size, is proof of a fork and halts the node. Whatever contradicts it with
// fewer of them, but one at least, is kept as evidence.
func (l *Ledger) Accept(ctx context.Context, note []byte) error {
	n, err := checkpoint.Parse(note)
	if err != nil {
		return err
	}
	if n.Origin != l.cfg.Origin {
		return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeBinding,
			Msg: "the checkpoint is from a different ledger"}
	}
	if l.covers(n.Checkpoint) {
		return nil
	}
	voters := l.electorate()
	valid, err := voters.verify(n, l.cfg.Engine)
	if err != nil {
		l.weigh(ctx, only(n, valid))
		return err
	}
	return l.take(ctx, n, note, valid, voters)
}

// take is Accept for a checkpoint that a quorum of voters has cosigned: the cosignatures of
// valid have been verified.
func (l *Ledger) take(ctx context.Context, n checkpoint.Note, note []byte, valid []string, voters electorate) error {
	weighed := l.weigh(ctx, only(n, valid))
	if err := l.waitFor(ctx, func() bool { return l.verified >= max(n.Size, voters.high) }); err != nil {
		return err
	}
	if !weighed {
		l.weigh(ctx, only(n, valid))
	}
	l.cosigning.Lock()
	defer l.cosigning.Unlock()
	if known, err := l.contradicts(n.Checkpoint); known || err != nil {
		return err
	}
	for _, c := range n.Cosignatures {
		if l.dated(exchange.Dept(c.Name), c.Time, n.Size) != nil {
			valid = slices.DeleteFunc(valid, func(name string) bool { return name == c.Name })
		}
	}
	if need, got := voters.quorum(), voters.count(valid); got < need {
		return fmt.Errorf("%w: of %d that are needed, %d have a time at which they can have been made", checkpoint.ErrQuorum, need, got)
	}
	l.sawCosignatures(n.Checkpoint, valid...)
	if err := l.cfg.Storage.PutCheckpoint(n.Size, note, l.absentFrom(valid)...); err != nil {
		return l.haltWith(err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cosigned.accept(n.Size, note, l.cfg.Clock())
	if l.cosigned.by == nil {
		l.cosigned.by = map[string][]byte{}
	}
	for _, name := range valid {
		l.cosigned.by[name] = note
	}
	if l.cfg.OnCheckpoint != nil {
		l.cfg.OnCheckpoint()
	}
	l.wake()
	return nil
}

// Notes returns the newest checkpoint here, and the newest that dept has cosigned:
// with them a node that was put back to an older copy learns what it has forgotten.
func (l *Ledger) Notes(dept exchange.Dept) (notes [][]byte) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.cosigned.size > 0 {
		notes = append(notes, l.cosigned.note)
	}
	if own := l.cosigned.by[string(dept)]; own != nil && string(own) != string(l.cosigned.note) {
		notes = append(notes, own)
	}
	return notes
}

// Forgotten reports whether a checkpoint carries this department's own cosignature,
// by one of keys, over a larger tree than this node remembers to have cosigned. It
// records a cosignature before it gives it, so then what it recorded is lost: its
// disk is an older copy. Nobody else can make such a proof.
func (l *Ledger) Forgotten(note []byte, keys []gm.PublicKey) (head checkpoint.Checkpoint, forgotten bool, err error) {
	n, err := checkpoint.Parse(note)
	if err != nil {
		return head, false, err
	}
	size, _, err := l.cfg.Storage.Cosigned()
	if err != nil {
		return head, false, err
	}
	if n.Origin != l.cfg.Origin || n.Size <= size {
		return n.Checkpoint, false, nil
	}
	for _, key := range keys {
		own := map[string]gm.PublicKey{string(l.cfg.Self): key}
		if _, err := checkpoint.Verify([]gm.Engine{l.cfg.Engine}, n, own, 1); err == nil {
			return n.Checkpoint, true, nil
		}
	}
	return n.Checkpoint, false, nil
}

// Remember records a head that this node has cosigned and forgotten, so that it
// cosigns no smaller one, and halts when its ledger turns out to be another there.
func (l *Ledger) Remember(head checkpoint.Checkpoint) error {
	l.cosigning.Lock()
	defer l.cosigning.Unlock()
	size, _, err := l.cfg.Storage.Cosigned()
	if err != nil || head.Size <= size {
		return err
	}
	return l.cfg.Storage.PutCosigned(head.Size, head.Root)
}

// covers reports whether the newest checkpoint here says all that c says.
func (l *Ledger) covers(c checkpoint.Checkpoint) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if c.Size > l.cosigned.size {
		return false
	}
	own, err := l.tree.RootAt(c.Size)
	return err == nil && own == c.Root
}

// contradicts halts the ledger when a head that a quorum has cosigned is not
// that of this node's tree, and reports otherwise whether it is known already.
func (l *Ledger) contradicts(c checkpoint.Checkpoint) (known bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own, err := l.tree.RootAt(c.Size)
	if err != nil {
		return false, err
	}
	if own != c.Root {
		l.stats.SplitViews++
		return false, l.haltLocked(fmt.Errorf("a quorum has cosigned another root at size %d: the ledger was forked", c.Size))
	}
	return c.Size <= l.cosigned.size, l.haltErr
}

// Checkpoint returns the newest cosigned checkpoint and its size; ErrNotFound
// before the first.
func (l *Ledger) Checkpoint() (size uint64, note []byte, err error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.cosigned.size == 0 {
		return 0, nil, ErrNotFound
	}
	return l.cosigned.size, l.cosigned.note, nil
}

// Witnesses reaches the other departments' nodes.
type Witnesses interface {
	// Cosign asks dept for its cosignature over a head of this ledger.
	Cosign(ctx context.Context, dept exchange.Dept, size uint64, root gm.Digest) (checkpoint.Cosignature, error)
	// Publish hands dept a cosigned checkpoint.
	Publish(ctx context.Context, dept exchange.Dept, note []byte) error
}

// PublishLoop gathers cosignatures for new heads while leading reports true,
// as often as awaitRound says, and a clock entry when frames wait for one, until ctx
// ends. In quiet times it sends the newest checkpoint again
// now and then, and asks who has not cosigned it: a node that was down or slow must
// not wait for the next entry, neither for its answers nor for its vote.
func (l *Ledger) PublishLoop(ctx context.Context, w Witnesses, leading func() bool) {
	failing := false // said once, not ten times a second
	spreadDue := time.NewTicker(spreadEvery)
	defer spreadDue.Stop()
	var wg sync.WaitGroup
	defer wg.Wait()
	var witnessing atomic.Bool
	for rest := publishEvery; l.awaitRound(ctx, rest); {
		rest = publishEvery
		if !leading() {
			l.standBy(ctx)
			continue
		}
		l.mu.RLock()
		size, done := l.verified, l.cosigned.size
		root, err := l.tree.RootAt(size)
		l.mu.RUnlock()
		clock := l.wantsClock()
		if err != nil {
			continue
		}
		if size <= done && !clock {
			if _, text, err := l.Checkpoint(); err == nil && ticked(spreadDue) {
				l.spread(ctx, w, l.recipients(), text)
				l.askLate(ctx, w, checkpoint.Checkpoint{Origin: l.cfg.Origin, Size: size, Root: root}, &wg)
			}
			continue
		}
		var note checkpoint.Note
		rest = restAfter(func() { note, err = l.publish(ctx, w, size, root) })
		if err == nil && clock && witnessing.CompareAndSwap(false, true) {
			wg.Go(func() {
				defer witnessing.Store(false)
				l.witness(ctx, note)
			})
		}
		if err != nil && !failing {
			l.cfg.Log.Warn("no quorum of cosignatures", "size", size, "err", err)
		}
		failing = err != nil
	}
}

// publish asks every witness at once and goes on when a quorum has answered. What
// does not verify is dropped here: one member's garbage must not spoil the note.
func (l *Ledger) publish(ctx context.Context, w Witnesses, size uint64, root gm.Digest) (checkpoint.Note, error) {
	ctx, cancel := context.WithTimeout(ctx, publishWithin)
	defer cancel()
	head := checkpoint.Checkpoint{Origin: l.cfg.Origin, Size: size, Root: root}
	voters := l.electorate()
	answers := make(chan *checkpoint.Cosignature, len(voters.witnesses))
	for _, dept := range voters.witnesses {
		go func() { answers <- l.ask(ctx, w, dept, voters, head) }()
	}
	note := checkpoint.Note{Checkpoint: head}
	need := voters.quorum()
	if note.Cosignatures = collect(ctx, answers, len(voters.witnesses), need); len(note.Cosignatures) < need {
		return note, fmt.Errorf("%d of %d cosignatures", len(note.Cosignatures), need)
	}
	text, valid := note.Encode(), make([]string, len(note.Cosignatures))
	for i, c := range note.Cosignatures {
		valid[i] = c.Name
	}
	recipients := l.recipients() // before the checkpoint makes bystanders of some
	if err := l.take(ctx, note, text, valid, voters); err != nil {
		return note, err
	}
	l.spread(ctx, w, recipients, text)
	return note, nil
}

// askLate asks the witnesses whose cosignature the newest head went without. It does not
// wait for them, whose nodes may be down: the next entry wants its checkpoint.
func (l *Ledger) askLate(ctx context.Context, w Witnesses, head checkpoint.Checkpoint, asking *sync.WaitGroup) {
	voters := l.electorate()
	for _, dept := range voters.witnesses {
		if l.CaughtUp(dept) {
			continue
		}
		asking.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, publishWithin)
			defer cancel()
			l.ask(ctx, w, dept, voters, head)
		})
	}
}

// recipients lists the other members that need a checkpoint now. Idle ones fetch theirs in CompareLoop.
func (l *Ledger) recipients() []exchange.Dept {
	return slices.DeleteFunc(l.Members(), func(dept exchange.Dept) bool { return dept == l.cfg.Self || l.Idle(dept) })
}

// spread sends a checkpoint to the members and does not wait for them.
func (l *Ledger) spread(ctx context.Context, w Witnesses, members []exchange.Dept, text []byte) {
	for _, dept := range members {
		go func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), publishWithin)
			defer cancel()
			if err := w.Publish(ctx, dept, text); err != nil {
				l.cfg.Log.Debug("checkpoint not delivered", "dept", string(dept), "err", err)
			}
		}()
	}
}

// witness has the note's times recorded, and says why when it cannot.
func (l *Ledger) witness(ctx context.Context, note checkpoint.Note) {
	ctx, cancel := context.WithTimeout(ctx, giveUpAfter)
	defer cancel()
	if err := l.appendClock(ctx, note); err != nil {
		l.cfg.Log.Warn("the ledger's clock was not advanced", "err", err)
	}
}

const (
	publishWithin = 2 * time.Second
	publishEvery  = 100 * time.Millisecond
	spreadEvery   = uncosignedRelease / 2  // in time for a node whose releases wait for it
	publishGrace  = 150 * time.Millisecond // for the members that are a little later than the quorum
)

// ask returns dept's cosignature over a head, verified under its key and taken note of, or nil.
func (l *Ledger) ask(ctx context.Context, w Witnesses, dept exchange.Dept, voters electorate,
	head checkpoint.Checkpoint) *checkpoint.Cosignature {
	var c checkpoint.Cosignature
	var err error
	if dept == l.cfg.Self {
		c, err = l.Cosign(ctx, head.Size, head.Root)
	} else {
		c, err = w.Cosign(ctx, dept, head.Size, head.Root)
	}
	alone := checkpoint.Note{Checkpoint: head, Cosignatures: []checkpoint.Cosignature{c}}
	if err == nil {
		if valid, why := voters.verify(alone, l.cfg.Engine); !slices.Contains(valid, string(dept)) {
			err = fmt.Errorf("the cosignature is invalid: %w", cmp.Or(why, checkpoint.ErrQuorum))
		}
	}
	if err == nil {
		err = l.dated(dept, c.Time, head.Size)
	}
	if err != nil {
		l.cfg.Log.Debug("no cosignature", "dept", string(dept), "size", head.Size, "err", err)
		return nil
	}
	l.sawCosignatures(head, string(dept))
	l.agreed(alone)
	return &c
}

// dated refuses the time of a cosignature over size leaves at which no outsider would believe it: with it
// one department could have every evidence file refused.
func (l *Ledger) dated(dept exchange.Dept, at time.Time, size uint64) error {
	last, _, _, err := l.read(size - 1)
	if err != nil {
		return err
	}
	if at.Before(last.At().Add(-ClockBound)) {
		return fmt.Errorf("it is dated %s, before the last entry (%s)", at, last.At())
	}
	l.mu.RLock()
	cert := l.state.signCert(dept)
	l.mu.RUnlock()
	_, _, err = l.idents.At(cert, at)
	return err
}

// collect gathers up to n answers, and stops a little after the quorum.
func collect(ctx context.Context, answers <-chan *checkpoint.Cosignature, n, need int) []checkpoint.Cosignature {
	var got []checkpoint.Cosignature
	var grace <-chan time.Time
	for range n {
		select {
		case c := <-answers:
			if c == nil {
				continue
			}
			if got = append(got, *c); len(got) == need {
				timer := time.NewTimer(publishGrace)
				defer timer.Stop()
				grace = timer.C
			}
		case <-grace:
			return got
		case <-ctx.Done():
			return got
		}
	}
	return got
}
