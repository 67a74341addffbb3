package console

import (
	"cmp"
	"net/http"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/everyday"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/policy/authority"
)

// Traffic counts accesses, without their subjects and operators.
type Traffic interface {
	Flows(p audit.Periods) (map[audit.Pair]int, error)
	// Use takes the zero pair for all of this department's accesses.
	Use(pair audit.Pair, p audit.Periods) (audit.Use, error)
}

func (c *console) grantsArea() area {
	if !c.hasSharing() {
		return area{}
	}
	return area{
		menu: []menuItem{{"grants.title", "/console/grants", anyAdministrator}},
		routes: []route{
			{"GET /console/grants", anyAdministrator, c.grantsPage},
			{"GET /console/grants/{id}", anyAdministrator, c.sharePage},
			{"POST /console/grants/{id}", approvers, c.answerShare},
		},
	}
}

// ownShares lists the department's requests and grants, and decodes them only once for a page.
func (c *console) ownShares(r *http.Request) (_ []governance.ShareInfo, err error) {
	v := visitOf(r)
	if v.shares == nil {
		v.shares, err = c.cfg.Approvals.Shares(r.Context())
	}
	return v.shares, err
}

func grantAddress(id string) string { return "/console/grants/" + id }

// What the console tells apart within the ledger's states.
const (
	shareScheduled authority.ShareState = "scheduled" // provided, before its first day
	shareExpired   authority.ShareState = "expired"
	shareWithdrawn authority.ShareState = "withdrawn"
)

func (c *console) shareStatus(s governance.ShareInfo) authority.ShareState {
	has := func(kind authority.StepKind) bool {
		return slices.ContainsFunc(s.Steps, func(step governance.ShareStepInfo) bool { return step.Kind == kind })
	}
	switch now := c.cfg.Clock(); {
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
func (c *console) grantTab(s governance.ShareInfo) string {
	switch {
	case s.State == authority.ShareEnded || s.State == authority.ShareRefused:
		return "closed"
	case s.State == authority.ShareAsked || s.State == authority.ShareAgreed:
		return "pending"
	case s.Provider == c.cfg.Self:
		return "given"
	}
	return "received"
}

type grantsView struct {
	Tab    string
	Tabs   []string
	Counts map[string]int // by tab
	Rows   []shareView
	Pager  listPager
}

func (c *console) grantsPage(w http.ResponseWriter, r *http.Request) error {
	shares, err := c.ownShares(r)
	if err != nil {
		return err
	}
	index, err := c.itemIndex(r)
	if err != nil {
		return err
	}
	q, f := r.URL.Query(), c.frame(r)
	words := everyday.Parse(q.Get("q"))
	v := grantsView{Tab: cmp.Or(q.Get("tab"), "current"), Counts: map[string]int{},
		Tabs: []string{"current", "received", "given", "pending", "closed"}}
	if !slices.Contains(v.Tabs, v.Tab) {
		return c.nowhere(w, r)
	}
	var listed []governance.ShareInfo
	for _, s := range slices.Backward(shares) {
		missing := words
		for i := 0; i < len(s.Items) && len(missing) > 0; i++ {
			missing = missing.Without(f.ItemTitle(index.get(s.Provider, s.Items[i].Item)), f.Name(s.Provider),
				f.Name(s.Requester), s.Scenario)
		}
		if len(missing) > 0 {
			continue
		}
		tab := c.grantTab(s)
		if v.Counts[tab]++; tab != "closed" {
			v.Counts["current"]++
		}
		if tab == v.Tab || v.Tab == "current" && tab != "closed" {
			listed = append(listed, s)
		}
	}
	listed, v.Pager = listPage(r, listed)
	use := c.useOf(r, audit.Pair{})
	for _, s := range listed {
		row := c.viewShare(r, approval.Share{ShareInfo: s}, index)
		row.addUse(use, c.usePeriods())
		v.Rows = append(v.Rows, row)
	}
	return c.formPage(w, r, "grants", v, q, nil)
}

// sharingSummary is the owner's overview on Today.
type sharingSummary struct {
	Figures []figure
	Charts  []*chartView
}

func (c *console) sharingSummary(r *http.Request) (*sharingSummary, error) {
	items, itemsErr := c.cfg.Catalogue.Catalogue(r.Context())
	shares, sharesErr := c.ownShares(r)
	days := c.lastDays(trendDays)
	sent, sentErr := c.cfg.Audit.Histogram(exchange.LedgerQuery{Kind: "access", Requester: c.cfg.Self}, days)
	served, err := c.cfg.Audit.Histogram(exchange.LedgerQuery{Kind: "access", Holder: c.cfg.Self}, days)
	if err := cmp.Or(itemsErr, sharesErr, sentErr, err); err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, s := range shares {
		counts[c.grantTab(s)]++
	}
	figures := []figure{{c.text(r, "grants.summary.items"), len(items), "/console/catalogue"}}
	for _, tab := range []string{"received", "given", "pending"} {
		figures = append(figures, figure{c.text(r, "grants.summary."+tab), counts[tab], "/console/grants?tab=" + tab})
	}
	return &sharingSummary{figures,
		[]*chartView{c.dayChart(r, "grants.summary.sent", sent), c.dayChart(r, "grants.summary.served", served)}}, nil
}
