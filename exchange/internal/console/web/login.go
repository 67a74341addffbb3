package web

import (
	"cmp"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/adminlog"
)

// loginView is the log-in page. Opening the one-time link shows a button and
// uses nothing up, so that what fetches links ahead of people burns no code.
type loginView struct {
	Code, Next string
	Kept       bool // a form waits for the officer
}

func loginPage(r *Request) error {
	v := loginView{Next: local(cmp.Or(r.Form.Get("next"), r.Query("next"))), Kept: r.URL.Query().Has("kept")}
	if code := r.Query("code"); len(code) <= 64 {
		v.Code = code
	}
	return r.Render("login", v, nil)
}

func (s *server) login(r *Request) error {
	address := cmp.Or(eventOf(r, "", "").From, "unknown")
	log := s.Log.With("remote", address, "trace_id", r.trace)
	refuse := func(reason, key string) error {
		log.WarnContext(r.Context(), "console log-in refused", "reason", reason)
		s.recordRefusal(r, adminlog.Login, "")
		return webui.Refuse(exchange.Denied, "", key)
	}
	if !s.tries.allows(address, s.Clock()) {
		r.Response.Header().Set("Retry-After", "60")
		r.Status = http.StatusTooManyRequests
		return refuse("rate", "login.wait")
	}
	officer, ok := s.Redeem(r.Form.Get("code"))
	if !ok || officer == "" {
		s.tries.fail(address)
		return refuse("code", "login.failed")
	}
	log.InfoContext(r.Context(), "console log-in", "officer", officer)
	s.endSession(r) // of whoever was logged in at this browser
	r.Officer = officer
	return s.record(r, adminlog.Login, func() error {
		http.SetCookie(r.Response, webui.Cookie(s.sessions.cookie, s.sessions.begin(officer)))
		return r.Redirect(cmp.Or(s.drafts.interrupted(officer), local(r.Form.Get("next"))))
	})
}

func (s *server) logout(r *Request) error {
	s.endSession(r) // even if the event cannot be stored
	if r.Officer != "" {
		r.Fault = s.record(r, adminlog.Logout, func() error { return nil })
	}
	http.SetCookie(r.Response, webui.Cookie(s.sessions.cookie, ""))
	return r.Redirect("/console/login")
}

func (s *server) endSession(r *Request) {
	for _, a := range s.areas {
		if a.OnLogout != nil {
			a.OnLogout(r)
		}
	}
	s.sessions.end(r.Request)
}

// local returns where to go next: an address of this console, never one that a
// link from outside could choose.
func local(next string) string { return webui.LocalAddress(next, "/console/") }
