package recovery

import (
	"context"
	"errors"
	"fmt"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Limits of one call.
const (
	maxDetails     = 128
	maxDetailBytes = 1 << 20 // a response ends with the detail that exceeds it
)

// detailsRequest names accesses by their ledger indices.
type detailsRequest struct {
	Indices []uint64 `cbor:"1,keyasint"`
	// TablePart, counted from 1, asks for that part of the first access's table index instead.
	TablePart uint32 `cbor:"2,keyasint,omitempty"`
}

// detailsResponse has the encrypted details of the first accesses of a request, at least one. A detail is empty if the
// node lacks it or the caller is not the other party.
type detailsResponse struct {
	Details [][]byte `cbor:"1,keyasint"`
}

// Details responds to a department that asks for the details of its accesses with this one.
func (s *Service) Details(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	var q detailsRequest
	if err := canon.Unmarshal(request, &q); err != nil || len(q.Indices) == 0 || len(q.Indices) > maxDetails {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Details", Err: err,
			Msg: fmt.Sprintf("want 1 to %d ledger indices", maxDetails)}
	}
	if err := s.member.CatchUp(ctx); err != nil { // so that no erased detail is sent
		return nil, err
	}
	if q.TablePart > 0 {
		return s.tablePart(from, q.Indices[0], q.TablePart-1)
	}
	var out detailsResponse
	size := 0
	for _, index := range q.Indices {
		sealed, err := s.detailFor(from, index)
		if err != nil {
			return nil, err
		}
		out.Details = append(out.Details, sealed)
		if size += len(sealed); size > maxDetailBytes {
			break
		}
	}
	return canon.Marshal(out)
}

func (s *Service) detailFor(dept exchange.Dept, index uint64) ([]byte, error) {
	_, e, err := s.member.EntryAt(index)
	if errors.Is(err, ledger.ErrNotFound) || errors.Is(err, ledger.ErrArchived) {
		return nil, nil
	}
	if other, ok := otherParty(s.member.Self, e); err != nil || !ok || other != dept {
		return nil, err
	}
	sealed, ok, err := s.member.SealedBody(e.Author, e.ID)
	if !ok {
		return nil, err
	}
	return sealed, nil
}

func fetch(ctx context.Context, peers Peers, dept exchange.Dept, indices []uint64) ([][]byte, error) {
	raw, err := peers.Details(ctx, dept, canon.MustMarshal(detailsRequest{Indices: indices}))
	if err != nil {
		return nil, err
	}
	var r detailsResponse
	if err := canon.Unmarshal(raw, &r); err != nil {
		return nil, fmt.Errorf("decode details: %w", err)
	}
	if len(r.Details) == 0 || len(r.Details) > len(indices) {
		return nil, fmt.Errorf("got %d details for %d accesses", len(r.Details), len(indices))
	}
	return r.Details, nil
}
