package policy

import (
	"slices"

	"xinqiao/exchange"
)

func (f *Facts) checkForm(r *findings) {
	r.unless(f.WellFormed(), exchange.DenyBadMessage, "")
	r.unless(f.dated(), exchange.DenyUndetermined, "time")
}

func (f *Facts) checkParties(r *findings) {
	r.unless(f.HolderActive, exchange.DenyMember, "holder")
	r.unless(f.RequesterActive, exchange.DenyMember, "requester")
	r.unless(f.ItemKnown, exchange.DenyUnknownItem, "")
	r.unless(f.MaterialsCurrent, exchange.DenyMaterial, "")
	r.unless(f.CaseOpen, exchange.DenyCase, "")
	r.unless(f.Rostered, exchange.DenyRoster, "")
	if f.Own.Present {
		f.checkOwnRequest(r)
	} else {
		r.unless(f.Role != "", exchange.DenyOperator, "")
	}
	needsNoApproval := (f.Age == Adult || f.Own.Present) && !f.Supervised
	// One who is named and may not approve is false in the record, whomever it is about.
	r.unless(f.Supervisor == Supervisor || needsNoApproval, exchange.DenySupervisor, string(f.Supervisor))
	r.unless(f.Signing == Asserted || f.Signing == Signed, exchange.DenyUnsigned, "signature")
}

func (f *Facts) checkBaseline(r *findings) {
	b := f.Baseline
	if b == nil {
		r.add(exchange.DenyUndetermined, "baseline")
		return
	}
	r.unless(lists(b.Purposes, string(f.Purpose)), exchange.DenyBaseline, "purpose")
	r.unless(lists(b.Matters, string(f.Matter)), exchange.DenyBaseline, "matter")
	r.unless(f.Role == "" || lists(b.Roles, string(f.Role)), exchange.DenyBaseline, "role")
	r.unless(f.Supervisor == "" || lists(b.Roles, string(f.Supervisor)), exchange.DenyBaseline, "supervisor")
	r.unless(!f.Authority.Present || slices.Contains(b.Bases, f.Authority.Basis), exchange.DenyBaseline, "basis")
	for i := range b.Forbid {
		p := &b.Forbid[i]
		for _, v := range f.Views {
			if p.covers(f.Requester, f.Item, f.Purpose, v) {
				r.addUnder(exchange.DenyBaseline, p.Article, p.ID+": "+detail(v))
			}
		}
	}
}

// checkRules finds the holder's rule for the request. Several rules may open
// one item to one department; any of them suffices. When none does, the reasons
// are those of the one that comes closest: fewest codes, then lowest id. It
// returns that rule, or nil when no rule opens the item to the requester.
func (f *Facts) checkRules(r *findings) *Rule {
	var best *Rule
	var least findings
	for i := range f.Rules {
		rule := &f.Rules[i]
		if rule.Item != f.Item || rule.Provider != f.Holder { // most rules are of other items
			continue
		}
		to, ok := rule.recipient(f.Requester)
		if !ok || !f.Own.Present && !rule.ConcernsStaff() {
			continue
		}
		failed := findings{articles: r.articles}
		f.checkRule(rule, to, &failed)
		if n, m := len(Codes(failed.list)), len(Codes(least.list)); best == nil || n < m || n == m && rule.ID < best.ID {
			best, least = rule, failed
		}
	}
	r.unless(best != nil, exchange.DenyNoRule, "")
	for _, reason := range least.list {
		r.addUnder(reason.Code, reason.Article, reason.Detail)
	}
	return best
}

