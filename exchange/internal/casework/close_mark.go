package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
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

// markClosed puts a case's closing on the ledger, unless that has been done.
func (s *Service) markClosed(ctx context.Context, r *casefile.Record) error {
	if due, err := s.store.AwaitsMark(r.ID); err != nil || !due {
		return err
	}
	mark := lifecycle.Mark{Topic: closedTopic, ID: r.ID}
	if d := r.Decision; d != nil {
		mark.Value = d.At<<resultBits | int64(slices.Index(markedResults(), d.Result))
	}
	if err := s.member.Mark(ctx, mark); err != nil {
		return err
	}
	return s.store.NoteMarked(r.ID)
}

// replayClosing closes a case that a restore has reopened, or deletes the draft that it was made from.
func (s *Service) replayClosing(mark lifecycle.Mark) error {
	defer s.store.Lock(mark.ID)()
	r, err := s.store.Load(mark.ID)
	switch {
	case exchange.Is(err, exchange.NotFound):
		return nil
	case err != nil || r.State == cases.Closed:
		return err
	case r.State == cases.Draft:
		return s.store.Delete(r)
	}
	results := markedResults()
	if i := int(mark.Value & (1<<resultBits - 1)); i > 0 && i < len(results) {
		r.Decision = &casefile.Decision{Result: results[i], At: mark.Value >> resultBits}
	}
	if err := s.joint.Close(r); err != nil {
		return err
	}
	r.Close()
	r.Pending.Closed = false // the ledger has its mark
	return s.store.Save(r, s.member.Clock())
}

// The withdrawal of another department's line is marked, because the ledger may show nothing of it yet. So is that of
// a sensitive line, because the ledger does not say what a narrowing has removed. The mark's id is that of the consent
// or the referral, and its value indexes markedLines.
const lineTopic = "line"

// markedLines is stored by position, so it may only grow at its end.
func markedLines() []cases.LineKind {
	return []cases.LineKind{cases.MainLine, cases.SensitiveLine, cases.ReferralLine}
}

// markLines puts the withdrawals of a case's lines on the ledger. The caller holds the lock, and saves the case.
func (s *Service) markLines(ctx context.Context, r *casefile.Record) error {
	for len(r.Unmarked) > 0 {
		l := r.Unmarked[0]
		if err := s.withdrawScans(ctx, r, l); err != nil {
			return err
		}
		mark := lifecycle.Mark{Topic: lineTopic, ID: markID(r, l), Value: int64(slices.Index(markedLines(), l.Kind))}
		if err := s.member.Mark(ctx, mark); err != nil {
			return err
		}
		r.Unmarked = r.Unmarked[1:]
	}
	return nil
}

// markID returns the id of a line's consent or referral, or the zero id if it has none.
func markID(r *casefile.Record, l casefile.Line) (id ledger.ID) {
	if p := r.Peer(l.Recipient); p != nil && l.Kind == cases.ReferralLine {
		return p.Referral
	}
	if b := r.Basis(l.Basis); b != nil {
		id, _ = ledger.ParseID(b.Authority)
	}
	return id
}

// replayWithdrawal repeats the withdrawal of a line that a restore has undone.
func (s *Service) replayWithdrawal(mark lifecycle.Mark) error {
	kinds := markedLines()
	if mark.Value < 0 || mark.Value >= int64(len(kinds)) {
		return nil
	}
	id, found, err := s.store.ByLine(kinds[mark.Value], mark.ID)
	if err != nil || !found {
		return err
	}
	return s.store.ChangeOpen(id, func(r *casefile.Record) error {
		for _, p := range r.People {
			if p.Sheet == nil {
				continue
			}
			marked := func(l *casefile.Line) bool {
				return l.State == casefile.LineAgreed && l.Kind == kinds[mark.Value] && markID(r, *l) == mark.ID
			}
			switch l := casefile.Find(p.Sheet.Lines, marked); {
			case l == nil:
			case l.Recipient == r.Self:
				withdrawOwnBasis(r, r.Basis(l.Basis), l.Kind)
				return nil
			default:
				return s.joint.WithdrawLine(r, *l)
			}
		}
		return nil
	})
}
