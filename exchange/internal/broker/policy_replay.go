package broker

import (
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// Draft is rules that this department may publish, to be held against what was decided.
// It is not safe for concurrent use.
type Draft struct {
	// past reads versions that were replaced; caches of its own keep them from pushing
	// out what exchanges need.
	past         *local.Member
	rules        []policy.Rule
	restrictions *policy.Restrictions
	second       map[layers]*rule.Cedar
}

// layers are what a second judge is made of, beside the draft's: facts have the rules of their item alone.
type layers struct {
	item    exchange.Item
	version [3]ledger.Ref
}

// Draft returns a draft of rules and restrictions. A rule that is to begin later counts
// as begun, and one that has ended by now permits nothing.
func (b *Broker) Draft(rules []policy.Rule, own policy.Restrictions) *Draft {
	rules = slices.Clone(rules)
	for i := range rules {
		rules[i].NotBefore = time.Time{}
		if !b.member.Clock().Before(rules[i].NotAfter) {
			rules[i].NotAfter = time.Time{}
		}
	}
	cfg := b.member.Config
	cfg.DB = cfg.DB.Reopen()
	return &Draft{past: local.New(cfg), rules: rules, restrictions: &own, second: map[layers]*rule.Cedar{}}
}

// Reevaluation is what an entry says was decided, beside what the draft makes of it. A denial
// has reasons; without any it is allowed.
type Reevaluation struct {
	Decisions uint64    // that the entry stands for; none but for an access, or denials summed up
	Gap       local.Gap // why they are not judged again; what follows is unset then
	Item      exchange.Item
	Was, Now  []exchange.Code
}

// Flips reports whether the draft decides otherwise.
func (r Reevaluation) Flips() bool { return (len(r.Was) == 0) != (len(r.Now) == 0) }

// Reevaluate decides an access to which this department is a party once more, by the facts of
// then: with the draft's rules where it was the holder, and with its restrictions where
// it asked. The facts come from the detail and from the versions that the entry names. They
// are believed only when they give, under the rules of then, what was decided.
func (d *Draft) Reevaluate(index uint64) (r Reevaluation, err error) {
	leaf, e, err := d.past.EntryAt(index)
	switch {
	case err != nil || leaf.Result != ledger.Committed: // any other was decided anew
		return r, err
	case e.Denied != nil:
		return Reevaluation{Decisions: e.Denied.Count, Gap: local.GapCounted}, nil
	case e.Access == nil:
		return r, nil
	case e.Access.Basis == (ledger.Basis{}):
		return Reevaluation{Decisions: 1, Gap: local.GapUnread}, nil
	}
	body, gap, err := d.past.BodyOf(e)
	if err != nil || gap != "" {
		return Reevaluation{Decisions: 1, Gap: gap}, err
	}
	then, err := d.factsOf(leaf, e, body)
	if err != nil {
		d.past.Log.Warn("failed to reconstruct a decision's inputs", "entry", e.ID.String(), "err", err)
		return Reevaluation{Decisions: 1, Gap: local.GapFacts}, nil
	}
	was, denied := policy.Decide(then), e.Access.Outcome == exchange.Refused
	switch {
	case denied && was.Allow:
		return Reevaluation{Decisions: 1, Gap: local.GapWithheld}, nil
	case denied == was.Allow || !slices.Equal(policy.Codes(was.Reasons), policy.Codes(body.Reasons)):
		return Reevaluation{Decisions: 1, Gap: local.GapFacts}, nil
	}
	now, err := d.decide(then, e.Access)
	return Reevaluation{Decisions: 1, Item: then.Item, Was: policy.Codes(was.Reasons), Now: policy.Codes(now.Reasons)},
		err
}

// decide puts the draft's layer into the facts and asks both judges.
func (d *Draft) decide(f policy.Facts, a *ledger.Access) (policy.Decision, error) {
	if a.Holder == d.past.Self {
		f.Rules = d.rules
	} else {
		f.Restrictions = d.restrictions
	}
	of := layers{f.Item, [3]ledger.Ref{*a.Basis.At(ledger.SlotBaseline), *a.Basis.At(ledger.SlotHolderRules), *a.Basis.At(ledger.SlotRequesterRules)}}
	second := d.second[of]
	if second == nil {
		var err error
		if second, err = rule.CompileCedar(rule.LayersOf(f)); err != nil {
			return policy.Decision{}, err
		}
		d.second[of] = second
	}
	now := policy.Decide(f)
	if !second.Agree(f, now) {
		return policy.Decision{}, rule.ErrEvaluatorsDiffer
	}
	return now, nil
}

// factsOf returns what the decision of an access rested on.
func (d *Draft) factsOf(leaf ledger.Leaf, e ledger.Entry, body ledger.Body) (policy.Facts, error) {
	// The holder's clock or the ledger's, whichever was ahead; the entry was placed at once.
	v, err := d.past.Ledger.Then(e.Access, body, local.FromMillis(max(e.Origin, leaf.Time)))
	if err != nil {
		return policy.Facts{}, err
	}
	return d.past.Reader.Past(v, e.Access, body)
}
