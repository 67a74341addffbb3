package service

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
)

// Events gives the calling systems their events. With the watches, it implements api.Events.
type Events struct {
	*webhook.Dispatcher
	Journal *event.Journal
	streams streams
}

// ReadWebhooks loads the webhooks of a configuration. systems are those of its systems that may call.
func ReadWebhooks(c host.Config, systems []server.System) (list []webhook.Subscriber, err error) {
	for _, s := range c.Systems {
		i := slices.IndexFunc(systems, func(sys server.System) bool { return sys.Name == s.Name })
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

func readerOf(sys server.System) event.Reader {
	r := event.Reader{System: sys.Name, Unit: sys.Unit}
	for _, scope := range sys.Scopes {
		r.Scopes = append(r.Scopes, string(scope))
	}
	return r
}

// Admit sets the systems that may receive events.
func (e *Events) Admit(systems []server.System, subscribers []webhook.Subscriber) error {
	e.streams.admit(systems, false)
	return e.Subscribe(subscribers)
}

// CloseStreams ends all streams when ctx ends.
func (e *Events) CloseStreams(ctx context.Context) {
	<-ctx.Done()
	e.streams.admit(nil, true)
}

// Settle discards or redelivers a system's dead letters.
func (e *Events) Settle(ctx context.Context, a admin.DeadLetterAct) (done admin.Settled, err error) {
	if _, known := e.Stats()[a.System]; !known {
		return done, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.DeadLetters",
			Msg: "no system of this name has a webhook or dead letters", Hint: "see xinqiao event dead-letters"}
	}
	if a.Discard {
		done.Count, err = e.Discard(a.System, a.Event)
	} else {
		done.Count, err = e.Redeliver(ctx, a.System, a.Event)
	}
	return done, err
}

// API returns the backend of the routes for events and watches.
func (e *Events) API(watches server.Watches) server.Events { return eventAPI{e, watches} }

type eventAPI struct {
	*Events
	watches server.Watches
}

func (a eventAPI) Read(sys server.System, cursor string, limit int) (exchange.EventPage, error) {
	return a.Journal.Read(cursor, limit, readerOf(sys).Sees)
}

func (a eventAPI) Changed() <-chan struct{} { return a.Journal.Changed() }

func (a eventAPI) OpenStream(ctx context.Context, sys server.System) (context.Context, func(), error) {
	return a.streams.open(ctx, sys)
}

func (a eventAPI) Watches() server.Watches { return a.watches }
