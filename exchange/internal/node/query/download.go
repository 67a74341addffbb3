package query

import (
	"context"
	"errors"
	"slices"

	"xinqiao/ledger"
)

// ProveDownload returns the evidence in a response certificate: the audited read of its download, its accesses with
// their details, and their catalogue entries. The caller has checked the reader's rights.
func (a Reader) ProveDownload(ctx context.Context, download uint64, accesses, catalogues []uint64) ([]byte, error) {
	sel, err := a.selection(ctx, append([]uint64{download}, accesses...))
	if err != nil {
		return nil, err
	}
	for _, at := range slices.Compact(slices.Sorted(slices.Values(catalogues))) {
		p, err := a.Proof(ctx, at)
		if errors.Is(err, ledger.ErrArchived) {
			continue // the page then shows codes in place of titles
		} else if err != nil {
			return nil, err
		}
		sel.Proofs = append(sel.Proofs, p)
	}
	return a.packWithEndings(ctx, sel, a.query.namedHead)
}
