package event

import (
	"context"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Authorities derives events from the ledger's entries about one department's legal bases. Entries may come
// again: the journal's horizon and the entries' ids keep each from becoming news twice.
type Authorities struct {
	journal *Journal
	self    exchange.Dept
	owner   func(id string) (exchange.Unit, error)
	wake    chan struct{}

	mu      sync.Mutex // protects the fields below
	pending []Draft    // without their audience
	indices []uint64   // of their entries
}

// NewAuthorities returns the producer for a department. owner returns the unit that registered a legal basis.
func NewAuthorities(j *Journal, self exchange.Dept, owner func(id string) (exchange.Unit, error)) *Authorities {
	return &Authorities{journal: j, self: self, owner: owner, wake: make(chan struct{}, 1)}
}

// Entry queues the event of a verified entry, if it has one. It does not block.
func (a *Authorities) Entry(t ledger.VerifiedLeaf) {
	f := t.Entry.Fact
	if f == nil || t.Leaf.Result != ledger.Committed || f.Provider != a.self && f.Grantee != a.self {
		return
	}
	d := Draft{Ref: f.Key, Key: t.Entry.ID.String()}
	switch {
	case f.Type == ledger.FactAuthority && f.Action == ledger.Withdraw:
		d.Type = exchange.EventAuthorityWithdrawn
	case f.Type == ledger.FactConfirmation && string(f.Content) == ledger.Given:
		d.Type = exchange.EventAuthorityConfirmed
	case f.Type == ledger.FactConfirmation:
		d.Type = exchange.EventAuthorityDisowned
	default:
		return
	}
	if t.Leaf.At().Before(a.journal.Horizon().Truncate(time.Millisecond)) {
		return
	}
	a.mu.Lock()
	a.pending, a.indices = append(a.pending, d), append(a.indices, t.Index)
	a.mu.Unlock()
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// Pending returns the ledger indices of the entries whose events are not journalled yet.
func (a *Authorities) Pending() []uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.indices)
}

// Run journals the queued events in ledger order, until ctx ends.
func (a *Authorities) Run(ctx context.Context) {
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.wake:
		case <-retry:
		}
		if err := a.flush(); err != nil {
			a.journal.cfg.Log.Warn("failed to journal events of legal bases; this will be retried", "err", err)
			retry = time.After(5 * time.Second)
		}
	}
}

func (a *Authorities) flush() error {
	a.mu.Lock()
	drafts := append([]Draft(nil), a.pending...)
	a.mu.Unlock()
	for i, d := range drafts {
		unit, err := a.owner(d.Ref)
		if err != nil {
			return err
		}
		drafts[i].Audience = Audience{Scope: "consent", Unit: unit}
	}
	if err := a.journal.Commit(drafts); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pending, a.indices = a.pending[len(drafts):], a.indices[len(drafts):]
	return nil
}
