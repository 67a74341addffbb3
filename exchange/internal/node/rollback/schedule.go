// Package rollback finds out whether a node's records are older than the ledger, and has such a node reconcile before
// it serves. Every way of recovery goes through Schedule.
package rollback

import (
	"errors"
	"time"

	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/systemlog"
	"xinqiao/exchange/internal/privacy/recovery"
)

// A Loss says up to when a node has its records, and which of its files have survived.
type Loss struct {
	Entries uint64 // the ledger's size at that time
	At      time.Time

	VaultKept bool
	CRLKept   bool      // person_crl
	FilesAsOf time.Time // credentials in files not modified since count as current if the ledger records no systems
}

// Schedule has the node reconcile with the ledger. It needs no running node, and can be repeated.
func Schedule(h *host.Host, db *records.DB, loss Loss) error {
	err := errors.Join(recovery.Schedule(db, loss.Entries), systemlog.NewGuard(h, db).Begin(loss.FilesAsOf),
		host.HoldCatalogue(h.Config), recovery.NewRecord(db).NoteFirstLoss(loss.At))
	if err != nil {
		return err
	}
	return recovery.NewRecord(db).Update(func(s *recovery.State) {
		if !s.Pending { // otherwise an earlier loss has not been reconciled
			s.BackupAt = loss.At.UnixMilli()
			s.Entries = loss.Entries
		}
		s.Pending = true
		s.RestoredAt = h.Clock().UnixMilli()
		s.VaultLost = !loss.VaultKept
		if h.Config.PersonCRL != "" && len(h.Config.PersonCRLFrom) == 0 && !loss.CRLKept {
			s.Holds = append(s.Holds, recovery.HoldPersonCRL)
		}
	})
}
