package holdings

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/ledger"
)

// Cases lists the person's cases at their leads.
func (s *Service) Cases(ctx context.Context, who citizen.Login) (citizen.CaseList, error) {
	list := []citizen.Case{}
	silent, err := collect(ctx, s.cfg.Network, who, opCases, func(lead exchange.Dept, c casework.PartyCase) {
		if exchange.ValidID(c.ID) {
			list = append(list, caseOf(lead, c))
		}
	})
	slices.SortStableFunc(list, func(a, b citizen.Case) int { return b.Created.Compare(a.Created) })
	return citizen.CaseList{Cases: list, Silent: silent}, err
}

// Case requests the person's list from the lead that the id names, so the lead does not learn which case is meant.
func (s *Service) Case(ctx context.Context, who citizen.Login, id string) (citizen.Case, error) {
	name, local, _ := strings.Cut(id, caseSeparator)
	member, err := s.cfg.Member.Fact(ctx, ledger.FactMember, name)
	if err != nil || !member.In(s.cfg.Member.Clock()) {
		return citizen.Case{}, cmp.Or(err, notFound("case"))
	}
	lead := exchange.Dept(name)
	list, err := call[[]casework.PartyCase](ctx, s.cfg.Network, lead, who, opCases, "")
	i := slices.IndexFunc(list, func(c casework.PartyCase) bool { return c.ID == local })
	if err != nil || i < 0 {
		return citizen.Case{}, cmp.Or(err, notFound("case"))
	}
	return caseOf(lead, list[i]), nil
}

// caseSeparator joins the lead and its id of a case. No department's name contains it.
const caseSeparator = "_"

func caseOf(lead exchange.Dept, c casework.PartyCase) citizen.Case {
	out := citizen.Case{ID: string(lead) + caseSeparator + c.ID, Lead: lead, Matter: c.Matter,
		MatterName: c.MatterTitle, Number: c.Case, Created: c.Created, Closed: c.State == cases.Closed, Ready: c.Ready,
		Bring: []citizen.Material{}, Steps: []citizen.Step{}, Decision: c.Decision,
		NameCheck: citizen.NameCheck(c.Name)}
	for _, b := range c.Bring {
		out.Bring = append(out.Bring, citizen.Material{ID: b.Need, Title: glossary.Names(c.NeedTitles).Of(b.Need),
			Required: b.Required, Department: b.Department})
	}
	for _, st := range c.Steps {
		out.Steps = append(out.Steps, citizen.Step{ID: st.ID, Title: glossary.Names(c.StepTitles).Of(st.ID),
			Department: st.Department, State: string(st.State), Result: st.Result, Reason: st.Reason,
			Changed: st.Changed, Due: st.Due, Overdue: st.Overdue, WithdrawalPending: st.WithdrawalPending})
	}
	return out
}
