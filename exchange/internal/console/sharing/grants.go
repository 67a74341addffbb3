package sharing

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/everyday"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/policy/authority"
)

// Traffic counts accesses, without their subjects and operators.
type Traffic interface {
	Flows(p audit.Periods) (map[audit.Pair]int, error)
	// Use takes the zero pair for all of this department's accesses.
	Use(pair audit.Pair, p audit.Periods) (audit.Use, error)
}

// ownShares lists the department's requests and grants, and decodes them only once for a page.
func (c *pages) ownShares(r *web.Request) (shares []governance.ShareInfo, err error) {
	type key struct{}
	if shares, _ = r.Context().Value(key{}).([]governance.ShareInfo); shares == nil {
		shares, err = c.Approvals.Shares(r.Context())
		r.Request = r.WithContext(context.WithValue(r.Context(), key{}, shares))
	}
	return shares, err
}

func grantAddress(id string) string { return "/console/grants/" + id }

// What the console tells apart within the ledger's states.
const (
	shareScheduled authority.ShareState = "scheduled" // provided, before its first day
	shareExpired   authority.ShareState = "expired"
	shareWithdrawn authority.ShareState = "withdrawn"
)

func shareStatus(r *web.Request, s governance.ShareInfo) authority.ShareState {
	has := func(kind authority.StepKind) bool {
		return slices.ContainsFunc(s.Steps, func(step governance.ShareStepInfo) bool { return step.Kind == kind })
	}
	switch now := r.Clock(); {
	case s.State == authority.ShareProvided && now.Before(s.NotBefore):
		return shareScheduled
	case s.State == authority.ShareEnded && has(authority.StepRequest) && !has(authority.StepAgree):
		return shareWithdrawn
	case s.State == authority.ShareEnded && !has(authority.StepEnd) && !now.Before(s.NotAfter):
		return shareExpired
	}
	return s.State
}

// grantTab returns the tab that lists a share, besides the first.
func grantTab(r *web.Request, s governance.ShareInfo) string {
	switch {
	case s.State == authority.ShareEnded || s.State == authority.ShareRefused:
		return "closed"
	case s.State == authority.ShareAsked || s.State == authority.ShareAgreed:
		return "pending"
	case s.Provider == r.Self:
		return "given"
	}
	return "received"
}

type grantsView struct {
	Tab    string
	Tabs   []string
	Counts map[string]int // by tab
	Rows   []shareView
	Pager  web.Pager
}

func (c *pages) grantsPage(r *web.Request) error {
	shares, err := c.ownShares(r)
	if err != nil {
		return err
	}
	index, err := c.itemIndex(r)
	if err != nil {
		return err
	}
	q := r.URL.Query()
	words := everyday.Parse(q.Get("q"))
	v := grantsView{Tab: cmp.Or(q.Get("tab"), "current"), Counts: map[string]int{},
		Tabs: []string{"current", "received", "given", "pending", "closed"}}
	if !slices.Contains(v.Tabs, v.Tab) {
		return web.NotFound()
	}
	var listed []governance.ShareInfo
	for _, s := range slices.Backward(shares) {
		missing := words
		for i := 0; i < len(s.Items) && len(missing) > 0; i++ {
			missing = missing.Without(itemTitle(r, index.get(s.Provider, s.Items[i].Item)), r.Name(s.Provider),
				r.Name(s.Requester), s.Scenario)
		}
		if len(missing) > 0 {
			continue
		}
		tab := grantTab(r, s)
		if v.Counts[tab]++; tab != "closed" {
			v.Counts["current"]++
		}
		if tab == v.Tab || v.Tab == "current" && tab != "closed" {
			listed = append(listed, s)
		}
	}
	listed, v.Pager = web.Paginate(r, listed)
	use := c.useOf(r, audit.Pair{})
	for _, s := range listed {
		row := viewShare(r, approval.Share{ShareInfo: s}, index)
		row.addUse(use, usePeriods(r))
		v.Rows = append(v.Rows, row)
	}
	r.Form.Default(q)
	return r.Render("grants", v, nil)
}

// Summary is the owner's overview on Today.
type Summary struct {
	Figures []web.Figure
	Charts  []*view.Chart
}

// Summarise returns nil if the officer has no part in sharing.
func Summarise(r *web.Request, d *Deps) (*Summary, error) {
	c := (*pages)(d)
	if !c.hasSharing() || !r.Is(web.Approvers) {
		return nil, nil
	}
	items, itemsErr := c.Catalogue.Catalogue(r.Context())
	shares, sharesErr := c.ownShares(r)
	days := view.LastDays(r, view.TrendDays)
	sent, sentErr := c.Audit.Histogram(exchange.LedgerQuery{Kind: "access", Requester: r.Self}, days)
	served, err := c.Audit.Histogram(exchange.LedgerQuery{Kind: "access", Holder: r.Self}, days)
	if err := cmp.Or(itemsErr, sharesErr, sentErr, err); err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, s := range shares {
		counts[grantTab(r, s)]++
	}
	figures := []web.Figure{{Label: r.T("grants.summary.items"), Count: len(items), Address: "/console/catalogue"}}
	for _, tab := range []string{"received", "given", "pending"} {
		figures = append(figures, web.Figure{Label: r.T("grants.summary." + tab), Count: counts[tab],
			Address: "/console/grants?tab=" + tab})
	}
	return &Summary{figures,
		[]*view.Chart{view.DayChart(r, "grants.summary.sent", sent),
			view.DayChart(r, "grants.summary.served", served)}}, nil
}
