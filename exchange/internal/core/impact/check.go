package impact

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
)

// Cause says why a use does not work, in whole or in part.
type Cause string

// The causes, with what a Fault's Code then is.
const (
	RetiredMatter   Cause = "retired-matter"   // the matter
	RetiredPurpose  Cause = "retired-purpose"  // the purpose
	RetiredRole     Cause = "retired-role"     // the role
	RetiredBasis    Cause = "retired-basis"    // the kind of legal basis
	RetiredMaterial Cause = "retired-material" // the material type
	Prohibited      Cause = "prohibited"       // the field
	NoItem          Cause = "no-item"
	NoField         Cause = "no-field"   // the field
	NoPurpose       Cause = "no-purpose" // the purpose that the item's conditions lack
	NoRule          Cause = "no-rule"    // the purpose
	NoRuleField     Cause = "no-rule-field"
	Restricted      Cause = "restricted" // the restriction
	NoRolls         Cause = "no-rolls"
	NoStaff         Cause = "no-staff"
	Withdrawn       Cause = "withdrawn"   // the department
	Unprotected     Cause = "unprotected" // the field that a restriction names and the item lacks
)

// A Fault is one reason why a use does not work.
type Fault struct {
	Cause Cause  `json:"cause"`
	Code  string `json:"code,omitempty"`
}

// Retired reports whether the baseline lacks a code that the use names.
func (f Fault) Retired() bool {
	return slices.Contains([]Cause{RetiredMatter, RetiredPurpose, RetiredRole, RetiredBasis, RetiredMaterial}, f.Cause)
}

// A Check returns the faults that a use has under one version of a fact.
type Check func(Use) []Fault

// Breaks returns the uses to which a check adds faults, each with only those. Uses that would be described alike are
// merged, such as the needs of a matter whose code is retired.
func Breaks(uses []Use, check Check) []Use {
	return collect(uses, func(u Use) []Fault {
		return slices.DeleteFunc(check(u), func(f Fault) bool { return slices.Contains(u.Faults, f) })
	})
}

// Broken returns what a department should repair or ask to have repaired, each with only the faults that call for it.
// A grant or a rule may well be wider than what the other layers permit, so those limits are no faults of it.
func Broken(uses []Use, dept exchange.Dept) []Use {
	return collect(uses, func(u Use) []Fault {
		if u.Owner != dept && (u.Kind != Grant || u.Holder != dept) {
			return nil
		}
		return slices.DeleteFunc(slices.Clone(u.Faults), func(f Fault) bool {
			return u.Kind != Matter && u.Kind != Endpoint &&
				slices.Contains([]Cause{Prohibited, NoRuleField, Restricted, NoRolls, NoStaff}, f.Cause)
		})
	})
}

func collect(uses []Use, faultsOf func(Use) []Fault) (list []Use) {
	type finding struct {
		kind          Kind
		owner, holder exchange.Dept
		id            string
		item          exchange.Item
		fault         Fault
	}
	seen := map[finding]bool{}
	for _, u := range uses {
		u.Faults = slices.DeleteFunc(faultsOf(u), func(f Fault) bool {
			key := finding{kind: u.Kind, owner: u.Owner, id: u.ID, fault: f}
			if u.Kind != Matter || !f.Retired() && f.Cause != Withdrawn {
				key.holder = u.Holder
				key.item = u.Item
			}
			twice := seen[key]
			seen[key] = true
			return twice
		})
		if len(u.Faults) > 0 {
			list = append(list, u)
		}
	}
	return list
}

// Withdrawal checks which grants, matters and endpoints depend on a department.
func Withdrawal(dept exchange.Dept) Check {
	return func(u Use) []Fault {
		depends := u.Owner == dept || u.Holder == dept || u.Requester == dept
		if !depends || !slices.Contains([]Kind{Grant, Matter, Endpoint}, u.Kind) {
			return nil
		}
		return []Fault{{Withdrawn, string(dept)}}
	}
}

