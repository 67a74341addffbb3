package sharing

import (
	"slices"

	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/policy"
)

// firstRuled returns the items to which a change gives their first rule, and whose data is a table. The signers see
// how it is read.
func (c *pages) firstRuled(r *web.Request, change approval.Change) ([]offer.Item, error) {
	if len(change.Rules) == 0 || c.Items == nil || c.Rules == nil {
		return nil, nil
	}
	ruled := change.Before
	if book, err := c.Rules.InForce(r.Context()); err == nil { // rules that no longer load must not prevent their repair
		ruled = slices.Concat(ruled, book.Rules)
	}
	own, err := c.Items.Overview(r.Context(), r.Officer, "")
	return slices.DeleteFunc(own.Items, func(item offer.Item) bool {
		about := func(rule policy.Rule) bool { return rule.Item == item.Item }
		return item.Report.Profile.Summary == nil || slices.ContainsFunc(ruled, about) ||
			!slices.ContainsFunc(change.Rules, about)
	}), err
}
