package ownrequest

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
)

// A Route is a request that a holder's rule, its grant, its catalogue and the baseline all admit. The holder still
// decides it.
type Route struct {
	Request Request // with its parties, item, views, purpose and matter
	Item    exchange.CatalogueItem
	Rule    *policy.Rule
}

// A Selector picks the views to request under a rule, from those that open accepts. None means that it does not fit.
type Selector func(item exchange.CatalogueItem, rule *policy.Rule, open func(exchange.View) bool) []exchange.View

// Exactly selects all of the views, or none.
func Exactly(views []exchange.View) Selector {
	return func(_ exchange.CatalogueItem, _ *policy.Rule, open func(exchange.View) bool) []exchange.View {
		if slices.ContainsFunc(views, func(v exchange.View) bool { return !open(v) }) {
			return nil
		}
		return views
	}
}

// Routes lists the routes from this department to a holder's item, or to all its items if item is empty. If there is
// none, the error is NotFound and names what is missing.
func (s *Service) Routes(ctx context.Context, holder exchange.Dept, item exchange.Item, about exchange.SubjectKind,
	pick Selector) ([]Route, error) {
	var f finder
	err := s.cfg.Member.Ledger.Read(ctx, func(v *ledger.View) error {
		f = finder{member: s.cfg.Member, view: v, about: about, pick: pick,
			missing: "the holder has no rule in force that permits subject_request to " + string(s.cfg.Member.Self)}
		return f.search(holder, item)
	})
	if err != nil || len(f.routes) > 0 {
		return f.routes, local.LedgerError("ownrequest.Routes", err)
	}
	return nil, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem,
		Msg: f.missing, Hint: "see xinqiao manual privacy/own-records"}
}

type finder struct {
	member *local.Member
	view   *ledger.View
	about  exchange.SubjectKind
	pick   Selector

	routes  []Route
	missing string // the last obstacle
}

func (f *finder) search(holder exchange.Dept, item exchange.Item) error {
	vocabulary, err := f.member.Reader.Vocabulary(f.view)
	if err != nil || vocabulary.Baseline == nil || !slices.Contains(vocabulary.Baseline.Bases,
		exchange.BasisSubjectRequest) {
		f.missing = "the baseline's bases lack subject_request"
		return err
	}
	rules := f.rules(holder, item, vocabulary)
	now := f.view.Now()
	for i := range rules {
		rule := &rules[i]
		if !slices.Contains(rule.Basis, exchange.BasisSubjectRequest) || now.Before(rule.NotBefore) ||
			!now.Before(rule.NotAfter) {
			continue
		}
		for _, to := range rule.To {
			if to.Dept == f.member.Self || holder == f.member.Self {
				f.add(rule, to)
			}
		}
	}
	return nil
}

// rules returns none of a bundle that cannot be read: it permits nothing.
func (f *finder) rules(holder exchange.Dept, item exchange.Item, vocabulary decision.Vocabulary) []policy.Rule {
	if item == "" {
		all, _ := f.member.Reader.Bundle(f.view, f.view.Fact(ledger.FactRules, string(holder)), vocabulary)
		return all.Rules
	}
	rules, _ := f.member.Reader.RulesOf(f.view, holder, item, vocabulary)
	return rules
}

// add adds the route to a recipient, with the first of the rule's purposes that opens anything.
func (f *finder) add(rule *policy.Rule, to policy.Recipient) {
	item, _ := f.member.Reader.Holdings(f.view, rule.Provider).Item(rule.Item)
	permitted := func(v exchange.View) bool {
		return slices.ContainsFunc(rule.Fields[v.Field], func(p exchange.View) bool { return p.Covers(v) })
	}
	q := decision.Request{Holder: rule.Provider, Requester: to.Dept, Item: rule.Item,
		Views: f.pick(item, rule, permitted)}
	if len(q.Views) == 0 || item.Table != nil {
		f.missing = "rule " + rule.ID + " does not permit the fields that are needed"
		return
	}
	for _, q.Purpose = range rule.Purposes {
		read, _ := f.member.Reader.Read(f.view, q) // the holder's denial names what cannot be read
		views := f.pick(item, rule, func(v exchange.View) bool { return permitted(v) && f.opens(read, v) })
		if len(views) > 0 {
			f.routes = append(f.routes, Route{Item: item, Rule: rule, Request: Request{Requester: to.Dept,
				Holder: q.Holder, Item: q.Item, Views: views, Purpose: q.Purpose, Matter: to.Matters[0]}})
			return
		}
	}
}

// opens reports whether the layers besides the rule admit a view.
func (f *finder) opens(read decision.Reading, v exchange.View) bool {
	facts := read.Facts
	facts.Views = []exchange.View{v}
	what := fmt.Sprintf("%s of %s for the purpose %s", v.Field, facts.Item, facts.Purpose)
	switch {
	case !facts.HolderActive || !facts.RequesterActive || facts.Baseline == nil:
		f.missing = "a party's membership or certificate is not in force"
	case !catalogue.Offers(read.Item, f.about, facts.Purpose, facts.Views):
		f.missing = "the catalogue does not offer " + what
	case facts.Baseline.Forbids(facts.Requester, facts.Item, facts.Purpose, v):
		f.missing = "the baseline forbids " + what
	case !facts.GrantOpens():
		f.missing = "no grant to " + string(facts.Requester) + " covers " + what
	default:
		return true
	}
	return false
}