// Baseline checks the codes of every use, and the prohibitions on its requests.
func Baseline(b policy.Baseline) Check {
	matters, purposes, roles, materials := codes(b.Matters), codes(b.Purposes), codes(b.Roles), codes(b.Materials)
	bases := map[string]bool{}
	for _, basis := range b.Bases {
		bases[string(basis)] = true
	}
	return func(u Use) []Fault {
		faults := slices.Concat(missing(RetiredMatter, u.Matters, matters),
			missing(RetiredPurpose, u.Purposes, purposes),
			missing(RetiredRole, u.Roles, roles), missing(RetiredMaterial, u.Materials, materials))
		if u.Kind == Matter || u.Kind == Endpoint { // a rule may accept bases that are not in use
			faults = append(faults, missing(RetiredBasis, u.Bases, bases)...)
		}
		for _, v := range u.Views {
			if slices.ContainsFunc(u.Purposes, func(p exchange.Purpose) bool {
				return b.Forbids(u.Requester, u.Item, p, v)
			}) {
				faults = append(faults, Fault{Prohibited, string(v.Field)})
			}
		}
		return faults
	}
}

func codes(terms []policy.Term) map[string]bool {
	set := make(map[string]bool, len(terms))
	for _, t := range terms {
		set[t.Code] = true
	}
	return set
}

func missing[T ~string](cause Cause, named []T, listed map[string]bool) (faults []Fault) {
	for _, code := range named {
		if !listed[string(code)] {
			faults = append(faults, Fault{cause, string(code)})
		}
	}
	return faults
}

// Catalogue checks the uses of a holder's items against the items in force. It ignores those of other holders.
func Catalogue(holder exchange.Dept, items []exchange.CatalogueItem) Check {
	byName := make(map[exchange.Item]*exchange.CatalogueItem, len(items))
	for i := range items {
		if items[i].Holder == holder {
			byName[items[i].Item] = &items[i]
		}
	}
	return func(u Use) (faults []Fault) {
		if u.Holder != holder || u.Item == "" {
			return nil
		}
		item := byName[u.Item]
		if u.Kind == Restriction {
			return unprotected(u.Withheld, item)
		}
		if item == nil || !catalogue.Open(*item) {
			return []Fault{{Cause: NoItem}}
		}
		for _, p := range u.Purposes {
			if item.Conditions != nil && !slices.Contains(item.Conditions.Purposes, p) {
				faults = append(faults, Fault{NoPurpose, string(p)})
			}
		}
		for _, v := range u.Views {
			if !slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Permits(v) }) {
				faults = append(faults, Fault{NoField, string(v.Field)})
			}
		}
		if u.Kind == Endpoint {
			faults = append(faults, u.itemFaults(item)...)
		}
		return faults
	}
}

// unprotected returns a fault for each withheld field that an item lacks: it may have been renamed, or misspelt.
func unprotected(withheld []exchange.Field, item *exchange.CatalogueItem) (faults []Fault) {
	if item == nil {
		return nil
	}
	for _, name := range withheld {
		if _, has := item.Field(name); !has {
			faults = append(faults, Fault{Unprotected, string(name)})
		}
	}
	return faults
}

// Rules checks the grants, needs and endpoints at a holder against all its rules.
func Rules(holder exchange.Dept, rules []policy.Rule, at time.Time) Check {
	byItem := map[exchange.Item][]policy.Rule{}
	for _, r := range rules {
		byItem[r.Item] = append(byItem[r.Item], r)
	}
	return func(u Use) (faults []Fault) {
		if u.Holder != holder || !u.requests() {
			return nil
		}
		if u.Kind == Endpoint {
			_, faults = u.endpointRules(byItem[u.Item], at)
			return faults
		}
		for _, p := range u.Purposes {
			open, _ := u.opening(byItem[u.Item], p, at)
			if len(open) == 0 {
				faults = append(faults, Fault{NoRule, string(p)})
				continue
			}
			for _, v := range u.Views {
				if !slices.ContainsFunc(open, func(r policy.Rule) bool { return permits(r, v) }) {
					faults = append(faults, Fault{NoRuleField, string(v.Field)})
				}
			}
		}
		return faults
	}
}

