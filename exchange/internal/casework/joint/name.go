package joint

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// nameToSend returns the lead's result as the other departments get it.
func (j *Coordinator) nameToSend(r *casefile.Record, party string) casefile.NameResult {
	name := r.NameOf(party)
	switch own := r.NameCheck(party).Result; {
	case name.State.Cleared() && own.Vouched(): // as confirmed, it would turn their comparisons off
		return own
	case name.State == cases.NameUnchecked && !j.member.Ledger.Enabled(ledger.Feature06):
		return casefile.NameResult{State: cases.NamePending} // a node of 0.5.0 takes an unchecked name for cleared
	}
	return name
}

// namesFor returns the lead's results for the parties that another department knows.
func (j *Coordinator) namesFor(r *casefile.Record, dept exchange.Dept) map[string]casefile.NameResult {
	names := map[string]casefile.NameResult{}
	for _, p := range r.People {
		if r.Involves(dept, &p) {
			names[p.Party] = j.nameToSend(r, p.Party)
		}
	}
	return names
}

// markNamesSent notes the lead's current results, and reports whether one has changed.
func (j *Coordinator) markNamesSent(r *casefile.Record) (changed bool) {
	for i := range r.Names {
		c := &r.Names[i]
		name := j.nameToSend(r, c.Party)
		changed = changed || name.State != c.Lead.State || name.Reason != c.Lead.Reason
		c.Lead = name
	}
	return changed
}

// ForwardNames sends changed results to the departments that still have work in a joint case.
func (j *Coordinator) ForwardNames(r *casefile.Record) {
	if !r.Leads() || len(r.Peers) == 0 || !j.markNamesSent(r) {
		return
	}
	for _, p := range r.Peers {
		atWork := slices.ContainsFunc(r.StepsOf(p.Dept), func(st *casefile.Step) bool { return !st.State.Ended() })
		if names := j.namesFor(r, p.Dept); atWork && len(names) > 0 {
			r.Send(p.Dept, casefile.Message{Names: names})
		}
	}
}

// receiveNames applies the lead's results.
func (j *Coordinator) receiveNames(ctx context.Context, r *casefile.Record,
	names map[string]casefile.NameResult) error {
	if err := j.local.PlanNameChecks(ctx, r); err != nil {
		return err
	}
	for party, name := range names {
		c := r.NameCheck(party)
		before := r.NameOf(party).State
		c.Lead = name
		counts, err := j.countsHere(ctx, r, name)
		if err == nil && counts && c.Result.State != cases.NameConfirmed {
			err = j.local.ConfirmName(ctx, r, party, name)
		}
		if err != nil {
			return err
		}
		if r.NameOf(party).State != before && r.System != "" {
			r.Emit(exchange.EventCaseChanged)
		}
	}
	return nil
}

// countsHere reports whether a result of the lead is the party's own proof, or a confirmation by two people on the
// lead's roster.
func (j *Coordinator) countsHere(ctx context.Context, r *casefile.Record, name casefile.NameResult) (bool, error) {
	if name.State != cases.NameConfirmed && !name.Vouched() || len(name.Officers) != 2 {
		return name.Proven(), nil
	}
	pair := authority.Collection{Officer: name.Officers[0].Operator, Second: name.Officers[1].Operator}
	return j.witnessedByLead(ctx, r.Matter.Lead, pair, name.Officers)
}

// ReportVerdicts notifies the lead, once, of each name that differs at this department, and of each that matches
// here while the lead has not cleared it.
func (j *Coordinator) ReportVerdicts(r *casefile.Record) {
	if r.Leads() {
		return
	}
	for i := range r.Names {
		c := &r.Names[i]
		holders := map[string]exchange.Dept{c.Party: c.Result.Holder}
		sent := func(m casefile.Message) bool { return m.Matches[c.Party] != "" }
		switch {
		case c.Result.State == cases.NameDiffers && !c.Reported:
			c.Reported = true
			r.Send(r.Matter.Lead, casefile.Message{Mismatches: holders})
		case c.Result.State != cases.NameMatched || c.Lead.State != cases.NameUnchecked || c.Lead.Vouched():
		case slices.ContainsFunc(r.Outbox, sent) || slices.ContainsFunc(r.Delivered, sent):
		case j.member.Ledger.Enabled(ledger.Feature06):
			r.Send(r.Matter.Lead, casefile.Message{Matches: holders})
		}
	}
}

// receiveVerdicts makes another department's verdicts the lead's own. Only its officers can overrule a mismatch.
func (j *Coordinator) receiveVerdicts(ctx context.Context, r *casefile.Record, from exchange.Dept,
	state cases.NameState, holders map[string]exchange.Dept) error {
	if err := j.local.PlanNameChecks(ctx, r); err != nil {
		return err
	}
	for party, holder := range holders {
		asked := func(n casefile.Need) bool {
			return n.Party == party && n.Holder == holder && r.Obtainer(n.ID) == from
		}
		if !slices.ContainsFunc(r.Needs, asked) {
			return casefile.Invalid("", "", "the sender requests nothing about this party from this holder")
		}
		c := r.NameCheck(party)
		if !c.Result.Decided() || state == cases.NameDiffers && c.Result.State != cases.NameConfirmed {
			c.Result = casefile.NameResult{State: state, Holder: holder}
			c.DecidedBy = ""
			r.Ready = false
			r.Emit(exchange.EventCaseChanged)
		}
	}
	return nil
}
