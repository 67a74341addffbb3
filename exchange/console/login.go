package console

import (
	"cmp"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/lang"
)

// loginView is the log-in page. Opening the one-time link shows a button and
// uses nothing up, so that what fetches links ahead of people burns no code.
type loginView struct {
	Code   string
	Next   string
	Failed string // a word of the i18n files, or empty
}

func (c *console) loginPage(w http.ResponseWriter, r *http.Request) error {
	code := r.URL.Query().Get("code")
	if len(code) > 64 {
		code = ""
	}
	return c.page(w, r, http.StatusOK, "login", loginView{Code: code, Next: local(r.URL.Query().Get("next"))})
}

func (c *console) login(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	next, now := local(r.PostForm.Get("next")), c.cfg.Clock()
	address := cmp.Or(eventOf(r, "", "").From, "unknown")
	log := c.cfg.Log.With("remote", address, "trace_id", visitOf(r).trace)
	if !c.tries.allows(address, now) {
		log.WarnContext(r.Context(), "console log-in refused", "reason", "rate")
		c.recordRefusal(r, adminlog.Login, "")
		w.Header().Set("Retry-After", "60")
		return c.page(w, r, http.StatusTooManyRequests, "login", loginView{Next: next, Failed: "login.wait"})
	}
	officer, ok := c.cfg.Login.Redeem(r.PostForm.Get("code"))
	if !ok || officer == "" {
		c.tries.fail(address)
		log.WarnContext(r.Context(), "console log-in refused", "reason", "code")
		c.recordRefusal(r, adminlog.Login, "")
		return c.page(w, r, http.StatusForbidden, "login", loginView{Next: next, Failed: "login.failed"})
	}
	log.InfoContext(r.Context(), "console log-in", "officer", officer)
	c.endInquiry(r) // of the clerk who was logged in at this browser
	visitOf(r).officer = officer
	return c.record(r, adminlog.Login, func(*adminlog.Event) error {
		c.sessions.end(r)
		http.SetCookie(w, webui.Cookie(c.sessions.cookie, c.sessions.begin(officer)))
		http.Redirect(w, r, next, http.StatusSeeOther)
		return nil
	})
}

func (c *console) logout(w http.ResponseWriter, r *http.Request) error {
	c.endInquiry(r)
	if c.sessions.end(r); visitOf(r).officer != "" { // it ends even if the event cannot be stored
		visitOf(r).err = c.record(r, adminlog.Logout, func(*adminlog.Event) error { return nil })
	}
	http.SetCookie(w, webui.Cookie(c.sessions.cookie, ""))
	http.Redirect(w, r, "/console/login", http.StatusSeeOther)
	return nil
}

func (c *console) language(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	l, known := lang.Parse(r.PostForm.Get("lang"))
	if !known {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "unknown language"}
	}
	http.SetCookie(w, webui.LanguageCookie(l))
	http.Redirect(w, r, local(r.PostForm.Get("next")), http.StatusSeeOther)
	return nil
}

// local returns where to go next: an address of this console, never one that a
// link from outside could choose.
func local(next string) string { return webui.LocalAddress(next, "/console/") }
