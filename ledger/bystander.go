package ledger

import (
	"context"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
)

// This file decides which members can follow the ledger in batches. DESIGN.md, "Bystanders", has the argument.

const (
	// involvedFor is how long a member stays involved after an entry that concerns it, or after it has waited for one.
	involvedFor = 2 * time.Second
	// bystanderEvery is how often a bystander fetches a checkpoint. An unreachable witness still leaves it within
	// uncosignedRelease.
	bystanderEvery = 5 * time.Second
	// bystanderFlushEvery is how long a bystander that does not vote keeps entries in its Raft log alone.
	bystanderFlushEvery = 5 * flushEvery
)

// everybody stands for all members in an involvement.
const everybody exchange.Dept = ""

// An involvement remembers what last concerned each member. It is local to a node, and no result depends on it.
type involvement struct {
	mu     sync.Mutex // taken after Ledger.mu
	latest map[exchange.Dept]concern
}

type concern struct {
	size uint64 // of the tree that includes the entry
	at   time.Time
}

// note records that the first size leaves concern the members, as of now.
func (v *involvement) note(size uint64, now time.Time, depts ...exchange.Dept) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.latest == nil {
		v.latest = map[exchange.Dept]concern{}
	}
	for _, dept := range depts {
		v.latest[dept] = concern{max(size, v.latest[dept].size), now}
	}
}

// of returns the size of the tree that has all entries which concern a member, and the time since it was involved.
func (v *involvement) of(dept exchange.Dept) (size uint64, idle time.Duration) {
	v.mu.Lock()
	defer v.mu.Unlock()
	own := v.latest[dept]
	all := v.latest[everybody]
	return max(own.size, all.size), min(time.Since(own.at), time.Since(all.at))
}

// parties returns the two members that the entry concerns. Whatever is not routine concerns everybody.
func (e Entry) parties() (first, second exchange.Dept) {
	switch {
	case e.Access != nil:
		return e.Author, e.Access.Requester
	case e.Ack != nil:
		return e.Author, e.Ack.Holder
	case e.Statement != nil && len(e.Statement.Content) == 0:
		return e.Author, e.Author
	case e.Fact != nil && e.Fact.Type.perDay() && (e.Author == e.Fact.Provider || e.Author == e.Fact.Grantee):
		return e.Fact.Provider, e.Fact.Grantee
	}
	return everybody, everybody
}

// noteParties records whom applied leaves concern. The caller holds mu.
func (l *Ledger) noteParties(leaves []newLeaf) {
	now := time.Now() // for durations only
	for i := range leaves {
		first, second := leaves[i].entry.parties()
		if !l.state.admitted(first) || !l.state.admitted(second) { // invented names must not take memory
			first = everybody
			second = everybody
		}
		l.involved.note(leaves[i].index+1, now, first, second)
	}
}

// Involve records that a member is waiting for entries, so that it is no bystander for a while.
func (l *Ledger) Involve(dept exchange.Dept) { l.involved.note(0, time.Now(), dept) }

// Bystander reports whether a member can receive entries in batches: it does not vote, no recent entry concerns it,
// and a checkpoint covers all that do.
func (l *Ledger) Bystander(dept exchange.Dept) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	size, idle := l.involved.of(dept)
	return idle >= involvedFor && size <= l.cosigned.size && l.replicatesOnly(dept)
}

// replicatesOnly reports whether dept is a member with neither a vote nor a standby. The caller holds mu.
func (l *Ledger) replicatesOnly(dept exchange.Dept) bool {
	fact := l.state.facts.get(FactMember, string(dept))
	if fact == nil || !fact.Active {
		return false
	}
	m, err := decodeCached(&l.members, fact, DecodeMember)
	return err == nil && !m.Voter && m.Standby.Raft == ""
}

// Observer reports whether a member has no vote and no standby, and is no witness.
func (l *Ledger) Observer(dept exchange.Dept) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.replicatesOnly(dept) && !slices.Contains(l.state.witnesses(), dept)
}

// Idle reports whether nothing depends on a member's node at present: it is an observer and a bystander.
func (l *Ledger) Idle(dept exchange.Dept) bool { return l.Bystander(dept) && l.Observer(dept) }

// requestEntries has RequestLoop tell the leader that this node is waiting, unless the leader surely knows. The caller
// holds mu, at least for reading.
func (l *Ledger) requestEntries() {
	if _, idle := l.involved.of(l.cfg.Self); idle >= involvedFor/2 && l.replicatesOnly(l.cfg.Self) {
		l.Involve(l.cfg.Self)
		l.entriesWanted.raise()
	}
}

// hasVerified reports whether this node has verified size leaves, and requests those that it lacks. The caller holds
// mu, at least for reading.
func (l *Ledger) hasVerified(size uint64) bool {
	if l.state.size < size {
		l.requestEntries()
	}
	return l.verified >= size
}

// standBy blocks while this node is a bystander, and so cannot lead.
func (l *Ledger) standBy(ctx context.Context) {
	for ctx.Err() == nil && l.Bystander(l.cfg.Self) {
		select {
		case <-ctx.Done():
		case <-onWholeSecond(time.Second):
		}
	}
}
