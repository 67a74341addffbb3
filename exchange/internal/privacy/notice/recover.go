package notice

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// The names of holds after a restore.
const (
	// holdAll means that the node cannot tell which notices were deferred after the backup, so it lists none as due.
	holdAll = "notices"
	// holdErased is followed by the index of an erased access. If its notice was undelivered, that is lost.
	holdErased = "notice:"
)

// lostApprover stands for the supervisor of a deferral that has come back from a mark, which has no room for a name.
const lostApprover = "unknown"

// deferralTopics has the topic of a mark for each legal reason. The mark's value is the deferral's end in Unix ms.
func deferralTopics() map[exchange.Withholding]string {
	return map[exchange.Withholding]string{exchange.Confidentiality: "defer-c", exchange.ObstructsDuty: "defer-o"}
}

func deferredKey(id ledger.ID) []byte { return append([]byte("deferred\x00"), id[:]...) }

// markDeferral marks each part of a combined notice, because a backup may be older than their combination.
func (tr *Tracker) markDeferral(ctx context.Context, exchangeID string, n notice, d deferral) error {
	ids := n.Parts
	if len(ids) == 0 {
		id, _ := ledger.ParseID(exchangeID) // the notice was found by it
		ids = []ledger.ID{id}
	}
	for _, id := range ids {
		mark := lifecycle.Mark{Topic: deferralTopics()[d.Reason], ID: id, Value: d.Until}
		if err := tr.member.Mark(ctx, mark); err != nil {
			return err
		}
	}
	return nil
}

// reconcile repeats the deferrals since the backup, and returns holds for what the node cannot tell.
func (tr *Tracker) reconcile(ctx context.Context, restore lifecycle.Restore) ([]string, error) {
	for _, m := range restore.Marks {
		for reason, topic := range deferralTopics() {
			if m.Topic != topic {
				continue
			}
			d := deferral{Reason: reason, Until: m.Value, Supervisor: lostApprover}
			if err := tr.repeatDeferral(m.ID, d); err != nil {
				return nil, err
			}
		}
	}
	newer, holds, err := tr.surveyNewer(ctx, restore.Entries)
	if err != nil {
		return nil, err
	}
	undelivered, err := tr.due.Count()
	if !restore.AllMarked && undelivered+newer > 0 {
		holds = append(holds, holdAll)
	}
	return holds, err
}

// repeatDeferral applies a deferral, or keeps it for Recover if the notice is newer than the backup.
func (tr *Tracker) repeatDeferral(id ledger.ID, d deferral) error {
	defer tr.Lock(id)()
	n, known, err := tr.notices.Get(id[:])
	switch {
	case err != nil:
		return err
	case !known:
		return tr.deferred.Put(deferredKey(id), d)
	case !n.Within.IsZero():
		return tr.repeatDeferral(n.Within, d)
	case n.Delivery != nil || n.Deferral != nil && n.Deferral.Until == d.Until:
		return nil
	}
	n.Deferral = &d
	n.Deferred++
	return tr.notices.Put(id[:], n, tr.dueAt(id, n.from())...)
}

// surveyNewer counts the responses that this department has received from a ledger index on. It also returns a hold
// for each that has been erased and whose notice may be owed: no member has its detail, so nobody knows whom to notify.
func (tr *Tracker) surveyNewer(ctx context.Context, first uint64) (responses int, holds []string, err error) {
	base, err := tr.member.Baseline(ctx)
	if err != nil {
		return 0, nil, err
	}
	isCourt := base != nil && slices.Contains(base.Courts, tr.member.Self)
	for index := first; index < tr.member.Ledger.Verified() && ctx.Err() == nil; index++ {
		leaf, e, err := tr.member.EntryAt(index)
		if err != nil && !errors.Is(err, ledger.ErrArchived) {
			return 0, nil, err
		}
		a := e.Access
		if a == nil || a.Requester != tr.member.Self || a.Outcome == exchange.Refused ||
			leaf.Result != ledger.Committed {
			continue
		}
		responses++
		erasure, erased, errErased := tr.member.Ledger.Erased(e.Author, e.ID)
		detail, _, errStored := tr.member.Bodies.Get(local.BodyKey(e.Author, e.ID)) // together with its notice
		if err := errors.Join(errErased, errStored); err != nil {
			return 0, nil, err
		}
		if !erased || len(detail) > 0 {
			continue
		}
		expired, err := tr.hasExpired(erasure)
		if err != nil {
			return 0, nil, err
		}
		if isCourt || !expired { // otherwise a node without a backup would get a hold for each of its old accesses
			holds = append(holds, fmt.Sprint(holdErased, index))
		}
	}
	return responses, holds, ctx.Err()
}

// hasExpired reports whether an erasure was made because the retention period of its access had ended.
func (tr *Tracker) hasExpired(erasure uint64) (bool, error) {
	_, e, err := tr.member.EntryAt(erasure)
	if errors.Is(err, ledger.ErrArchived) {
		return false, nil
	}
	return e.Erase != nil && e.Erase.Reason == ledger.EraseRetention, err
}

// Recover owes the notice of an access again, if a restore has lost it. q is this department's request.
func (tr *Tracker) Recover(ctx context.Context, q decision.Request, access ledger.Entry) error {
	leaf, _, err := tr.member.Access(access.Author, access.ID)
	if err != nil || leaf.Result != ledger.Committed || access.Access.Outcome == exchange.Refused {
		return err
	}
	if q.Watch { // each access of a watch has a notice of its own
		q.ID = access.ID
	}
	defer tr.Lock(q.ID)()
	if _, known, err := tr.notices.Get(q.ID[:]); known || err != nil {
		return err
	}
	var later *deferral
	if d, deferred, err := tr.deferred.Get(deferredKey(q.ID)); err != nil {
		return err
	} else if deferred {
		later = &d
	}
	changes, err := tr.prepareAt(ctx, leaf.At(), q, access, access.Access.Outcome, "", later)
	if err != nil || len(changes) == 0 {
		return err
	}
	return tr.member.DB.Commit(append(changes, tr.deferred.Unset(deferredKey(q.ID)))...)
}
