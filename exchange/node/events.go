package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/supply/watch"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/maintain"
	"xinqiao/ledger"
)

// Webhook is where a calling system receives its events.
type Webhook = host.Webhook

// ReasonWebhookSilent means that a webhook's address accepts no connection.
const ReasonWebhookSilent = maintain.ReasonWebhookSilent

// eventing assembles the event journal, its webhooks and watches.
type eventing struct {
	journal  *event.Journal
	webhooks *webhook.Dispatcher
	watches  *watch.Service
	streams  streams
}

func (e *eventing) open(n *Node) (_ extension, err error) {
	h, db := n.host, n.onceOnly.records
	if e.journal, err = event.Open(event.Config{DB: db, Engine: h.ID.Engine, Clock: h.Clock, Log: h.Log}); err != nil {
		return extension{}, err
	}
	scanners := n.broker.JournalTo(e.journal)
	authorities := event.NewAuthorities(e.journal, h.Config.Department, n.broker.Consents().Owner)
	e.watches, err = watch.Open(watch.Config{Party: n.broker.Party(), DB: db, Exchange: n.broker.Watches(),
		Peer: h.Peers, MayAsk: n.mayAsk})
	if err != nil {
		return extension{}, err
	}
	if e.webhooks, err = webhook.Open(e.journal, db, h.Clock, h.Log); err != nil {
		return extension{}, err
	}
	if _, err := host.ReadSystems(h.Config); err != nil { // fail before the records are migrated
		return extension{}, err
	}
	n.metrics.registry.MustRegister(newWebhookCollector(e.webhooks.Stats))
	return extension{
		subscriber: host.Subscriber{Entry: func(t ledger.Told) { authorities.Entry(t); e.watches.Entry(t) },
			Pending: authorities.Pending},
		api: func(c *api.Config) { c.Events = eventAPI{e.webhooks, e} },
		run: func(ctx context.Context) {
			if !n.restored.await(ctx) {
				return
			}
			var work sync.WaitGroup
			work.Go(func() { authorities.Run(ctx) })
			work.Go(func() { e.webhooks.Run(ctx) })
			work.Go(func() { <-ctx.Done(); e.streams.admit(nil, true) })
			n.cluster.AwaitCurrent(ctx) // the rest reads the ledger's state
			for _, s := range scanners {
				work.Go(func() { e.journal.Scan(ctx, s) })
			}
			work.Go(func() { e.watches.Run(ctx) })
			jobs.EveryBy(ctx, h.Log, h.Clock, time.Hour, "failed to delete expired events", func(ctx context.Context) error {
				consumers := append(e.webhooks.Consumers(), casework.Consumer)
				return errors.Join(e.journal.ExpireFor(ctx, consumers...), e.webhooks.Expire(ctx))
			})
			work.Wait()
		},
	}, nil
}

// readWebhooks loads the webhooks of a configuration. systems are those of its systems that may call.
func readWebhooks(c host.Config, systems []api.System) (list []webhook.Subscriber, err error) {
	for _, s := range c.Systems {
		i := slices.IndexFunc(systems, func(sys api.System) bool { return sys.Name == s.Name })
		if s.Webhook == nil || i < 0 {
			continue
		}
		target, err := s.Webhook.Load()
		if err != nil {
			return nil, fmt.Errorf("system %s: webhook: %w", s.Name, err)
		}
		list = append(list, webhook.Subscriber{Reader: readerOf(systems[i]), Target: target, Ends: systems[i].Ends()})
	}
	return list, nil
}

// admit applies the systems that may now receive events.
func (e *eventing) admit(systems []api.System, subscribers []webhook.Subscriber) error {
	e.streams.admit(systems, false)
	return e.webhooks.Subscribe(subscribers)
}

func readerOf(sys api.System) event.Reader {
	r := event.Reader{System: sys.Name, Unit: sys.Unit}
	for _, scope := range sys.Scopes {
		r.Scopes = append(r.Scopes, string(scope))
	}
	return r
}

// bind adds the operations on dead letters to the admin socket.
func (e *eventing) bind(s *admin.Server) {
	admin.ListDeadLetters().Handle(s,
		anyCaller(func(_ context.Context, cursor string) (exchange.DeadLetterPage, error) {
			return e.webhooks.DeadLetters("", exchange.Page{Cursor: cursor})
		}))
	admin.SettleDeadLetters().Handle(s, anyCaller(func(ctx context.Context, a admin.DeadLetterAct) (
		done admin.Settled, err error) {
		if _, known := e.webhooks.Stats()[a.System]; !known {
			return done, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.DeadLetters",
				Msg: "no system of this name has a webhook or dead letters", Hint: "see xinqiao event dead-letters"}
		}
		if a.Discard {
			done.Count, err = e.webhooks.Discard(a.System, a.Event)
		} else {
			done.Count, err = e.webhooks.Redeliver(ctx, a.System, a.Event)
		}
		return done, err
	}))
}

// eventAPI implements api.Events.
type eventAPI struct {
	*webhook.Dispatcher
	events *eventing
}

func (a eventAPI) Read(sys api.System, cursor string, limit int) (exchange.EventPage, error) {
	return a.events.journal.Read(cursor, limit, readerOf(sys).Sees)
}

func (a eventAPI) Changed() <-chan struct{} { return a.events.journal.Changed() }

func (a eventAPI) OpenStream(ctx context.Context, sys api.System) (context.Context, func(), error) {
	return a.events.streams.open(ctx, sys)
}

func (a eventAPI) Watches() api.Watches { return a.events.watches }
