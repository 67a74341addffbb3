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

// NewPrivacy wires the privacy domain. The broker builds the components that take part in an exchange.
func NewPrivacy(b Base, core Core) Privacy {
	recalls := recall.New(b.Broker.Party(), b.Query.Reader(exchange.BySystem))
	disposals := broker.DisposalsOf(b.Broker)
	corrections := broker.CorrectionsOf(b.Broker)
	return Privacy{Recalls: recalls, Part: Part{
		Owners: []lifecycle.Owner{recalls.Owner()},
		Jobs: []Job{b.Broker.CorrectLoop, b.Broker.VoidLoop, b.Broker.CertifyLoop, disposals.Run,
			corrections.ReviewLoop,
			func(ctx context.Context) { b.Broker.Recovery().Run(ctx, b.Host.Peers) },
			func(ctx context.Context) { recalls.RecallLostDeposits(ctx, b.Broker.Recovery().Record) },
			func(ctx context.Context) { core.Events.Journal.Scan(ctx, recalls.Events()) }},
		Early:       []Early{{b.Broker.EraseLoop, "it carries out only what the ledger says"}},
		Subscribers: []host.Subscriber{{Entry: corrections.Entry}},
		Mount: func(f *Frontends) {
			f.API.Recalls, f.Console.Recalls = recalls, recalls
			f.Console.Corrections = service.ReceivedCorrections{Service: b.Service}
			f.API.CourtOrders = b.Broker.Consents()
			f.Peer.Corrector, f.Peer.Details = corrector{b.Broker}, b.Broker.Recovery()
			f.Peer.Disposals = disposals.Receive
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
type corrector struct{ broker *broker.Broker }

func (c corrector) Hear(ctx context.Context, from exchange.Dept, message []byte) error {
	return c.broker.Party().Recheck(ctx, func() error { return c.broker.Hear(ctx, from, message) })
}
