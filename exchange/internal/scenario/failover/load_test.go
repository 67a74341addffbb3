//go:build long && linux

package failover

import (
	"context"
	"fmt"
	"net/http"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange"
)

// patience only ends a call or wait that would hang.
const patience = 2 * time.Minute

// A load plays the departments' systems, and remembers what the nodes have acknowledged.
type load struct {
	*cluster
	t       *testing.T
	workers sync.WaitGroup
	stopped atomic.Bool
	urgent  atomic.Bool // the workflows do not pause
	cursor  string      // of the requester's event consumer

	holderMu     sync.Mutex // a workflow and a trial can wait for the holder's events at once
	holderCursor string
	holderEvents map[event]bool // all before holderCursor

	mu       sync.Mutex
	writes   []func() error        // each reads an acknowledged write back
	accesses map[uint64]bool       // the ledger indices of the responses
	consents map[string]bool       // by id
	retried  map[exchange.Code]int // the errors that callers saw
	due      []event               // what acknowledged writes must cause
	events   []exchange.Event      // as the consumer received them
}

type event struct {
	kind exchange.EventType
	ref  string
}

func newLoad(t *testing.T, c *cluster) *load {
	return &load{cluster: c, t: t, accesses: map[uint64]bool{}, consents: map[string]bool{},
		retried: map[exchange.Code]int{}, holderEvents: map[event]bool{}}
}

// start repeats each workflow, with a pause between its runs.
func (l *load) start() {
	const interval = 3 * time.Second
	l.stopped.Store(false)
	repeat := func(name string, pause time.Duration, workflow func() error) {
		l.workers.Go(func() {
			for next := time.Now(); !l.stopped.Load() && l.t.Context().Err() == nil; time.Sleep(50 * time.Millisecond) {
				if time.Now().Before(next) && !l.urgent.Load() {
					continue
				}
				if err := workflow(); err != nil && l.t.Context().Err() == nil {
					l.t.Errorf("%s %s: %v", time.Now().Format("15:04:05.000"), name, err)
				}
				next = time.Now().Add(pause)
			}
		})
	}
	repeat("consent", interval, l.exhaustConsent)
	repeat("rights", interval, l.exerciseRights)
	repeat("licence", interval, l.useLicence)
	repeat("case", 2*interval, l.handleCase)
	repeat("guess", interval/2, l.guesser())
	repeat("events", interval/4, l.consumeEvents)
}

// stop lets the workflows in progress finish.
func (l *load) stop() {
	l.stopped.Store(true)
	l.workers.Wait()
}

func (l *load) locked(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
}

// acknowledged adds a check for the end of the run.
func (l *load) acknowledged(readBack func() error) {
	l.locked(func() { l.writes = append(l.writes, readBack) })
}

// call repeats a request, at a pair's hosts in turn, for as long as its error tells a caller to retry.
func call[T any](l *load, p *pair, request func(context.Context, *host) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(l.t.Context(), patience)
	defer cancel()
	for {
		h := p.target.Load()
		result, err := request(ctx, h)
		if err == nil {
			return result, nil
		}
		if !retryable(err) || ctx.Err() != nil {
			return result, fmt.Errorf("request a %T from %s: %w", result, h.Dept, err)
		}
		code := exchange.AsError(err).Code
		l.locked(func() { l.retried[code]++ })
		if status, _, _ := l.Get(ctx, h.Dept, "/readyz"); status != http.StatusOK {
			p.target.CompareAndSwap(h, h.other)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// retryable is false beyond the denial quota, where an error stands for the denial.
func retryable(err error) bool {
	return (exchange.Is(err, exchange.Unavailable) || exchange.Is(err, exchange.Undetermined)) && !overQuota(err)
}

func overQuota(err error) bool { return err != nil && exchange.AsError(err).Code == exchange.CodeQuota }

// expect returns err, or else an error if got differs from want.
func expect[T any](what string, got, want T, err error) error {
	if err == nil && !reflect.DeepEqual(got, want) {
		err = fmt.Errorf("got %+v, want %+v", got, want)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

func (l *load) consumeEvents() error {
	events, next, err := l.readEvents(l.requester, l.cursor)
	l.locked(func() { l.events, l.cursor = append(l.events, events...), next })
	return err
}

// awaitHolderEvent reads on in the holder's journal until an event comes.
func (l *load) awaitHolderEvent(want event) (err error) {
	l.holderMu.Lock()
	defer l.holderMu.Unlock()
	for start := time.Now(); time.Since(start) < patience; time.Sleep(200 * time.Millisecond) {
		var events []exchange.Event
		events, l.holderCursor, err = l.readEvents(l.holder, l.holderCursor)
		for _, e := range events {
			l.holderEvents[event{e.Type, e.Ref}] = true
		}
		if err != nil || l.holderEvents[want] {
			return err
		}
	}
	return fmt.Errorf("the holder's system never gets the event %v", want)
}

func (l *load) readEvents(p *pair, cursor string) (events []exchange.Event, next string, err error) {
	for more := true; more; {
		page, err := call(l, p, func(ctx context.Context, h *host) (exchange.EventPage, error) {
			return h.api.Events(ctx, exchange.Page{Cursor: cursor})
		})
		if err != nil {
			return events, cursor, err
		}
		events, cursor, more = append(events, page.Events...), page.Next, page.More
	}
	return events, cursor, nil
}
