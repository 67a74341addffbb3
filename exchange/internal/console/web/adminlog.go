package web

import (
	"cmp"
	"net"
	"net/http"
	"slices"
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

func eventOf(r *Request, kind, officer string) adminlog.Event {
	from, _, _ := net.SplitHostPort(r.RemoteAddr)
	return adminlog.Event{Who: string(signing.OperatorOf(officer)), From: from, Kind: kind, Action: r.Pattern}
}

// SetTarget names what the request's act is about, where its address does not.
func (r *Request) SetTarget(target string) { r.target = target }

func targetOf(r *Request) string {
	if r.target != "" {
		return r.target
	}
	operator, _ := audit.CleanText(r.Form.Get("operator"), 64)           // alone, so that a bad one cannot void the ID
	if r.Form.used != nil && !slices.Contains(r.Form.used, "operator") { // it belongs to another action of the page
		operator = ""
	}
	return cmp.Or(r.PathValue("id"), r.PathValue("index"), r.PathValue("item"), r.Query("id")) + " " + operator
}

func (s *server) recordRefusal(r *Request, kind, officer string) {
	if s.AdminLog != nil {
		s.AdminLog.Refuse(eventOf(r, kind, officer))
	}
}

// record runs an act once it is on record. The outcome follows from its error and the form's refusal.
func (s *server) record(r *Request, kind string, act func() error) error {
	if s.AdminLog == nil {
		return act()
	}
	return s.AdminLog.Do(eventOf(r, kind, r.Officer), func(e *adminlog.Event) error {
		r.act = e
		err := act()
		if status := max(r.sent, r.Form.status()); status >= http.StatusBadRequest {
			e.Outcome = cmp.Or(map[int]string{http.StatusForbidden: adminlog.Refused}[status], adminlog.Failed)
		} else if err == nil || r.sent == http.StatusOK { // a download that broke off has released a part
			e.Target = targetOf(r)
		}
		return err
	})
}

// signatureRecorder marks the request's act as pending. The result runs the signed action once it is on record.
func (r *Request) signatureRecorder(title lang.Text) func(signer string, run func(*adminlog.Event) error) error {
	if r.act == nil {
		return func(_ string, run func(*adminlog.Event) error) error { return run(nil) }
	}
	r.act.Outcome = adminlog.Pending
	r.act.Title = [2]string{title.ZH, title.EN}
	e := adminlog.Event{Kind: adminlog.Signature, Action: r.act.Action, Title: r.act.Title, Target: targetOf(r)}
	return func(signer string, run func(*adminlog.Event) error) error {
		e.Who = string(signing.OperatorOf(signer))
		return r.server.AdminLog.Do(e, run)
	}
}
