package assemble

import (
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/metrics"
	"xinqiao/exchange/node/internal/service"
)

// Core is the event journal with its webhooks.
type Core struct {
	Part
	Events *service.Events
}

// NewCore wires the core domain. The journal shares the broker's records, because it commits their changes.
func NewCore(b Base) (Core, error) {
	h, db := b.Host, b.Broker.Party().DB
	journal, err := event.Open(event.Config{DB: db, Engine: h.ID.Engine, Clock: h.Clock, Log: h.Log, Idle: h.Idle})
	if err != nil {
		return Core{}, err
	}
	webhooks, err := webhook.Open(journal, db, h.Clock, h.Log)
	if err != nil {
		return Core{}, err
	}
	events := &service.Events{Dispatcher: webhooks, Journal: journal}
	bases := event.NewAuthorities(journal, h.Config.Department, b.Broker.Consents().Owner)
	expire := b.hourly("failed to delete expired events", func(ctx context.Context) error {
		consumers := append(webhooks.Consumers(), casework.Consumer)
		return errors.Join(journal.ExpireFor(ctx, consumers...), webhooks.Expire(ctx))
	})
	work := []Job{events.CloseStreams, b.whenReconciled(bases.Run), b.whenReconciled(webhooks.Run),
		b.whenReconciled(b.whenCurrent(expire))}
	for _, scanner := range b.Broker.JournalTo(journal) {
		work = append(work, b.whenReconciled(b.whenCurrent(func(ctx context.Context) { journal.Scan(ctx, scanner) })))
	}
	return Core{Events: events, Part: Part{
		Jobs:        work,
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
