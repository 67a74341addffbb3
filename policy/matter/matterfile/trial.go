package matterfile

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/matter"
)

// denial returns the reasons with which the item's holder would deny the need, or none. It runs the real evaluator
// for each of the roles and every grant, and keeps the outcome with the fewest reasons.
func (r *review) denial(n matter.Need, item exchange.CatalogueItem, roles []policy.Term) []exchange.Reason {
	f := r.idealRequest(n, item)
	grants := grantsFor(n.Item, r.facts.Grants[Pair{Holder: f.Holder, Requester: f.Requester}])
	var fewest []exchange.Reason
	for _, role := range roles {
		for _, f.Grant = range grants {
			f.Role = exchange.Role(role.Code)
			reasons := policy.Decide(f).Reasons
			if len(reasons) == 0 {
				return nil
			}
			if fewest == nil || len(reasons) < len(fewest) {
				fewest = reasons
			}
		}
	}
	return fewest
}

// grantsFor returns those of a pair's grants that name the item. If there are none, any grant gives the reason.
func grantsFor(item exchange.Item, all []policy.Grant) (naming []policy.Grant) {
	for _, g := range all {
		if slices.ContainsFunc(g.Items, func(i policy.GrantItem) bool { return i.Item == item }) {
			naming = append(naming, g)
		}
	}
	switch {
	case len(naming) > 0:
		return naming
	case len(all) > 0:
		return all
	}
	return []policy.Grant{{}}
}

// idealRequest is the need's request about an adult, with everything in order that a case or a person supplies.
func (r *review) idealRequest(n matter.Need, item exchange.CatalogueItem) policy.Facts {
	requester, purpose := r.file.Obtainer(n)
	params := n.ParamsAt(r.facts.At)
	unused := policy.Count{Known: true}
	a := policy.Authority{Present: true, State: policy.StateActive, Basis: n.Basis, Provider: item.Holder,
		Grantee: requester, Given: policy.Adult, Confirmed: true, OwnKey: true, SubjectMatches: true, CaseMatches: true,
		Matter: r.file.Matter, Purposes: []exchange.Purpose{purpose}, NotAfter: r.facts.At.AddDate(0, 0, 1),
		MaxReads: 1, ReadsLeft: 1, Params: map[exchange.Item]exchange.Params{n.Item: params}}
	for _, v := range n.Views {
		a.Views = append(a.Views, exchange.ItemView{Item: n.Item, View: v})
	}
	for _, s := range n.Statute {
		a.Statutes = append(a.Statutes, s.Citation())
	}
	var rules []policy.Rule
	for _, rule := range r.facts.Rules[item.Holder] {
		if rule.Item == n.Item {
			rule.Assurance = nil // the person chooses how to consent
			rules = append(rules, rule)
		}
	}
	return policy.Facts{At: r.facts.At, Holder: item.Holder, Requester: requester, HolderActive: true,
		RequesterActive: true, Item: n.Item, Views: n.Views, Purpose: purpose, Matter: r.file.Matter, Rostered: true,
		Age: policy.Adult, Signing: policy.Signed, OfficerReads: unused, CaseReads: unused, UnitReads: unused,
		Probes: unused, CaseOpen: true, ItemKnown: true, Windowed: true, MaterialsCurrent: true,
		Baseline: &r.facts.Baseline, Rules: rules, Restrictions: atAnyHour(r.facts.Restrictions[requester]),
		Params: params, Authority: a}
}

// atAnyHour drops office hours, so that a review does not depend on the time of day.
func atAnyHour(r *policy.Restrictions) *policy.Restrictions {
	relaxed := policy.Restrictions{ID: r.ID, Dept: r.Dept, Limit: slices.Clone(r.Limit)}
	for i := range relaxed.Limit {
		relaxed.Limit[i].Hours = nil
	}
	return &relaxed
}
