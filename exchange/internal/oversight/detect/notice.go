package detect

import (
	"context"
	"errors"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

// A notice tells a holder which of its entries a supervisor has confirmed.
type notice struct {
	Supervisor exchange.Operator `cbor:"1,keyasint"`
	Rows       []uint64          `cbor:"2,keyasint"` // ascending
	Confirmed  int64             `cbor:"3,keyasint"` // Unix ms
	// Ticket and Proof are absent if the supervisor signed before holders verified confirmations.
	Ticket *authority.Ticket `cbor:"6,keyasint,omitempty"`
	Proof  *signing.Proof    `cbor:"7,keyasint,omitempty"`
}

// ReceiveConfirmation takes a requester's notice that its supervisor has confirmed requests to this department.
func (d *Detector) ReceiveConfirmation(ctx context.Context, from exchange.Dept, message []byte) error {
	var n notice
	if err := canon.Unmarshal(message, &n); err != nil || n.Confirmed <= 0 || !slices.IsSorted(n.Rows) ||
		(n.Proof == nil) != (n.Ticket == nil) || from == d.cfg.Self {
		return invalid("receive a confirmation", "", "the notice is malformed", "")
	}
	verified, err := d.verify(ctx, from, n)
	if err != nil {
		return err
	}
	if err := d.Process(ctx); err != nil {
		return err
	}
	at := min(n.Confirmed, d.cfg.Clock().UnixMilli())
	b := batch{Supervisor: n.Supervisor, Rows: n.Rows, Unverified: at}
	if verified {
		b = batch{Supervisor: n.Supervisor, Rows: n.Rows, Confirmed: at, Ticket: n.Ticket}
	}
	_, err = d.confirm(from, b)
	return err
}

// verify reports whether the supervisor has signed a notice with the key that the requester's roster has now.
func (d *Detector) verify(ctx context.Context, from exchange.Dept, n notice) (bool, error) {
	if n.Proof == nil {
		return false, nil
	}
	keys, err := n.Proof.Verify(d.cfg.Engine, signing.Excerpt{Kind: signing.KindBatch, Origin: d.cfg.Origin,
		Department: from, Holder: d.cfg.Self, Entries: n.Rows}, 1)
	if err != nil || !supervises(*n.Ticket, n.Supervisor, keys[0]) {
		return false, err
	}
	if err := d.cfg.CatchUp(ctx); err != nil {
		return false, err
	}
	return d.cfg.Serves(ctx, from, *n.Ticket)
}

// markUnverified corrects a stored flag in which release 0.3.0 has recorded another department's confirmation without
// its signature. The flag opens again, unless a review has closed it.
func (d *Detector) markUnverified(f *flag) {
	for i := range f.Batches {
		if b := &f.Batches[i]; f.Actor.Dept != d.cfg.Self && b.Confirmed != 0 && b.Ticket == nil {
			b.Unverified = b.Confirmed
			b.Confirmed = 0
			f.Closed = f.Closed && f.Review != ""
			f.Updated = d.cfg.Clock().UnixMilli()
			d.unsaved[f] = true
		}
	}
}

// byHolder sorts rows by the other departments that hold them.
func (d *Detector) byHolder(rows []uint64) map[exchange.Dept][]uint64 {
	held := map[exchange.Dept][]uint64{}
	for _, index := range slices.Sorted(slices.Values(rows)) {
		if row, ok := d.cfg.Index.Row(index); ok && row.Holder != d.cfg.Self {
			held[row.Holder] = append(held[row.Holder], index)
		}
	}
	return held
}

func (d *Detector) split(rows []uint64) *signing.Split {
	return signing.NewSplit(d.byHolder(rows))
}

// deliverConfirmations tells each holder which of its entries a supervisor has confirmed.
func (d *Detector) deliverConfirmations(ctx context.Context) error {
	if d.lock() != nil {
		return nil // the node is catching up
	}
	d.repeatIfDue()
	due := map[*signing.Signed]batch{}
	d.eachUndelivered(func(_ *flag, b *batch) {
		due[b.Signed] = batch{Supervisor: b.Supervisor, Confirmed: b.Confirmed, Ticket: b.Ticket,
			Rows: append(due[b.Signed].Rows, b.Rows...)}
	})
	d.mu.Unlock()
	var failure error
	down := map[exchange.Dept]bool{}
	for signed, b := range due {
		for holder, rows := range d.byHolder(b.Rows) {
			if down[holder] {
				delete(due, signed)
				continue
			}
			n := notice{Supervisor: b.Supervisor, Rows: rows, Confirmed: b.Confirmed}
			if entries, proof := signing.Prove(d.cfg.Engine, holder, signed); proof != nil {
				n.Rows = entries
				n.Ticket = b.Ticket
				n.Proof = proof
			}
			if err := d.cfg.Send(ctx, holder, canon.MustMarshal(n)); err != nil {
				down[holder] = exchange.Is(err, exchange.Unavailable)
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

// repeatIfDue marks every confirmation as undelivered, after a start and then daily. The caller holds mu.
func (d *Detector) repeatIfDue() {
	now := d.cfg.Clock()
	if now.Before(d.repeatAt) {
		return
	}
	d.repeatAt = now.Add(repeatEvery)
	for _, f := range d.flags {
		for i := range f.Batches {
			f.Batches[i].Delivered = false
		}
	}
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
