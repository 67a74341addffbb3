package web

import (
	"maps"
	"net/url"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange/internal/core/webui"
)

const (
	maxDrafts = 10 // of one officer
	draftLife = 8 * time.Hour
)

// A draft is the input of a form that has not taken effect.
type draft struct {
	page   string
	token  string // of the showing that it came from
	values url.Values
	saved  time.Time

	refusals    []webui.Refusal // for the next time that it is shown
	shown       []webui.Refusal // the last time
	aliases     map[string]string
	passing     bool // it was not submitted, and lasts only until its page is shown again
	translated  bool // it repeats the refusals that were shown, in the other language
	interrupted bool // it was submitted after the session had ended
}

// drafts holds each officer's drafts in memory, oldest first. It is safe for concurrent use.
type drafts struct {
	clock func() time.Time

	mu sync.Mutex
	of map[string][]*draft
}

// put replaces the draft of d's page.
func (s *drafts) put(officer string, d draft) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for other := range s.of {
		s.remove(other, "")
	}
	if old := s.remove(officer, d.page); old != nil && !old.passing {
		d.passing = false
		if d.translated {
			d.refusals = old.shown
			d.aliases = old.aliases
		}
	}
	d.saved = s.clock()
	d.values = cloneValues(d.values)
	s.of[officer] = appendBounded(s.of[officer], &d, maxDrafts)
}

// restore puts a page's draft, if there is one, into a form.
func (s *drafts) restore(officer, page string, f *Form) {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.remove(officer, page)
	if d == nil {
		return
	}
	f.Values = cloneValues(d.values)
	f.Filled = true
	f.refusals = d.refusals
	f.restored = !d.passing && d.refusals == nil
	maps.Copy(f.aliases, d.aliases)
	if !d.passing {
		s.of[officer] = append(s.of[officer], &draft{page: page, token: d.token, values: d.values, saved: d.saved,
			shown: d.refusals, aliases: d.aliases})
	}
}

// held returns the input that a showing of a page has submitted, or nil if that is no longer its draft.
func (s *drafts) held(officer, page, token string) url.Values {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(officer, "")
	for _, d := range s.of[officer] {
		if d.page == page && d.token == token {
			return cloneValues(d.values)
		}
	}
	return nil
}

func (s *drafts) drop(officer, page string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(officer, page)
}

// interrupted returns the page that an officer last submitted without a session, or "".
func (s *drafts) interrupted(officer string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(officer, "")
	for _, d := range slices.Backward(s.of[officer]) {
		if d.interrupted {
			return d.page
		}
	}
	return ""
}

// remove deletes the officer's expired drafts, and takes out that of a page. The caller holds s.mu.
func (s *drafts) remove(officer, page string) (found *draft) {
	s.of[officer] = slices.DeleteFunc(s.of[officer], func(d *draft) bool {
		expired := s.clock().Sub(d.saved) >= draftLife
		if d.page == page && !expired {
			found = d
		}
		return d.page == page || expired
	})
	return found
}

func cloneValues(values url.Values) url.Values {
	clone := url.Values{}
	for name, list := range values {
		clone[name] = slices.Clone(list)
	}
	return clone
}
