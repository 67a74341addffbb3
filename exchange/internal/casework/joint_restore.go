package casework

import (
	"bytes"
	"context"
	"math"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// A restored node has lost messages that their senders take for delivered. It tells its partners, and both sides send
// again what they have sent in their unfinished cases. Each receiver skips the messages that it still has.

// The withdrawal of another department's line is marked, because the ledger may show nothing of it yet. So is that of
// a sensitive line, because the ledger does not say what a narrowing has removed. The mark's id is that of the consent
// or the referral, and its value indexes markedLines.
const lineTopic = "line"

// markedLines is stored by position, so it may only grow at its end.
func markedLines() []cases.LineKind {
	return []cases.LineKind{cases.MainLine, cases.SensitiveLine, cases.ReferralLine}
}

// caseLost is the reason of a step that was cancelled because the other node no longer has the case.
const caseLost = "case-lost"

// markLines puts the withdrawals of a case's lines on the ledger. The caller holds the lock, and saves the case.
func (j *Joint) markLines(ctx context.Context, r *record) error {
	for len(r.Unmarked) > 0 {
		l := r.Unmarked[0]
		if err := j.service.withdrawScans(ctx, r, l); err != nil {
			return err
		}
		mark := lifecycle.Mark{Topic: lineTopic, ID: r.markID(l), Value: int64(slices.Index(markedLines(), l.Kind))}
		if err := j.party.Mark(ctx, mark); err != nil {
			return err
		}
		r.Unmarked = r.Unmarked[1:]
	}
	return nil
}

// markID returns the id of a line's consent or referral, or the zero id if it has none.
func (r *record) markID(l line) (id ledger.ID) {
	if p := r.peer(l.Recipient); p != nil && l.Kind == cases.ReferralLine {
		return p.Referral
	}
	if b := r.basis(l.Basis); b != nil {
		id, _ = ledger.ParseID(b.Authority)
	}
	return id
}

// withdrawAgain repeats the withdrawal of a line that a restore has undone.
func (j *Joint) withdrawAgain(mark lifecycle.Mark) error {
	kinds := markedLines()
	if mark.Value < 0 || mark.Value >= int64(len(kinds)) {
		return nil
	}
	prefix := refPrefix
	if kinds[mark.Value] == cases.ReferralLine {
		prefix = referralPrefix
	}
	id, found, err := j.service.lookUp([]byte(prefix + mark.ID.String()))
	if err != nil || !found {
		return err
	}
	return j.changeOpen(id, func(r *record) error {
		for _, p := range r.People {
			if p.Sheet == nil {
				continue
			}
			marked := func(l *line) bool {
				return l.State == agreed && l.Kind == kinds[mark.Value] && r.markID(*l) == mark.ID
			}
			switch l := find(p.Sheet.Lines, marked); {
			case l == nil:
			case l.Recipient == r.Self:
				r.withdrawOwnBasis(r.basis(l.Basis), l.Kind)
				return nil
			default:
				return j.withdrawLine(r, *l)
			}
		}
		return nil
	})
}

// changeOpen applies fn to a case, unless it is closed or gone, and has the case advanced.
func (j *Joint) changeOpen(id ledger.ID, fn func(*record) error) error {
	defer j.service.lock(id)()
	r, known, err := j.service.cases.Get(id[:])
	if err != nil || !known || r.State != cases.Open {
		return err
	}
	if err := fn(&r); err != nil {
		return err
	}
	return j.service.save(&r, j.party.Clock())
}

// reconcile repeats the marked withdrawals, and schedules the announcement of the restore.
func (j *Joint) reconcile(ctx context.Context, restore lifecycle.Restore) error {
	if err := restore.Replay(lineTopic, j.withdrawAgain); err != nil {
		return err
	}
	partners, err := j.partners(ctx)
	var changes []records.Change
	for _, dept := range partners {
		changes = append(changes, j.schedule(ledger.ID{}, dept, announceRestore, 0))
	}
	if err != nil || len(changes) == 0 {
		return err
	}
	return j.cfg.DB.Commit(changes...)
}

// partners lists the departments with which this one has a joint case, or may have lost one.
func (j *Joint) partners(ctx context.Context) (list []exchange.Dept, err error) {
	matters, err := j.cfg.Matters.Definitions(ctx)
	if err != nil {
		return nil, err
	}
	for _, m := range matters {
		for _, st := range m.Steps {
			switch self := j.party.Self; {
			case m.Lead == self && st.Department != self:
				list = union(list, st.Department)
			case m.Lead != self && st.Department == self:
				list = union(list, m.Lead)
			}
		}
	}
	err = j.service.index.EachFrom([]byte(partnerPrefix), func(key, _ []byte) error {
		rest, ok := bytes.CutPrefix(key, []byte(partnerPrefix))
		if !ok {
			return records.ErrStop
		}
		dept, _, _ := bytes.Cut(rest, []byte{0})
		list = union(list, exchange.Dept(dept))
		return nil
	})
	return list, err
}

// resync repeats the messages to a department, after its restore or this node's own.
func (j *Joint) resync(ctx context.Context, dept exchange.Dept, t task) error {
	left, err := j.hasLeft(ctx, dept)
	if err == nil && !left && t == announceRestore {
		err = j.call(ctx, dept, call{Kind: callRestored})
	}
	if err != nil {
		return err
	}
	prefix := []byte(partnerPrefix + string(dept) + "\x00")
	ids, err := j.service.scan(prefix, prefix, math.MaxInt)
	for i := 0; err == nil && !left && i < len(ids); i++ {
		err = j.resyncCase(ctx, ids[i], dept)
	}
	if err != nil {
		return err
	}
	return j.cfg.DB.Commit(j.unsent.Done(jobKey(ledger.ID{}, dept, t)))
}

func (j *Joint) resyncCase(ctx context.Context, id ledger.ID, dept exchange.Dept) error {
	r, err := j.resend(id, dept)
	if err != nil || r.State != cases.Open || r.leads() {
		return err
	}
	err = j.call(ctx, dept, call{Kind: callOpen, Referral: id})
	if !isCaseConflict(err) {
		return err
	}
	return j.changeOpen(id, func(r *record) error {
		r.endPart("", j.party.Clock())
		return nil
	})
}

// resend queues a case's delivered messages again. It waits for a delivery in progress, which would otherwise be noted
// as delivered ahead of them.
func (j *Joint) resend(id ledger.ID, dept exchange.Dept) (*record, error) {
	defer j.lockDelivery(id, dept)()
	defer j.service.lock(id)()
	r, _, err := j.service.cases.Get(id[:])
	if err != nil || !r.requeue(dept) {
		return &r, err
	}
	return &r, j.service.commit(&r)
}

// requeue puts the messages that were delivered to a department in front of those that were not. It reports whether
// there were any.
func (r *record) requeue(dept exchange.Dept) bool {
	again := slices.DeleteFunc(slices.Clone(r.Delivered), func(m message) bool { return m.To != dept })
	r.Delivered = slices.DeleteFunc(r.Delivered, func(m message) bool { return m.To == dept })
	r.Outbox = append(again, r.Outbox...)
	r.pending.recipients = union(r.pending.recipients, dept)
	return len(again) > 0
}

// repeatReport sends a repeated report to the lead if no copy of it is kept. Version 0.4.0 kept none, so this is the
// only way to bring one of its reports back to a restored lead.
func (r *record) repeatReport(n news) {
	same := func(m message) bool { return m.News != nil && *m.News == n }
	if !r.leads() && !slices.ContainsFunc(r.Delivered, same) && !slices.ContainsFunc(r.Outbox, same) {
		r.send(r.Matter.Lead, message{News: &n})
	}
}

// caseNotFound handles the refusal of a message by a department that has lost the case. The lead sends it the case
// again. If the lead has lost it, or cannot repeat the referral, the department's part ends.
func (j *Joint) caseNotFound(r *record, sent message) error {
	switch {
	case !r.leads():
		r.endPart(caseLost, j.party.Clock())
		return nil
	case slices.ContainsFunc(r.Delivered, func(m message) bool { return m.To == sent.To && m.Refer != nil }):
		r.peer(sent.To).NotFound = sent.Number
		r.Outbox = slices.Insert(r.Outbox, 0, sent)
		r.requeue(sent.To)
		return nil
	}
	return j.cancelSteps(r, sent.To, caseLost)
}
