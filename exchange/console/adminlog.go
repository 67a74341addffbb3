package console

import (
	"cmp"
	"net"
	"net/http"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
)

// AdminLog records logins and administrators' acts.
type AdminLog interface {
	Do(adminlog.Event, func(*adminlog.Event) error) error
	Refuse(adminlog.Event)
	Search(like adminlog.Event, from, to time.Time, page exchange.Page) ([]adminlog.Event, string, error)
}

func (c *console) adminLogArea() area {
	if c.cfg.AdminLog == nil {
		return area{}
	}
	return area{menu: []menuItem{{"adminlog.title", "/console/adminlog", roleAudit}},
		routes: []route{{"GET /console/adminlog", roleAudit, c.adminLogPage}}}
}

// isAct reports whether a route is an export, or any form but the search.
func isAct(rt route) bool {
	return strings.HasPrefix(rt.pattern, "POST ") && rt.roles != everyone && rt.pattern != "POST /console/ledger" ||
		strings.HasSuffix(rt.pattern, "/csv") || strings.HasSuffix(rt.pattern, "/evidence")
}

func eventOf(r *http.Request, kind, officer string) adminlog.Event {
	from, _, _ := net.SplitHostPort(r.RemoteAddr)
	return adminlog.Event{Who: string(signing.OperatorOf(officer)), From: from, Kind: kind, Action: r.Pattern}
}

func targetOf(r *http.Request) string {
	operator, _ := audit.CleanText(r.PostForm.Get("operator"), 64) // alone, so that a bad one cannot void the ID
	return cmp.Or(r.PathValue("id"), r.PathValue("index"), r.PathValue("item"), r.Form.Get("id")) + " " + operator
}

func (c *console) recordRefusal(r *http.Request, kind, officer string) {
	if c.cfg.AdminLog != nil {
		c.cfg.AdminLog.Refuse(eventOf(r, kind, officer))
	}
}

// record runs an act once it is on record. The outcome follows from its error and the response's status.
func (c *console) record(r *http.Request, kind string, act func(*adminlog.Event) error) error {
	v := visitOf(r)
	if c.cfg.AdminLog == nil {
		return act(&adminlog.Event{})
	}
	return c.cfg.AdminLog.Do(eventOf(r, kind, v.officer), func(e *adminlog.Event) error {
		err := act(e)
		if v.status >= http.StatusBadRequest {
			e.Outcome = cmp.Or(map[int]string{http.StatusForbidden: adminlog.Refused}[v.status], adminlog.Failed)
		} else if err == nil {
			e.Target = targetOf(r)
		}
		return err
	})
}

// eventView is an event in the officer's language.
type eventView struct {
	adminlog.Event
	When       timeView
	Name, What string
	Inexact    bool
}

func (c *console) adminLogPage(w http.ResponseWriter, r *http.Request) error {
	q, view := r.URL.Query(), struct {
		Events      []eventView
		First, Next string
	}{}
	f := readFilter(q).with("who", strings.TrimSpace(q.Get("who")))
	period, why := c.query(r, filter{"from": f["from"], "to": f["to"]}, directory{})
	if why != "" {
		return c.formPage(w, r, "adminlog", view, q, textError(why))
	}
	events, next, err := c.cfg.AdminLog.Search(adminlog.Event{Who: f["who"], Kind: f["kind"], Outcome: f["outcome"]},
		period.From, period.To, exchange.Page{Cursor: q.Get("cursor"), Limit: pageSize})
	for _, e := range events {
		page, path := c.frame(r), strings.TrimPrefix(e.Action, "POST ")
		area, _, _ := strings.Cut(strings.TrimPrefix(path, "GET /console/"), "/")
		what := cmp.Or(lang.Text{ZH: e.Title[0], EN: e.Title[1]}, c.words["act."+path], c.words["act.open."+area])
		view.Events = append(view.Events, eventView{e, when(time.UnixMilli(e.At)),
			page.OperatorName("", exchange.Operator(e.Who)), cmp.Or(what.In(page.Lang), path),
			e.Count >= adminlog.ExactCount})
	}
	if next != "" {
		view.Next = f.with("cursor", next).at(r.URL.Path)
	}
	return c.formPage(w, r, "adminlog", view, q, err)
}
