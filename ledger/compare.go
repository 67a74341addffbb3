package ledger

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/checkpoint"
)

// Evidence keeps fork files. Each is small, and their number is bounded: at most
// maxForksEach for each member.
type Evidence interface {
	// Keep writes a file in place of the one of that name; it is on disk when Keep
	// returns nil.
	Keep(name string, file []byte) error
	// Kept returns all that is kept, by name.
	Kept() (map[string][]byte, error)
}

// Heads asks other departments' nodes what they know to be signed.
type Heads interface {
	// Heads returns notes from dept's node, which may be anything.
	Heads(ctx context.Context, dept exchange.Dept) ([][]byte, error)
}

const (
	// compareEvery is how often a node asks one other for its heads, each in turn.
	compareEvery  = time.Second
	compareWithin = 2 * time.Second

	maxForksEach   = 2 // fork files that accuse a member
	maxWaitingEach = 4 // heads beyond this tree that a member has signed
	maxHeads       = 64
	maxHeadsBytes  = 192 << 10
)

// heads is what this node knows to be signed. Ledger.mu protects it.
type heads struct {
	newest  map[exchange.Dept]signedHead // of this node's own tree
	waiting []checkpoint.Note            // beyond what is verified here, or without an answer yet; oldest first
	forks   map[string]keptFork          // by the name of the file
}

type signedHead struct {
	checkpoint.Checkpoint
	by checkpoint.Cosignature
}

type keptFork struct {
	first, second checkpoint.Note
	file          []byte // nil when it could not be written
}

// openForks reads the fork files back. What is not one is left where it is.
func (l *Ledger) openForks() error {
	l.heads = heads{newest: map[exchange.Dept]signedHead{}, forks: map[string]keptFork{}}
	if l.cfg.Evidence == nil {
		return nil
	}
	files, err := l.cfg.Evidence.Kept()
	if err != nil {
		return fmt.Errorf("read the fork files: %w", err)
	}
	for name, b := range files {
		f, first, second, err := ParseFork(b)
		if err != nil || f.Origin != l.cfg.Origin {
			l.cfg.Log.Warn("not a fork file of this ledger", "name", name, "err", err)
			continue
		}
		l.heads.forks[name] = keptFork{first, second, b}
	}
	return nil
}

// agree takes in cosignatures of a head of this node's own tree. The caller holds mu.
func (h *heads) agree(n checkpoint.Note) {
	for _, c := range n.Cosignatures {
		if dept := exchange.Dept(c.Name); n.Size >= h.newest[dept].Size {
			h.newest[dept] = signedHead{n.Checkpoint, c}
		}
	}
}

// agreed is agree for cosignatures that have been verified.
func (l *Ledger) agreed(n checkpoint.Note) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heads.agree(n)
}

// wait keeps a head for when this node can say something about it. The caller holds mu.
func (h *heads) wait(n checkpoint.Note) {
	shares := func(w checkpoint.Note) bool { return len(Convicted(w, n)) > 0 }
	same := func(w checkpoint.Note) bool { return w.Checkpoint == n.Checkpoint }
	if i := slices.IndexFunc(h.waiting, same); i >= 0 {
		h.waiting[i] = union(h.waiting[i], n)
		return
	}
	theirs := 0
	for _, w := range h.waiting {
		if shares(w) {
			theirs++
		}
	}
	if theirs >= maxWaitingEach {
		i := slices.IndexFunc(h.waiting, shares)
		h.waiting = slices.Delete(h.waiting, i, i+1)
	}
	h.waiting = append(h.waiting, n)
}

