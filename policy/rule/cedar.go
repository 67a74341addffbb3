package rule

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/cedar-policy/cedar-go"
	"github.com/cedar-policy/cedar-go/types"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// ErrCedar reports that Cedar could not evaluate a policy. Cedar skips a forbid
// that fails, and so would allow: whoever meets this error denies
// (exchange.DenyJudges).
var ErrCedar = errors.New("cedar could not evaluate a policy")

// Layers is what is compiled: the holder's rules, the authority's baseline and
// the requester's restrictions, as they stand in policy.Facts.
type Layers struct {
	Rules        []policy.Rule
	Baseline     *policy.Baseline
	Restrictions *policy.Restrictions
}

// LayersOf returns the layers that stand in the facts.
func LayersOf(f policy.Facts) Layers {
	return Layers{Rules: f.Rules, Baseline: f.Baseline, Restrictions: f.Restrictions}
}

// Cedar is the second judge: the same layers as Cedar policies. Each guard is a
// forbid of its own, so that every failed guard is named. Those common to all rules are asked
// once, then each rule of the item; one that allows suffices.
type Cedar struct {
	common part
	rules  map[exchange.Item][]compiled // by id
	known  *records
}

type compiled struct {
	id  string
	own part
}

// part is what is asked together: policies about the request once, the others once for each view or
// parameter, since Cedar has no quantifier.
type part struct{ request, view, param policies }

// policies stand under the codes of their guards, and a permit under none. A cedar.PolicySet would
// want an id for each, and lose their order.
type policies []policyOf

type policyOf struct {
	code   exchange.Code
	policy *cedar.Policy
}

// All implements cedar.PolicyIterator.
func (p policies) All() iter.Seq2[cedar.PolicyID, *cedar.Policy] {
	return func(yield func(cedar.PolicyID, *cedar.Policy) bool) {
		for _, one := range p {
			if !yield(cedar.PolicyID(one.code), one.policy) {
				return
			}
		}
	}
}

func compile(guards []guard) (p part) {
	for _, g := range guards {
		one := policyOf{g.code, cedar.NewPolicyFromAST(g.policy)}
		switch {
		case g.view:
			p.view = append(p.view, one)
		case g.param:
			p.param = append(p.param, one)
		default:
			p.request = append(p.request, one)
		}
	}
	return p
}

// CompileCedar compiles the layers. Among rules of one id nobody could tell which has decided, so
// they are refused.
func CompileCedar(l Layers) (*Cedar, error) {
	c := &Cedar{rules: map[exchange.Item][]compiled{}, known: newRecords(l)}
	c.common = compile(slices.Concat(commonGuards(), baselineGuards(l.Baseline), restrictionGuards(l.Restrictions),
		rollGuards(l.Restrictions)))
	for i := range l.Rules {
		r := &l.Rules[i]
		own := compile(ruleGuards(r, l.Baseline))
		own.request = append(own.request, policyOf{policy: cedar.NewPolicyFromAST(permit(r))})
		c.rules[r.Item] = append(c.rules[r.Item], compiled{r.ID, own})
	}
	for _, rules := range c.rules {
		slices.SortFunc(rules, func(a, b compiled) int { return strings.Compare(a.id, b.id) })
		for i := 1; i < len(rules); i++ {
			if rules[i].id == rules[i-1].id {
				return nil, fmt.Errorf("rule %s appears twice", rules[i].id)
			}
		}
	}
	return c, nil
}

// Text returns the policies as Cedar text, to be run by anyone else's Cedar, once for each view and
// parameter that is asked for. The facts are entities and the context, as question gives them. Each part after a line
// "// rule ID" is one policy set.
func (c *Cedar) Text() []byte {
	var b bytes.Buffer
	for _, item := range slices.Sorted(maps.Keys(c.rules)) {
		for _, r := range c.rules[item] {
			fmt.Fprintf(&b, "// rule %s\n", r.id)
			for _, p := range slices.Concat(r.own.request, r.own.view, r.own.param, c.common.request, c.common.view,
				c.common.param) {
				fmt.Fprintf(&b, "%s\n\n", p.policy.MarshalCedar())
			}
		}
	}
	return b.Bytes()
}

// Decide judges the facts by the compiled layers; the layers in the facts are
// not looked at. It returns the codes of the guards that failed, sorted. Any
// error means deny.
func (c *Cedar) Decide(f policy.Facts) (allow bool, failed []exchange.Code, err error) {
	asked := c.ask(&f)
	shared, _, err := asked.evaluate(c.common)
	if err != nil {
		return false, nil, err
	}
	best, applies := []exchange.Code{exchange.DenyNoRule}, false
	for _, r := range c.rules[f.Item] {
		own, permitted, err := asked.evaluate(r.own)
		if err != nil {
			return false, nil, fmt.Errorf("rule %s: %w", r.id, err)
		}
		if slices.Contains(own, exchange.DenyNoRule) {
			continue
		}
		if permitted && len(shared)+len(own) == 0 {
			return true, nil, nil
		}
		if !applies || len(own) < len(best) {
			best, applies = own, true
		}
	}
	return false, sorted(append(shared, best...)), nil
}

// questions are what Cedar is asked about some facts: one, and the same about each view and parameter.
type questions struct {
	request cedar.Request
	whole   question
	views   []question
	params  []question
}

func (c *Cedar) ask(f *policy.Facts) questions {
	whole := question{records: c.known, Facts: f}
	q := questions{whole: whole, views: make([]question, len(f.Views)), request: cedar.Request{
		Principal: cedar.NewEntityUID("Dept", types.String(f.Requester)),
		Action:    cedar.NewEntityUID("Action", "read"),
		Resource:  cedar.NewEntityUID("Item", types.String(f.Item)),
		Context:   whole.context(),
	}}
	for i := range f.Views {
		q.views[i] = question{records: c.known, Facts: f, view: &f.Views[i]}
	}
	for _, name := range f.Params.Names() {
		q.params = append(q.params, question{records: c.known, Facts: f, param: &name})
	}
	return q
}

// evaluate returns the codes of the guards that failed, sorted, and whether the part permits the
// request, which only a rule's does.
func (q questions) evaluate(p part) (failed []exchange.Code, permitted bool, err error) {
	put := func(to policies, about types.EntityGetter) {
		decision, diag := cedar.Authorize(to, about, q.request)
		if len(diag.Errors) > 0 {
			err = fmt.Errorf("%w: %s", ErrCedar, diag.Errors[0].PolicyID)
		}
		if decision == cedar.Allow {
			permitted = true
			return
		}
		for _, reason := range diag.Reasons {
			failed = append(failed, exchange.Code(reason.PolicyID))
		}
	}
	put(p.request, &q.whole)
	for i := range q.views {
		put(p.view, &q.views[i])
	}
	for i := range q.params {
		put(p.param, &q.params[i])
	}
	return sorted(failed), permitted, err
}

func sorted(codes []exchange.Code) []exchange.Code {
	slices.Sort(codes)
	return slices.Compact(codes)
}

// Agree reports whether Cedar comes to the decision d about the facts, with the
// same codes. An error is disagreement.
func (c *Cedar) Agree(f policy.Facts, d policy.Decision) bool {
	allow, failed, err := c.Decide(f)
	return err == nil && allow == d.Allow && slices.Equal(failed, policy.Codes(d.Reasons))
}
