package api

import "xinqiao/exchange"

func (s *server) notices(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.OwedNotice, string, error) {
		return s.cfg.Notices.DueNotices(r.Context(), r.sys.Name, p)
	})
	if err != nil {
		return nil, err
	}
	page := NoticePage{Notices: make([]OwedNotice, len(list)), Next: next}
	for i, n := range list {
		page.Notices[i] = toNotice(n)
	}
	return page, nil
}

func (s *server) deliver(r call, in Delivery) (any, error) {
	switch {
	case !exchange.Purpose(in.Channel).Valid():
		return nil, invalid(exchange.CodeField, "/channel",
			"channel is not a code of a-z, 0-9, _ and - that begins with a letter")
	case in.At.IsZero():
		return nil, invalid(exchange.CodeField, "/at", "at is missing")
	}
	n, err := s.cfg.Notices.DeliverNotice(r.Context(), r.sys.Name, r.id, exchange.Delivery(in))
	return toNotice(n), err
}

func (s *server) postpone(r call, in Deferral) (any, error) {
	switch {
	case in.Reason == "":
		return nil, invalid(exchange.CodeField, "/reason", "reason is missing")
	case in.Until.IsZero():
		return nil, invalid(exchange.CodeField, "/until", "until is missing")
	case !in.Supervisor.Valid():
		return nil, invalid(exchange.CodeField, "/supervisor", "supervisor is not an operator's identifier")
	}
	n, err := s.cfg.Notices.DeferNotice(r.Context(), r.sys.Name, r.id, exchange.Deferral(in))
	return toNotice(n), err
}

func toNotice(n exchange.OwedNotice) OwedNotice {
	out := OwedNotice{ID: n.ID, State: n.State, Due: utc(n.Due), Subject: Subject(n.Subject), Guardian: (*Subject)(n.Guardian), Agent: (*Subject)(n.Agent), Relative: (*Subject)(n.Relative), Holder: n.Holder,
		Requester: n.Requester, Unit: n.Unit, Item: n.Item, Fields: make([]Field, len(n.Views)), Outcome: n.Outcome, Purpose: n.Purpose, Matter: n.Matter, Case: n.Case,
		Basis: n.Basis, At: utc(n.At), Retain: n.Retain, Receipt: toReceipt(n.Receipt), Template: Template(n.Template), Text: n.Text, TextEN: n.TextEN, Blocked: n.Blocked,
		Deferral: (*Deferral)(n.Deferral), Deferred: n.Deferred, Delivery: (*Delivery)(n.Delivery),
		Exchanges: n.Exchanges}
	for i, v := range n.Views {
		out.Fields[i] = Field(v)
	}
	return out
}