// union has the cosignatures of both notes, which are of one head, in order of name.
func union(a, b checkpoint.Note) checkpoint.Note {
	out := checkpoint.Note{Checkpoint: a.Checkpoint, Cosignatures: slices.Clone(a.Cosignatures)}
	for _, c := range b.Cosignatures {
		if !signedBy(out, c.Name) {
			out.Cosignatures = append(out.Cosignatures, c)
		}
	}
	slices.SortFunc(out.Cosignatures, func(a, b checkpoint.Cosignature) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// only leaves the cosignatures of those named, each once.
func only(n checkpoint.Note, names []string) checkpoint.Note {
	out := checkpoint.Note{Checkpoint: n.Checkpoint}
	for _, c := range n.Cosignatures {
		if slices.Contains(names, c.Name) && !signedBy(out, c.Name) {
			out.Cosignatures = append(out.Cosignatures, c)
		}
	}
	return out
}

// weigh compares a head with this node's tree and with the others it knows, and
// reports whether it could say something about it. The note's cosignatures have all
// been verified; one is enough to be listened to. The caller holds no lock.
func (l *Ledger) weigh(ctx context.Context, n checkpoint.Note) bool {
	if len(n.Cosignatures) == 0 {
		return true
	}
	l.mu.Lock()
	if n.Size > l.verified {
		i := slices.IndexFunc(l.heads.waiting, func(w checkpoint.Note) bool { return w.Size == n.Size && w.Root != n.Root })
		if i < 0 {
			l.heads.wait(n)
			l.mu.Unlock()
			return false
		}
		rival := l.heads.waiting[i]
		l.stats.Contradictions++
		l.heads.wait(n)
		l.mu.Unlock()
		// Which of them is the lie, if nobody signed both, will show.
		if len(Convicted(rival, n)) > 0 {
			l.keeping.Lock()
			defer l.keeping.Unlock()
			l.keepFork(rival, n)
		}
		return false
	}
	own, err := l.tree.RootAt(n.Size)
	agrees := err == nil && own == n.Root
	if agrees {
		l.heads.agree(n)
	} else {
		l.stats.Contradictions++
	}
	l.mu.Unlock()
	if agrees {
		l.recall(n)
		l.strengthen()
		return true
	}
	l.accuse(ctx, n)
	if signedBy(n, string(l.cfg.Self)) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.haltErr == nil {
			l.stats.SplitViews++
		}
		l.haltLocked(fmt.Errorf("this node's own key has cosigned another root at size %d: it was set back, or its key is used elsewhere", n.Size))
	}
	return true
}

// recall takes this node's own cosignature, come back from others, for what it is:
// a promise to cosign nothing smaller. It is on disk before it leaves, so a node
// that does not know it was set back, or its key is used elsewhere.
func (l *Ledger) recall(n checkpoint.Note) {
	if !signedBy(n, string(l.cfg.Self)) || l.sharesKey(n.Size) {
		return
	}
	size, _, err := l.cfg.Storage.Cosigned()
	if err == nil && size < n.Size {
		l.cfg.Log.Error("this node has cosigned a head and had forgotten it: it was set back, or its key is used elsewhere", "size", n.Size, "remembered", size)
		l.mu.Lock()
		l.stats.SetBacks++
		l.mu.Unlock()
		if l.cfg.OnRollback != nil {
			l.cfg.OnRollback(n.Encode())
		}
		err = l.Remember(n.Checkpoint)
	}
	if err != nil {
		l.haltWith(err)
	}
}

// accuse keeps a head that contradicts this node's tree, with the best answer to it.
func (l *Ledger) accuse(ctx context.Context, n checkpoint.Note) {
	answer := l.answerTo(n)
	l.mu.RLock()
	_, known := l.heads.forks[forkName(n)]
	full := !known && !l.heads.room(n, answer)
	head := checkpoint.Checkpoint{Origin: l.cfg.Origin, Size: l.verified}
	head.Root, _ = l.tree.RootAt(head.Size) // it has that size
	l.mu.RUnlock()
	if len(answer.Cosignatures) == 0 && !full {
		// Nobody has cosigned so much of this tree. This node's own word is better than none.
		if c, err := l.Cosign(ctx, head.Size, head.Root); err == nil {
			answer = checkpoint.Note{Checkpoint: head, Cosignatures: []checkpoint.Cosignature{c}}
		}
	}
	l.keeping.Lock()
	defer l.keeping.Unlock()
	if len(answer.Cosignatures) > 0 {
		l.keepFork(n, answer)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heads.wait(n)
}

// answerTo returns the head of this node's tree, of the size of n or larger, that
// says most against those who signed n: with the most of them under it, and then
// with the most cosignatures; the zero Note when there is none.
func (l *Ledger) answerTo(n checkpoint.Note) (best checkpoint.Note) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for _, c := range l.ownHeads() {
		if c.Size >= n.Size && stronger(n, c, best) {
			best = c
		}
	}
	return best
}

// stronger reports whether a says more against those who signed first than b.
func stronger(first, a, b checkpoint.Note) bool {
	return cmp.Or(cmp.Compare(len(Convicted(first, a)), len(Convicted(first, b))), cmp.Compare(len(a.Cosignatures), len(b.Cosignatures))) > 0
}

// ownHeads lists the heads of this node's tree that are known to be signed, the
// largest first. The caller holds mu.
func (l *Ledger) ownHeads() []checkpoint.Note {
	byHead := map[checkpoint.Checkpoint]checkpoint.Note{}
	for _, s := range l.heads.newest {
		one := checkpoint.Note{Checkpoint: s.Checkpoint, Cosignatures: []checkpoint.Cosignature{s.by}}
		byHead[s.Checkpoint] = union(one, byHead[s.Checkpoint])
	}
	if n, err := checkpoint.Parse(l.cosigned.note); err == nil { // it is empty before the first
		byHead[n.Checkpoint] = union(n, byHead[n.Checkpoint])
	}
	return slices.SortedFunc(maps.Values(byHead), func(a, b checkpoint.Note) int { return cmp.Compare(b.Size, a.Size) })
}

// strengthen looks for better answers to the forks that are kept, now that more is
// signed.
func (l *Ledger) strengthen() {
	l.mu.RLock()
	none := len(l.heads.forks) == 0
	l.mu.RUnlock()
	if none {
		return
	}
	l.keeping.Lock()
	defer l.keeping.Unlock()
	l.mu.RLock()
	forks := maps.Clone(l.heads.forks)
	l.mu.RUnlock()
	for _, f := range forks {
		if f.file == nil {
			l.keepFork(f.first, f.second)
			continue
		}
		l.mu.RLock()
		own, err := l.tree.RootAt(f.first.Size)
		foreign := f.first.Size <= l.verified && err == nil && own != f.first.Root
		l.mu.RUnlock()
		if answer := l.answerTo(f.first); foreign && len(answer.Cosignatures) > 0 && stronger(f.first, answer, f.second) {
			l.keepFork(f.first, answer)
		}
	}
}

// keepFork keeps the evidence that first and second contradict each other, in the
// place of weaker evidence about first, unless the files that those who signed
// first may fill are there already. The caller holds keeping.
func (l *Ledger) keepFork(first, second checkpoint.Note) {
	name := forkName(first)
	var prefix gm.Digest
	var path []gm.Digest
	l.mu.RLock()
	known, again := l.heads.forks[name]
	if again {
		first = union(first, known.first)
		if !stronger(first, second, known.second) {
			second = known.second
		}
	}
	full := !again && !l.heads.room(first, second)
	var err error
	if first.Size != second.Size {
		if prefix, err = l.tree.RootAt(first.Size); err == nil {
			path, err = l.tree.Consistency(first.Size, second.Size)
		}
	}
	l.mu.RUnlock()
	if err != nil || full {
		l.cfg.Log.Error("a head contradicts another, and no evidence is kept", "size", first.Size, "full", full, "err", err)
		return
	}
	f := newFork(first, second, prefix, path, l.certificates(first, second))
	file, err := f.Encode()
	if err != nil || bytes.Equal(file, known.file) {
		return
	}
	if l.cfg.Evidence != nil {
		err = l.cfg.Evidence.Keep(name, file)
	}
	kept := keptFork{first, second, file}
	if err != nil {
		kept.file = nil // strengthen tries again
	}
	l.mu.Lock()
	l.heads.forks[name] = kept
	l.mu.Unlock()
	l.cfg.Log.Error("two signed heads contradict each other: the ledger was forked, or somebody lies", "file", name,
		"convicts", f.Convicts, "first", signers(first), "second", signers(second), "err", err)
}

// forkName names the file about a head.
func forkName(n checkpoint.Note) string {
	return fmt.Sprintf("fork-%d-%x.json", n.Size, n.Root[:8])
}

// room reports whether one of those whom a file would accuse has not filled its
// share. Nobody can use up another's: that takes the other's signature. The caller
// holds mu.
func (h *heads) room(first, second checkpoint.Note) bool {
	return slices.ContainsFunc(accused(first, second), func(d exchange.Dept) bool {
		n := 0
		for _, f := range h.forks {
			if slices.Contains(accused(f.first, f.second), d) {
				n++
			}
		}
		return n < maxForksEach
	})
}

// accused are those who signed both, or, when nobody did, those who signed first,
// which contradicts the tree of whoever keeps the file.
func accused(first, second checkpoint.Note) []exchange.Dept {
	if both := Convicted(first, second); len(both) > 0 {
		return both
	}
	return Convicted(first, first)
}

func signers(n checkpoint.Note) (names []string) {
	for _, c := range n.Cosignatures {
		names = append(names, c.Name)
	}
	return names
}

// certificates returns those that the notes' cosignatures are by, in order of bytes.
func (l *Ledger) certificates(notes ...checkpoint.Note) (list [][]byte) {
	for _, n := range notes {
		for _, c := range n.Cosignatures {
			certs, _ := l.AppliedCerts(exchange.Dept(c.Name))
			for _, pair := range certs.Pairs() {
				who, key, err := l.idents.At(pair.Sign, c.Time)
				if err == nil && who == c.Name && checkpoint.KeyHash(l.cfg.Engine, who, key) == c.KeyHash {
					list = append(list, pair.Sign)
				}
			}
		}
	}
	slices.SortFunc(list, bytes.Compare)
	return slices.CompactFunc(list, bytes.Equal)
}

// Heads returns what this node knows to be signed, as notes: the newest heads of its
// own tree, and both sides of the forks it keeps, so that what one node was shown
// reaches all. It signs nothing.
func (l *Ledger) Heads() [][]byte {
	l.mu.RLock()
	list := l.ownHeads()
	for _, name := range slices.Sorted(maps.Keys(l.heads.forks)) {
		list = append(list, l.heads.forks[name].first, l.heads.forks[name].second)
	}
	l.mu.RUnlock()
	var out [][]byte
	size := 0
	for _, n := range list[:min(len(list), maxHeads)] {
		text := n.Encode()
		if size += len(text); size > maxHeadsBytes {
			break
		}
		out = append(out, text)
	}
	return out
}

// CompareLoop asks the other members' nodes for their heads, one after the other,
// until ctx ends, also when this ledger has halted: what contradicts its tree is
// what somebody will want to see then.
func (l *Ledger) CompareLoop(ctx context.Context, from Heads) {
	var current time.Time // when a comparison last left this node with a recent checkpoint
	tick := onWholeSecond(compareEvery)
	for turn := 0; ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
			tick = onWholeSecond(compareEvery)
		}
		l.recheckHeads(ctx)
		if l.cfg.Clock().Sub(current).Abs() < bystanderEvery-compareEvery/2 && l.Bystander(l.cfg.Self) {
			continue
		}
		members := l.comparedWith()
		if len(members) == 0 {
			continue
		}
		began := l.cfg.Clock()
		l.compare(ctx, from, members[turn%len(members)])
		turn++
		if turn >= len(members) && l.checkpointCurrent() { // the first pass after a start does not pause
			current = began
		}
	}
}

