package service

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/node/cluster"
)

// disposals is the broker towards those who dispose of data. Like a notice, what was due may
// have been erased while this node was away.
type disposals struct{ service *Service }

// Overdue returns a page of the answers whose time is over.
func (d disposals) Overdue(ctx context.Context, p exchange.Page) ([]exchange.Overdue, string, error) {
	if !d.service.cluster.CaughtUp() {
		return nil, "", cluster.NotCaughtUp("node.Overdue")
	}
	return d.service.broker.Overdue(ctx, p)
}

// Dispose has it certified that data was disposed of.
func (d disposals) Dispose(ctx context.Context, system string, f exchange.DisposalForm) (exchange.Certified, error) {
	if !d.service.cluster.CaughtUp() {
		return exchange.Certified{}, cluster.NotCaughtUp("node.Dispose")
	}
	return d.service.broker.Dispose(ctx, system, f)
}

// Overdue returns a page of them, for people.
func (s *Service) Overdue(ctx context.Context, cursor string) (page api.OverduePage, err error) {
	page.Overdue = []exchange.Overdue{}
	list, next, err := disposals{s}.Overdue(ctx, exchange.Page{Cursor: cursor})
	page.Overdue, page.Next = append(page.Overdue, list...), next
	return page, err
}

// Dispose has it certified that data was disposed of, in a person's name.
func (s *Service) Dispose(ctx context.Context, f exchange.DisposalForm) (exchange.Certified, error) {
	return disposals{s}.Dispose(ctx, byHand, f)
}
