package server

import (
	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

func (s *server) inquiries(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.Inquiry, string, error) {
		return s.cfg.Notices.Inquiries(r.Context(), r.sys.Name, p)
	})
	if err != nil {
		return nil, err
	}
	page := api.InquiryPage{Inquiries: make([]api.Inquiry, len(list)), Next: next}
	for i, q := range list {
		page.Inquiries[i] = api.Inquiry{ID: q.ID, Covered: api.CoveredBy(q.Covered), Requester: q.Requester, Assurance: q.Assurance, Deputy: q.Deputy,
			AskBy: utc(q.AskBy), Given: q.Given, Text: q.Text, TextEN: q.TextEN, Blocked: q.Blocked}
		page.Inquiries[i].NotAfter = utc(q.NotAfter)
	}
	return page, nil
}

func (s *server) confirm(r call, in api.Reply) (any, error) {
	switch {
	case in.Given == nil: // a no ends the consent for good: none is read into silence
		return nil, bad("/given", "given is missing")
	case !exchange.Purpose(in.Channel).Valid():
		return nil, bad("/channel", "channel is not a code of a-z, 0-9, _ and - that begins with a letter")
	}
	if _, err := r.sys.witness(in.Officer); err != nil {
		return nil, err
	}
	a, err := s.cfg.Notices.Confirm(r.Context(), r.sys.Name, r.id, exchange.Reply{Given: *in.Given, Channel: in.Channel,
		Officer: in.Officer})
	return toAuthority(a), err
}
