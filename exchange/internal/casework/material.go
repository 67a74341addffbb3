package casework

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
)

// takeResponse judges whether a response meets a need.
func takeResponse(r *casefile.Record, n *casefile.Need, a exchange.Answer, got *casefile.Responses) {
	spec := r.Spec(n.ID)
	n.Retained = local.AddPeriod(a.Receipt.Time, a.Retain).Unix()
	switch {
	case spec.Origin == matter.Deposit && r.NewestDeposit(spec, &a) == nil:
		n.Set(cases.MustBring, casefile.UnsuitableDeposit)
		return
	case spec.Origin == matter.Deposit:
		n.Set(cases.Reused, "")
	case r.IsTooOld(spec, a.AsOf):
		n.Set(cases.MustBring, casefile.TooOld)
		return
	case spec.MustExist && findsNothing(spec, a):
		n.Set(cases.MustBring, casefile.RecordMissing)
		return
	case a.Outcome == exchange.NoRecord:
		n.Set(cases.NoRecord, "")
	default:
		n.Set(cases.Fetched, "")
	}
	got.Put(n, a)
}

// findsNothing reports whether the holder has no record. A list that has totals is answered even without rows.
func findsNothing(spec *matter.Need, a exchange.Answer) bool {
	return a.Outcome == exchange.NoRecord || len(a.Rows) == 0 && slices.ContainsFunc(spec.Views, exchange.View.IsTotal)
}

// reread reads from the broker every response that got lacks, and updates the needs whose response is no longer
// available. Responses that are held back are removed from got, and those of a suspended clerk are not read.
func (s *Service) reread(ctx context.Context, r *casefile.Record, got *casefile.Responses) error {
	var stored []*casefile.Need
	r.LockedNeeds = nil
	r.Awaited = map[cases.Ref]error{}
	for i := range r.Needs {
		n := &r.Needs[i]
		if r.State != cases.Open || got.Of(n) != nil || !n.HasResponse() {
			continue
		}
		if locked, err := s.lockedOut(ctx, r, n); err != nil {
			return err
		} else if locked {
			r.LockedNeeds = append(r.LockedNeeds, n.Ref())
		} else if n.Readable() {
			stored = append(stored, n)
		}
	}
	var mu sync.Mutex // protects r.awaited
	err := casefile.Concurrently(stored, func(n *casefile.Need) error {
		a, err := s.cfg.Exchanges.Answered(ctx, r.System, n.Exchange)
		switch {
		case err == nil:
			takeResponse(r, n, a, got)
		case errors.Is(err, disposal.ErrAwaited):
			mu.Lock()
			defer mu.Unlock()
			r.Awaited[n.Ref()] = err
		case !casefile.Final(err):
			return err
		case exchange.AsError(err).Code == exchange.DenyMaterial:
			n.Set(cases.Invalid, casefile.Revoked)
		case r.StepEnded(n) && !r.WithdrawnAfterApproval(n, err, s.member.Clock()):
		default:
			n.Set(cases.Invalid, casefile.Unavailable)
		}
		return nil
	})
	err = errors.Join(err, s.dropCorrected(ctx, r, got))
	maps.DeleteFunc(got.ByNeed, func(ref cases.Ref, _ *exchange.Answer) bool { return r.HeldBack(r.Need(ref)) })
	return err
}

// whyAwaited returns an error if the last call of reread has left out a response.
func whyAwaited(r *casefile.Record) error {
	return errors.Join(slices.Collect(maps.Values(r.Awaited))...)
}

// dropCorrected does not rely on the event of a correction or recall, which may come before a case has its response or
// after its next decision.
func (s *Service) dropCorrected(ctx context.Context, r *casefile.Record, got *casefile.Responses) error {
	for i := range r.Needs {
		if n := &r.Needs[i]; r.State == cases.Open && n.InUse() {
			if wrong, err := s.isCorrected(ctx, n, got.Of(n)); err != nil {
				return err
			} else if wrong {
				n.Set(cases.Invalid, casefile.Corrected)
				delete(got.ByNeed, n.Ref())
			}
		}
	}
	return nil
}

// isCorrected reports whether the ledger shows that a need's response was corrected or recalled. a is that response, or
// nil if it can no longer be read.
func (s *Service) isCorrected(ctx context.Context, n *casefile.Need, a *exchange.Answer) (bool, error) {
	holder := n.Holder
	if a != nil {
		if recalled, err := s.cfg.Recalled(ctx, *a); recalled || err != nil {
			return recalled, err
		}
		holder = a.Receipt.Author
	}
	id, err := ledger.ParseID(n.Exchange)
	if err != nil {
		return false, err
	}
	return correction.Corrected(s.member, holder, id)
}
