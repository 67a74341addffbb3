package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/ledger"
)

// No entry says that a case is closed, or with which result. Each closing is therefore marked, so that a restore
// neither reopens the case nor lets anybody decide it again. The mark has no room for the reason and the operator.
const (
	closedTopic = "closed" // the value is the decision's Unix time, followed by resultBits that index markedResults
	resultBits  = 8
)

// markedResults is stored by position, so it may only grow at its end.
func markedResults() []string { return []string{"", cases.Approved, cases.Rejected, cases.Withdrawn} }

func unmarkedKey(id ledger.ID) []byte { return append([]byte(unmarkedPrefix), id[:]...) }

// markClosed puts a case's closing on the ledger, unless that has been done.
func (s *Service) markClosed(ctx context.Context, r *record) error {
	if _, due, err := s.index.Get(unmarkedKey(r.ID)); err != nil || !due {
		return err
	}
	mark := lifecycle.Mark{Topic: closedTopic, ID: r.ID}
	if d := r.Decision; d != nil {
		mark.Value = d.At<<resultBits | int64(slices.Index(markedResults(), d.Result))
	}
	if err := s.party.Mark(ctx, mark); err != nil {
		return err
	}
	return s.cfg.DB.Commit(s.index.Unset(unmarkedKey(r.ID)))
}

// closeAgain closes a case that a restore has reopened, or deletes the draft that it was made from.
func (s *Service) closeAgain(mark lifecycle.Mark) error {
	defer s.lock(mark.ID)()
	r, err := s.load(mark.ID)
	switch {
	case exchange.Is(err, exchange.NotFound):
		return nil
	case err != nil || r.State == cases.Closed:
		return err
	case r.State == cases.Draft:
		return s.delete(r)
	}
	results := markedResults()
	if i := int(mark.Value & (1<<resultBits - 1)); i > 0 && i < len(results) {
		r.Decision = &decision{Result: results[i], At: mark.Value >> resultBits}
	}
	if err := s.joint.closeJoint(r); err != nil {
		return err
	}
	r.close()
	r.pending.closed = false // the ledger has its mark
	return s.save(r, s.party.Clock())
}
