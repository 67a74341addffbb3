package casework

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/ledger"
)

// forHeir reports whether a need is still to be requested on a near relative's application.
func (r *record) forHeir(n *need) bool {
	return n.requested() && r.spec(n.ID).Basis == exchange.BasisDeceased
}

// readHeirs turns the relatives' applications into records, which are then registered and ended like consents.
func (s *Service) readHeirs(ctx context.Context, r *record, heirs []cases.Heir) error {
	for i, h := range heirs {
		at := fmt.Sprintf("/heirs/%d", i)
		if slices.ContainsFunc(heirs[:i], func(other cases.Heir) bool { return other.Deceased == h.Deceased }) {
			return invalid(at+"/deceased", "name one relative for each", "%s is listed twice", h.Deceased)
		}
		if err := s.readHeir(ctx, r, h); err != nil {
			return under(at, err)
		}
	}
	uncovered := func(n *need) bool { return r.forHeir(n) && !r.stepEnded(n) && r.basis(n.Basis).Consent == nil }
	if n := find(r.Needs, uncovered); n != nil {
		return invalid("/heirs", "name the relative who applies, or take paper; see xinqiao manual integrate/cases",
			"the party %s has died, and no near relative applies for the need %s", n.Party, n.ID)
	}
	return nil
}

func (s *Service) readHeir(ctx context.Context, r *record, h cases.Heir) error {
	if p := r.person(h.Deceased); p == nil || !r.Matter.Deceased(p.Role) {
		return invalid("/deceased", "see parties in the plan", "this is not a party who has died")
	}
	relative := r.person(h.Relative)
	if relative == nil || r.Matter.Deceased(relative.Role) {
		return invalid("/relative", "see parties in the plan", "this is not a living party")
	}
	if _, err := s.witnesses(ctx, r, h.Officers); err != nil {
		return err
	}
	for i := range r.Bases {
		b := &r.Bases[i]
		if b.Party != h.Deceased || !slices.ContainsFunc(r.needsOn(b), r.forHeir) || r.unwanted(b) {
			continue
		}
		id, err := ledger.ParseID(b.ID)
		if err != nil {
			return err
		}
		application, err := s.cfg.Consents.CheckDeceased(ctx, r.System, id, exchange.DeceasedForm{
			Covered: r.covered(b), Kinship: h.Kinship, Interest: h.Interest, Evidence: h.Evidence, Officers: h.Officers,
			Relative: exchange.Deputy{Subject: relative.Subject, Evidence: h.KinshipEvidence}})
		if err != nil {
			return aboutPerson("/relative", err)
		}
		b.Consent = &application
		b.Authority = b.ID
	}
	return nil
}
