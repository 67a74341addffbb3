package counter

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// needRules is what one view of the ledger says about who in this department may request a need.
type needRules struct {
	named   []exchange.Role // by the holder's rules for the item
	opening []exchange.Role // by those of them that open everything that the need requests
	own     *policy.Restrictions
}

// mayRead reports whether the clerk's own role could have requested a need: a rule of the holder must permit it, and no
// restriction of this department forbid it. a is the need's response, or nil if it is no longer valid. Where a valid
// response has outlasted its rules, those of its delivery count.
func (d Desk) mayRead(ctx context.Context, r *casefile.Record, n *casefile.Need, a *exchange.Answer) (bool, error) {
	var rules needRules
	if err := d.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		rules, err = d.rulesFor(v, r, n)
		return err
	}); err != nil {
		return false, err
	}
	if a != nil && (rules.opening == nil || rules.own == nil) {
		then, err := d.rulesAtDelivery(r, n, a)
		if err != nil {
			return false, err
		}
		if rules.opening == nil && (rules.named == nil || slices.Contains(rules.named, d.Clerk.Role)) {
			rules.opening = then.opening
		}
		if rules.own == nil {
			rules.own = then.own
		}
	}
	excludes := func(l policy.Restriction) bool {
		return (l.Item == "" || l.Item == r.Spec(n.ID).Item) && (l.Unit == "" || l.Unit == d.Clerk.Unit) &&
			len(l.Roles) > 0 && !slices.Contains(l.Roles, d.Clerk.Role)
	}
	return rules.own != nil && !slices.ContainsFunc(rules.own.Limit, excludes) &&
		slices.Contains(rules.opening, d.Clerk.Role), nil
}

func (d Desk) rulesAtDelivery(r *casefile.Record, n *casefile.Need, a *exchange.Answer) (needRules, error) {
	leaf, entry, err := d.member.EntryAt(a.Receipt.Index)
	if err != nil {
		return needRules{}, err
	}
	body, gap, err := d.member.BodyOf(entry)
	if err != nil || gap != "" {
		return needRules{}, err
	}
	v, err := d.member.Ledger.Then(entry.Access, body, leaf.At())
	if err != nil {
		return needRules{}, err
	}
	delivered := *r // an extension for another party may have changed the need's definition since
	delivered.Matter.Needs = slices.Clone(r.Matter.Needs)
	q, err := local.ReadUnverified(body.Request)
	if err != nil {
		return needRules{}, err
	}
	spec := delivered.Spec(n.ID)
	spec.Item = q.Item
	spec.Views = q.Views
	spec.Params = q.Params
	return d.rulesFor(v, &delivered, n)
}

func (d Desk) rulesFor(v *ledger.View, r *casefile.Record, n *casefile.Need) (needRules, error) {
	vocabulary, err := d.member.Reader.Vocabulary(v)
	if err != nil {
		return needRules{}, err
	}
	// A bundle that does not open permits nothing.
	held, _ := d.member.Reader.RulesOf(v, n.Holder, r.Spec(n.ID).Item, vocabulary)
	own, _ := d.member.Reader.Bundle(v, v.Fact(ledger.FactRestrictions, string(r.Self)), vocabulary)
	rules := needRules{own: own.Restrictions}
	for _, rule := range held {
		to := casefile.Find(rule.To, func(to *policy.Recipient) bool { return to.Dept == r.Self })
		if to == nil || !slices.Contains(to.Matters, r.Matter.Matter) {
			continue
		}
		rules.named = casefile.Union(rules.named, to.Roles...)
		if ruleOpens(r, rule, n, v.Now()) {
			rules.opening = casefile.Union(rules.opening, to.Roles...)
		}
	}
	return rules, nil
}

// ruleOpens reports whether one rule for a need's item gives everything that the need requests.
func ruleOpens(r *casefile.Record, rule policy.Rule, n *casefile.Need, now time.Time) bool {
	q := r.Content(n)
	if now.Before(rule.NotBefore) || !now.Before(rule.NotAfter) {
		return false
	}
	for _, v := range q.Views {
		if !slices.ContainsFunc(rule.Fields[v.Field], func(p exchange.View) bool { return p.Covers(v) }) {
			return false
		}
	}
	for name, value := range q.Params {
		if !rule.PermitsParam(name, value, r.RequestedOn(n)) {
			return false
		}
	}
	return slices.Contains(rule.Purposes, q.Purpose) && slices.Contains(rule.Basis, r.Spec(n.ID).Basis)
}
