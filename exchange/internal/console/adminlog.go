package console

import (
	"cmp"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/adminlog"
)

// eventView is an event in the officer's language.
type eventView struct {
	adminlog.Event
	When       web.Time
	Name, What string
	About      string // the target
	Inexact    bool
}

func (c *pages) adminLogPage(r *web.Request) error {
	q, v := r.URL.Query(), struct {
		Events      []eventView
		First, Next string
	}{}
	f := view.ReadFilter(q).With("who", strings.TrimSpace(q.Get("who")))
	r.Form.Default(q)
	period, err := view.Query(r, view.Filter{"from": f["from"], "to": f["to"]}, view.Directory{})
	if err != nil {
		return r.Render("adminlog", v, err)
	}
	titles, _ := c.Titles(r) // the log must open without the catalogue, and then shows items by their codes
	events, next, err := c.AdminLog.Search(adminlog.Event{Who: f["who"], Kind: f["kind"], Outcome: f["outcome"]},
		period.From, period.To, exchange.Page{Cursor: q.Get("cursor"), Limit: view.PageSize})
	for _, e := range events {
		path := strings.TrimPrefix(e.Action, "POST ")
		area, _, _ := strings.Cut(strings.TrimPrefix(path, "GET /console/"), "/")
		what := cmp.Or(r.Either(e.Title[0], e.Title[1]), r.Optional("act."+path), r.Optional("act.open."+area))
		v.Events = append(v.Events, eventView{e, web.When(time.UnixMilli(e.At)),
			r.OperatorName("", exchange.Operator(e.Who)), cmp.Or(what, path), targetName(r, titles, e),
			e.Count >= adminlog.ExactCount})
	}
	if next != "" {
		v.Next = f.With("cursor", next).At(r.URL.Path)
	}
	return r.Render("adminlog", v, err)
}

// targetName words the codes in an event's target. IDs stay as they are.
func targetName(r *web.Request, titles view.Titles, e adminlog.Event) string {
	words := strings.Fields(e.Target)
	for i, word := range words {
		if title := titles.Item(exchange.Item(word)); title != word {
			words[i] = title
		} else if strings.HasSuffix(e.Action, "/{report}") {
			words[i] = cmp.Or(r.Optional("match.report."+word), word)
		} else {
			words[i] = r.OperatorName("", exchange.Operator(word))
		}
	}
	return strings.Join(words, " ")
}