func (f *Facts) checkRule(rule *Rule, to Recipient, r *findings) {
	a := &f.Authority
	r.unless(inForce(f.At, rule.NotBefore, rule.NotAfter), exchange.DenyRuleExpired, rule.ID)
	r.unless(slices.Contains(rule.Purposes, f.Purpose), exchange.DenyPurpose, string(f.Purpose))
	r.unless(slices.Contains(to.Matters, f.Matter), exchange.DenyMatter, string(f.Matter))
	if f.Own.Present {
		f.checkOwnRule(rule, r)
	} else {
		r.unless(slices.Contains(to.Roles, f.Role), exchange.DenyOperator, string(f.Role))
		r.unless(!to.Signed || f.Signing == Signed, exchange.DenyUnsigned, "")
	}
	for _, v := range f.Views {
		r.unlessShown(covers(rule.Fields[v.Field], v), v, exchange.DenyField)
	}
	for _, name := range f.Params.Names() {
		r.unless(rule.PermitsParam(name, f.Params[name], f.At), exchange.DenyParam, name)
	}
	r.unless(!f.Watch || rule.Watch, exchange.DenyField, "watch")
	r.unless(!a.Present || slices.Contains(rule.Basis, a.Basis), exchange.DenyBasis, string(a.Basis))
	cited := slices.ContainsFunc(a.Statutes, func(s string) bool { return slices.Contains(rule.Statute, s) })
	r.unless(!a.Present || a.Basis != exchange.BasisStatutoryDuty || cited, exchange.DenyBasis, "statute")
	if a.Present && a.Basis == exchange.BasisConsent {
		// What a child has signed does not become a consent by a birthday, and a
		// guardian's ends with it.
		guarded := rule.GuardianConsents(a.Given)
		r.unless(a.Guardian || !guarded, exchange.DenyGuardian, "")
		r.unless(!a.Guardian || a.Ward || guarded && f.Age == a.Given, exchange.DenyAuthExpired, "guardian")
		r.unless(within(rule.Assurance, a.Assurance), exchange.DenyAssurance, string(a.Assurance))
		r.unless(a.Confirmed || a.OwnKey || !rule.Confirm, exchange.DenyUnconfirmed, "")
	}
	if n := rule.Limits.PerCase; n > 0 {
		r.unless(!a.Present || a.MaxReads >= 1 && a.MaxReads <= int(n), exchange.DenyAuthScope, "max_reads")
		r.unless(f.CaseReads.Known, exchange.DenyUndetermined, "case_reads")
		r.unless(f.CaseReads.N < n, exchange.DenyExhausted, "per_case")
	}
	if n := rule.Limits.PerOfficerDay; n > 0 {
		r.unless(f.OfficerReads.Known, exchange.DenyUndetermined, "officer_reads")
		r.unless(f.OfficerReads.N < n, exchange.DenyExhausted, "per_officer_day")
	}
	if f.Named || slices.ContainsFunc(f.Views, Probes) {
		r.unless(f.Probes.Known, exchange.DenyUndetermined, "probes")
		r.unless(f.Baseline == nil || f.Probes.N <= rule.Limits.MostProbes(f.Baseline.Law), exchange.DenyProbes, "")
	}
	f.checkBatch(rule, r)
}

func (f *Facts) checkRestrictions(r *findings) {
	own := f.Restrictions
	if own == nil || own.Dept != f.Requester {
		r.add(exchange.DenyUndetermined, "restrictions")
		return
	}
	if f.Own.Present {
		return
	}
	for _, l := range own.Limit {
		if l.Item != "" && l.Item != f.Item || l.Unit != "" && l.Unit != f.Unit {
			continue
		}
		r.unless(f.Unit == "" || within(l.Units, f.Unit), exchange.DenyRequester, l.ID, ": unit")
		if l.PerDay > 0 {
			r.unless(f.UnitReads.Known, exchange.DenyUndetermined, "unit_reads")
			r.unless(f.UnitReads.N < l.PerDay, exchange.DenyExhausted, "per_day")
		}
		r.unless(within(l.Roles, f.Role), exchange.DenyRequester, l.ID, ": role")
		r.unless(within(l.Purposes, f.Purpose), exchange.DenyRequester, l.ID, ": purpose")
		r.unless(l.Hours == nil || !f.dated() || l.Hours.Includes(f.At), exchange.DenyRequester, l.ID, ": hours")
		r.unless(!l.Signed || f.Signing == Signed, exchange.DenyUnsigned, l.ID)
		for _, v := range f.Views {
			if slices.Contains(l.Never, v.Field) {
				r.add(exchange.DenyRequester, l.ID+": "+detail(v))
			}
		}
	}
}

