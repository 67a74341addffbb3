package casework

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// withheld is the status, in a View, of a need whose response the clerk may not read.
const withheld cases.Status = "withheld"

// viewing returns the audited read of an officer who works through a calling system.
func viewing(action, system string, by exchange.Operator) exchange.Viewing {
	return exchange.Viewing{Action: action, Entries: 1, Sight: exchange.BySystem, By: system,
		For: map[string]string{exchange.LookedBy: string(by)}}
}

// onDuty reports whether this department is still to request a need on a statutory duty.
func (r *record) onDuty(n *need) bool {
	return n.requested() && r.spec(n.ID).Basis == policy.StatutoryDuty && r.obtainer(n.ID) == r.Self
}

// dropCounterDuties has people bring what a counter may not request.
func (r *record) dropCounterDuties(by cases.Caller) {
	for i := range r.Needs {
		if n := &r.Needs[i]; IsCounter(by.System) && !by.Duties && r.onDuty(n) {
			n.set(cases.MustBring, dutySwitchedOff)
		}
	}
}

// checkCounterDuties refuses a counter's call that starts a request on a statutory duty, unless the department permits
// that and the case has a witness.
func (s *Service) checkCounterDuties(r *record, by cases.Caller, started func(*need) bool) error {
	if !IsCounter(by.System) || find(r.Needs, func(n *need) bool { return r.onDuty(n) && started(n) }) == nil {
		return nil
	}
	_, witnessed, err := s.index.Get(witnessKey(r.ID))
	if err == nil && (!witnessed || !by.Duties) {
		return dutyRefused()
	}
	return err
}

func dutyRefused() error {
	return invalid("/duties", "take paper, or plan a new case",
		"statutory duties are switched off at the counter, or this case has no witness")
}

// mayRead reports whether the clerk's own role could have requested a need: a rule of the holder must permit it, and no
// restriction of this department forbid it.
func (d Desk) mayRead(ctx context.Context, r *record, n *need) (ok bool, err error) {
	err = d.party.Ledger.Read(ctx, func(v *ledger.View) error {
		words, err := d.party.Reader.Words(v)
		if err != nil {
			return err
		}
		// A bundle that does not open permits nothing.
		rules, _ := d.party.Reader.RulesOf(v, n.Holder, r.spec(n.ID).Item, words)
		own, _ := d.party.Reader.Bundle(v, v.Fact(ledger.FactRestrictions, string(r.Self)), words)
		excludes := func(l policy.Restriction) bool {
			return (l.Item == "" || l.Item == r.spec(n.ID).Item) && (l.Unit == "" || l.Unit == d.Clerk.Unit) &&
				len(l.Roles) > 0 && !slices.Contains(l.Roles, d.Clerk.Role)
		}
		ok = own.Restrictions != nil && !slices.ContainsFunc(own.Restrictions.Limit, excludes) &&
			slices.ContainsFunc(rules, func(rule policy.Rule) bool { return d.opens(rule, r, n) })
		return nil
	})
	return ok, err
}

// opens reports whether one rule gives the clerk's role everything that a need requests.
func (d Desk) opens(rule policy.Rule, r *record, n *need) bool {
	q := r.content(n)
	now := d.party.Clock()
	to := find(rule.To, func(to *policy.Recipient) bool { return to.Dept == r.Self })
	if rule.Item != q.Item || to == nil || now.Before(rule.NotBefore) || !now.Before(rule.NotAfter) {
		return false
	}
	for _, v := range q.Views {
		if !slices.ContainsFunc(rule.Fields[v.Field], func(p exchange.View) bool { return p.Covers(v) }) {
			return false
		}
	}
	for name, value := range q.Params {
		if !rule.PermitsParam(name, value, time.Unix(r.Created, 0)) {
			return false
		}
	}
	return slices.Contains(to.Roles, d.Clerk.Role) && slices.Contains(to.Matters, q.Matter) &&
		slices.Contains(rule.Purposes, q.Purpose) && slices.Contains(rule.Basis, r.spec(n.ID).Basis)
}

// withhold removes from got the responses that the clerk may not read, and returns their needs. Their statuses must be
// hidden too, also in a closed case: "no record" is the whole material.
func (d Desk) withhold(ctx context.Context, r *record, got *answers) (hidden []cases.Ref, err error) {
	for i := range r.Needs {
		n := &r.Needs[i]
		if !n.answered() {
			continue
		}
		ok, err := d.mayRead(ctx, r, n)
		if err != nil {
			return nil, err
		}
		if !ok {
			hidden = append(hidden, n.ref())
			delete(got.byNeed, n.ref())
		}
	}
	return hidden, nil
}

// permittedFields leaves out the fields that were prefilled from a response that the clerk may not read. An amended
// value reveals that response, even after it has become invalid.
func (d Desk) permittedFields(ctx context.Context, r *record, form []cases.FormField) ([]cases.FormField, error) {
	var list []cases.FormField
	for _, f := range form {
		n := r.need(cases.Ref{Party: f.Party, Need: r.field(f.Party, f.Field).Need})
		if n != nil && n.Exchange != "" && n.Status != cases.Denied {
			ok, err := d.mayRead(ctx, r, n)
			if err != nil {
				return nil, err
			}
			if !ok || r.heldBack(n) {
				continue
			}
		}
		list = append(list, f)
	}
	return list, nil
}

// recordView records the opening of a submitted case, under each party whose material is shown.
func (d Desk) recordView(ctx context.Context, r *record, shown []cases.Need) error {
	var subjects []string
	for _, n := range shown {
		if n.Answer != nil {
			subjects = union(subjects, r.person(n.Party).Subject.Key())
		}
	}
	read := viewing("show", d.Caller.System, d.Clerk.Operator)
	read.For["case"] = string(r.Number)
	if len(subjects) == 0 {
		return d.cfg.Audit(ctx, read, "")
	}
	return concurrently(subjects, func(subject string) error { return d.cfg.Audit(ctx, read, subject) })
}

// AdmitDownload checks that the clerk may download the files of a response, and records that they do.
func (d Desk) AdmitDownload(ctx context.Context, response string) error {
	if _, err := d.cfg.Exchanges.Answered(ctx, d.Caller.System, response); err != nil {
		return err
	}
	id, _, err := d.lookUp([]byte(refPrefix + response))
	if err != nil {
		return err
	}
	r, err := d.owned(d.Caller, id)
	if err != nil {
		return err
	}
	got, err := d.read(ctx, r)
	if err == nil {
		_, err = d.withhold(ctx, r, got)
	}
	if err != nil {
		return err
	}
	n := find(r.Needs, func(n *need) bool { return n.Exchange == response && got.of(n) != nil })
	if n == nil {
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
			Msg: "the material is no longer valid, waits for a name check, or is not shared with the clerk's role"}
	}
	v := viewing("export", d.Caller.System, d.Clerk.Operator)
	v.For["case"] = string(r.Number)
	v.For["item"] = string(r.spec(n.ID).Item)
	return d.cfg.Audit(ctx, v, r.person(n.Party).Subject.Key())
}
