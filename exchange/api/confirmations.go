package api

import (
	"net/http"

	"xinqiao/exchange"
)

func (s *server) inquiries(w http.ResponseWriter, r *http.Request, sys System) error {
	list, next, err := paged(s, r, sys, func(p exchange.Page) ([]exchange.Inquiry, string, error) {
		return s.cfg.Notices.Inquiries(r.Context(), sys.Name, p)
	})
	if err != nil {
		return err
	}
	page := InquiryPage{Inquiries: make([]Inquiry, len(list)), Next: next}
	for i, q := range list {
		page.Inquiries[i] = Inquiry{ID: q.ID, Covered: CoveredBy(q.Covered), Requester: q.Requester, Assurance: q.Assurance, Deputy: (*Subject)(q.Deputy),
			AskBy: utc(q.AskBy), Given: q.Given, Text: q.Text, TextEN: q.TextEN}
		page.Inquiries[i].NotAfter = utc(q.NotAfter)
	}
	return reply(w, http.StatusOK, page)
}

func (s *server) confirm(w http.ResponseWriter, r *http.Request, sys System) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}
	var in Reply
	if err := s.body(w, r, &in); err != nil {
		return err
	}
	switch {
	case in.Given == nil: // a no ends the consent for good: none is read into silence
		return bad("/given", "given is missing")
	case !exchange.Purpose(in.Channel).Valid():
		return bad("/channel", "channel is not a code of a-z, 0-9, _ and - that begins with a letter")
	}
	if _, err := sys.heard(in.Officer); err != nil {
		return err
	}
	a, err := s.cfg.Notices.Confirm(r.Context(), sys.Name, id, exchange.Reply{Given: *in.Given, Channel: in.Channel, Officer: in.Officer})
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, toAuthority(a))
}
