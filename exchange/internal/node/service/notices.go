package service

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/cluster"
)

// notices is the broker towards the systems that tell people and ask them. Like an answer, a notice
// may have been erased while this node was away.
type notices struct{ service *Service }

// DueNotices returns a page of what is due. That the system is told of whom is recorded.
func (s notices) DueNotices(ctx context.Context, system string, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	return s.due(ctx, system, p, func(exchange.OwedNotice) bool { return false })
}

// due is DueNotices without some that are not the system's.
func (s notices) due(ctx context.Context, system string, p exchange.Page, foreign func(exchange.OwedNotice) bool) ([]exchange.OwedNotice, string, error) {
	if !s.service.cluster.CaughtUp() {
		return nil, "", cluster.NotCaughtUp("node.DueNotices")
	}
	list, next, err := s.service.services.Notices.Due(ctx, p)
	if err != nil {
		return nil, "", err
	}
	list = slices.DeleteFunc(list, foreign)
	if err := s.service.services.Views.RecordList(ctx, system, "due", len(list)); err != nil {
		return nil, "", err
	}
	return list, next, nil
}

// DeliverNotice records that the person was told.
func (s notices) DeliverNotice(ctx context.Context, system, id string, d exchange.Delivery) (exchange.OwedNotice, error) {
	if !s.service.cluster.CaughtUp() {
		return exchange.OwedNotice{}, cluster.NotCaughtUp("node.DeliverNotice")
	}
	return s.service.services.Notices.MarkDelivered(ctx, system, id, d)
}

// DeferNotice withholds a notice until a date.
func (s notices) DeferNotice(ctx context.Context, system, id string, d exchange.Deferral) (exchange.OwedNotice, error) {
	if !s.service.cluster.CaughtUp() {
		return exchange.OwedNotice{}, cluster.NotCaughtUp("node.DeferNotice")
	}
	return s.service.services.Notices.Defer(ctx, system, id, d)
}

// Inquiries returns a page of the consents about which people have to be asked. That the system is
// told of whom is recorded.
func (s notices) Inquiries(ctx context.Context, system string, p exchange.Page) ([]exchange.Inquiry, string, error) {
	list, next, err := s.service.inquiries(ctx, p)
	if err == nil {
		err = s.service.services.Views.RecordList(ctx, system, "inquiries", len(list))
	}
	if err != nil {
		return nil, "", err
	}
	return list, next, nil
}

func (s *Service) inquiries(ctx context.Context, p exchange.Page) ([]exchange.Inquiry, string, error) {
	if !s.cluster.CaughtUp() {
		return nil, "", cluster.NotCaughtUp("node.Inquiries")
	}
	return s.services.Consents.Unconfirmed(ctx, p)
}

// Confirm records what a person has said about a consent.
func (s notices) Confirm(ctx context.Context, system, id string, r exchange.Reply) (exchange.AuthorityInfo, error) {
	return s.service.services.Consents.Confirm(ctx, system, id, r)
}

// Notices returns a page of what people were not told yet, deferred or due.
func (s *Service) Notices(ctx context.Context, cursor string) (page admin.NoticePage, err error) {
	page.Notices = []admin.NoticeInfo{}
	if !s.cluster.CaughtUp() {
		return page, cluster.NotCaughtUp("node.Notices")
	}
	list, next, err := s.services.Notices.Undelivered(ctx, exchange.Page{Cursor: cursor})
	for _, o := range list {
		info := admin.NoticeInfo{Exchange: o.ID, Index: o.Receipt.Index, Holder: o.Holder, Unit: o.Unit, State: o.State, Due: o.Due, Deferred: o.Deferred}
		if o.Deferral != nil {
			info.Reason, info.Supervisor = o.Deferral.Reason, o.Deferral.Supervisor
		}
		page.Notices = append(page.Notices, info)
	}
	page.Next = next
	return page, err
}

// Inquiries returns a page of them.
func (s *Service) Inquiries(ctx context.Context, cursor string) (page admin.InquiryPage, err error) {
	page.Inquiries = []admin.InquiryInfo{}
	list, next, err := s.inquiries(ctx, exchange.Page{Cursor: cursor})
	for _, q := range list {
		page.Inquiries = append(page.Inquiries, admin.InquiryInfo{Consent: q.ID, Requester: q.Requester, Assurance: q.Assurance, Given: q.Given, AskBy: q.AskBy,
			Late: !s.host.Clock().Before(q.AskBy)})
	}
	page.Next = next
	return page, err
}
