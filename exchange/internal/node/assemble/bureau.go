package assemble

import (
	"context"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/bureau"
)

// NewBureau wires the governance snapshots, and the sharing authority's inbox and outbox.
func NewBureau(b Base, cases Casework, renewals Renewals) Part {
	service := &bureau.Service{Cluster: b.Cluster, Publisher: b.Publisher, CountOpenCases: cases.Cases.CountOpen,
		Courier: renewals.Courier, Log: b.Host.Log}
	return Part{Mount: func(f *Frontends) {
		admin.Snapshot().Handle(f.Admin, anyCaller(service.Snapshot))
		admin.FetchInbox().Handle(f.Admin, NoInput(service.Inbox))
		admin.DeliverRenewal().Handle(f.Admin, anyCaller(service.Deliver))
		f.API.Bureau = bureauAPI{service}
	}}
}

// bureauAPI gives the API the bureau's service. The API passes the results on without reading them.
type bureauAPI struct{ *bureau.Service }

func (b bureauAPI) Inbox(ctx context.Context) (any, error) { return b.Service.Inbox(ctx) }

func (b bureauAPI) Submit(ctx context.Context, order []byte) (any, error) {
	return b.Cluster.Submit(ctx, order)
}

func (b bureauAPI) Deliver(ctx context.Context, reply []byte) (any, error) {
	return b.Service.Deliver(ctx, reply)
}
