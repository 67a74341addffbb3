package casework

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
)

// inUse reports whether a need is met by a response.
func (n *need) inUse() bool { return n.Status.Satisfied() && n.Status != cases.Supplied }

// readable reports whether a need's response is read again. A suspended licence is, since it can be reinstated.
func (n *need) readable() bool { return n.inUse() || n.Cause == revoked }

// hasResponse reports whether a need's status tells something about the holder's record.
func (n *need) hasResponse() bool {
	return n.inUse() || slices.Contains([]cause{recordMissing, unsuitableDeposit, revoked}, n.Cause)
}

// take judges whether a response meets a need.
func (r *record) take(n *need, a exchange.Answer, got *responses) {
	spec := r.spec(n.ID)
	n.Retained = party.AddPeriod(a.Receipt.Time, a.Retain).Unix()
	switch {
	case spec.Origin == matter.Deposit && r.deposit(spec, &a) == nil:
		n.set(cases.MustBring, unsuitableDeposit)
		return
	case spec.Origin == matter.Deposit:
		n.set(cases.Reused, "")
	case r.tooOld(spec, a.AsOf):
		n.set(cases.MustBring, tooOld)
		return
	case spec.MustExist && findsNothing(spec, a):
		n.set(cases.MustBring, recordMissing)
		return
	case a.Outcome == exchange.NoRecord:
		n.set(cases.NoRecord, "")
	default:
		n.set(cases.Fetched, "")
	}
	got.put(n, a)
}

// findsNothing reports whether the holder has no record. A list that has totals is answered even without rows.
func findsNothing(spec *matter.Need, a exchange.Answer) bool {
	return a.Outcome == exchange.NoRecord || len(a.Rows) == 0 && slices.ContainsFunc(spec.Views, exchange.View.IsTotal)
}

// tooOld measures from the day of the application, so that a material does not age while the case is handled.
func (r *record) tooOld(spec *matter.Need, at time.Time) bool {
	return spec.MaxAgeDays > 0 && at.Before(midnight(time.Unix(r.Created, 0)).AddDate(0, 0, -spec.MaxAgeDays))
}

// deposit returns the fields of the newest deposit that a need accepts, or nil.
func (r *record) deposit(spec *matter.Need, a *exchange.Answer) (newest []exchange.Disclosed) {
	var latest time.Time
	for _, row := range append(slices.Clone(a.Rows), exchange.Row{Fields: a.Fields}) {
		provenance, _ := valueOf(row.Fields, exchange.DepositProvenance)
		day, _ := valueOf(row.Fields, exchange.DepositedOn)
		at, err := time.ParseInLocation(time.DateOnly, day, exchange.Zone())
		if err == nil && slices.Contains(spec.Provenance, exchange.Provenance(provenance)) && !r.tooOld(spec, at) &&
			!at.Before(latest) {
			newest, latest = row.Fields, at
		}
	}
	return newest
}

// valueOf returns a field that was released in full. A mask or a predicate is no value.
func valueOf(fields []exchange.Disclosed, field exchange.Field) (string, bool) {
	d := find(fields,
		func(d *exchange.Disclosed) bool { return d.View.Field == field && d.View.Mode == exchange.Value })
	if d == nil {
		return "", false
	}
	return d.Value, true
}

// reread reads from the broker every response that got lacks, and updates the needs whose response is no longer
// available. Responses that are held back are removed from got, and those of a suspended clerk are not read.
func (s *Service) reread(ctx context.Context, r *record, got *responses) error {
	var stored []*need
	r.locked = nil
	r.awaited = map[cases.Ref]error{}
	for i := range r.Needs {
		n := &r.Needs[i]
		if r.State != cases.Open || got.of(n) != nil || !n.hasResponse() {
			continue
		}
		if locked, err := s.lockedOut(ctx, r, n); err != nil {
			return err
		} else if locked {
			r.locked = append(r.locked, n.ref())
		} else if n.readable() {
			stored = append(stored, n)
		}
	}
	var mu sync.Mutex // protects r.awaited
	err := concurrently(stored, func(n *need) error {
		a, err := s.cfg.Exchanges.Answered(ctx, r.System, n.Exchange)
		switch {
		case err == nil:
			r.take(n, a, got)
		case errors.Is(err, disposal.ErrAwaited):
			mu.Lock()
			defer mu.Unlock()
			r.awaited[n.ref()] = err
		case !final(err):
			return err
		case exchange.AsError(err).Code == exchange.DenyMaterial:
			n.set(cases.Invalid, revoked)
		case r.stepEnded(n) && !r.withdrawnAfterApproval(n, err, s.party.Clock()):
		default:
			n.set(cases.Invalid, unavailable)
		}
		return nil
	})
	err = errors.Join(err, s.dropCorrected(ctx, r, got))
	maps.DeleteFunc(got.byNeed, func(ref cases.Ref, _ *exchange.Answer) bool { return r.heldBack(r.need(ref)) })
	return err
}

// withdrawnAfterApproval reports whether somebody has ended access to a material on which a step was approved. That its
// consent expires, or its response is disposed of, changes nothing about the approval.
func (r *record) withdrawnAfterApproval(n *need, refusal error, now time.Time) bool {
	return r.approvedOn(n) && exchange.Is(refusal, exchange.Denied) && now.Before(r.basisExpiry(r.basis(n.Basis)))
}

// whyAwaited returns an error if the last call of reread has left out a response.
func (r *record) whyAwaited() error { return errors.Join(slices.Collect(maps.Values(r.awaited))...) }

// dropCorrected does not rely on the event of a correction or recall, which may come before a case has its response or
// after its next decision.
func (s *Service) dropCorrected(ctx context.Context, r *record, got *responses) error {
	for i := range r.Needs {
		if n := &r.Needs[i]; r.State == cases.Open && n.inUse() {
			if wrong, err := s.isCorrected(ctx, n, got.of(n)); err != nil {
				return err
			} else if wrong {
				n.set(cases.Invalid, corrected)
				delete(got.byNeed, n.ref())
			}
		}
	}
	return nil
}

// isCorrected reports whether the ledger shows that a need's response was corrected or recalled. a is that response, or
// nil if it can no longer be read.
func (s *Service) isCorrected(ctx context.Context, n *need, a *exchange.Answer) (bool, error) {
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
	return correction.Corrected(s.party, holder, id)
}
