package assemble

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/exchange/internal/privacy/correction/recall"
)

// Privacy is consents, notices, corrections, recalls, disposal and erasure.
type Privacy struct {
	Part
	Recalls *recall.Service
}

// NewPrivacy wires the privacy domain. NewBroker builds the components that take part in an exchange.
func NewPrivacy(b Base, core Core) Privacy {
	recalls := recall.New(b.Member, b.Query.Reader(exchange.BySystem))
	return Privacy{Recalls: recalls, Part: Part{
		Owners: []lifecycle.Owner{recalls.Owner()},
		Jobs: []Job{b.Corrections.DeliverLoop, b.Corrections.VoidLoop, b.Broker.CertifyLoop, b.Disposals.Run,
			b.Corrections.ReviewLoop,
			func(ctx context.Context) { b.Recovery.Run(ctx, b.Host.Peers) },
			func(ctx context.Context) { recalls.RecallLostDeposits(ctx, b.Recovery.Record) },
			func(ctx context.Context) { core.Events.Journal.Scan(ctx, recalls.Events()) }},
		Early:       []Early{{b.Broker.EraseLoop, "it carries out only what the ledger says"}},
		Subscribers: []host.Subscriber{{Entry: b.Corrections.Entry}},
		Mount: func(f *Frontends) {
			f.API.Recalls, f.Console.Recalls = recalls, recalls
			f.Console.Corrections = service.ReceivedCorrections{Service: b.Service}
			f.API.CourtOrders = b.Consents
			f.Peer.Corrector, f.Peer.Details = corrector{b.Services}, b.Recovery
			f.Peer.Disposals = b.Disposals.Receive
			admin.ListNotices().Handle(f.Admin, anyCaller(b.Service.Notices))
			admin.ListInquiries().Handle(f.Admin, anyCaller(b.Service.Inquiries))
			admin.ListCorrections().Handle(f.Admin, caughtUp(b, NoInput(b.Service.Corrections)))
			admin.Correct().Handle(f.Admin, caughtUp(b, b.Service.Correct))
			admin.ListOverdue().Handle(f.Admin, caughtUp(b, anyCaller(b.Service.Overdue)))
			admin.Dispose().Handle(f.Admin, anyCaller(b.Service.Dispose))
			admin.Erase().Handle(f.Admin, anyCaller(b.Query.Erase))
			admin.PublishRecall().Handle(f.Admin, caughtUp(b, anyCaller(recalls.Publish)))
			admin.ListRecalls().Handle(f.Admin, caughtUp(b, NoInput(recalls.List)))
			admin.ShowRecall().Handle(f.Admin, caughtUp(b,
				anyCaller(func(ctx context.Context, q admin.RecallQuery) (exchange.RecallDetail, error) {
					return recalls.Get(ctx, q.ID, exchange.Page{Cursor: q.Cursor, Limit: 200})
				})))
			admin.ConfirmRecall().Handle(f.Admin, caughtUp(b,
				anyCaller(func(ctx context.Context, id string) (exchange.Recall, error) {
					return recalls.Confirm(ctx, "administrator", id) // the ledger names no person
				})))
		},
	}}
}

// corrector catches up with the leader before it rejects a message about a correction.
type corrector struct{ services broker.Services }

func (c corrector) Receive(ctx context.Context, from exchange.Dept, message []byte) error {
	return c.services.Member.Recheck(ctx, func() error { return c.services.Corrections.Receive(ctx, from, message) })
}
