package detect

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/misuse"
)

const (
	// maxInbox is the length at which the ledger's subscriber evaluates the inbox itself. A replay reaches it.
	maxInbox = 8192
	// maxEarly bounds the details that wait for their entry. The oldest are dropped; the entry brings them again.
	maxEarly = 4096
	// basisHistory is how far back a replay decodes legal bases, which is most of an event's cost.
	basisHistory = 60 * 24 * time.Hour
)

// An arrival is the detail of an access or, if it has none, an audited read by this department.
type arrival struct {
	author exchange.Dept
	entry  ledger.ID
	detail *ledger.Body
}

type inbox struct {
	mu       sync.Mutex
	arrivals []arrival
	erased   map[uint64]time.Time // ledger time by index
	through  uint64               // earlier entries are in the search index, with the details that were stored
}

func (in *inbox) length() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.arrivals)
}

// Opened takes the detail of an access. It may come before or after its entry, and more than once. Opened only
// queues it, so an exchange may call it.
func (d *Detector) Opened(author exchange.Dept, entry ledger.ID, detail ledger.Body) {
	d.inbox.mu.Lock()
	defer d.inbox.mu.Unlock()
	d.inbox.arrivals = append(d.inbox.arrivals, arrival{author, entry, &detail})
}

// Entries is a ledger subscriber. Call it after the search index has the batch and its details.
func (d *Detector) Entries(batch []ledger.Told) {
	if d.enqueue(batch) < maxInbox {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.evaluate(); err != nil {
		d.cfg.Log.Warn("failed to update the flags", "err", err)
	}
}

// enqueue notes a batch's erasures and audited reads, and returns the length of the inbox.
func (d *Detector) enqueue(batch []ledger.Told) int {
	in := &d.inbox
	in.mu.Lock()
	defer in.mu.Unlock()
	for i := range batch {
		switch e := &batch[i].Entry; {
		case batch[i].Leaf.Result != ledger.Committed:
		case e.View != nil && e.View.Action == "show" && e.Author == d.cfg.Self:
			in.arrivals = append(in.arrivals, arrival{author: e.Author, entry: e.ID})
		case e.Erase != nil:
			row, _ := d.cfg.Index.LookupHeader(e.Erase.Holder, e.Erase.Entry.String())
			if row.Holder != d.cfg.Self && row.Requester != d.cfg.Self {
				continue
			}
			if in.erased == nil {
				in.erased = map[uint64]time.Time{}
			}
			in.erased[row.Index] = row.Time
		}
	}
	in.through = batch[len(batch)-1].Index + 1
	return len(in.arrivals)
}

type pendingEvent struct {
	misuse.Event
	unit exchange.Unit
}

// evaluate applies the rules to the arrivals whose entries are known, in ledger order. The caller holds mu.
func (d *Detector) evaluate() error {
	in := &d.inbox
	in.mu.Lock()
	arrivals, through := in.arrivals, in.through
	in.arrivals = nil
	in.mu.Unlock()
	d.applyErasures()

	var events []pendingEvent
	var early []arrival
	var failure error
	for _, a := range arrivals {
		row, known := d.cfg.Index.LookupHeader(a.author, a.entry.String())
		switch {
		case !known || row.Index >= through:
			early = append(early, a)
		case row.Result != ledger.Committed.String():
		case a.detail == nil:
			v, err := d.cfg.Viewed(a.entry, exchange.Viewing{})
			if failure = cmp.Or(failure, err); exchange.Is(err, exchange.Unavailable) {
				early = append(early, a)
			} else if err == nil && v.Sight == exchange.ByOfficer && v.For["reveal"] != "" && d.seen.add(row.Index) {
				events = append(events, pendingEvent{Event: misuse.Event{Row: row.Index, Time: row.Time,
					Actor: misuse.Actor{Dept: d.cfg.Self, Name: v.By, Officer: true}, Revealed: row.Viewing.Entries}})
			}
		case a.detail.Operator != "" && d.seen.add(row.Index): // a request that could not be read names nobody
			events = append(events, pendingEvent{d.accessEvent(row, a.detail), a.detail.Unit})
		}
	}
	in.mu.Lock()
	in.arrivals = append(early[max(0, len(early)-maxEarly):], in.arrivals...)
	in.mu.Unlock()

	slices.SortFunc(events, func(a, b pendingEvent) int { return cmp.Compare(a.Row, b.Row) })
	for _, e := range events {
		failure = errors.Join(failure, d.observe(e))
	}
	if failure != nil {
		return fmt.Errorf("evaluate accesses: %w", failure)
	}
	return nil
}

func (d *Detector) observe(e pendingEvent) error {
	d.cursor.evaluated = max(d.cursor.evaluated, e.Row+1)
	e.Reviewed = slices.ContainsFunc(d.byActor[e.Actor], func(f *flag) bool { return f.Review != "" && f.Has(e.Row) })
	if e.Row < d.cursor.atStart {
		d.engine.Learn(e.Event)
		return nil
	}
	for _, finding := range d.engine.Observe(e.Event) {
		if err := d.record(finding, e.unit); err != nil {
			return err
		}
	}
	return nil
}

func (d *Detector) accessEvent(row exchange.LedgerRow, detail *ledger.Body) misuse.Event {
	tag := d.tag(detail.Subject.Key())
	e := misuse.Event{Row: row.Index, Time: row.Time,
		Actor:   misuse.Actor{Dept: row.Requester, Name: string(detail.Operator)},
		Subject: binary.BigEndian.Uint64(tag[:]), Organisation: detail.Subject.Kind != exchange.Person,
		Holder: row.Holder, Item: detail.Item, Case: detail.Case, Outcome: row.Outcome,
		Approved: detail.Supervisor != "", Basis: misuse.Basis{ID: detail.Authority}}
	if row.Index >= d.cursor.atStart || d.cfg.Clock().Sub(row.Time) < basisHistory {
		e.Basis = basisOf(detail)
	}
	if w, listed := d.watched[tag]; listed {
		e.Watched = row.Index >= w.From && row.Time.Before(w.expires())
	}
	if row.Emergency != "" {
		e.Basis.Kind = misuse.DeclaredEmergency
	}
	for _, r := range detail.Reasons {
		switch r.Code {
		case exchange.DenyWithdrawn:
			e.Withdrawn = true
		case exchange.DenySupervisor, exchange.DenyRoster, exchange.DenyUnsigned, exchange.DenyBadMessage:
			e.Approved = false
		}
	}
	return e
}

// basisOf reads the legal basis that the request presented. One that cannot be read counts as self-registered.
func basisOf(detail *ledger.Body) misuse.Basis {
	basis := misuse.Basis{ID: detail.Authority}
	request, err := party.ReadUnverified(detail.Request)
	if err != nil || request.Authority == nil {
		return basis
	}
	record, err := authority.Decode(request.Authority.Record)
	if err != nil || record.Basis != policy.Consent {
		return basis
	}
	basis.Kind = misuse.OnlineConsent
	if c := record.Collection; c.Channel == "window" {
		basis.Kind, basis.Witnesses = misuse.CounterConsent, [2]string{string(c.Officer), string(c.Second)}
	}
	return basis
}

// applyErasures takes the erased accesses out of the rules and the flags. The caller holds mu.
func (d *Detector) applyErasures() {
	d.inbox.mu.Lock()
	times := d.inbox.erased
	d.inbox.erased = nil
	d.inbox.mu.Unlock()
	if len(times) == 0 {
		return
	}
	erased, evaluated := map[uint64]bool{}, false
	for row := range times {
		erased[row], evaluated = true, !d.seen.add(row) || evaluated
	}
	if evaluated {
		d.engine.Erase(times)
	}
	for _, f := range d.flags {
		actor := f.Actor
		if !f.Remove(erased) {
			continue
		}
		f.Updated, d.unsaved[f] = d.cfg.Clock().UnixMilli(), true
		if len(f.Rows) == 0 {
			d.unlink(actor, f)
			f.Unit, f.Mutes = "", nil // a mute's reason may name the operator or the case
		}
	}
}
