package oversight

import (
	"cmp"
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/review/emergency"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

const emergenciesAddress = "/console/emergencies"

func emergencyStateNames() []string {
	return []string{"open", "due", "overdue", "doubted", "justified", "unjustified", "lifted"}
}

type emergencyItem struct {
	emergency.Status
	State string
	Mine  bool // it waits for this department's review
}

func newEmergencyItem(r *web.Request, s emergency.Status) emergencyItem {
	return emergencyItem{s, s.State(r.Clock()), s.Verdict == "" && s.NoUnjustified == ""}
}

type emergenciesView struct {
	State       string
	Period      listPeriod
	Blocked     bool // this department may not declare another
	Emergencies []emergencyItem
	Pager       web.Pager
}

func (c *pages) emergencyList(r *web.Request) error {
	list, err := c.Emergencies.List(r.Context())
	if err != nil {
		return err
	}
	v := emergenciesView{State: r.Query("state")}
	if v.Period, err = listPeriodOf(r.URL.Query()); err != nil {
		return err
	}
	if v.State != "" && !slices.Contains(emergencyStateNames(), v.State) {
		return web.Malformed("unknown state")
	}
	var waiting, settled []emergencyItem
	for _, s := range list {
		item := newEmergencyItem(r, s)
		v.Blocked = v.Blocked || len(authority.Suspended([]authority.Emergency{s.Emergency}, r.Self,
			r.Clock())) > 0
		switch {
		case v.State != "" && (item.State != v.State || !partyTo(r, s)) || !v.Period.has(s.At):
		case s.Verdict == "":
			waiting = append(waiting, item)
		default:
			settled = append(settled, item)
		}
	}
	slices.SortStableFunc(waiting, func(a, b emergencyItem) int { return a.Due.End.Compare(b.Due.End) })
	slices.Reverse(settled)
	v.Emergencies, v.Pager = web.Paginate(r, append(waiting, settled...))
	return r.Render("emergencies", v, nil)
}

func partyTo(r *web.Request, s emergency.Status) bool {
	return s.Grantee == r.Self || s.Provider == r.Self
}

type emergencyView struct {
	emergencyItem
	Detail   emergency.View
	Matter   string     // its name, or else its code
	Declared []view.Row // the declared fields, by item
	Reads    []view.Row
	Answered uint32 // how many of Reads were not denied
}

func (c *pages) emergencyPage(r *web.Request) error {
	detail, err := c.Emergencies.View(r.Context(), r.Officer, r.PathValue("id"))
	if err != nil {
		return err
	}
	titles, err := c.Titles(r)
	if err != nil {
		return err
	}
	v := emergencyView{emergencyItem: newEmergencyItem(r, detail.Status), Detail: detail}
	for _, a := range detail.Accesses {
		v.Reads = append(v.Reads, titles.Row(exchange.LedgerRow{Open: true, Index: a.Index, Time: a.Time,
			Outcome: a.Outcome, Item: a.Item, Views: a.Views, Purpose: a.Purpose, Operator: a.Operator}))
		if a.Outcome != exchange.Refused {
			v.Answered++
		}
	}
	if d := detail.Declared; d != nil {
		v.Matter = cmp.Or(r.Either(detail.MatterZH, detail.MatterEN), string(d.Matter))
		byItem := map[exchange.Item][]exchange.View{}
		for _, declared := range d.Views {
			byItem[declared.Item] = append(byItem[declared.Item], declared.View)
		}
		for item, views := range byItem {
			v.Declared = append(v.Declared, titles.Row(exchange.LedgerRow{Open: true, Item: item, Views: views}))
		}
		slices.SortFunc(v.Declared, func(a, b view.Row) int { return cmp.Compare(a.Item, b.Item) })
	}
	return r.Render("emergency", v, nil)
}

func (c *pages) reviewEmergency(r *web.Request) error {
	act := emergency.Act{Emergency: r.PathValue("id"), Verdict: authority.Verdict(r.Form.Get("verdict")),
		Text: r.Form.Get("text")}
	statement, err := c.Emergencies.Statement(r.Context(), act)
	if err != nil {
		return err
	}
	return r.Sign(statement, func(ctx context.Context, s signing.Signed) (string, error) {
		return r.URL.Path, c.Emergencies.Sign(ctx, act, s)
	})
}

func (c *pages) emergencyTasks(r *web.Request) (tasks []web.Task, err error) {
	list, err := c.Emergencies.List(r.Context())
	for _, s := range list {
		if newEmergencyItem(r, s).Mine {
			tasks = append(tasks, web.Task{Kind: r.T("emergency.kind"), Address: emergenciesAddress + "/" + s.ID,
				Title: r.T("emergency.task", r.Name(s.Grantee), r.Name(s.Provider)), Since: s.At, Due: s.Due.End})
		}
	}
	return tasks, err
}

func (c *pages) emergencyFigures(r *web.Request, from, to time.Time) ([]web.FigureGroup, error) {
	list, err := c.Emergencies.List(r.Context())
	within := listPeriod{from, to}
	counts := map[string]int{}
	for _, s := range list {
		if partyTo(r, s) && within.has(s.At) {
			counts[s.State(r.Clock())]++
		}
	}
	group := web.FigureGroup{Title: r.T("emergency.figures")}
	for _, state := range emergencyStateNames() {
		group.Figures = append(group.Figures, web.Figure{Label: r.T("emergency.state." + state), Count: counts[state],
			Address: emergenciesAddress + "?state=" + state + "&" + within.query()})
	}
	return []web.FigureGroup{group}, err
}
