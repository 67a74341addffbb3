package query

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// Subjects reads the ledger for a person's own access list. It records nothing: the inquiry is recorded already.
type Subjects struct{ query *Ledger }

// Subjects returns the ledger for access lists.
func (l *Ledger) Subjects() Subjects { return Subjects{l} }

// awaitIndexed waits until the index has the first size entries with their details.
func (s Subjects) awaitIndexed(ctx context.Context, size uint64) error {
	_ = s.query.host.Ledger.AwaitVerified(ctx, size) // that suffices unless the index is being built
	for s.query.indexed.Load() < size && ctx.Err() == nil {
		host.Sleep(ctx, 5*time.Millisecond)
	}
	if s.query.indexed.Load() < size || !s.query.cluster.CaughtUp() {
		return cluster.NotCaughtUp("node.Subjects")
	}
	return s.query.index.Damaged()
}

// About returns up to limit rows of a kind about a subject, newest first.
func (s Subjects) About(
	ctx context.Context, subject string, kind ledger.Kind, size uint64, limit int,
) ([]exchange.LedgerRow, error) {
	if err := s.awaitIndexed(ctx, size); err != nil {
		return nil, err
	}
	q, err := Reader{query: s.query}.marked(exchange.LedgerQuery{Subject: subject, Kind: kind.String()})
	if err != nil {
		return nil, err
	}
	q.Page.Limit = 200
	var all []exchange.LedgerRow
	for more := true; more && len(all) < limit; more = q.Page.Cursor != "" {
		var rows []exchange.LedgerRow
		if rows, q.Page.Cursor, err = s.query.index.Search(q); err != nil {
			return nil, err
		}
		all = append(all, rows...)
	}
	all = all[:min(len(all), limit)]
	if err := s.query.shown(all); err != nil {
		return nil, err
	}
	if !s.query.cluster.CaughtUp() { // shown has then closed every row
		return nil, cluster.NotCaughtUp("node.Subjects")
	}
	return slices.DeleteFunc(all, func(row exchange.LedgerRow) bool { return !known(row) }), nil
}

// AwaitingDetail returns the indices of this department's entries whose detail has not arrived.
func (s Subjects) AwaitingDetail(ctx context.Context, size uint64) ([]uint64, error) {
	if err := s.awaitIndexed(ctx, size); err != nil {
		return nil, err
	}
	return s.query.unfinished.indices(awaitDetail), nil
}

// Missing names the members that have not returned their part since a restore.
func (s Subjects) Missing(ctx context.Context) (exchange.Missing, error) {
	return s.query.services.Recovery.Missing(ctx)
}

// Prove returns an evidence file of the entries and the list, without the entries' details.
func (s Subjects) Prove(ctx context.Context, indices []uint64, list verify.ListSelection) ([]byte, error) {
	h, reader := s.query.host, Reader{query: s.query}
	if _, err := reader.Proof(ctx, list.Scope.Size-1); err != nil { // waits for a checkpoint that covers the scope
		return nil, err
	}
	sel := verify.Selection{Exporter: h.Config.Department, Created: h.Clock(), List: &list}
	for _, index := range indices {
		p, err := reader.Proof(ctx, index)
		if err != nil {
			return nil, err
		}
		sel.Proofs = append(sel.Proofs, p)
	}
	former, _, err := archived(s).certificates(ctx)
	if err != nil {
		return nil, err
	}
	return reader.pack(ctx, sel, former, s.query.newestHead)
}
