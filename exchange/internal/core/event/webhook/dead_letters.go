package webhook

import (
	"cmp"
	"context"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
)

// deadLetterLife is how long a dead letter is kept after its event.
const deadLetterLife = 90 * 24 * time.Hour

// deadLetter is stored under a letterKey. Times are Unix microseconds.
type deadLetter struct {
	Type   exchange.EventType `cbor:"1,keyasint"`
	Ref    string             `cbor:"2,keyasint"`
	Time   int64              `cbor:"3,keyasint"`
	Failed int64              `cbor:"4,keyasint"`
	Error  string             `cbor:"5,keyasint"`
}

// A letterKey sorts dead letters by system, then in the journal's order.
type letterKey struct{ system, cursor, id string }

func (k letterKey) String() string { return k.system + "." + k.cursor + "." + k.id }

func parseKey(raw []byte) (k letterKey) {
	var rest string
	k.system, rest, _ = strings.Cut(string(raw), ".")
	k.cursor, k.id, _ = strings.Cut(rest, ".")
	return k
}

// lock covers a dead letter's record and its share of the count. The store shows a change to readers before its commit
// returns, so a reader without the lock could list a dead letter that Stats does not count yet.
func (d *Dispatcher) lock(key []byte) (unlock func()) { return d.db.Lock("dead letter " + string(key)) }

func (d *Dispatcher) count(system string, change int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.deadLetters[system] += change; d.deadLetters[system] == 0 {
		delete(d.deadLetters, system)
	}
}

// bury stores a dead letter, or updates its last error.
func (d *Dispatcher) bury(system string, e exchange.Event, cause error) error {
	key := []byte(letterKey{system, e.Cursor, e.ID}.String())
	defer d.lock(key)()
	_, known, err := d.dead.Raw().Get(key)
	if err != nil {
		return err
	}
	text := strings.ToValidUTF8(cause.Error(), "")
	err = d.dead.Put(key, deadLetter{e.Type, e.Ref, e.Time.UnixMicro(), d.clock().UnixMicro(), text})
	if err == nil && !known {
		d.count(system, 1)
	}
	return err
}

func (d *Dispatcher) remove(k letterKey) error {
	key := []byte(k.String())
	defer d.lock(key)()
	if _, known, err := d.dead.Raw().Get(key); err != nil || !known {
		return err
	}
	if err := d.dead.Delete(key); err != nil {
		return err
	}
	d.count(k.system, -1)
	return nil
}

// each calls fn for the dead letters whose key passes match, until fn returns records.ErrStop.
func (d *Dispatcher) each(match func(letterKey) bool, fn func(letterKey, exchange.DeadLetter) error) error {
	return d.dead.Raw().Each(func(raw, _ []byte) error {
		k := parseKey(raw)
		if !match(k) {
			return nil
		}
		unlock := d.lock(raw)
		l, known, err := d.dead.Get(raw)
		unlock()
		if err != nil || !known {
			return err
		}
		e := exchange.Event{ID: k.id, Type: l.Type, Time: time.UnixMicro(l.Time).UTC(), Ref: l.Ref, Cursor: k.cursor}
		return fn(k,
			exchange.DeadLetter{System: k.system, Event: e, Failed: time.UnixMicro(l.Failed).UTC(), Error: l.Error})
	})
}

// DeadLetters returns a page of a system's dead letters, or of all systems' if system is empty.
func (d *Dispatcher) DeadLetters(system string, p exchange.Page) (exchange.DeadLetterPage, error) {
	page, last := exchange.DeadLetterPage{DeadLetters: []exchange.DeadLetter{}}, ""
	match := func(k letterKey) bool { return (system == "" || k.system == system) && k.String() > p.Cursor }
	err := d.each(match, func(k letterKey, l exchange.DeadLetter) error {
		if len(page.DeadLetters) == cmp.Or(p.Limit, 50) {
			page.Next = last
			return records.ErrStop
		}
		page.DeadLetters, last = append(page.DeadLetters, l), k.String()
		return nil
	})
	return page, err
}

// settle calls fn for a system's dead letter with the event id, or for all of them if id is empty, oldest first. It
// deletes each for which fn succeeds, and stops at the first failure.
func (d *Dispatcher) settle(system, id string, fn func(exchange.Event) error) (settled int, err error) {
	match := func(k letterKey) bool { return k.system == system && (id == "" || k.id == id) }
	err = d.each(match, func(k letterKey, l exchange.DeadLetter) error {
		if err := fn(l.Event); err != nil {
			return err
		}
		settled++
		return d.remove(k)
	})
	if err == nil && settled == 0 && id != "" {
		err = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "webhook.Redeliver",
			Msg: "the system has no such dead letter", Hint: "list the dead letters for their event ids"}
	}
	return settled, err
}

// Redeliver makes one attempt at a system's dead letter, or at each of them if id is empty. It returns how many the
// target accepted before any failure.
func (d *Dispatcher) Redeliver(ctx context.Context, system, id string) (int, error) {
	failed := func(cause string) error {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeWebhook, Op: "webhook.Redeliver",
			Msg: "the webhook did not accept the event: " + cause, Hint: "fix the target, then redeliver again"}
	}
	return d.settle(system, id, func(e exchange.Event) error {
		d.mu.Lock()
		s, subscribed := d.subscribers[system]
		d.mu.Unlock()
		if !subscribed {
			return failed("the system has no webhook")
		}
		cause := d.attempt(ctx, s, e)
		if cause == nil {
			return nil
		}
		return cmp.Or(d.bury(system, e, cause), failed(cause.Error()))
	})
}

// Discard deletes a system's dead letter, or all of them if id is empty, and returns their number.
func (d *Dispatcher) Discard(system, id string) (int, error) {
	return d.settle(system, id, func(exchange.Event) error { return nil })
}

// Expire deletes the dead letters that are older than 90 days.
func (d *Dispatcher) Expire(ctx context.Context) error {
	cutoff := d.clock().Add(-deadLetterLife)
	return d.each(func(letterKey) bool { return true }, func(k letterKey, l exchange.DeadLetter) error {
		if l.Event.Time.Before(cutoff) {
			return d.remove(k)
		}
		return ctx.Err()
	})
}
