package rule

import (
	"cmp"
	"slices"

	"github.com/cedar-policy/cedar-go/ast"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// checkMatch checks that exactly the rules of items about rolls bound matches.
func checkMatch(o map[string]node, r policy.Rule, item exchange.CatalogueItem, published bool) {
	switch {
	case published: // decisions hold it to the catalogue
	case item.IsMatch() && !r.IsMatch():
		o["item"].fail("%s is matched against rolls: add limits such as {batch: 500000, matches: 4}", item.Item)
	case !item.IsMatch() && r.IsMatch():
		o["limits"].fail("only an item about rolls can be matched: remove matches")
	}
	if !r.IsMatch() {
		return
	}
	if r.Limits.Batch == 0 || r.Limits != (policy.Limits{Batch: r.Limits.Batch, Matches: r.Limits.Matches}) {
		o["limits"].fail("a match has exactly the limits batch and matches")
	}
	if !slices.Equal(r.Basis, []exchange.BasisKind{exchange.BasisStatutoryDuty}) {
		o["basis"].fail("a match rests on statutory_duty alone")
	}
	if r.Watch {
		o["watch"].fail("a match cannot be watched")
	}
}

// rolls reads the items for which a department lets its rolls out.
func rolls(n node, v Vocabulary) (items []exchange.Item) {
	for _, e := range n.list() {
		var name exchange.Item
		v.setItem(&name, e)
		if item, known := v.item(name); known && !v.Published && !item.IsMatch() {
			e.fail("%s is not an item about rolls", name)
		}
		items = append(items, name)
	}
	return items
}

// readRoll reads the size of an example's roll and the number of earlier matches.
func (x *example) readRoll(o map[string]node, item exchange.CatalogueItem) {
	x.roll = o["people"].number(exchange.MaxRoll)
	x.matches = o["matches"].number(exchange.MaxMatches)
	if !item.IsMatch() {
		return
	}
	x.roll = cmp.Or(x.roll, 1)
	x.age = policy.Child // as policy.AgeOf has it
	if o["basis"].at == nil {
		x.basis = exchange.BasisStatutoryDuty
	}
}

// addRoll makes the example's facts those of a match that every layer permits.
func (x *example) addRoll(f *policy.Facts) {
	if x.roll == 0 {
		return
	}
	f.Roll = x.roll
	f.Matches = policy.Count{Known: true, N: x.matches}
	f.Restrictions.Rolls = []exchange.Item{x.item}
	f.Rules[0].Limits = policy.Limits{Batch: exchange.MaxRoll, Matches: exchange.MaxMatches}
}

// whenRoll forbids a request about a roll that does not satisfy the condition.
func whenRoll(code exchange.Code, holds ast.Node) guard {
	return when(code, request("roll").GreaterThan(ast.Long(0)).And(ast.Not(holds)))
}

func rollGuards(own *policy.Restrictions) []guard {
	listed := ast.False()
	if own != nil {
		for _, name := range own.Rolls {
			listed = listed.Or(ast.Resource().Equal(item(name)))
		}
	}
	return []guard{
		whenRoll(exchange.DenySupervisor, request("supervisor").Equal(ast.String(string(policy.Supervisor)))),
		whenRoll(exchange.DenyUnsigned, signing(policy.Signed)),
		whenRoll(exchange.DenyBasis, ast.Not(authority("present")).Or(basis(exchange.BasisStatutoryDuty))),
		whenRoll(exchange.DenyRollUnlisted, listed),
	}
}

func batchGuards(l policy.Limits) []guard {
	g := []guard{
		whenRoll(exchange.DenyRollSize, request("roll").LessThanOrEqual(ast.Long(int64(l.Batch)))),
		whenRoll(exchange.DenyUndetermined, request("matches_known")),
		whenRoll(exchange.DenyMatches, request("matches").LessThan(ast.Long(int64(l.Matches)))),
	}
	if l.Batch > 1 || l.Matches > 0 {
		g = append(g, when(exchange.DenyUndetermined, request("roll").Equal(ast.Long(0))))
	}
	return g
}
