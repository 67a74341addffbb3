package standby

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/rollback"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// Promote lists what this host lacks and, if accepted, makes it active. It then reconciles with the ledger like a
// node that was restored from a backup.
func (p *Passive) Promote(ctx context.Context, by admin.Principal, accepted bool) (out admin.Promotion, err error) {
	h := p.host
	if err := p.cluster.SyncWithLeader(ctx); err != nil {
		return out, err
	}
	p.changing.Lock()
	defer p.changing.Unlock()
	db := records.NewDB(host.NewRecords(h.Store, h.Store.Update), h.ID.Keys)
	own, readErr := readPosition(h)
	restored, err := recovery.NewRecord(db).State()
	if err := errors.Join(readErr, err); err != nil {
		return out, err
	}
	if restored.Pending {
		own.Entries, own.At = restored.Entries, time.UnixMilli(restored.BackupAt)
	}
	_, signed := h.OtherHost() // not if the department was admitted again without its active second host
	roles, other := h.Roles(), queryOther(ctx, h)
	switch state := other.Status.State; {
	case p.activated || p.complete(roles) || state == admin.HostActive || state == admin.HostStandby:
		return out, refusal("a host with every write is running, so nothing needs to be lost",
			"see xinqiao standby status; to change the active host, use xinqiao standby switch")
	case signed && !own.exists() && !restored.Pending:
		return out, refusal("this host never had a complete copy",
			"restore the latest backup on it, start it and promote it")
	case own.behind(other.Position):
		return out, refusal("the other host has newer records", "promote the other host, or stop it first")
	}
	out.CompleteAt = own.At
	if out.Losses, err = findLosses(ctx, h, db, own.Entries); err != nil || !accepted {
		return out, err
	}
	h.Log.Warn("promoting an incomplete host", "complete_at", own.At, "by", by.Name)
	p.close()
	next := own.next(h)
	next.Epoch++ // ahead of whatever the other host has
	err = errors.Join(scheduleRecovery(h, db, own), h.Store.Update([]store.Record{next.record()}))
	if err == nil {
		err = p.claim(context.WithoutCancel(ctx), roles)
	}
	if out.Promoted = err == nil; err != nil {
		h.Fail(&RoleChange{Mode: host.Passive}) // so that it receives again
	}
	return out, err
}

func scheduleRecovery(h *host.Host, db *records.DB, last position) error {
	if err := rollback.Schedule(h, db, rollback.Loss{Entries: last.Entries, At: last.At}); err != nil {
		return err
	}
	return removeFile(host.ForgottenMarker(h.Config))
}

// findLosses compares the records with the ledger's entries from first on.
func findLosses(ctx context.Context, h *host.Host, db *records.DB, first uint64) (recovery.Losses, error) {
	self := h.Config.Department
	survey := rollback.NewSurvey(h, db)
	var statuses []byte // the licence status list before first
	for index, size := first, h.Ledger.Verified(); index < size; index++ {
		r, err := readEntry(h, index)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return recovery.Losses{}, err
		}
		survey.Add(r)
		if f := r.Entry.Fact; f != nil && f.Type == ledger.FactStatus && r.Entry.Author == self &&
			r.Leaf.Result == ledger.Committed && f.Replaces > 0 && f.Replaces <= first {
			if r, err = readEntry(h, f.Replaces-1); err != nil {
				return recovery.Losses{}, err
			}
			statuses = r.Entry.Fact.Content
		}
	}
	losses, err := survey.Losses(ctx, statuses, func(ledger.FactType) bool { return true })
	losses.Peer = self
	return losses, err
}

func readEntry(h *host.Host, index uint64) (r ledger.Recorded, err error) {
	raw, err := h.Ledger.Leaf(index)
	if r.Index = index; err == nil {
		r.Leaf, r.Entry, err = ledger.DecodeLeaf(raw)
	}
	return r, err
}
