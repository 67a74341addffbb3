package match

import (
	"context"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/matches"
)

// The requester stores hits in pages, so that a confirmation reads and writes only those that it works on.
const (
	pageSize       = 256
	pagesPerCommit = 128
)

// hit is a person who was found, or is unsure.
type hit struct {
	ID    string `cbor:"1,keyasint"`
	Name  string `cbor:"2,keyasint"` // as the roll has it
	Line  uint32 `cbor:"3,keyasint"`
	Found bool   `cbor:"4,keyasint,omitempty"`
	// Exchange has confirmed it. It counts only for a hit that has been tried and is not postponed.
	Exchange string `cbor:"5,keyasint,omitempty"`
}

func (r *record) hits() int { return r.Counts.Found + r.Counts.Unsure }

// mayRead fails unless the match is done and its result may still be read, like any stored response.
func (s *Service) mayRead(ctx context.Context, r *record) error {
	if r.State != matches.Done {
		return conflict("the match has no result")
	}
	return s.checkResult(ctx, r)
}

func (s *Service) checkResult(ctx context.Context, r *record) error {
	_, err := s.result(ctx, r)
	return err
}

func (s *Service) result(ctx context.Context, r *record) (exchange.Answer, error) {
	a, err := s.cfg.Gate.Answered(ctx, r.System, r.Result.Exchange)
	if exchange.Is(err, exchange.NotFound) {
		err = &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeErased,
			Msg: "the result was disposed of or erased", Hint: hintRestart}
	}
	return a, err
}

func (s *Service) readPage(r *record, n int) (page []hit, err error) {
	raw, err := s.files.chunk(r.hitFolder().hits(), n)
	if err == nil {
		err = canon.Unmarshal(raw, &page)
	}
	return page, err
}

// writePages stores hits from a page on. It does not bring back what a disposal or an erasure has just deleted.
func (s *Service) writePages(ctx context.Context, r *record, first int, hits []hit) error {
	defer s.member.DB.Lock(r.hitFolder().lockName())()
	if err := s.checkResult(ctx, r); err != nil {
		return err
	}
	for batch := range slices.Chunk(hits, pageSize*pagesPerCommit) {
		var changes []records.Change
		for page := range slices.Chunk(batch, pageSize) {
			change, err := s.files.chunks.Set(r.hitFolder().hits().key(first), canon.MustMarshal(page))
			if err != nil {
				return err
			}
			changes = append(changes, change)
			first++
		}
		if err := s.member.DB.Commit(changes...); err != nil {
			return err
		}
	}
	return nil
}

// eachHit calls visit for the hits, in the order of their lines.
func (s *Service) eachHit(r *record, visit func(position int, h hit) error) error {
	for first := 0; first < r.hits(); first += pageSize {
		page, err := s.readPage(r, first/pageSize)
		if err != nil {
			return err
		}
		for i, h := range page {
			if err := visit(first+i, h); err != nil {
				return err
			}
		}
	}
	return nil
}
