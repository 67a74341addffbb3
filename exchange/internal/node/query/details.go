package query

import (
	"maps"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
)

// DetailOpened indexes the detail of an access. It may come before or after its entry, and more than once. It calls
// indexed before it stops awaiting the detail, so that a stored state never lacks what indexed does.
func (l *Ledger) DetailOpened(author exchange.Dept, entry ledger.ID, d broker.Detail, noCase bool, indexed func()) {
	l.index.Open(author, entry.String(), index.Detail{Subject: d.Subject.Key(), Item: d.Item, Views: d.Views,
		Purpose: d.Purpose, Case: d.Case, Operator: d.Operator, Unit: d.Unit, Supervisor: d.Supervisor,
		Authority: d.Authority, Signed: d.Signed, Rule: d.Rule, Reasons: d.Reasons, Deferred: d.Deferred,
		NoCase: noCase})
	indexed()
	l.unfinished.done(awaitDetail, entryName{author, entry})
}

// DetailDeleted removes the detail of an access or of an audited read from the index and its files.
func (l *Ledger) DetailDeleted(author exchange.Dept, entry ledger.ID) {
	l.index.Forget(author, entry.String())
	if err := l.index.Flush(); err != nil && l.index.Damaged() == nil { // a damaged index is deleted as a whole
		l.host.Log.Warn("failed to remove a detail from the search index; this will be retried", "err", err)
		l.progress.failed.Store(true)
	}
}

// skipErased stops waiting for the details that a later entry has erased.
func (l *Ledger) skipErased(entries []ledger.Entry) {
	for _, e := range entries {
		if name := (entryName{e.Author, e.ID}); l.unfinished.has(awaitDetail, name) {
			if _, erased, _ := l.host.Ledger.Erased(e.Author, e.ID); erased { // after an error it waits on
				l.unfinished.done(awaitDetail, name)
			}
		}
	}
}

// pending returns the entries that must be handled again after a restart.
func (l *Ledger) pending() []uint64 {
	self := &ledger.Access{Requester: l.host.Config.Department}
	for _, name := range l.unfinished.names(awaitDeletion) {
		held, err := l.broker.Holds(ledger.Entry{Author: name.author, ID: name.id, Access: self})
		if !held && err == nil {
			l.unfinished.done(awaitDeletion, name)
		}
	}
	for _, name := range l.unfinished.names(awaitCopy) {
		if row, _ := l.index.LookupHeader(name.author, name.id.String()); !l.acceptsCopy(row.Time) {
			l.unfinished.done(awaitCopy, name)
		}
	}
	return l.unfinished.indices(awaitDetail, awaitDeletion, awaitRestart, awaitCopy)
}

// A wait is why an entry is unfinished.
type wait int

const (
	awaitDetail   wait = iota // a requester gets the detail after the entry, or never
	awaitDeletion             // the broker has yet to delete an erased detail; named by the access
	awaitRestart              // handling it failed
	awaitCopy                 // a member stores its record of a shared audited read after the entry, or never
	waits
)

// maxAwaitedDetails bounds the accesses without a detail that each start looks at again. The detail of an older one is
// still indexed when it arrives, unless the node is killed before it saves the index.
const maxAwaitedDetails = 1 << 16

type entryName struct {
	author exchange.Dept
	id     ledger.ID
}

// unfinished holds the ledger indices of entries whose handling is incomplete. It is safe for concurrent use.
type unfinished struct {
	mu      sync.Mutex
	entries [waits]map[entryName]uint64
}

func (u *unfinished) add(w wait, name entryName, index uint64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.entries[w] == nil {
		u.entries[w] = map[entryName]uint64{}
	}
	list := u.entries[w]
	if list[name] = index; w == awaitDetail && len(list) > maxAwaitedDetails {
		oldest := slices.Sorted(maps.Values(list))[maxAwaitedDetails/8]
		maps.DeleteFunc(list, func(_ entryName, index uint64) bool { return index <= oldest })
	}
}

func (u *unfinished) done(w wait, name entryName) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.entries[w], name)
}

func (u *unfinished) has(w wait, name entryName) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	_, ok := u.entries[w][name]
	return ok
}

func (u *unfinished) names(w wait) []entryName {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Collect(maps.Keys(u.entries[w]))
}

func (u *unfinished) indices(waits ...wait) (all []uint64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, w := range waits {
		all = slices.AppendSeq(all, maps.Values(u.entries[w]))
	}
	return all
}