// checkpointCurrent reports whether the newest checkpoint here covers everything, or is from the latest round.
func (l *Ledger) checkpointCurrent() bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.cosigned.size >= l.state.size || l.cfg.Clock().Sub(l.cosigned.at) < roundEvery
}

// comparedWith lists whom this node asks for heads. A witness that votes asks every member. The others ask only the
// witnesses, so that they keep few connections.
func (l *Ledger) comparedWith() []exchange.Dept {
	l.mu.RLock()
	defer l.mu.RUnlock()
	list := l.state.witnesses()
	if slices.Contains(list, l.cfg.Self) && !l.replicatesOnly(l.cfg.Self) {
		list = l.state.members()
	}
	// A standby also asks its own department's active host, which may be the only witness.
	return slices.DeleteFunc(list, func(d exchange.Dept) bool { return d == l.cfg.Self && !l.fenced() })
}

// recheckHeads weighs the heads that this node has caught up with.
func (l *Ledger) recheckHeads(ctx context.Context) {
	var reached []checkpoint.Note
	l.mu.Lock()
	l.heads.waiting = slices.DeleteFunc(l.heads.waiting, func(n checkpoint.Note) bool {
		if n.Size <= l.verified {
			reached = append(reached, n)
			return true
		}
		return false
	})
	l.mu.Unlock()
	for _, n := range reached {
		l.weigh(ctx, n)
	}
	l.strengthen()
}

