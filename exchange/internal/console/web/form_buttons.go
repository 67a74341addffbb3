package web

import (
	"cmp"
	"html/template"
	"net/http"
	"net/url"

	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
)

// These buttons send a page's form somewhere else than to its action, so that its input is not lost.

func detour(path string, query url.Values) template.HTMLAttr {
	return template.HTMLAttr(`form="page" formnovalidate formenctype="application/x-www-form-urlencoded" formaction="` +
		template.HTMLEscapeString(path+"?"+query.Encode()) + `"`)
}

// Ask returns the attributes of a button that cannot be undone. key is that of its label, and key.ask, if any, that of
// its consequences. about names its object; it appears in an address, so it must not identify a person.
func (p Page) Ask(key, about string) template.HTMLAttr { return p.AskAt(p.Here(), key, about) }

// AskAt is Ask for a button that posts to another address than the page's.
func (Page) AskAt(action, key, about string) template.HTMLAttr {
	return detour("/console/form/confirm", url.Values{"action": {action}, "key": {key}, "about": {about}})
}

// AskChoice is Ask for a button that carries out the choice in a field. The choices' labels are family.VALUE.
func (p Page) AskChoice(key, about, field, family string) template.HTMLAttr {
	return detour("/console/form/confirm",
		url.Values{"action": {p.Here()}, "key": {key}, "about": {about}, "field": {field}, "family": {family}})
}

// Leave returns the attributes of a button that opens a page.
func (Page) Leave(address string) template.HTMLAttr {
	return detour("/console/form/leave", url.Values{"next": {address}})
}

// Clear returns the attributes of the button that drops a restored draft.
func (layout) Clear() template.HTMLAttr { return detour("/console/form/clear", nil) }

// Translate returns the attributes of the button that changes the language.
func (layout) Translate(to string) template.HTMLAttr {
	return detour("/console/language", url.Values{"lang": {to}})
}

// setAside keeps input that was not submitted.
func (r *Request) setAside() {
	if r.token != "" {
		d := r.input()
		d.passing = true
		d.translated = r.Query("lang") != ""
		r.keep(d)
	}
}

type confirmView struct{ Action, Label, Effect, About, Choice string }

func confirmPage(r *Request) error {
	if !r.Form.Submitted() {
		return NotFound()
	}
	r.setAside()
	if r.Hold() {
		return nil
	}
	key := r.Query("key")
	return r.Render("confirm", confirmView{Action: local(r.Query("action")), Label: r.T(key),
		Effect: r.Optional(key + ".ask"), About: r.Query("about"),
		Choice: r.Optional(r.Query("family") + "." + r.Form.Get(r.Query("field")))}, nil)
}

func leave(r *Request) error {
	r.setAside()
	return r.redirect(local(r.Query("next")))
}

func clearForm(r *Request) error {
	r.server.drafts.drop(r.Officer, r.page)
	return r.redirect(r.page)
}

func language(r *Request) error {
	l, known := lang.Parse(cmp.Or(r.Query("lang"), r.Form.Get("lang")))
	if !known {
		return Malformed("unknown language")
	}
	http.SetCookie(r.Response, webui.LanguageCookie(l))
	if r.Query("lang") == "" { // the page has no form
		return r.redirect(local(r.Form.Get("next")))
	}
	r.setAside()
	return r.redirect(r.page)
}
