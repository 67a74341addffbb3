package web

import (
	"cmp"
	"context"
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

// input returns all that the request has submitted.
func (r *Request) input() draft {
	r.skipFiles()
	return draft{page: r.page, values: r.Form.Values}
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

// sendBack redirects a browser to its refused form. A page that answered the POST could not be reached with Back.
func (r *Request) sendBack() bool {
	if r.token == "" || r.Form.Refused() == nil || r.Header.Get("Sec-Fetch-Mode") != "navigate" {
		return false
	}
	d := r.input()
	d.refusals = r.Form.refusals
	d.aliases = r.Form.aliases
	r.keep(d)
	http.Redirect(r.Response, r.Request, r.page, http.StatusSeeOther)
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