// compare weighs what dept's node knows to be signed.
func (l *Ledger) compare(ctx context.Context, from Heads, dept exchange.Dept) {
	ctx, cancel := context.WithTimeout(ctx, compareWithin)
	defer cancel()
	notes, err := from.Heads(ctx, dept)
	if err != nil {
		l.cfg.Log.Debug("no heads to compare", "dept", string(dept), "err", err)
		return
	}
	voters := l.electorate()
	for _, text := range notes[:min(len(notes), maxHeads)] {
		n, err := checkpoint.Parse(text)
		if err != nil || n.Origin != l.cfg.Origin || l.superseded(n) {
			continue
		}
		if l.knows(n) && !l.lacks(n, voters) {
			continue
		}
		valid, short := voters.verify(n, l.cfg.Engine) // those that do not verify count for nothing
		n = only(n, valid)
		reached := n.Size <= l.Verified() || l.Bystander(l.cfg.Self) // whose next batch is on its way
		if !reached || short != nil {
			l.weigh(ctx, n)
			continue
		}
		if err := l.take(ctx, n, n.Encode(), valid, voters); err != nil {
			l.cfg.Log.Debug("checkpoint not accepted", "dept", string(dept), "err", err)
		}
	}
}

// lacks reports whether n claims a quorum for more of this node's tree than the newest checkpoint here covers. Its
// cosignatures may be known already, from a time when this node had not reached it.
func (l *Ledger) lacks(n checkpoint.Note, voters electorate) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.haltErr == nil && n.Size > l.cosigned.size && voters.count(signers(n)) >= voters.quorum()
}

