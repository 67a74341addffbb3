// Package accesslist lists who read a person's data. Every member signs a statement about the person, and the service
// centre compares the statements with each other and with its own replica of the ledger.
package accesslist

import (
	"context"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

const (
	opStatement = "accesses"
	// maxAccesses bounds a member's statement, and a download. A member with more is reported as silent.
	maxAccesses = 5000
	// maxInquiries is how many of the latest logins a statement lists.
	maxInquiries = 50
)

// Index is this node's search index.
type Index interface {
	// About returns up to limit rows of a kind about a subject, newest first, once size entries are indexed.
	About(ctx context.Context, subject string, kind ledger.Kind, size uint64, limit int) ([]exchange.LedgerRow, error)
	// AwaitingDetail returns the indices of this department's entries whose detail has not arrived.
	AwaitingDetail(ctx context.Context, size uint64) ([]uint64, error)
	// Missing names the members that have not returned their part since a restore.
	Missing(ctx context.Context) (exchange.Missing, error)
	// Prove returns an evidence file of the entries with the list, without their details.
	Prove(ctx context.Context, indices []uint64, list verify.ListSelection) ([]byte, error)
}

// Config is what a Service needs. Every field is required.
type Config struct {
	Member  *local.Member
	Network citizen.Network
	Index   Index
	// Deliveries returns the indices of the delivered tables that had a row under one of a person's identifiers.
	Deliveries func(ctx context.Context, identifiers []string) ([]uint64, error)
	// Unsent reports whether an access has admitted a roll that this department has not sent in full.
	Unsent func(holder exchange.Dept, entry ledger.ID) (bool, error)
	// Misused reports which of the entries have the final verdict of misuse in this department's reviews.
	Misused func(indices []uint64) (map[uint64]bool, error)
	// Predecessor returns the keys of a withdrawn department, or nil if this node does not keep them.
	Predecessor func(context.Context, exchange.Dept) (local.Keys, error)
	// Sync waits until this node has verified everything that the leader has applied.
	Sync func(context.Context) error
}

// A Service implements citizen.Accesses, and answers the service centre. It is safe for concurrent use.
type Service struct {
	cfg    Config
	member *local.Member
}

// New returns a Service and registers its operations.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, member: cfg.Member}
	cfg.Network.Handle(opStatement, s.state)
	cfg.Network.HandleMember(opUnreturned, s.stateUnreturned)
	return s
}

// entries holds ledger entries by index.
type entries map[uint64]ledger.Recorded

// add reads an entry into e, unless it is there.
func (e entries) add(p *local.Member, index uint64) (ledger.Recorded, error) {
	if r, ok := e[index]; ok {
		return r, nil
	}
	leaf, entry, err := p.EntryAt(index)
	if err != nil {
		return ledger.Recorded{}, fmt.Errorf("read entry %d: %w", index, err)
	}
	e[index] = ledger.Recorded{Index: index, Leaf: leaf, Entry: entry}
	return e[index], nil
}

// addTagged adds the entries below size that have one of a holder's tags. It finds the newest with each tag in this
// node's own replica, and follows the back-links from there.
func (e entries) addTagged(p *local.Member, s verify.ListStatement) error {
	tags, err := s.HolderTags()
	if err != nil {
		return err
	}
	wanted := make([]ledger.MonthlyTag, len(tags))
	for i, t := range tags {
		wanted[i] = ledger.MonthlyTag(t)
	}
	newest, err := p.Ledger.LastAccesses(wanted)
	if err != nil {
		return err
	}
	seen := 0
	for _, index := range newest {
		for more := true; more; {
			if seen++; seen > maxAccesses {
				return tooMany()
			}
			r, err := e.add(p, index)
			if err != nil {
				return err
			}
			if index >= s.Scope.Size {
				delete(e, index)
			}
			index, more = r.Leaf.Back-1, r.Leaf.Back > 0
		}
	}
	return nil
}

func tooMany() error {
	return &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge, Op: "accesslist.List",
		Msg: fmt.Sprintf("there are more than %d entries about this person", maxAccesses)}
}