func (f *Facts) checkGrant(r *findings) {
	g := &f.Grant
	if !g.Present {
		r.add(exchange.DenyNoGrant, "")
		return
	}
	r.unless(g.Active, exchange.DenyNoGrant, "withdrawn")
	r.unless(inForce(f.At, g.NotBefore, g.NotAfter), exchange.DenyNoGrant, "validity")
	named := func(i GrantItem) bool { return i.Item == f.Item }
	opens := func(i GrantItem) bool { return named(i) && slices.Contains(i.Purposes, f.Purpose) }
	if !slices.ContainsFunc(g.Items, named) {
		r.add(exchange.DenyNoGrant, string(f.Item))
		return
	}
	r.unless(slices.ContainsFunc(g.Items, opens), exchange.DenyGrantScope, string(f.Purpose))
	for _, v := range f.Views {
		covered := slices.ContainsFunc(g.Items, func(i GrantItem) bool { return opens(i) && covers(i.Views, v) })
		r.unlessShown(covered, v, exchange.DenyGrantScope)
	}
}

// GrantOpens reports whether the share grant among the facts is in force and opens
// everything that is asked for.
func (f Facts) GrantOpens() bool {
	var r findings
	f.checkGrant(&r)
	return len(r.list) == 0
}

func (f *Facts) checkAuthority(r *findings) {
	a := &f.Authority
	if !a.Present {
		r.add(exchange.DenyNoAuthority, "")
		return
	}
	switch a.State {
	case StateActive:
	case StateWithdrawn:
		r.add(exchange.DenyWithdrawn, "")
	case StateExpired:
		r.add(exchange.DenyAuthExpired, "")
	case StateExhausted:
		r.add(exchange.DenyExhausted, "")
	default:
		r.add(exchange.DenyNoAuthority, string(a.State))
	}
	r.unless(inForce(f.At, a.NotBefore, a.NotAfter), exchange.DenyAuthExpired, a.ending())
	r.unless(a.ReadsLeft > 0, exchange.DenyExhausted, "")
	r.unless(!a.Barred, exchange.DenyRelationship, "")
	r.unless(!a.NoCourt, exchange.DenyBaseline, "courts")
	r.unless(!a.Unsigned, exchange.DenyOperator, "order")
	if a.Basis == exchange.BasisEmergency {
		r.unless(a.Witnessed, exchange.DenyOperator, "emergency")
		r.unless(f.EmergencyRight, exchange.DenyEmergency, "")
	}
	// Whoever is called dead can tell nobody that they are not.
	r.unless(a.Basis != exchange.BasisDeceased || a.Confirmed, exchange.DenyUnconfirmed, "deceased")
	if a.Basis == exchange.BasisConsent {
		r.unless(a.Assurance != C1 || a.OwnKey, exchange.DenySubjectKey, "")
		r.unless(!a.AtWindow || f.Windowed, exchange.DenyAssurance, "window")
	}
	r.unless(a.Provider == f.Holder, exchange.DenyAuthScope, "provider")
	r.unless(a.Grantee == f.Requester, exchange.DenyAuthScope, "grantee")
	r.unless(a.SubjectMatches, exchange.DenyAuthScope, "subject")
	r.unless(!f.Watch || a.Periodic, exchange.DenyAuthScope, "watch")
	r.unless(a.CaseMatches, exchange.DenyAuthScope, "case")
	r.unless(a.Matter == f.Matter, exchange.DenyAuthScope, "matter")
	r.unless(slices.Contains(a.Purposes, f.Purpose), exchange.DenyAuthScope, string(f.Purpose))
	for _, v := range f.Views {
		covered := slices.ContainsFunc(a.Views, func(p exchange.ItemView) bool { return p.Item == f.Item && p.View.Covers(v) })
		r.unlessShown(covered, v, exchange.DenyAuthScope)
	}
	for _, name := range f.Params.Names() {
		r.unless(a.Params[f.Item].Covers(name, f.Params[name]), exchange.DenyAuthScope, "params.", name)
	}
}
