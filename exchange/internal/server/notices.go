package server

import (
	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

func (s *server) notices(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.OwedNotice, string, error) {
		return s.cfg.Notices.DueNotices(r.Context(), r.sys.Name, p)
	})
	if err != nil {
		return nil, err
	}
	page := api.NoticePage{Notices: make([]api.OwedNotice, len(list)), Next: next}
	for i, n := range list {
		page.Notices[i] = toNotice(n)
	}
	return page, nil
}

func (s *server) deliver(r call, in exchange.Delivery) (any, error) {
	switch {
	case !exchange.Purpose(in.Channel).Valid():
		return nil, invalid(exchange.CodeField, "/channel",
			"channel is not a code of a-z, 0-9, _ and - that begins with a letter")
	case in.At.IsZero():
		return nil, invalid(exchange.CodeField, "/at", "at is missing")
	}
	n, err := s.cfg.Notices.DeliverNotice(r.Context(), r.sys.Name, r.id, in)
	return toNotice(n), err
}

func (s *server) postpone(r call, in exchange.Deferral) (any, error) {
	switch {
	case in.Reason == "":
		return nil, invalid(exchange.CodeField, "/reason", "reason is missing")
	case in.Until.IsZero():
		return nil, invalid(exchange.CodeField, "/until", "until is missing")
	case !in.Supervisor.Valid():
		return nil, invalid(exchange.CodeField, "/supervisor", "supervisor is not an operator's identifier")
	}
	n, err := s.cfg.Notices.DeferNotice(r.Context(), r.sys.Name, r.id, in)
	return toNotice(n), err
}

func toNotice(n exchange.OwedNotice) api.OwedNotice {
	return api.OwedNotice{ID: n.ID, State: n.State, Due: utc(n.Due), Subject: n.Subject, Guardian: n.Guardian,
		Agent: n.Agent, Relative: n.Relative, Holder: n.Holder, Requester: n.Requester, Unit: n.Unit, Item: n.Item,
		Fields: append([]exchange.View{}, n.Views...), Outcome: n.Outcome, Purpose: n.Purpose, Matter: n.Matter,
		Case: n.Case, Basis: n.Basis, At: utc(n.At), Retain: n.Retain, Receipt: toReceipt(n.Receipt),
		Template: n.Template, Text: n.Text, TextEN: n.TextEN, Blocked: n.Blocked, Deferral: n.Deferral,
		Deferred: n.Deferred, Delivery: n.Delivery, Exchanges: n.Exchanges}
}
