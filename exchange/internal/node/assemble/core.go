package assemble

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/service"
)

// Core is the event journal with its webhooks.
type Core struct {
	Part
	Events *service.Events
}

// NewCore wires the core domain. The journal shares the broker's records, because it commits their changes.
func NewCore(b Base) (Core, error) {
	h, db := b.Host, b.Member.DB
	journal, err := event.Open(event.Config{DB: db, Engine: h.ID.Engine, Clock: h.Clock, Log: h.Log, Idle: h.Idle})
	if err != nil {
		return Core{}, err
	}
	webhooks, err := webhook.Open(journal, db, h.Clock, h.Log)
	if err != nil {
		return Core{}, err
	}
	events := &service.Events{Dispatcher: webhooks, Journal: journal}
	bases := event.NewAuthorities(journal, h.Config.Department, b.Consents.Owner)
	consumers := func() []string { return append(webhooks.Consumers(), casework.Consumer) }
	work := []Job{bases.Run, webhooks.Run}
	scanners := slices.Concat(b.Broker.JournalTo(journal), b.Consents.DueEvents(),
		[]event.Scanner{b.Notices.DueEvents(), b.Corrections.OverdueEvents()})
	for _, scanner := range scanners {
		work = append(work, func(ctx context.Context) { journal.Scan(ctx, scanner) })
	}
	return Core{Events: events, Part: Part{
		Owners:      []lifecycle.Owner{journal.Owner(consumers), webhooks.Owner()},
		Jobs:        work,
		Early:       []Early{{events.CloseStreams, "it only waits for the node to stop"}},
		Subscribers: []host.Subscriber{{Entry: bases.Entry, Pending: bases.Pending}},
		Mount: func(f *Frontends) {
			admin.SettleDeadLetters().Handle(f.Admin, anyCaller(events.Settle))
			admin.ListDeadLetters().Handle(f.Admin,
				anyCaller(func(_ context.Context, cursor string) (exchange.DeadLetterPage, error) {
					return webhooks.DeadLetters("", exchange.Page{Cursor: cursor})
				}))
		},
		Metrics: func(s metrics.Scrape) { s.Webhooks(webhooks.Stats()) },
	}}, nil
}
