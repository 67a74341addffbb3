package joint

import (
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// A restored node has lost messages that their senders take for delivered. It notifies its partners, and both sides
// send again what they have sent in their unfinished cases. Each receiver skips the messages that it still has.

// caseLost is the reason of a step that was cancelled because the other node no longer has the case.
const caseLost = "case-lost"

// NotifyRestore schedules the jobs that notify the other departments of this node's restore.
func (j *Coordinator) NotifyRestore(ctx context.Context) error {
	partners, err := j.partners(ctx)
	var changes []records.Change
	for _, dept := range partners {
		changes = append(changes, j.schedule(ledger.ID{}, dept, notifyRestore, 0))
	}
	if err != nil || len(changes) == 0 {
		return err
	}
	return j.cfg.DB.Commit(changes...)
}

// partners lists the departments with which this one has a joint case, or may have lost one.
func (j *Coordinator) partners(ctx context.Context) (list []exchange.Dept, err error) {
	matters, err := j.cfg.Matters.Definitions(ctx)
	if err != nil {
		return nil, err
	}
	for _, m := range matters {
		for _, st := range m.Steps {
			switch self := j.member.Self; {
			case m.Lead == self && st.Department != self:
				list = casefile.Union(list, st.Department)
			case m.Lead != self && st.Department == self:
				list = casefile.Union(list, m.Lead)
			}
		}
	}
	current, err := j.store.Partners()
	return casefile.Union(list, current...), err
}

// resync repeats the messages to a department, after its restore or this node's own.
func (j *Coordinator) resync(ctx context.Context, dept exchange.Dept, t task) error {
	left, err := j.hasLeft(ctx, dept)
	if err == nil && !left && t == notifyRestore {
		err = j.call(ctx, dept, call{Kind: callRestored})
	}
	if err != nil {
		return err
	}
	ids, err := j.store.WithPartner(dept)
	for i := 0; err == nil && !left && i < len(ids); i++ {
		err = j.resyncCase(ctx, ids[i], dept)
	}
	if err != nil {
		return err
	}
	return j.cfg.DB.Commit(j.unsent.Done(jobKey(ledger.ID{}, dept, t)))
}

func (j *Coordinator) resyncCase(ctx context.Context, id ledger.ID, dept exchange.Dept) error {
	r, err := j.resend(id, dept)
	if err != nil || r.State != cases.Open || r.Leads() {
		return err
	}
	err = j.call(ctx, dept, call{Kind: callOpen, Referral: id})
	if !isCaseConflict(err) {
		return err
	}
	return j.store.ChangeOpen(id, func(r *casefile.Record) error {
		endPart(r, "", j.member.Clock())
		return nil
	})
}

// resend queues a case's delivered messages again. It waits for a delivery in progress, which would otherwise be noted
// as delivered ahead of them.
func (j *Coordinator) resend(id ledger.ID, dept exchange.Dept) (*casefile.Record, error) {
	defer j.lockDelivery(id, dept)()
	defer j.store.Lock(id)()
	r, _, err := j.store.Cases.Get(id[:])
	if err != nil || !requeue(&r, dept) {
		return &r, err
	}
	return &r, j.store.Commit(&r)
}

// requeue puts the messages that were delivered to a department in front of those that were not. It reports whether
// there were any.
func requeue(r *casefile.Record, dept exchange.Dept) bool {
	delivered := slices.DeleteFunc(slices.Clone(r.Delivered), func(m casefile.Message) bool { return m.To != dept })
	r.Delivered = slices.DeleteFunc(r.Delivered, func(m casefile.Message) bool { return m.To == dept })
	r.Outbox = append(delivered, r.Outbox...)
	r.Pending.Recipients = casefile.Union(r.Pending.Recipients, dept)
	return len(delivered) > 0
}

// RepeatReport sends a repeated report to the lead if no copy of it is kept. Version 0.4.0 kept none, so this is the
// only way to bring one of its reports back to a restored lead.
func RepeatReport(r *casefile.Record, n casefile.StepReport) {
	same := func(m casefile.Message) bool { return m.News != nil && *m.News == n }
	if !r.Leads() && !slices.ContainsFunc(r.Delivered, same) && !slices.ContainsFunc(r.Outbox, same) {
		r.Send(r.Matter.Lead, casefile.Message{News: &n})
	}
}

// caseNotFound handles the refusal of a message by a department that has lost the case. The lead sends it the case
// again. If the lead has lost it, or cannot repeat the referral, the department's part ends.
func (j *Coordinator) caseNotFound(r *casefile.Record, sent casefile.Message) error {
	switch {
	case !r.Leads():
		endPart(r, caseLost, j.member.Clock())
		return nil
	case slices.ContainsFunc(r.Delivered, func(m casefile.Message) bool { return m.To == sent.To && m.Refer != nil }):
		r.Peer(sent.To).NotFound = sent.Number
		r.Outbox = slices.Insert(r.Outbox, 0, sent)
		requeue(r, sent.To)
		return nil
	}
	return j.cancelSteps(r, sent.To, caseLost)
}
