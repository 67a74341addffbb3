package definition

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/matter/matterfile"
)

// Uses lists what is in force and depends on other facts, each with its present faults: what concerns this department,
// or with all, what every department has. Operators' roles are known only of this one.
func (r *Registry) Uses(ctx context.Context, all bool) ([]impact.Use, error) {
	s, err := r.survey(ctx)
	if err != nil {
		return nil, err
	}
	endpoints, err := r.endpointUses(ctx, s, all)
	if err != nil {
		return nil, err
	}
	if all {
		return append(s.checkedUses(r.member.Self, all), endpoints...), nil
	}
	// Today shows these, so they are kept. Only their periods depend on the time. Endpoints change with every reload.
	r.last.mu.Lock()
	defer r.last.mu.Unlock()
	minute := s.facts.At.Truncate(time.Minute)
	if own := &r.last.own; own.uses == nil || own.stamp != s.stamp || !own.minute.Equal(minute) {
		*own = ownUses{s.stamp, minute, s.checkedUses(r.member.Self, all)}
	}
	return slices.Concat(r.last.own.uses, endpoints), nil
}

func (r *Registry) endpointUses(ctx context.Context, s survey, all bool) ([]impact.Use, error) {
	if r.Endpoints == nil {
		return nil, nil
	}
	uses, err := r.Endpoints(ctx, all)
	if len(uses) == 0 {
		return nil, err
	}
	addFaults(uses, s.facts, impact.Roster(r.member.Self, s.facts.StaffedRoles()))
	for i := range uses {
		u := &uses[i]
		grants := s.facts.Grants[matterfile.Pair{Holder: u.Holder, Requester: u.Requester}]
		u.Faults = append(u.Faults, u.GrantFaults(grants, s.facts.At)...)
		if u.Requester == r.member.Self {
			u.Faults = append(u.Faults, u.UnitFaults(s.unitRoles[u.Call.Unit])...)
		}
	}
	return uses, err
}

// ownUses are the uses that concerned this department in one minute.
type ownUses struct {
	stamp  stamp
	minute time.Time
	uses   []impact.Use
}

func (s survey) checkedUses(self exchange.Dept, all bool) []impact.Use {
	roles := s.facts.StaffedRoles()
	uses := s.uses(func(depts ...exchange.Dept) bool { return all || slices.Contains(depts, self) })
	for _, role := range roles {
		uses = append(uses, impact.Use{Kind: impact.Role, Owner: self, ID: string(role), Roles: []exchange.Role{role}})
	}
	addFaults(uses, s.facts, impact.Roster(self, roles))
	return uses
}

// uses returns the uses whose departments are wanted, without their faults.
func (s survey) uses(wanted func(...exchange.Dept) bool) (uses []impact.Use) {
	for _, dept := range s.facts.Members {
		if !wanted(dept) {
			continue
		}
		for _, rule := range s.facts.Rules[dept] {
			if s.facts.At.Before(rule.NotAfter) {
				uses = append(uses, impact.OfRule(rule))
			}
		}
		uses = append(uses, impact.OfRestrictions(s.facts.Restrictions[dept])...)
		uses = append(uses, impact.OfWithheld(s.facts.Restrictions[dept], s.facts.Catalogue, s.grantedTo(dept))...)
	}
	now := s.facts.At.Unix()
	for _, g := range s.grants {
		_, member := s.facts.Rules[g.Requester]
		if member && wanted(g.Provider, g.Requester) && g.NotBefore <= now && now < g.NotAfter {
			// The grant of a moved item needs no repair. It stays for the sake of what was delivered under it.
			uses = append(uses, slices.DeleteFunc(
				impact.OfGrant(ledger.ID(g.ID).String(), g.Provider, g.Requester, g.Items),
				func(u impact.Use) bool { return s.facts.Holder(u.Holder, u.Item) != u.Holder })...)
		}
	}
	for _, d := range s.facts.Published {
		for _, u := range impact.OfMatter(d) {
			if wanted(u.Owner, u.Holder, u.Requester) {
				uses = append(uses, u)
			}
		}
	}
	return uses
}

// grantedTo returns a function that reports whether a department has a grant for an item.
func (s survey) grantedTo(dept exchange.Dept) func(*exchange.CatalogueItem) bool {
	return func(item *exchange.CatalogueItem) bool {
		same := func(i policy.GrantItem) bool { return i.Item == item.Item }
		return slices.ContainsFunc(s.facts.Grants[matterfile.Pair{Holder: item.Holder, Requester: dept}],
			func(g policy.Grant) bool { return slices.ContainsFunc(g.Items, same) })
	}
}

func addFaults(uses []impact.Use, facts matterfile.Facts, roster impact.Check) {
	baseline := impact.Baseline(facts.Baseline)
	type offer struct {
		holder exchange.Dept
		item   exchange.Item
	}
	byItem := map[offer][]policy.Rule{}
	for holder, rules := range facts.Rules {
		for _, r := range rules {
			byItem[offer{holder, r.Item}] = append(byItem[offer{holder, r.Item}], r)
		}
	}
	atHolder := map[exchange.Dept][]impact.Check{}
	for i := range uses {
		u := &uses[i]
		if atHolder[u.Holder] == nil {
			atHolder[u.Holder] = []impact.Check{impact.Catalogue(u.Holder, facts.Catalogue),
				impact.Rules(u.Holder, facts.Rules[u.Holder], facts.At)}
		}
		if u.Requester != "" {
			rules := byItem[offer{u.Holder, u.Item}]
			u.Accepted = u.AcceptedRoles(rules, facts.At)
			u.Match = len(rules) > 0 && rules[0].IsMatch()
		}
		checks := append([]impact.Check{baseline, roster}, atHolder[u.Holder]...)
		if own := facts.Restrictions[u.Requester]; own != nil {
			checks = append(checks, impact.Restrictions(*own))
		}
		for _, check := range checks {
			u.Faults = append(u.Faults, check(*u)...)
		}
	}
}
