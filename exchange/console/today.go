package console

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
)

const (
	maxTasks  = 50
	trendDays = 30
)

func (c *console) todayArea() area {
	return area{
		menu:   []menuItem{{"menu.today", "/console/", anyAdministrator}},
		routes: []route{{"GET /console/{$}", anyAdministrator, c.today}},
	}
}

type todayView struct {
	Date       string
	Tasks      []taskView
	More       int  // tasks that are not listed
	Incomplete bool // a part of the page could not be read
	Sharing    *sharingSummary
	Figures    []figure
	Hours      *chartView
	Days       *chartView
	Node       *audit.NodeState
	Faulty     []audit.Member
}

type taskView struct {
	task
	Overdue bool
}

func (c *console) today(w http.ResponseWriter, r *http.Request) error {
	now := c.cfg.Clock()
	view := todayView{Date: now.In(exchange.Zone()).Format(time.DateOnly)}
	// The page is where every officer starts, so it shows what it can even if a part fails.
	failed := func(err error) {
		if err != nil {
			view.Incomplete = true
			c.cfg.Log.WarnContext(r.Context(), "failed to read a part of the Today page", "err", err)
		}
	}
	failed(c.cfg.Read(r.Context(), func() error { return nil }))
	var tasks []task
	for _, a := range c.areas {
		if a.tasks != nil {
			list, err := a.tasks(r)
			failed(err)
			tasks = append(tasks, list...)
		}
	}
	slices.SortStableFunc(tasks, func(a, b task) int { return cmp.Or(a.rank()-b.rank(), byDeadline(a, b)) })
	view.More = max(0, len(tasks)-maxTasks)
	for _, t := range tasks[:len(tasks)-view.More] {
		view.Tasks = append(view.Tasks, taskView{t, !t.Due.IsZero() && !now.Before(t.Due)})
	}
	if c.cfg.Audit != nil && visitOf(r).role == exchange.AuditAdmin {
		failed(c.todaysTraffic(r, now, &view))
	}
	if c.hasSharing() && approvers.has(visitOf(r).role) {
		var err error
		view.Sharing, err = c.sharingSummary(r)
		failed(err)
	}
	if c.cfg.State != nil {
		view.Node = new(c.cfg.State())
	}
	if c.cfg.Health != nil {
		view.Faulty = c.cfg.Health.Faulty()
	}
	return c.page(w, r, http.StatusOK, "today", view)
}

// rank puts serious flags first, then deadlines, then notable flags, and routine flags last.
func (t task) rank() int {
	if !t.Due.IsZero() {
		return 1
	}
	return map[string]int{"serious": 0, "notable": 2, "": 3, "routine": 4}[t.Severity]
}

// byDeadline sorts the earliest deadline first, and then the tasks without one, newest first.
func byDeadline(a, b task) int {
	switch {
	case a.Due.IsZero() == b.Due.IsZero():
		return cmp.Or(a.Due.Compare(b.Due), b.Since.Compare(a.Since))
	case a.Due.IsZero():
		return 1
	}
	return -1
}

func (c *console) todaysTraffic(r *http.Request, now time.Time, view *todayView) (err error) {
	own := filter{"department": string(c.cfg.Self)}
	midnight := audit.Floor(now, audit.Day)
	var counts []audit.Counts
	view.Hours, counts, err = c.chartOf(r, c.text(r,
		"today.hours"), own, audit.Periods{Start: midnight, Length: time.Hour, Count: 24})
	if err != nil {
		return err
	}
	view.Figures = c.totals(r, own.during(midnight, midnight.Add(audit.Day)), audit.Sum(counts))
	view.Days, _, err = c.chartOf(r, c.text(r, "today.days", trendDays), own, c.lastDays(trendDays))
	return err
}

// totals lists the counts of the search f by outcome.
func (c *console) totals(r *http.Request, f filter, sum audit.Counts) []figure {
	figures := []figure{{c.text(r, "figure.accesses"), sum.Total(), f.address()}}
	for _, p := range parts(sum) {
		if slices.Contains(outcomes(), p.outcome) {
			figures = append(figures, figure{c.text(r,
				"outcome."+p.outcome), p.count, f.with("outcome", p.outcome).address()})
		}
	}
	return figures
}
