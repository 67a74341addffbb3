package casework

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/policy/matter"
)

// Update adds materials and form values to an open case, confirms names, requests needs again, and lets a colleague
// take over from officers who have left.
func (s *Service) Update(ctx context.Context, by cases.Caller, id string, u cases.Update) (cases.Case, error) {
	return s.change(ctx, by, id, func(r *record) (cases.Case, error) { return s.update(ctx, by, r, u) })
}

func (s *Service) update(ctx context.Context, by cases.Caller, r *record, u cases.Update) (cases.Case, error) {
	if err := r.requireOpen(); err != nil {
		return cases.Case{}, err
	}
	confirmed, err := s.checkConfirmations(ctx, r, u.Names)
	if err != nil {
		return cases.Case{}, err
	}
	if err := s.stopUnsendable(ctx, r); err != nil {
		return cases.Case{}, err
	}
	if len(u.Retry) > 0 { // a revocation may not have reached the stored case yet
		if err := s.reread(ctx, r, &responses{}); err != nil {
			return cases.Case{}, err
		}
	}
	failed, err := s.batch(r, cases.ForRetry, "") // as the officers saw it, before any paper is taken
	if err != nil {
		return cases.Case{}, err
	}
	if err := r.supply(u.Materials); err != nil {
		return cases.Case{}, err
	}
	if err := r.enter(u.Form); err != nil {
		return cases.Case{}, err
	}
	if err := r.retry(u.Retry); err != nil {
		return cases.Case{}, err
	}
	if err := s.signRetry(ctx, r, failed, u); err != nil {
		return cases.Case{}, err
	}
	retried := func(n *need) bool { return slices.Contains(u.Retry, n.ref()) }
	if err := s.checkCounterDuties(r, by, retried); err != nil {
		return cases.Case{}, err
	}
	if err := s.recordConfirmations(ctx, r, u.Names, confirmed); err != nil {
		return cases.Case{}, err
	}
	r.forwardForm(u.Form)
	return s.saveAndAdvance(ctx, r, by)
}

// saveAndAdvance makes a caller's change durable before it acts on it.
func (s *Service) saveAndAdvance(ctx context.Context, r *record, by cases.Caller) (cases.Case, error) {
	r.Pause = 0
	if err := s.store.save(r, s.party.Clock().Add(firstPause)); err != nil {
		return cases.Case{}, err
	}
	return s.advanceAndReport(ctx, r, by)
}

func (r *record) requireOpen() error {
	switch r.State {
	case cases.Draft:
		return conflict("submit it with POST /api/v1/cases", "the case is still a draft")
	case cases.Closed:
		return conflict("plan a new case, with a new number", "the case is closed")
	}
	return nil
}

func (r *record) unknownNeed(pointer string) error {
	var known []string
	for _, n := range r.Needs {
		if r.obtainer(n.ID) == r.Self {
			known = append(known, n.Party+"/"+n.ID)
		}
	}
	return invalid(pointer, "this department's needs are: "+strings.Join(known, ", "),
		"the case has no such need for this party")
}

// ownNeed returns a need that this department obtains.
func (r *record) ownNeed(pointer string, ref cases.Ref) (*need, error) {
	n := r.need(ref)
	if n == nil || r.obtainer(n.ID) != r.Self {
		return nil, r.unknownNeed(pointer)
	}
	return n, nil
}

// supply records materials that did not come through the exchange. Paper is always accepted, and the case records why.
func (r *record) supply(list []cases.Material) error {
	for i, m := range list {
		at := fmt.Sprintf("/materials/%d", i)
		n, err := r.ownNeed(at, m.Ref)
		if err != nil {
			return err
		}
		origin := r.spec(n.ID).Origin
		switch shareable := origin == matter.Exchange || origin == matter.Deposit; {
		case m.Reason != "" && !exchange.Purpose(m.Reason).Valid():
			return invalid(at+"/reason", `use a code such as "own-choice"`,
				"reason is not a code of a-z, 0-9, _ and - that begins with a letter")
		case m.Reason != "":
			n.Reason = m.Reason
		case !shareable || n.Status == cases.Supplied:
		case r.heldBack(n): // its cause would tell the response
			n.Reason = string(awaitsName)
		case n.inUse() || n.Cause == notSubmitted:
			return invalid(at+"/reason", `say why paper was taken, for example "own-choice"`,
				"this material can be shared, and must not be demanded from the person")
		default:
			n.Reason = string(n.Cause)
		}
		n.Values = map[exchange.Field]string{}
		for j, f := range m.Fields {
			if !f.Field.Valid() {
				return invalid(fmt.Sprintf("%s/fields/%d/field", at, j), "see from in the matter's form",
					"this is not a field name")
			}
			if n.Values[f.Field], err = oneLine(fmt.Sprintf("%s/fields/%d/value",
				at, j), f.Value, maxValue); err != nil {
				return err
			}
		}
		n.Exchange = ""
		n.set(cases.Supplied, "")
	}
	return nil
}

// retry starts a new attempt at needs whose last one has failed. A need that is waiting or met is left alone, so that
// repeating the call causes no second access.
func (r *record) retry(list []cases.Ref) error {
	for i, ref := range list {
		at := fmt.Sprintf("/retry/%d", i)
		n, err := r.ownNeed(at, ref)
		if err != nil {
			return err
		}
		if n.requested() || n.inUse() {
			continue
		}
		if !r.retriable(n) {
			return invalid(at, "take paper, or plan a new case", "this need has no legal basis, or is no longer wanted")
		}
		n.Attempt++
		n.set(cases.Waiting, holderUnavailable)
	}
	return nil
}

// retriable reports whether the last attempt at a need has failed, and another is permitted.
func (r *record) retriable(n *need) bool {
	b := r.basis(n.Basis)
	return b != nil && b.Registered && !n.requested() && !n.Status.Satisfied() && n.Status != cases.Declined &&
		!r.stepEnded(n)
}
