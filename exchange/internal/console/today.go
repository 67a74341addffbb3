package console

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/sharing"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

const maxTasks = 50

type todayView struct {
	Date       string
	Tasks      []taskView
	More       int  // tasks that are not listed
	Incomplete bool // a part of the page could not be read
	Sharing    *sharing.Summary
	Figures    []web.Figure
	Hours      *view.Chart
	Days       *view.Chart
	Node       *audit.NodeState
	Faulty     []audit.Member
}

type taskView struct {
	web.Task
	Overdue bool
}

func (c *pages) today(r *web.Request) error {
	now := r.Clock()
	v := todayView{Date: now.In(exchange.Zone()).Format(time.DateOnly)}
	// The page is where every officer starts, so it shows what it can even if a part fails.
	failed := func(err error) {
		if err != nil {
			v.Incomplete = true
			r.Log.WarnContext(r.Context(), "failed to read a part of the Today page", "err", err)
		}
	}
	failed(r.Read(r.Context(), func() error { return nil }))
	tasks, err := r.Tasks()
	failed(err)
	slices.SortStableFunc(tasks, func(a, b web.Task) int { return cmp.Or(rank(a)-rank(b), byDeadline(a, b)) })
	v.More = max(0, len(tasks)-maxTasks)
	for _, t := range tasks[:len(tasks)-v.More] {
		v.Tasks = append(v.Tasks, taskView{t, !t.Due.IsZero() && !now.Before(t.Due)})
	}
	if c.Audit != nil && r.Role == exchange.AuditAdmin {
		failed(c.todaysTraffic(r, now, &v))
	}
	v.Sharing, err = sharing.Summarise(r, &c.sharing)
	failed(err)
	if c.State != nil {
		v.Node = new(c.State())
	}
	if c.sharing.Health != nil {
		v.Faulty = c.sharing.Health.Faulty()
	}
	return r.Render("today", v, nil)
}

// rank puts serious flags first, then deadlines, then notable flags, and routine flags last.
func rank(t web.Task) int {
	if !t.Due.IsZero() {
		return 1
	}
	return map[string]int{"serious": 0, "notable": 2, "": 3, "routine": 4}[t.Severity]
}

// byDeadline sorts the earliest deadline first, and then the tasks without one, newest first.
func byDeadline(a, b web.Task) int {
	switch {
	case a.Due.IsZero() == b.Due.IsZero():
		return cmp.Or(a.Due.Compare(b.Due), b.Since.Compare(a.Since))
	case a.Due.IsZero():
		return 1
	}
	return -1
}

func (c *pages) todaysTraffic(r *web.Request, now time.Time, v *todayView) (err error) {
	own := view.Filter{"department": string(r.Self)}
	midnight := audit.Floor(now, audit.Day)
	var counts []audit.Counts
	v.Hours, counts, err = c.ChartOf(r, r.T("today.hours"), own,
		audit.Periods{Start: midnight, Length: time.Hour, Count: 24})
	if err != nil {
		return err
	}
	v.Figures = view.Totals(r, own.During(midnight, midnight.Add(audit.Day)), audit.Sum(counts))
	v.Days, _, err = c.ChartOf(r, r.T("today.days", view.TrendDays), own, view.LastDays(r, view.TrendDays))
	return err
}
