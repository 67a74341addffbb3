package casework

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/policy/authority"
)

// namesFor returns the lead's results for the parties that another department knows.
func (j *Joint) namesFor(r *record, dept exchange.Dept) map[string]nameResult {
	names := map[string]nameResult{}
	for _, p := range r.People {
		if r.involves(dept, &p) {
			names[p.Party] = r.nameOf(p.Party)
		}
	}
	return names
}

// markNamesSent notes the lead's current results, and reports whether one has changed.
func (r *record) markNamesSent() (changed bool) {
	for i := range r.Names {
		c := &r.Names[i]
		name := r.nameOf(c.Party)
		changed = changed || name.State != c.Lead.State
		c.Lead = name
	}
	return changed
}

// forwardNames sends changed results to the departments that still have work in a joint case.
func (j *Joint) forwardNames(r *record) {
	if !r.leads() || len(r.Peers) == 0 || !r.markNamesSent() {
		return
	}
	for _, p := range r.Peers {
		atWork := slices.ContainsFunc(r.stepsOf(p.Dept), func(st *step) bool { return !st.State.Ended() })
		if names := j.namesFor(r, p.Dept); atWork && len(names) > 0 {
			r.send(p.Dept, message{Names: names})
		}
	}
}

// receiveNames applies the lead's results. A confirmation turns this department's own comparisons off, so it counts
// only if two people on the lead's roster have made it.
func (j *Joint) receiveNames(ctx context.Context, r *record, names map[string]nameResult) error {
	if err := j.service.planNameChecks(ctx, r); err != nil {
		return err
	}
	for party, name := range names {
		c := r.nameCheck(party)
		if name.State != c.Lead.State && r.System != "" {
			r.emit(exchange.EventCaseChanged)
		}
		c.Lead = name
		if name.State != cases.NameConfirmed || c.Result.State == cases.NameConfirmed || len(name.Officers) != 2 {
			continue
		}
		pair := authority.Collection{Officer: name.Officers[0].Operator, Second: name.Officers[1].Operator}
		witnessed, err := j.witnessedByLead(ctx, r.Matter.Lead, pair, name.Officers)
		if err == nil && witnessed {
			err = j.service.confirm(ctx, r, party, name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// reportMismatches tells the lead, once, about each name that differs at this department.
func (j *Joint) reportMismatches(r *record) {
	if r.leads() {
		return
	}
	for i := range r.Names {
		if c := &r.Names[i]; c.Result.State == cases.NameDiffers && !c.Reported {
			c.Reported = true
			r.send(r.Matter.Lead, message{Mismatches: map[string]exchange.Dept{c.Party: c.Result.Holder}})
		}
	}
}

// receiveMismatches makes another department's mismatches the lead's own, which only its officers can confirm.
func (j *Joint) receiveMismatches(ctx context.Context, r *record, from exchange.Dept,
	holders map[string]exchange.Dept) error {
	if err := j.service.planNameChecks(ctx, r); err != nil {
		return err
	}
	for party, holder := range holders {
		asked := func(n need) bool { return n.Party == party && n.Holder == holder && r.obtainer(n.ID) == from }
		if !slices.ContainsFunc(r.Needs, asked) {
			return invalid("", "", "the sender requests nothing about this party from this holder")
		}
		if c := r.nameCheck(party); c.Result.State != cases.NameConfirmed {
			c.Result = nameResult{State: cases.NameDiffers, Holder: holder}
			c.DecidedBy = ""
			r.Ready = false
			r.emit(exchange.EventCaseChanged)
		}
	}
	return nil
}