// AcceptedRoles returns the value of Use.Accepted under the holder's rules.
func (u Use) AcceptedRoles(rules []policy.Rule, at time.Time) (roles []exchange.Role) {
	if u.Kind == Endpoint {
		rules, _ = u.endpointRules(rules, at)
	}
	for _, p := range u.Purposes {
		_, accepted := u.opening(rules, p, at)
		roles = append(roles, accepted...)
	}
	return distinct(roles)
}

// opening returns the rules that open the use's item for a purpose, and the roles that they accept.
func (u Use) opening(
	rules []policy.Rule, p exchange.Purpose, at time.Time,
) (open []policy.Rule, roles []exchange.Role) {
	for _, r := range rules {
		i := slices.IndexFunc(r.To, func(to policy.Recipient) bool { return to.Dept == u.Requester })
		valid := !at.Before(r.NotBefore) && at.Before(r.NotAfter)
		if r.Item == u.Item && i >= 0 && valid && slices.Contains(r.Purposes, p) &&
			containsAll(r.To[i].Matters, u.Matters) && containsAll(r.Basis, u.Bases) {
			open = append(open, r)
			roles = append(roles, r.To[i].Roles...)
		}
	}
	return open, roles
}

func permits(r policy.Rule, v exchange.View) bool {
	return slices.ContainsFunc(r.Fields[v.Field], func(p exchange.View) bool { return p.Covers(v) })
}

// Restrictions checks a department's grants, needs and endpoints against the restrictions that bind all who may
// use them.
func Restrictions(own policy.Restrictions) Check {
	return func(u Use) (faults []Fault) {
		if u.Requester != own.Dept || !u.requests() {
			return nil
		}
		if u.Match && !slices.Contains(own.Rolls, u.Item) {
			faults = append(faults, Fault{Cause: NoRolls})
		}
		for _, l := range own.Limit {
			if l.Unit != "" && l.Unit != u.Call.Unit || l.Item != "" && l.Item != u.Item {
				continue
			}
			field := slices.ContainsFunc(u.Views, func(v exchange.View) bool {
				return slices.Contains(l.Never, v.Field)
			})
			purpose := len(l.Purposes) > 0 && !containsAll(l.Purposes, u.Purposes)
			role := len(l.Roles) > 0 && len(u.Accepted) > 0 && !containsAny(l.Roles, u.Accepted)
			unit := u.Call.Unit != "" && len(l.Units) > 0 && !slices.Contains(l.Units, u.Call.Unit)
			unsigned := u.Kind == Endpoint && l.Signed
			if field || purpose || role || unit || unsigned {
				faults = append(faults, Fault{Restricted, l.ID})
			}
		}
		return faults
	}
}

// Roster checks that a department has somebody to make the requests of its grants and needs. staffed lists the roles in
// which anybody serves.
func Roster(dept exchange.Dept, staffed []exchange.Role) Check {
	staffed = distinct(staffed)
	return func(u Use) []Fault {
		if u.Requester != dept || len(u.Accepted) == 0 || containsAny(staffed, u.Accepted) {
			return nil
		}
		return []Fault{{Cause: NoStaff}}
	}
}

func containsAll[T comparable](list, wanted []T) bool {
	return !slices.ContainsFunc(wanted, func(v T) bool { return !slices.Contains(list, v) })
}

func containsAny[T comparable](list, wanted []T) bool {
	return slices.ContainsFunc(wanted, func(v T) bool { return slices.Contains(list, v) })
}

func compareViews(a, b exchange.View) int {
	return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(a.Mode, b.Mode), cmp.Compare(a.Predicate, b.Predicate))
}
