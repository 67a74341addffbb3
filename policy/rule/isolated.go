package rule

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// Isolated returns the bundle of a holder's rules that were each read alone, with ReadRule. A rule that names a retired
// code stays in it: the baseline denies that code by itself, and the rule's other uses go on. A rule of another
// provider, or one that clashes with an earlier rule of its item, permits nothing and spoils no other.
func Isolated(holder exchange.Dept, rules []policy.Rule) Bundle {
	rules = slices.Clone(rules)
	slices.SortStableFunc(rules, compareRules)
	var b Bundle
	for _, r := range rules {
		clashes := slices.ContainsFunc(b.Of(r.Item), func(earlier policy.Rule) bool {
			return clash(&earlier, &r) != nil
		})
		if r.Provider == holder && !clashes {
			b.Rules = append(b.Rules, r)
		}
	}
	return b
}

func compareRules(a, b policy.Rule) int {
	return cmp.Or(cmp.Compare(a.Item, b.Item), cmp.Compare(a.ID, b.ID))
}