// superseded reports whether n is a head of this node's tree whose signers are all known to have signed a larger one.
// Verifying it would change nothing.
func (l *Ledger) superseded(n checkpoint.Note) bool {
	l.mu.RLock()
	news := slices.ContainsFunc(n.Cosignatures, func(c checkpoint.Cosignature) bool {
		return l.heads.newest[exchange.Dept(c.Name)].Size <= n.Size
	})
	l.mu.RUnlock()
	return !news && l.covers(n.Checkpoint)
}

// knows reports whether every cosignature of n has been weighed: in quiet times all
// of them have, and nothing is verified again.
func (l *Ledger) knows(n checkpoint.Note) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	in := func(m checkpoint.Note, c checkpoint.Cosignature) bool {
		return m.Checkpoint == n.Checkpoint && slices.ContainsFunc(m.Cosignatures, func(d checkpoint.Cosignature) bool {
			return d.Name == c.Name && d.Sig == c.Sig && d.Time.Equal(c.Time)
		})
	}
	for _, c := range n.Cosignatures {
		s := l.heads.newest[exchange.Dept(c.Name)]
		if in(checkpoint.Note{Checkpoint: s.Checkpoint, Cosignatures: []checkpoint.Cosignature{s.by}}, c) {
			continue
		}
		ok := false
		for _, f := range l.heads.forks {
			ok = ok || in(f.first, c) || in(f.second, c)
		}
		if !ok {
			return false
		}
	}
	return true
}

// checkDate counts an entry that ledger time dates before its author wrote it: the
// leader that dated it is behind or lies, or the author's clock is ahead.
func (l *Ledger) checkDate(n newLeaf) {
	if n.entry.Origin-n.leaf.Time <= clockSkew.Milliseconds() || n.entry.IsRenewal() { // see State.apply
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stats.Backdated++
}

// convicted counts the departments whose signature is under both sides of a fork
// that is kept. The caller holds mu.
func (h *heads) convicted() int {
	names := map[exchange.Dept]bool{}
	for _, f := range h.forks {
		for _, d := range Convicted(f.first, f.second) {
			names[d] = true
		}
	}
	return len(names)
}
