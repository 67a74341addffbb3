package detect

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/misuse"
)

// A batch is rows of a flag that name one supervisor, who had not signed them.
type batch struct {
	Supervisor exchange.Operator `cbor:"1,keyasint"`
	Rows       []uint64          `cbor:"2,keyasint"`           // ascending
	Confirmed  int64             `cbor:"3,keyasint,omitempty"` // Unix ms
	Signed     *signing.Signed   `cbor:"4,keyasint,omitempty"`
	Delivered  bool              `cbor:"5,keyasint,omitempty"` // to all holders
	// Ticket is the supervisor's place on the roster when they signed. Release 0.3.0 did not store it.
	Ticket *authority.Ticket `cbor:"6,keyasint,omitempty"`
	// Unverified is the time of a confirmation that the requester has reported and not proved, in Unix ms.
	Unverified int64 `cbor:"7,keyasint,omitempty"`
}

func (b batch) has(row uint64) bool {
	_, found := slices.BinarySearch(b.Rows, row)
	return found
}

// supervision returns the supervisor of an access, unless the holder has rejected them, and whether they have signed.
func supervision(named exchange.Operator, signed []exchange.Operator,
	reasons []exchange.Reason) (supervisor exchange.Operator, approved bool) {
	for _, r := range reasons {
		switch r.Code {
		case exchange.DenySupervisor, exchange.DenyRoster, exchange.DenyUnsigned, exchange.DenyBadMessage:
			return "", false
		}
	}
	return named, slices.Contains(signed, named)
}

// unconfirmed returns the position of the batch that waits for a supervisor, or -1.
func (f *flag) unconfirmed(supervisor exchange.Operator) int {
	return slices.IndexFunc(f.Batches, func(b batch) bool {
		return b.Supervisor == supervisor && b.Confirmed == 0 && b.Unverified == 0
	})
}

func (f *flag) confirmed(row uint64) bool {
	return slices.ContainsFunc(f.Batches, func(b batch) bool { return b.Confirmed != 0 && b.has(row) })
}

// notePeople adds the operator and the supervisor of one of the flag's rows.
func (f *flag) notePeople(row exchange.LedgerRow) {
	if f.Actor.Scope != "" && row.Operator != "" && !slices.Contains(f.Operators, row.Operator) {
		f.Operators = append(f.Operators, row.Operator)
	}
	supervisor, approved := supervision(row.Supervisor, row.Signed, row.Reasons)
	if supervisor == "" || approved || slices.ContainsFunc(f.Batches, func(b batch) bool { return b.has(row.Index) }) {
		return
	}
	if f.unconfirmed(supervisor) < 0 {
		f.Batches = append(f.Batches, batch{Supervisor: supervisor})
	}
	if b := &f.Batches[f.unconfirmed(supervisor)]; len(b.Rows) < misuse.MaxRows {
		at, _ := slices.BinarySearch(b.Rows, row.Index)
		b.Rows = slices.Insert(b.Rows, at, row.Index)
	}
}

// A Batch is flagged requests of this department that wait for their supervisor's confirmation.
type Batch struct {
	Flag       exchange.Flag
	Supervisor exchange.Operator
	Entries    []uint64
	Split      *signing.Split // for the statement that the supervisor signs
}

// Batches returns what waits for a clerk or an administrator as supervisor.
func (d *Detector) Batches(officer string) (list []Batch, err error) {
	if err := d.lock(); err != nil {
		return nil, err
	}
	defer d.mu.Unlock()
	now := d.cfg.Clock()
	for _, f := range d.flags {
		for _, b := range f.Batches {
			if b.Confirmed == 0 && f.Actor.Dept == d.cfg.Self && f.active() &&
				d.cfg.Staff.Is(string(signing.OperatorOf(officer)), string(b.Supervisor)) {
				list = append(list, Batch{f.public(now), b.Supervisor, slices.Clone(b.Rows), d.split(b.Rows)})
			}
		}
	}
	return list, nil
}

// Confirm records a supervisor's signed confirmation of a batch. The caller has verified the signature.
func (d *Detector) Confirm(ctx context.Context, b Batch, s signing.Signed) error {
	const op = "confirm a batch"
	ticket, err := d.cfg.Ticket(ctx, b.Supervisor)
	if err != nil {
		return err
	}
	if !supervises(ticket, b.Supervisor, s.Key) {
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Op: op,
			Msg: "the roster does not have this key for the supervisor"}
	}
	found, err := d.confirm(d.cfg.Self, batch{Supervisor: b.Supervisor, Rows: b.Entries,
		Confirmed: d.cfg.Clock().UnixMilli(), Signed: &s, Ticket: &ticket})
	if err == nil && !found {
		err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: op,
			Msg: "the batch is already confirmed or in review"}
	}
	ctx, cancel := context.WithTimeout(ctx, firstDelivery)
	defer cancel()
	_ = d.deliverConfirmations(ctx) // Run tries again, and reports the error
	return err
}

// supervises reports whether a ticket is that of a supervisor with a key, given in hexadecimal.
func supervises(t authority.Ticket, supervisor exchange.Operator, key string) bool {
	return t.Operator == supervisor && t.Role == policy.Supervisor && fmt.Sprintf("%x", t.Key) == key
}

// withConfirmation returns the flag's batches after a confirmation, and whether it covers any of their rows. A verified
// confirmation replaces an unverified one; nothing replaces a verified one.
func (f *flag) withConfirmation(b batch) (batches []batch, changed bool) {
	covered := b
	covered.Rows = nil
	for _, old := range f.Batches {
		if old.Supervisor == b.Supervisor && old.Confirmed == 0 && (old.Unverified == 0 || b.Confirmed != 0) {
			for _, row := range old.Rows {
				if b.has(row) {
					covered.Rows = append(covered.Rows, row)
				}
			}
			old.Rows = slices.DeleteFunc(slices.Clone(old.Rows), b.has)
		}
		if len(old.Rows) > 0 {
			batches = append(batches, old)
		}
	}
	slices.Sort(covered.Rows)
	return append(batches, covered), len(covered.Rows) > 0
}

// confirm records a confirmation of a requester's rows. A verified one closes each flag that they alone have caused.
func (d *Detector) confirm(requester exchange.Dept, b batch) (found bool, err error) {
	if err := d.lock(); err != nil {
		return false, err
	}
	defer d.mu.Unlock()
	for _, f := range d.flags {
		if f.Actor.Dept != requester || !f.active() {
			continue
		}
		batches, changed := f.withConfirmation(b)
		if !changed {
			continue
		}
		edited := *f
		edited.Batches = batches
		edited.Updated = d.cfg.Clock().UnixMilli()
		if b.Confirmed != 0 {
			edited.Closed, err = d.excused(&edited)
		}
		if err == nil {
			err = d.tables.flags.Put(f.ID[:], edited)
		}
		if err != nil {
			return false, fmt.Errorf("confirm the batch of flag %s: %w", f.ID, err)
		}
		*f, found = edited, true
		d.forgetHandled(f)
	}
	return found, nil
}

// excused applies the rules again to the rows of a flag that nobody has confirmed.
func (d *Detector) excused(f *flag) (bool, error) {
	var rest []misuse.Event
	for _, listed := range f.Rows {
		if f.confirmed(listed.Row) {
			continue
		}
		row, _ := d.cfg.Index.Row(listed.Row)
		detail, err := d.cfg.Detail(listed.Row)
		if err != nil {
			return false, err
		}
		e, err := d.accessEvent(row, &detail)
		if err != nil {
			return false, err
		}
		rest = append(rest, e)
	}
	return d.engine.Excuses(&f.Incident, rest), nil
}
