package event

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
)

// consumerBatch bounds how many events a consumer sees again after a crash.
const consumerBatch = 100

// Consume calls handle for every event, in order and at least once, and returns when ctx ends. Its progress is stored
// under name; a new name starts at the oldest event. If handle fails, the failure is logged and the same event comes
// again after a pause, so handle must return nil for an event that it can never process.
func (j *Journal) Consume(ctx context.Context, name string, handle func(context.Context, exchange.Event) error) {
	j.ConsumeFor(ctx, name, func(Audience) bool { return true }, handle)
}

// ConsumeFor is Consume for the events whose audience passes sees.
func (j *Journal) ConsumeFor(ctx context.Context, name string, sees func(Audience) bool,
	handle func(context.Context, exchange.Event) error) {
	defer func() {
		j.mu.Lock()
		defer j.mu.Unlock()
		delete(j.consumers, name)
	}()
	var pause time.Duration
	for ctx.Err() == nil {
		changed, retry := j.Changed(), (<-chan time.Time)(nil)
		more, err := j.consumeBatch(ctx, name, sees, handle)
		switch {
		case err != nil && ctx.Err() == nil:
			j.cfg.Log.Warn("failed to process an event; it will be retried", "consumer", name, "err", err)
			pause = jobs.Backoff(pause, 250*time.Millisecond, time.Minute)
			changed, retry = nil, time.After(pause)
		case more:
			pause = 0
			continue
		default:
			pause = 0
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-retry:
		}
	}
}

func consumerKey(name string) []byte { return []byte("consumer " + name) }

func (j *Journal) consumeBatch(ctx context.Context, name string, sees func(Audience) bool,
	handle func(context.Context, exchange.Event) error) (more bool, err error) {
	at, err := j.progress(name)
	if err != nil {
		return false, err
	}
	page, err := j.Read(at.cursor(), consumerBatch, sees)
	if err != nil {
		return false, err
	}
	handled := 0
	for _, e := range page.Events {
		if err = handle(ctx, e); err != nil {
			break
		}
		handled++
		at = j.advance(name, e.Cursor)
	}
	if err == nil {
		at = j.advance(name, page.Next)
	}
	if handled > 0 { // skipped events alone are not worth a write
		if err := j.cfg.DB.Commit(j.cursors.Set(consumerKey(name), at)); err != nil {
			return false, err
		}
	}
	return page.More, err
}

// progress returns the position of a consumer, and registers it as running.
func (j *Journal) progress(name string) (position, error) {
	saved, _, err := j.cursors.Get(consumerKey(name))
	j.mu.Lock()
	defer j.mu.Unlock()
	j.consumers[name] = max(j.consumers[name], saved, j.floor)
	return j.consumers[name], err
}

// advance moves a running consumer to a cursor that Read returned.
func (j *Journal) advance(name, cursor string) position {
	j.mu.Lock()
	defer j.mu.Unlock()
	if p, err := j.resolve(cursor); err == nil {
		j.consumers[name] = p
	}
	return j.consumers[name]
}

// Backlog returns how many events a running consumer has yet to handle, and the time of the oldest.
func (j *Journal) Backlog(name string, sees func(Audience) bool) (count int, oldest time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	at, running := j.consumers[name]
	if !running {
		return 0, oldest
	}
	for _, e := range j.index[j.indexAfter(at):] {
		if sees(e.audience.Value()) {
			if count++; count == 1 {
				oldest = e.position.time()
			}
		}
	}
	return count, oldest
}

// SkipPast makes a consumer whose name is new start at the journal's end.
func (j *Journal) SkipPast(name string) error {
	if _, known, err := j.cursors.Get(consumerKey(name)); known || err != nil {
		return err
	}
	j.mu.Lock()
	end, _ := j.resolve(latest) // never fails
	j.mu.Unlock()
	return j.cfg.DB.Commit(j.cursors.Set(consumerKey(name), end))
}
