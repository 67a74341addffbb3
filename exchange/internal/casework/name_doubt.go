package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// Until a party's name is cleared, their number may be a stranger's. This file says what is kept from the applicant
// and from that stranger meanwhile.

// doubtedParty returns a party whose name keeps this department from deciding, or nil.
func (r *record) doubtedParty() *person {
	return find(r.People, func(p *person) bool { return !r.nameOf(p.Party).State.Cleared() })
}

// heldBack reports whether a need's response may be about a stranger: it came before the name failed, or it is the
// "no record" that left the name unchecked.
func (r *record) heldBack(n *need) bool {
	name := r.nameOf(n.Party)
	absent := n.Status == cases.NoRecord || n.Cause == recordMissing || n.Cause == tooOld
	return n.hasResponse() && name.failed() || absent && !name.State.Cleared() && r.carriesName(n)
}

// hiddenFrom reports whether the owner of a party's number is kept from the progress and the decision of the case.
func (r *record) hiddenFrom(party string) bool {
	name := r.nameOf(party)
	closedByEarlierRelease := r.State == cases.Closed && r.nameCheck(party).Result.State == ""
	return name.failed() || !name.State.Cleared() && !closedByEarlierRelease
}

// keepDoubts notes, when a case is closed, the names that nobody has cleared.
func (r *record) keepDoubts() {
	for i := range r.Names {
		if c := &r.Names[i]; c.Result.State == "" {
			c.Result.State = cases.NameUnchecked
		}
	}
}

// CheckRequest refuses a calling system's own request under the number of an open case, while the case itself may not
// ask about that person. It does not matter on which legal basis.
func (s *Service) CheckRequest(number exchange.Case, who exchange.Subject) error {
	return s.refuseIf(number, who, func(name nameResult) bool { return !name.State.Cleared() })
}

func (s *Service) refuseIf(number exchange.Case, who exchange.Subject, doubted func(nameResult) bool) error {
	list, err := s.store.cited(number)
	for _, r := range list {
		if p := r.personOf(who); r.State == cases.Open && p != nil && doubted(r.nameOf(p.Party)) {
			return errNameInDoubt(p.Party)
		}
	}
	return err
}

// CheckInCase refuses a request on a consent whose case was lost in a restore, and with it the check of the name.
func (s *Service) CheckInCase(number exchange.Case, consent string) error {
	if _, inOpenCase, err := s.store.byRef(consent); inOpenCase || err != nil {
		return err
	}
	list, err := s.store.cited(number)
	has := func(r *record) bool {
		return find(r.Bases, func(b *basis) bool { return b.Authority == consent }) != nil
	}
	if err != nil || slices.ContainsFunc(list, has) {
		return err
	}
	return conflict("plan the case again, and have new sheets signed", "the case of this consent was lost in a restore")
}

// CheckResponse refuses a calling system's own use of a response that its case holds back. A case also holds back the
// responses to the system's own requests under its number, once a holder has rejected the name.
func (s *Service) CheckResponse(ctx context.Context, response string) error {
	r, n, err := s.needOf(response)
	if n != nil && r.heldBack(n) {
		return errNameInDoubt(n.Party)
	}
	if n != nil || err != nil {
		return err
	}
	q, err := s.cfg.RequestOf(ctx, response)
	if err != nil || q.Item == "" {
		return err
	}
	return s.refuseIf(q.Case.Case, q.Subject, nameResult.failed)
}
