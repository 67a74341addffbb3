package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// nameToSend returns the lead's result as the other departments get it.
func (j *Joint) nameToSend(r *record, party string) nameResult {
	name := r.nameOf(party)
	switch own := r.nameCheck(party).Result; {
	case name.State.Cleared() && own.vouched(): // as confirmed, it would turn their comparisons off
		return own
	case name.State == cases.NameUnchecked && !j.party.Ledger.Enabled(ledger.Feature06):
		return nameResult{State: cases.NamePending} // a node of 0.5.0 takes an unchecked name for cleared
	}
	return name
}

// namesFor returns the lead's results for the parties that another department knows.
func (j *Joint) namesFor(r *record, dept exchange.Dept) map[string]nameResult {
	names := map[string]nameResult{}
	for _, p := range r.People {
		if r.involves(dept, &p) {
			names[p.Party] = j.nameToSend(r, p.Party)
		}
	}
	return names
}

// markNamesSent notes the lead's current results, and reports whether one has changed.
func (j *Joint) markNamesSent(r *record) (changed bool) {
	for i := range r.Names {
		c := &r.Names[i]
		name := j.nameToSend(r, c.Party)
		changed = changed || name.State != c.Lead.State || name.Reason != c.Lead.Reason
		c.Lead = name
	}
	return changed
}

// forwardNames sends changed results to the departments that still have work in a joint case.
func (j *Joint) forwardNames(r *record) {
	if !r.leads() || len(r.Peers) == 0 || !j.markNamesSent(r) {
		return
	}
	for _, p := range r.Peers {
		atWork := slices.ContainsFunc(r.stepsOf(p.Dept), func(st *step) bool { return !st.State.Ended() })
		if names := j.namesFor(r, p.Dept); atWork && len(names) > 0 {
			r.send(p.Dept, message{Names: names})
		}
	}
}

// receiveNames applies the lead's results.
func (j *Joint) receiveNames(ctx context.Context, r *record, names map[string]nameResult) error {
	if err := j.local.PlanNameChecks(ctx, r); err != nil {
		return err
	}
	for party, name := range names {
		c := r.nameCheck(party)
		before := r.nameOf(party).State
		c.Lead = name
		counts, err := j.countsHere(ctx, r, name)
		if err == nil && counts && c.Result.State != cases.NameConfirmed {
			err = j.local.ConfirmName(ctx, r, party, name)
		}
		if err != nil {
			return err
		}
		if r.nameOf(party).State != before && r.System != "" {
			r.emit(exchange.EventCaseChanged)
		}
	}
	return nil
}

// countsHere reports whether a result of the lead is the party's own proof, or a confirmation by two people on the
// lead's roster.
func (j *Joint) countsHere(ctx context.Context, r *record, name nameResult) (bool, error) {
	if name.State != cases.NameConfirmed && !name.vouched() || len(name.Officers) != 2 {
		return name.proven(), nil
	}
	pair := authority.Collection{Officer: name.Officers[0].Operator, Second: name.Officers[1].Operator}
	return j.witnessedByLead(ctx, r.Matter.Lead, pair, name.Officers)
}

// reportVerdicts tells the lead, once, about each name that differs at this department, and about each that matches
// here while the lead has not cleared it.
func (j *Joint) reportVerdicts(r *record) {
	if r.leads() {
		return
	}
	for i := range r.Names {
		c := &r.Names[i]
		holders := map[string]exchange.Dept{c.Party: c.Result.Holder}
		sent := func(m message) bool { return m.Matches[c.Party] != "" }
		switch {
		case c.Result.State == cases.NameDiffers && !c.Reported:
			c.Reported = true
			r.send(r.Matter.Lead, message{Mismatches: holders})
		case c.Result.State != cases.NameMatched || c.Lead.State != cases.NameUnchecked || c.Lead.vouched():
		case slices.ContainsFunc(r.Outbox, sent) || slices.ContainsFunc(r.Delivered, sent):
		case j.party.Ledger.Enabled(ledger.Feature06):
			r.send(r.Matter.Lead, message{Matches: holders})
		}
	}
}

// receiveVerdicts makes another department's verdicts the lead's own. Only its officers can overrule a mismatch.
func (j *Joint) receiveVerdicts(ctx context.Context, r *record, from exchange.Dept, state cases.NameState,
	holders map[string]exchange.Dept) error {
	if err := j.local.PlanNameChecks(ctx, r); err != nil {
		return err
	}
	for party, holder := range holders {
		asked := func(n need) bool { return n.Party == party && n.Holder == holder && r.obtainer(n.ID) == from }
		if !slices.ContainsFunc(r.Needs, asked) {
			return invalid("", "", "the sender requests nothing about this party from this holder")
		}
		c := r.nameCheck(party)
		if !c.Result.decided() || state == cases.NameDiffers && c.Result.State != cases.NameConfirmed {
			c.Result = nameResult{State: state, Holder: holder}
			c.DecidedBy = ""
			r.Ready = false
			r.emit(exchange.EventCaseChanged)
		}
	}
	return nil
}
