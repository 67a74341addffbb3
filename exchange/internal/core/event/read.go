package event

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// A position orders the journal. It is the Unix time in microseconds, raised where needed to keep it increasing. A
// restored node therefore continues behind the cursors that it gave out after its backup.
type position uint64

func positionAt(t time.Time) position { return position(max(0, t.UnixMicro())) }

func (p position) time() time.Time { return time.UnixMicro(int64(p)).UTC() }

func (p position) cursor() string { return fmt.Sprintf("%016x", uint64(p)) }

// latest is the cursor of the journal's end. The empty cursor is its beginning.
const latest = "latest"

// A Reader is a calling system, as far as its rights to events go.
type Reader struct {
	System string
	Unit   exchange.Unit
	Scopes []string
}

// Sees reports whether the system belongs to the audience.
func (r Reader) Sees(a Audience) bool {
	if !slices.Contains(r.Scopes, a.Scope) {
		return a == Everyone()
	}
	if a.System != "" {
		return a.System == r.System
	}
	return r.Unit == "" || r.Unit == a.Unit
}

// Read returns up to limit events behind a cursor whose audience passes sees.
//
// Events can expire while a page is read. A reader with a cursor has then missed them, and gets an error. A reader
// without one asked for the oldest events that are left, so its page is read again.
func (j *Journal) Read(cursor string, limit int, sees func(Audience) bool) (exchange.EventPage, error) {
	for {
		horizon := j.Horizon()
		page, err := j.readPage(cursor, limit, sees)
		expiredMeanwhile := exchange.Is(err, exchange.Expired) && j.Horizon().After(horizon)
		if cursor != "" || !expiredMeanwhile {
			return page, err
		}
	}
}

func (j *Journal) readPage(cursor string, limit int, sees func(Audience) bool) (exchange.EventPage, error) {
	page := exchange.EventPage{Events: []exchange.Event{}}
	j.mu.Lock()
	after, err := j.resolve(cursor)
	var entries []entry
	if err == nil {
		entries, after, page.More = j.selectAfter(after, limit, sees)
	}
	j.mu.Unlock()
	if err != nil {
		return page, err
	}
	for _, e := range entries {
		raw, found, err := j.events.Get(e.id[:])
		if err != nil {
			return page, err
		}
		if !found {
			return page, errExpired()
		}
		var s stored
		if err := canon.Unmarshal(raw, &s); err != nil {
			return page, fmt.Errorf("decode event %s: %w", e.id, err)
		}
		page.Events = append(page.Events, exchange.Event{ID: e.id.String(), Type: s.Type, Time: e.position.time(),
			Ref: s.Ref, Cursor: e.position.cursor()})
	}
	page.Next = after.cursor()
	return page, nil
}

// Changed returns a channel that is closed at the next commit. Get it before the Read whose end it is to follow.
func (j *Journal) Changed() <-chan struct{} {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.changed
}

// readable returns the committed events that no commit in progress precedes. The caller holds j.mu.
func (j *Journal) readable() []entry {
	if len(j.writing) > 0 {
		return j.index[:j.indexAfter(j.writing[0])]
	}
	return j.index
}

// resolve returns the position of a cursor. The caller holds j.mu.
func (j *Journal) resolve(cursor string) (position, error) {
	if list := j.readable(); cursor == latest && len(list) > 0 {
		return list[len(list)-1].position, nil
	}
	if cursor == "" || cursor == latest {
		return j.floor, nil
	}
	n, err := strconv.ParseUint(cursor, 16, 63)
	p := position(n)
	switch {
	case err != nil || p.cursor() != cursor || p > max(j.last, positionAt(j.cfg.Clock())):
		return 0, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/cursor",
			Op:  "event.Read",
			Msg: "the cursor was not issued by this node", Hint: "start again without a cursor"}
	case p < j.floor:
		return 0, errExpired()
	}
	return p, nil
}

// selectAfter returns a page of the index and the position at which it ends. The caller holds j.mu.
func (j *Journal) selectAfter(after position, limit int, sees func(Audience) bool) (
	page []entry, end position, more bool) {
	list := j.readable()
	for _, e := range list[min(j.indexAfter(after), len(list)):] {
		if sees(e.audience.Value()) {
			if len(page) == limit {
				return page, after, true
			}
			page = append(page, e)
		}
		after = e.position
	}
	return page, after, false
}

func errExpired() error {
	return &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeCursorExpired, Pointer: "/cursor",
		Op: "event.Read", Msg: "the journal no longer has all events behind this cursor",
		Hint: "read the current state through the API, then start again without a cursor"}
}
