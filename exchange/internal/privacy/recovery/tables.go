package recovery

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Tables keeps the indexes of the people in delivered tables. A detail names only a table's area, so without its
// index those people would not find the access.
type Tables interface {
	// Part returns one part of an index, or nothing after the last.
	Part(holder exchange.Dept, entry ledger.ID, n uint32) ([]byte, error)
	// Recover stores the parts that fetch returns, unless the index is there.
	Recover(holder exchange.Dept, entry ledger.ID, fetch func(n uint32) ([]byte, error)) error
}

// tablePart returns a part of an access's index to a department that may have its detail.
func (s *Service) tablePart(from exchange.Dept, index uint64, n uint32) ([]byte, error) {
	if sealed, err := s.detailFor(from, index); len(sealed) == 0 {
		return nil, err
	}
	leaf, e, err := s.member.EntryAt(index)
	if err != nil || leaf.Result != ledger.Committed { // a stale entry has released nothing
		return nil, err
	}
	return s.cfg.Tables.Part(e.Author, e.ID, n)
}

// isTable reports whether the stored detail of an access is that of a table or a match.
func (s *Service) isTable(e ledger.Entry) bool {
	raw, _, _ := s.member.Body(e.Author, e.ID) // an unreadable detail must not stop the recovery of others
	body, err := ledger.ReadBody(raw)
	return err == nil && body.Subject.Kind.IsGroup()
}

// recoverTable fetches the index of an access, if that has delivered a table or is part of a match.
func (r *run) recoverTable(ctx context.Context, index uint64, e ledger.Entry, body ledger.Body) error {
	if !body.Subject.Kind.IsGroup() {
		return nil
	}
	other, _ := otherParty(r.member.Self, e)
	return r.cfg.Tables.Recover(e.Author, e.ID, func(n uint32) ([]byte, error) {
		return r.peers.Details(ctx, other, canon.MustMarshal(detailsRequest{Indices: []uint64{index}, TablePart: n + 1}))
	})
}
