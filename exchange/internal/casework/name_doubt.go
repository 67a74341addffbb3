package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

// Until a party's name is cleared, their number may be a stranger's. This file says what is kept from the applicant
// and from that stranger meanwhile.

// hiddenFrom reports whether the owner of a party's number is kept from the progress and the decision of the case.
func hiddenFrom(r *casefile.Record, party string) bool {
	name := r.NameOf(party)
	closedByEarlierRelease := r.State == cases.Closed && r.NameCheck(party).Result.State == ""
	return name.Failed() || !name.State.Cleared() && !closedByEarlierRelease
}

// CheckRequest refuses a calling system's own request under the number of an open case, while the case itself may not
// ask about that person. It does not matter on which legal basis.
func (s *Service) CheckRequest(number exchange.Case, who exchange.Subject) error {
	return s.refuseIf(number, who, func(name casefile.NameResult) bool { return !name.State.Cleared() })
}

func (s *Service) refuseIf(number exchange.Case, who exchange.Subject, doubted func(casefile.NameResult) bool) error {
	list, err := s.store.Cited(number)
	for _, r := range list {
		if p := r.PersonOf(who); r.State == cases.Open && p != nil && doubted(r.NameOf(p.Party)) {
			return casefile.ErrNameInDoubt(p.Party)
		}
	}
	return err
}

// CheckInCase refuses a request on a consent whose case was lost in a restore, and with it the check of the name.
func (s *Service) CheckInCase(number exchange.Case, consent string) error {
	if _, inOpenCase, err := s.store.ByRef(consent); inOpenCase || err != nil {
		return err
	}
	list, err := s.store.Cited(number)
	has := func(r *casefile.Record) bool {
		return casefile.Find(r.Bases, func(b *casefile.Basis) bool { return b.Authority == consent }) != nil
	}
	if err != nil || slices.ContainsFunc(list, has) {
		return err
	}
	return casefile.Conflict("plan the case again, and have new sheets signed",
		"the case of this consent was lost in a restore")
}

// CheckResponse refuses a calling system's own use of a response that its case holds back. A case also holds back the
// responses to the system's own requests under its number, once a holder has rejected the name.
func (s *Service) CheckResponse(ctx context.Context, response string) error {
	r, n, err := s.needOf(response)
	if n != nil && r.HeldBack(n) {
		return casefile.ErrNameInDoubt(n.Party)
	}
	if n != nil || err != nil {
		return err
	}
	q, err := s.cfg.RequestOf(ctx, response)
	if err != nil || q.Item == "" {
		return err
	}
	return s.refuseIf(q.Case.Case, q.Subject, casefile.NameResult.Failed)
}
