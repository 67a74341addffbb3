package web

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"strings"
	"sync"
	"time"

	"xinqiao/crypto/gm"
)

// doubleClick is how long after its result the same submission counts as a repeat.
const doubleClick = 10 * time.Second

// A submission is one press of a button on one showing of a form.
type submission struct {
	key gm.Digest

	mu       sync.Mutex // held while it is handled
	location string     // where it has led, if it was accepted
	kept     *draft
	ended    time.Time
}

// submit handles a posted form. A repeat waits for the first submission, and gets its result.
func (s *server) submit(r *Request, handle func() error) error {
	if r.token == "" { // a search, or a program
		s.drafts.drop(r.Officer, r.page)
		return handle()
	}
	first := r.Session.submission(s.Engine.Sum([]byte(r.token + r.RequestURI + " " + r.Form.Encode())))
	first.mu.Lock()
	defer first.mu.Unlock()
	if first.location != "" && s.Clock().Sub(first.ended) < doubleClick {
		r.skipFiles()
		if first.kept != nil {
			r.keep(*first.kept)
		}
		return r.redirect(first.location)
	}
	// The second click makes the browser cancel the first request, which must not stop halfway.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), slowTime)
	defer cancel()
	r.Request = r.WithContext(ctx)
	s.drafts.drop(r.Officer, r.page)
	err := handle()
	if r.Form.Refused() == nil {
		first.location = r.Response.Header().Get("Location")
		first.kept = r.kept
		first.ended = s.Clock()
	}
	return err
}

// IdempotencyKey names the showing of the submitted form. It is random if a program has sent the form.
func (r *Request) IdempotencyKey() string { return cmp.Or(r.token, rand.Text()) }

// input returns all that the request has submitted.
func (r *Request) input() draft {
	r.skipFiles()
	return draft{page: r.page, token: r.token, values: r.Form.Values}
}

func (r *Request) keep(d draft) {
	r.kept = &d
	r.server.drafts.put(r.owner, d)
}

// Resume shows the submitted form again as it is, at the element with an ID.
func (r *Request) Resume(id string) error {
	r.Form.Accept()
	r.keep(r.input())
	return r.redirect(r.page + "#" + id)
}

// unused returns the input that a successful action leaves for its page, whose query may change with next.
// See Form.Uses.
func (r *Request) unused(next string) (d draft, ok bool) {
	path, _, _ := strings.Cut(r.page, "?")
	d = draft{page: r.page, values: cloneValues(r.Form.Values), passing: true}
	if strings.HasPrefix(local(next)+"?", path+"?") {
		d.page = local(next)
	}
	for _, name := range r.Form.used {
		d.values.Del(cmp.Or(r.Form.aliases[name], name))
	}
	return d, r.Form.used != nil && r.token != ""
}

// fromBrowser reports whether a form needs a redirect. A page that answered its POST could not be reached with Back.
func (r *Request) fromBrowser() bool {
	return r.token != "" && r.Header.Get("Sec-Fetch-Mode") == "navigate"
}

// Hold redirects a browser to a GET of the same address, in which the form is Submitted again. It is for a preview or a
// question. If it returns false, the handler shows that now.
func (r *Request) Hold() bool {
	if !r.fromBrowser() {
		return false
	}
	if r.kept == nil {
		r.keep(r.input())
	}
	q := r.URL.Query()
	q.Set("_page", r.page)
	q.Set("_token", r.token)
	http.Redirect(r.Response, r.Request, r.URL.EscapedPath()+"?"+q.Encode()+"#top", http.StatusSeeOther)
	return true
}

// sendBack redirects a browser to its refused form.
func (r *Request) sendBack() bool {
	if !r.fromBrowser() || r.Form.Refused() == nil {
		return false
	}
	d := r.input()
	d.refusals = r.Form.refusals
	d.aliases = r.Form.aliases
	r.keep(d)
	http.Redirect(r.Response, r.Request, r.page+"#refusals", http.StatusSeeOther)
	return true
}

// interrupt keeps a form that arrives after its session has ended, for the same officer's next login.
func interrupt(r *Request) error {
	if r.owner == "" || r.readForm() != nil || r.token == "" {
		return r.redirect("/console/login")
	}
	d := r.input()
	d.interrupted = true
	r.keep(d)
	return r.redirect("/console/login?kept")
}
