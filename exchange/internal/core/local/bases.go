package local

import (
	"context"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// AcceptedBases names the legal bases that a holder's rules accept from this department's operators for an item. A
// statutory duty comes with the articles that it may cite. The names are only displayed, so an error gives none.
func (p *Member) AcceptedBases(ctx context.Context, holder exchange.Dept, item exchange.Item) []string {
	var rules []policy.Rule
	err := p.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := p.Reader.Vocabulary(v)
		if err != nil {
			return err
		}
		rules, err = p.Reader.RulesOf(v, holder, item, vocabulary)
		return err
	})
	if err != nil {
		return nil
	}
	var names []string
	for _, r := range rules {
		if !slices.ContainsFunc(r.To, func(to policy.Recipient) bool { return to.Dept == p.Self }) {
			continue
		}
		for _, basis := range r.Basis {
			if basis == exchange.BasisStatutoryDuty {
				names = append(names, string(basis)+" ("+strings.Join(r.Statute, "; ")+")")
			} else if basis != exchange.BasisSubjectRequest {
				names = append(names, string(basis))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
