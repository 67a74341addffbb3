// Package webhook delivers a node's events to its calling systems as Standard Webhooks.
//
// Each system has its own worker and its own place in the journal, so a slow target delays no other.
package webhook

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger/outage"
)

// The retry schedule. Events are retried in order, so the age of an event ends its retries, not their number.
const (
	firstPause   = time.Second
	longestPause = 10 * time.Minute
	giveUpAfter  = 72 * time.Hour
)

// A Subscriber is a calling system with a webhook.
type Subscriber struct {
	event.Reader
	Target *Target
	Ends   time.Time // of the system's access
}

func (s Subscriber) consumer() string { return "webhook " + s.System }

// A Dispatcher is safe for concurrent use.
type Dispatcher struct {
	journal *event.Journal
	db      *records.DB
	dead    records.Table[deadLetter]
	clock   func() time.Time
	log     *slog.Logger
	outages *outage.Log // by system
	changed chan struct{}

	mu          sync.Mutex // protects the fields below
	subscribers map[string]Subscriber
	stop        context.CancelFunc // of the current workers
	deadLetters map[string]int     // by system
}

// Open returns a Dispatcher without subscribers, and declares its table.
func Open(j *event.Journal, db *records.DB, clock func() time.Time, log *slog.Logger) (*Dispatcher, error) {
	d := &Dispatcher{journal: j, db: db, clock: clock, log: log, changed: make(chan struct{}, 1), stop: func() {},
		outages:     outage.New(log),
		dead:        records.NewTable[deadLetter](db, "deadletter", records.UntilExpired, records.Kept),
		deadLetters: map[string]int{}}
	keys, err := d.dead.Keys()
	for _, key := range keys {
		d.deadLetters[parseKey(key).system]++
	}
	return d, err
}

// Subscribe replaces the subscribers, and retries their failed deliveries at once. A system's first webhook starts
// with the next event.
func (d *Dispatcher) Subscribe(list []Subscriber) (err error) {
	next := map[string]Subscriber{}
	for _, s := range list {
		next[s.System] = s
		err = errors.Join(err, d.journal.SkipPast(s.consumer()))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for system, s := range d.subscribers {
		if n, _ := d.journal.Backlog(s.consumer(), s.Sees); n > 0 && next[system].Target == nil {
			d.log.Warn("a removed webhook has undelivered events; they will expire", "system", system, "events", n)
		}
	}
	d.subscribers = next
	d.stop()
	select {
	case d.changed <- struct{}{}:
	default:
	}
	return err
}

// Differs reports whether list gives a system another webhook than it has now, or adds or removes one.
func (d *Dispatcher) Differs(system string, list []Subscriber) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	old := d.subscribers[system].Target
	i := slices.IndexFunc(list, func(s Subscriber) bool { return s.System == system })
	if old == nil || i < 0 {
		return old != nil || i >= 0
	}
	return old.url != list[i].Target.url || old.files != list[i].Target.files
}

// Run delivers events until ctx ends.
func (d *Dispatcher) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.changed:
		}
		var workers sync.WaitGroup
		current, stop := context.WithCancel(ctx)
		d.mu.Lock()
		d.stop = stop
		for _, s := range d.subscribers {
			workers.Go(func() {
				defer s.Target.client.CloseIdleConnections()
				suspended := false
				d.journal.ConsumeFor(current, s.consumer(), s.Sees, func(ctx context.Context, e exchange.Event) error {
					if !suspended {
						err := d.deliver(ctx, s, e)
						if suspended = errors.Is(err, errSuspended); !suspended {
							return err
						}
					}
					return d.hold(ctx, s, e)
				})
			})
		}
		d.mu.Unlock()
		workers.Wait()
		stop()
	}
}

var (
	errAccessEnded = errors.New("the system's access has expired")
	errSuspended   = errors.New("the webhook responded with 410 and was suspended")
)

// hold keeps an event of a suspended webhook for as long as it would be retried, and then stores it as a dead letter.
func (d *Dispatcher) hold(ctx context.Context, s Subscriber, e exchange.Event) error {
	for d.clock().Sub(e.Time) < giveUpAfter {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Minute):
		}
	}
	return d.bury(s.System, e, errSuspended)
}

// Consumers returns the subscribers' names in the journal. Their workers do not run during a start or a reload.
func (d *Dispatcher) Consumers() (names []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range d.subscribers {
		names = append(names, s.consumer())
	}
	return names
}

func (d *Dispatcher) attempt(ctx context.Context, s Subscriber, e exchange.Event) error {
	if now := d.clock(); now.Before(s.Ends) {
		return s.Target.post(ctx, e, now)
	}
	return errAccessEnded
}

// deliver returns nil once the event is accepted or stored as a dead letter.
func (d *Dispatcher) deliver(ctx context.Context, s Subscriber, e exchange.Event) error {
	for pause := time.Duration(0); ; {
		err := d.attempt(ctx, s, e)
		if err == nil {
			d.outages.Recovered(s.System, "a webhook accepts events again", "system", s.System)
			return nil
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		var refused statusError
		errors.As(err, &refused)
		if refused.status == http.StatusGone {
			d.log.Warn("a webhook responded with 410 and is suspended until the next reload", "system", s.System)
			return errSuspended
		}
		if refused.status == http.StatusUnprocessableEntity || d.clock().Sub(e.Time) >= giveUpAfter {
			d.outages.Failed(slog.LevelWarn, "dead letter "+s.System,
				"a webhook did not accept an event; it is a dead letter", "system", s.System, "event", e.ID, "err", err)
			return d.bury(s.System, e, err)
		}
		d.outages.Failed(slog.LevelWarn, s.System, "failed to deliver a webhook; it will be retried",
			"system", s.System, "event", e.ID, "err", err)
		pause = jobs.Backoff(pause, firstPause, longestPause)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(max(pause+jobs.Jitter(pause/4), min(refused.retryAfter, time.Hour))):
		}
	}
}

// Stats describes one system's webhook.
type Stats struct {
	Backlog     int           // events that are not delivered yet
	Age         time.Duration // of the oldest of them
	DeadLetters int
}

// Stats returns the state of each system that has a webhook or dead letters.
func (d *Dispatcher) Stats() map[string]Stats {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := map[string]Stats{}
	for system, count := range d.deadLetters {
		all[system] = Stats{DeadLetters: count}
	}
	for system, s := range d.subscribers {
		stats := all[system]
		var oldest time.Time
		if stats.Backlog, oldest = d.journal.Backlog(s.consumer(), s.Sees); stats.Backlog > 0 {
			stats.Age = max(0, d.clock().Sub(oldest))
		}
		all[system] = stats
	}
	return all
}
