package definition

import (
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/matter"
)

// Review parses this department's definitions and compares them with the ledger.
func (r *Registry) Review(ctx context.Context, texts map[string][]byte) ([]matter.Finding, error) {
	files, err := r.Parse(r.party.Self, 0, texts)
	if err != nil {
		return nil, err
	}
	facts, err := r.Facts(ctx)
	if err != nil {
		return nil, err
	}
	return matter.Review(files, facts), nil
}

// Facts returns what the ledger has that this department's definitions depend on.
func (r *Registry) Facts(ctx context.Context) (facts matter.Facts, err error) {
	err = r.party.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		facts, err = r.facts(v)
		return err
	})
	if err == nil {
		facts.Catalogue, err = r.party.Catalogue(ctx)
	}
	return facts, err
}

func (r *Registry) facts(v *ledger.View) (matter.Facts, error) {
	words, err := r.party.Reader.Words(v)
	if err != nil || words.Baseline == nil {
		return matter.Facts{}, errors.Join(errors.New("cannot read the baseline: run xinqiao doctor"), err)
	}
	facts := matter.Facts{At: v.Now(), Baseline: *words.Baseline, Published: r.InForce(v),
		Rules: map[exchange.Dept][]policy.Rule{}, Restrictions: map[exchange.Dept]*policy.Restrictions{},
		Grants: map[matter.Pair][]policy.Grant{}, Staff: map[exchange.Operator][]exchange.Role{}}
	for _, t := range r.party.Roster() {
		if serves, _ := r.party.Reader.Serves(v, r.party.Self, t); serves {
			facts.Staff[t.Operator] = append(facts.Staff[t.Operator], t.Role)
		}
	}
	for _, m := range v.All(ledger.FactMember) {
		if !m.In(v.Now()) {
			continue
		}
		dept := exchange.Dept(m.Key)
		// A bundle that does not open permits nothing, which the review reports as a gap.
		rules, _ := r.party.Reader.Bundle(v, v.Fact(ledger.FactRules, m.Key), words)
		own, _ := r.party.Reader.Bundle(v, v.Fact(ledger.FactRestrictions, m.Key), words)
		facts.Members = append(facts.Members, dept)
		facts.Rules[dept], facts.Restrictions[dept] = rules.Rules, own.Restrictions
	}
	for _, f := range v.All(ledger.FactGrant) {
		if g, ok := grounds.GrantOf(f); ok {
			pair := matter.Pair{Holder: f.Provider, Requester: f.Grantee}
			facts.Grants[pair] = append(facts.Grants[pair], g.Facts(f.Active, f.Provider, f.Grantee))
		}
	}
	return facts, nil
}
