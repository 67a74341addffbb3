package matterfile

import (
	"maps"
	"regexp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/matter"
)

// childlike matches the role or title of a party who is usually a minor. A definition states no ages.
var childlike = regexp.MustCompile(`(?i)child|minor|newborn|infant|pupil|子女|孩|儿|未成年`)

// roles checks that the baseline and the lead's roster have the people whom a case needs.
func (r *review) roles() {
	if !slices.ContainsFunc(r.file.Needs, func(n matter.Need) bool { return len(n.Holders) > 0 }) {
		return
	}
	listed := func(role exchange.Role) bool {
		return slices.ContainsFunc(r.facts.Baseline.Roles, func(t policy.Term) bool { return t.Code == string(role) })
	}
	minors := Noted
	if slices.ContainsFunc(r.file.Parties,
		func(p matter.Party) bool { return childlike.MatchString(p.Role + p.Title.ZH + p.Title.EN) }) {
		minors = Gap
	}
	staffed := r.staffed
	switch {
	case !listed(policy.Supervisor) && (minors == Gap || r.facts.Staff != nil):
		r.add(minors, "baseline-supervisor", "",
			"the baseline has no role supervisor, so requests about a minor are denied: "+
				"ask the sharing authority to add it")
	case r.facts.Staff != nil && !slices.Contains(staffed, policy.Supervisor):
		r.add(minors, "roster-supervisor", "",
			"the roster has no supervisor, so requests about a minor are denied: see xinqiao roster")
	}
	for _, role := range staffed {
		if !listed(role) && role != policy.Supervisor {
			r.add(Noted, "role", "", "the baseline has no role %q, so requests by operators in it are denied: "+
				"correct the roster, or ask the sharing authority to add it", role)
		}
	}
	if r.facts.Staff != nil && len(r.facts.Staff) < 2 {
		r.add(Noted, "witnesses", "",
			"the roster has fewer than the two operators who witness a consent on paper: see xinqiao roster")
	}
}

// StaffedRoles returns the roles that any of the lead's operators has, in order.
func (f Facts) StaffedRoles() []exchange.Role {
	staffed := map[exchange.Role]bool{}
	for _, roles := range f.Staff {
		for _, role := range roles {
			staffed[role] = true
		}
	}
	return slices.Sorted(maps.Keys(staffed))
}
