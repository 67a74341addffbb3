package rule

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// ErrEvaluatorsDiffer reports an access about which the two judges differ. A node denies it.
var ErrEvaluatorsDiffer = errors.New("the two policy evaluators disagree")

// Access is one thing that rules permit: who may see what of an item, in which role,
// while handling what, for what, on what basis.
type Access struct {
	Item      exchange.Item      `json:"item"`
	View      exchange.View      `json:"-"`
	Shown     string             `json:"shown"` // the view as reasons name it: "marital_status value"
	Requester exchange.Dept      `json:"requester"`
	Role      exchange.Role      `json:"role"`
	Matter    exchange.Matter    `json:"matter"`
	Purpose   exchange.Purpose   `json:"purpose"`
	Basis     exchange.BasisKind `json:"basis"`
	// GuardianUnder is the age under which the consent has to be a guardian's, 0 where
	// consent is not the basis.
	GuardianUnder int `json:"guardian_under,omitempty"`
	// Assurance lists how a consent may have been given, where that matters, and Confirm is
	// whether the person has to confirm it to the holder.
	Assurance string `json:"assurance,omitempty"`
	Confirm   bool   `json:"confirm,omitempty"`
}

// Accesses returns everything that a holder's rules permit at a time under the
// baseline about an adult, where grant, authority record, case and operator are in
// order, sorted. Both judges are asked about each candidate; ErrEvaluatorsDiffer names one on
// which they differ.
func Accesses(rules []policy.Rule, b policy.Baseline, at time.Time) ([]Access, error) {
	var out []Access
	byItem := map[exchange.Item][]policy.Rule{} // no other rule takes part in a decision
	for _, r := range rules {
		byItem[r.Item] = append(byItem[r.Item], r)
	}
	for _, r := range rules {
		for _, to := range r.To {
			none := &policy.Restrictions{Dept: to.Dept, Rolls: []exchange.Item{r.Item}}
			rules := opening(byItem[r.Item], to.Dept, r.Purposes)
			b := narrowed(b, r, to)
			second, err := CompileCedar(Layers{Rules: rules, Baseline: &b, Restrictions: none})
			if err != nil {
				return nil, err
			}
			for _, a := range candidates(r, to, b.Law) {
				x := example{law: b.Law, holder: r.Provider, requester: a.Requester, item: a.Item, matter: a.Matter, purpose: a.Purpose, role: a.Role,
					basis: a.Basis, views: []exchange.View{a.View}, at: at, age: policy.Adult, accepted: r.Assurance}
				if r.IsMatch() {
					x.roll = 1
					x.age = policy.Child // as policy.AgeOf has it
					a.Shown = "who on a roll is on record"
				}
				if a.Basis == exchange.BasisSubjectRequest {
					x.role = ""
					x.own = ownExample(a.Role)
				}
				f := x.facts()
				f.Rules, f.Baseline, f.Restrictions, f.Authority.Statutes = rules, &b, none, r.Statute
				d := policy.Decide(f)
				if !second.Agree(f, d) {
					return nil, fmt.Errorf("%w: rule %s, %s to %s for %s", ErrEvaluatorsDiffer, r.ID, a.Shown, a.Requester, a.Purpose)
				}
				if d.Allow {
					out = append(out, a)
				}
			}
		}
	}
	slices.SortFunc(out, compareAccess)
	return slices.Compact(out), nil
}

// opening returns the rules that name a department and one of the purposes. No other can permit such an access.
func opening(rules []policy.Rule, dept exchange.Dept, purposes []exchange.Purpose) (found []policy.Rule) {
	for i := range rules {
		r := &rules[i]
		if slices.ContainsFunc(r.To, func(to policy.Recipient) bool { return to.Dept == dept }) &&
			slices.ContainsFunc(r.Purposes, func(p exchange.Purpose) bool { return slices.Contains(purposes, p) }) {
			found = append(found, *r)
		}
	}
	return found
}

// narrowed returns the baseline without the matters and purposes that a recipient's accesses under a rule cannot name.
// It decides those accesses alike, and takes far less time to compile.
func narrowed(b policy.Baseline, r policy.Rule, to policy.Recipient) policy.Baseline {
	b.Matters = termsAmong(b.Matters, to.Matters)
	b.Purposes = termsAmong(b.Purposes, r.Purposes)
	return b
}

func termsAmong[T ~string](terms []policy.Term, codes []T) (among []policy.Term) {
	for _, t := range terms {
		if slices.Contains(codes, T(t.Code)) {
			among = append(among, t)
		}
	}
	return among
}

// candidates are the combinations that a rule names for a department; the baseline
// may forbid some.
func candidates(r policy.Rule, to policy.Recipient, law profile.Profile) (out []Access) {
	for _, basis := range r.Basis {
		roles := to.Roles
		if basis == exchange.BasisSubjectRequest {
			roles = []exchange.Role{bySubject, byRepresentative}
		}
		for _, matter := range to.Matters {
			for _, purpose := range r.Purposes {
				for _, role := range roles {
					of := Access{Item: r.Item, Requester: to.Dept, Role: role, Matter: matter, Purpose: purpose, Basis: basis}
					if basis == exchange.BasisConsent {
						of.GuardianUnder, of.Confirm = guardianUnder(r, law), r.Confirm
						of.Assurance = strings.Trim(fmt.Sprint(slices.Sorted(slices.Values(r.Assurance))), "[]")
					}
					for _, views := range r.Fields {
						for _, v := range views {
							of.View, of.Shown = v, shown(v)
							out = append(out, of)
						}
					}
				}
			}
		}
	}
	return out
}

// guardianUnder returns the age under which a guardian consents under the rule.
func guardianUnder(r policy.Rule, law profile.Profile) int {
	if r.GuardianConsents(policy.Youth) {
		return law.FullAge
	}
	return law.ConsentAge
}

func shown(v exchange.View) string {
	if v.Predicate != "" {
		return v.Predicate
	}
	return string(v.Field) + " " + v.Mode.String()
}

func compareAccess(a, b Access) int {
	return cmp.Or(cmp.Compare(a.Item, b.Item), cmp.Compare(a.Requester, b.Requester), cmp.Compare(a.Matter, b.Matter), cmp.Compare(a.Purpose, b.Purpose),
		cmp.Compare(a.Role, b.Role), cmp.Compare(a.Basis, b.Basis), cmp.Compare(a.GuardianUnder, b.GuardianUnder),
		cmp.Compare(a.Assurance, b.Assurance), cmp.Compare(fmt.Sprint(a.Confirm), fmt.Sprint(b.Confirm)), cmp.Compare(a.Shown, b.Shown))
}

// Changes returns what after permits and before does not, and the other way round.
// Both are as Accesses returns them.
func Changes(before, after []Access) (gained, lost []Access) {
	without := func(list, other []Access) (out []Access) {
		for _, a := range list {
			if _, both := slices.BinarySearchFunc(other, a, compareAccess); !both {
				out = append(out, a)
			}
		}
		return out
	}
	return without(after, before), without(before, after)
}
