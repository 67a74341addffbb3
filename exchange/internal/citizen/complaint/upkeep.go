package complaint

import (
	"context"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const (
	domainCommitment = "xinqiao/complaint/v1"
	appendTimeout    = 10 * time.Second // also how long an officer's answer can wait for the record's lock
)

// Run records statements and reports missed deadlines, until ctx ends.
func (d *Desk) Run(ctx context.Context) {
	var wg sync.WaitGroup
	log := d.member.Log
	const warning = "failed to record complaints or send questions"
	wg.Go(func() { d.statements.Every(ctx, log, time.Second, warning, d.recordDue) })
	jobs.EveryBy(ctx, log, d.member.Clock, time.Minute, "failed to check the deadlines of complaints", d.reportOverdue)
	wg.Wait()
}

// recordDue appends the statements and sends the questions and answers that are due, in random order.
func (d *Desk) recordDue(ctx context.Context) error {
	return d.statements.RunOnce(ctx, func(ctx context.Context, j jobs.Job[time.Time]) error {
		if r, err := d.load(j.Key); err == nil && r.Kind != Complaint {
			return d.send(ctx, r)
		}
		defer d.member.DB.Lock(lockName(j.Key))()
		r, found, err := d.records.Get(j.Key)
		for err == nil && found && (r.Recorded == 0 || r.Recorded == 1 && r.Answer != nil) {
			err = d.appendNext(ctx, &r)
		}
		if err != nil {
			return err
		}
		return d.member.DB.Commit(d.statements.Done(j.Key))
	})
}

// appendNext appends a complaint's next statement. After a crash it may repeat one, so readers count commitments.
func (d *Desk) appendNext(ctx context.Context, r *record) error {
	id := ledger.NewID()
	kind, public := citizen.StatementFiled, citizen.ComplaintStatement{Department: r.Department, Due: r.Due}
	if r.Recorded > 0 {
		kind, public.Upheld = citizen.StatementClosed, r.Answer.Upheld
	}
	submitted := r.Sealed
	if submitted == nil {
		submitted = canon.MustMarshal(r.Content)
	}
	ctx, cancel := context.WithTimeout(ctx, appendTimeout)
	defer cancel()
	err := d.member.Append(ctx, "complaint.Record", ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id,
		Author: d.member.Self, Origin: d.member.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: kind, Content: canon.MustMarshal(public),
			Commitment: gm.Commit(d.member.Engine, domainCommitment, r.Salt[:], submitted)}})
	if err != nil {
		return err
	}
	r.Recorded++
	stored, err := d.records.Set(r.ID[:], time.Unix(r.Expires, 0), *r)
	if err != nil {
		return err
	}
	return d.member.DB.Commit(stored)
}

// reportOverdue journals an event for each missed deadline.
func (d *Desk) reportOverdue(ctx context.Context) error {
	return d.cfg.Journal.Announce(ctx, d.deadlines, func(t records.Timer) (event.Draft, bool, error) {
		r, err := d.load(t.Key)
		if exchange.Is(err, exchange.NotFound) {
			return event.Draft{}, false, nil
		}
		return r.event(stateOverdue), r.Answer == nil, err
	})
}

// expire deletes the records whose retention period has ended.
func (d *Desk) expire(ctx context.Context) error {
	name := func(key []byte) (string, error) { return lockName(key), nil }
	return d.records.Sweep(ctx, d.member.Clock(), name, func(key []byte) error {
		r, err := d.load(key)
		if err != nil {
			return err
		}
		return d.member.DB.Commit(append(d.unindex(r), d.records.Unset(key))...)
	})
}
