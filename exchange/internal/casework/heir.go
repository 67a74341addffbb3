package casework

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger"
)

// readHeirs turns the relatives' applications into records, which are then registered and ended like consents.
func (s *Service) readHeirs(ctx context.Context, r *casefile.Record, heirs []cases.Heir) error {
	for i, h := range heirs {
		at := fmt.Sprintf("/heirs/%d", i)
		if slices.ContainsFunc(heirs[:i], func(other cases.Heir) bool { return other.Deceased == h.Deceased }) {
			return casefile.Invalid(at+"/deceased", "name one relative for each", "%s is listed twice", h.Deceased)
		}
		if err := s.readHeir(ctx, r, h); err != nil {
			return under(at, err)
		}
	}
	uncovered := func(n *casefile.Need) bool {
		return r.ForHeir(n) && !r.StepEnded(n) && r.Basis(n.Basis).Consent == nil
	}
	if n := casefile.Find(r.Needs, uncovered); n != nil {
		return casefile.Invalid("/heirs",
			"name the relative who applies, or take paper; see xinqiao manual integrate/cases",
			"the party %s has died, and no near relative applies for the need %s", n.Party, n.ID)
	}
	return nil
}

func (s *Service) readHeir(ctx context.Context, r *casefile.Record, h cases.Heir) error {
	if p := r.Person(h.Deceased); p == nil || !r.Matter.Deceased(p.Role) {
		return casefile.Invalid("/deceased", "see parties in the plan", "this is not a party who has died")
	}
	relative := r.Person(h.Relative)
	if relative == nil || r.Matter.Deceased(relative.Role) {
		return casefile.Invalid("/relative", "see parties in the plan", "this is not a living party")
	}
	if _, err := s.witnesses(ctx, r, h.Officers); err != nil {
		return err
	}
	for i := range r.Bases {
		b := &r.Bases[i]
		if b.Party != h.Deceased || !slices.ContainsFunc(r.NeedsOn(b), r.ForHeir) || isUnwanted(r, b) {
			continue
		}
		id, err := ledger.ParseID(b.ID)
		if err != nil {
			return err
		}
		application, err := s.cfg.Consents.CheckDeceased(ctx, r.System, id, exchange.DeceasedForm{
			Covered: r.Covered(b), Kinship: h.Kinship, Interest: h.Interest, Evidence: h.Evidence, Officers: h.Officers,
			Relative: exchange.Deputy{Subject: relative.Subject, Evidence: h.KinshipEvidence}})
		if err != nil {
			return aboutPerson("/relative", err)
		}
		b.Consent = &application
		b.Authority = b.ID
	}
	return nil
}
