package recovery

import (
	"time"

	"xinqiao/crypto/canon"
)

// Unmarked is about the deposits of releases up to 0.5.0. They left no mark on the ledger, so a node cannot name those
// that it has lost. Backups contain it: records that have settled it have all such deposits that are still in use.
type Unmarked struct {
	// LostSince is the time of the first backup that was restored, in Unix ms. It is zero if one of those releases
	// has restored the node, because they kept only the last restore.
	LostSince int64 `cbor:"1,keyasint,omitempty"`
	Settled   bool  `cbor:"2,keyasint,omitempty"` // no lost one is in use any more
}

const unmarkedKey = "unmarked-deposits"

// Unmarked reads the stored Unmarked.
func (r Record) Unmarked() (u Unmarked, err error) {
	raw, found, err := r.table.Get([]byte(unmarkedKey))
	if found && err == nil {
		err = canon.Unmarshal(raw, &u)
	}
	return u, err
}

// NoteFirstLoss stores the time of a backup unless the records have been restored before. Call it before the State
// has the restore.
func (r Record) NoteFirstLoss(backup time.Time) error {
	state, err := r.State()
	if err != nil || state.RestoredAt != 0 {
		return err
	}
	u, err := r.Unmarked()
	if err != nil || u.Settled {
		return err
	}
	return r.putUnmarked(Unmarked{LostSince: backup.UnixMilli()})
}

// SettleUnmarked stores that no lost deposit without a mark is in use.
func (r Record) SettleUnmarked() error { return r.putUnmarked(Unmarked{Settled: true}) }

func (r Record) putUnmarked(u Unmarked) error {
	return r.db.Commit(r.table.Set([]byte(unmarkedKey), canon.MustMarshal(u)))
}
