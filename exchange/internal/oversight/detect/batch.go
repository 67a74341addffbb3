package detect

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/misuse"
)

// A batch is rows of a flag that name one supervisor, who had not signed them. A holder gets the first three fields.
type batch struct {
	Supervisor exchange.Operator `cbor:"1,keyasint"`
	Rows       []uint64          `cbor:"2,keyasint"`           // ascending
	Confirmed  int64             `cbor:"3,keyasint,omitempty"` // Unix ms
	Signed     *signing.Signed   `cbor:"4,keyasint,omitempty"`
	Delivered  bool              `cbor:"5,keyasint,omitempty"` // to all holders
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
	return slices.IndexFunc(f.Batches, func(b batch) bool { return b.Supervisor == supervisor && b.Confirmed == 0 })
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
				list = append(list, Batch{f.public(now), b.Supervisor, slices.Clone(b.Rows)})
			}
		}
	}
	return list, nil
}

// Confirm records a supervisor's signed confirmation of a batch. The caller has verified the signature.
func (d *Detector) Confirm(ctx context.Context, b Batch, s signing.Signed) error {
	const op = "confirm a batch"
	if key, err := d.cfg.SupervisorKey(ctx, b.Supervisor); err != nil {
		return err
	} else if key != s.Key {
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Op: op,
			Msg: "the roster does not have this key for the supervisor"}
	}
	found, err := d.confirm(d.cfg.Self,
		batch{Supervisor: b.Supervisor, Rows: b.Entries, Confirmed: d.cfg.Clock().UnixMilli(), Signed: &s})
	if err == nil && !found {
		err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: op,
			Msg: "the batch is already confirmed or in review"}
	}
	ctx, cancel := context.WithTimeout(ctx, firstDelivery)
	defer cancel()
	_ = d.deliverConfirmations(ctx) // Run tries again, and reports the error
	return err
}

// ReceiveConfirmation takes a requester's notice that its supervisor has confirmed requests to this department.
func (d *Detector) ReceiveConfirmation(ctx context.Context, from exchange.Dept, notice []byte) error {
	var b batch
	if err := canon.Unmarshal(notice, &b); err != nil || b.Confirmed <= 0 || b.Signed != nil {
		return invalid("receive a confirmation", "", "the notice is malformed", "")
	}
	if err := d.Process(ctx); err != nil {
		return err
	}
	_, err := d.confirm(from, b)
	return err
}

// confirm marks a requester's rows as confirmed, and closes each flag that they alone have caused.
func (d *Detector) confirm(requester exchange.Dept, b batch) (found bool, err error) {
	if err := d.lock(); err != nil {
		return false, err
	}
	defer d.mu.Unlock()
	for _, f := range d.flags {
		i := f.unconfirmed(b.Supervisor)
		if i < 0 || f.Actor.Dept != requester || !f.active() || !slices.ContainsFunc(f.Batches[i].Rows, b.has) {
			continue
		}
		edited, part, rest := *f, b, f.Batches[i]
		part.Rows = slices.DeleteFunc(slices.Clone(rest.Rows), func(row uint64) bool { return !b.has(row) })
		edited.Batches, edited.Updated = slices.Clone(f.Batches), d.cfg.Clock().UnixMilli()
		edited.Batches[i] = part
		if rest.Rows = slices.DeleteFunc(slices.Clone(rest.Rows), b.has); len(rest.Rows) > 0 {
			edited.Batches = append(edited.Batches, rest)
		}
		if edited.Closed, err = d.excused(&edited); err == nil {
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

// deliverConfirmations tells each holder which of its entries a supervisor has confirmed.
func (d *Detector) deliverConfirmations(ctx context.Context) error {
	if d.lock() != nil {
		return nil // the node is catching up
	}
	due := map[*signing.Signed]batch{}
	d.eachUndelivered(func(_ *flag, b *batch) {
		due[b.Signed] = batch{Supervisor: b.Supervisor, Confirmed: b.Confirmed,
			Rows: append(due[b.Signed].Rows, b.Rows...)}
	})
	d.mu.Unlock()
	var failure error
	for signed, b := range due {
		byHolder := map[exchange.Dept][]uint64{}
		for _, index := range slices.Sorted(slices.Values(b.Rows)) {
			if row, ok := d.cfg.Index.Row(index); ok {
				byHolder[row.Holder] = append(byHolder[row.Holder], index)
			}
		}
		for holder, rows := range byHolder {
			b.Rows = rows
			// An earlier release lacks the route, and has not flagged the batch.
			err := d.cfg.Send(ctx, holder, canon.MustMarshal(b))
			if err != nil && !exchange.Is(err, exchange.NotFound) {
				failure = errors.Join(failure, err)
				delete(due, signed)
			}
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.eachUndelivered(func(f *flag, b *batch) {
		if _, b.Delivered = due[b.Signed]; b.Delivered {
			d.unsaved[f] = true
		}
	})
	return failure
}

func (d *Detector) eachUndelivered(fn func(*flag, *batch)) {
	for _, f := range d.flags {
		for i := range f.Batches {
			if b := &f.Batches[i]; b.Signed != nil && !b.Delivered {
				fn(f, b)
			}
		}
	}
}
