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
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/ownrequest"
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
	// basisHistory is how far back a replay decodes legal bases and cases, which is most of an event's cost.
	basisHistory = 90 * 24 * time.Hour
)

// An arrival is the detail of an access or, if it has none, an audited read by this department.
type arrival struct {
	author exchange.Dept
	entry  ledger.ID
	detail *ledger.Body
	system string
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
// queues it, so an exchange may call it. system is the calling system, if this node knows it.
func (d *Detector) Opened(author exchange.Dept, entry ledger.ID, detail ledger.Body, system string) {
	d.inbox.mu.Lock()
	defer d.inbox.mu.Unlock()
	d.inbox.arrivals = append(d.inbox.arrivals, arrival{author, entry, &detail, system})
}

// Entries is a ledger subscriber. Call it after the search index has the batch and its details.
func (d *Detector) Entries(batch []ledger.VerifiedLeaf) {
	if d.enqueue(batch) < maxInbox {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.evaluate(); err != nil {
		d.cfg.Log.Warn("failed to update the flags", "err", err)
	}
}

// enqueue notes a batch's audited reads, and returns the length of the inbox.
func (d *Detector) enqueue(batch []ledger.VerifiedLeaf) int {
	in := &d.inbox
	in.mu.Lock()
	defer in.mu.Unlock()
	for i := range batch {
		switch e := &batch[i].Entry; {
		case batch[i].Leaf.Result != ledger.Committed:
		case e.View != nil && e.View.Action == "show" && e.Author == d.cfg.Self:
			in.arrivals = append(in.arrivals, arrival{author: e.Author, entry: e.ID})
		}
	}
	in.through = batch[len(batch)-1].Index + 1
	return len(in.arrivals)
}

// evaluate applies the rules to the arrivals whose entries are known, in ledger order. The caller holds mu.
func (d *Detector) evaluate() error {
	in := &d.inbox
	in.mu.Lock()
	arrivals, through := in.arrivals, in.through
	in.arrivals = nil
	in.mu.Unlock()
	d.applyErasures()

	var events []misuse.Event
	var early []arrival
	var failure error
	// Of two arrivals of one detail, the one that names its system counts.
	slices.SortStableFunc(arrivals, func(a, b arrival) int { return cmp.Compare(b.system, a.system) })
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
				events = append(events, misuse.Event{Row: row.Index, Time: row.Time,
					Actor: misuse.Actor{Dept: d.cfg.Self, Name: v.By, Officer: true}, Revealed: row.Viewing.Entries})
			}
		case a.detail.Operator == exchange.PortalOperator: // the person asked, not an officer
		case a.detail.Operator != "" && !d.seen.has(row.Index): // a request that could not be read names nobody
			e, err := d.accessEvent(row, a.detail)
			if failure = cmp.Or(failure, err); exchange.Is(err, exchange.Unavailable) {
				early = append(early, a)
			} else if d.seen.add(row.Index) && !isRoutineCheck(e, a.detail) {
				e.System = a.system
				events = append(events, e)
			}
		}
	}
	in.mu.Lock()
	in.arrivals = append(early[max(0, len(early)-maxEarly):], in.arrivals...)
	in.mu.Unlock()

	slices.SortFunc(events, func(a, b misuse.Event) int { return cmp.Compare(a.Row, b.Row) })
	for _, e := range events {
		failure = errors.Join(failure, d.observe(e))
	}
	if failure != nil {
		return fmt.Errorf("evaluate accesses: %w", failure)
	}
	return nil
}

func (d *Detector) observe(e misuse.Event) error {
	d.cursor.evaluated = max(d.cursor.evaluated, e.Row+1)
	groups := e.Groups()
	for _, actor := range append(groups[:], e.Actor) {
		for _, f := range d.byActor[actor] {
			e.Reviewed, e.Approved = e.Reviewed || f.Review != "" && f.Has(e.Row), e.Approved || f.confirmed(e.Row)
		}
	}
	if e.Row < d.cursor.atStart {
		d.engine.Learn(e)
		return nil
	}
	for _, finding := range d.engine.Observe(e) {
		if err := d.record(finding, e); err != nil {
			return err
		}
	}
	return nil
}

func (d *Detector) accessEvent(row exchange.LedgerRow, detail *ledger.Body) (e misuse.Event, err error) {
	tag := d.tag(detail.Subject.Key())
	e = misuse.Event{Row: row.Index, Time: row.Time,
		Actor:   misuse.Actor{Dept: row.Requester, Name: string(detail.Operator)},
		Subject: binary.BigEndian.Uint64(tag[:]), Organisation: detail.Subject.Kind != exchange.Person,
		Holder: row.Holder, Item: detail.Item, Case: detail.Case, Outcome: row.Outcome,
		Unit: detail.Unit, Basis: misuse.Basis{ID: detail.Authority}}
	if row.Index >= d.cursor.atStart || d.cfg.Clock().Sub(row.Time) < basisHistory {
		e.Basis = basisOf(detail)
		if row.Requester == d.cfg.Self && detail.Subject.Kind != exchange.Roll { // a roll is never a party to a case
			e.Relation = d.cfg.Staff.Relation(detail.Operator, detail.Subject)
			e.Role, err = d.cfg.Role(detail.Case, detail.Subject)
		}
	}
	if w, listed := d.watched[tag]; listed {
		e.Watched = row.Index >= w.From && row.Time.Before(w.expires())
	}
	if row.Emergency != "" {
		e.Basis.Kind = misuse.DeclaredEmergency
	}
	_, e.Approved = supervision(detail.Supervisor, detail.Signed, detail.Reasons)
	e.Withdrawn = slices.Contains(policy.Codes(detail.Reasons), exchange.DenyWithdrawn)
	return e, err
}

// isRoutineCheck reports whether a register has confirmed a relationship to a clerk who has no tie to the subject. Its
// made-up case number would count the application twice.
func isRoutineCheck(e misuse.Event, detail *ledger.Body) bool {
	return e.Outcome == exchange.Allowed && !e.Watched && e.Relation == 0 && ownrequest.Is(detail.Case, detail.Request)
}

// basisOf reads the legal basis that the request presented. One that cannot be read counts as self-registered.
func basisOf(detail *ledger.Body) misuse.Basis {
	basis := misuse.Basis{ID: detail.Authority}
	request, err := local.ReadUnverified(detail.Request)
	if err != nil || request.Authority == nil {
		return basis
	}
	record, err := authority.Decode(request.Authority.Record)
	if err != nil || record.Basis != exchange.BasisConsent {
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
		for i := range f.Batches { // a signed confirmation names operators and items
			b := &f.Batches[i]
			b.Rows, b.Signed = slices.DeleteFunc(b.Rows, func(row uint64) bool { return erased[row] }), nil
		}
		f.Operators, f.Batches = nil, slices.DeleteFunc(f.Batches, func(b batch) bool { return len(b.Rows) == 0 })
		if d.notePeople(f, f.Rows); len(f.Rows) == 0 {
			d.unlink(actor, f)
			f.Unit, f.Case, f.Mutes = "", "", nil // a mute's reason may name the operator or the case
		}
	}
}
