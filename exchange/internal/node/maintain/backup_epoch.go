package maintain

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger/store"
)

// BeginBackup starts the epoch by which a restore detects lost licences. update must reach every host that may issue
// one later. A backup without a new epoch is safe, but restoring it may put more items on hold.
func BeginBackup(h *host.Host, update func([]store.Record) error) {
	db := records.NewDB(host.NewRecords(h.Store, update), h.ID.Keys)
	state, err := recovery.NewRecord(db).State()
	if err == nil && !state.Pending { // a restored node needs its backup's epoch until it has reconciled
		err = licence.BeginBackup(db, h.Clock())
	}
	if err != nil { // a node with a full disk must still be saved
		h.Log.Warn("failed to note the backup; restoring it may put licence items on hold", "err", err)
	}
}

// beginStoppedBackup refuses a standby: its records may be older than its ledger, which a restore would not notice.
func beginStoppedBackup(h *host.Host) error {
	inPair := host.HasLocal(h.Config)
	err := h.Store.Each(store.KindStandby, func(_, _ []byte) error { inPair = true; return nil })
	if err != nil {
		return err
	} else if !inPair {
		BeginBackup(h, h.Store.Update)
	} else if err = h.OpenLedger(); err == nil && h.Roles().Active != host.Number(h.Config) {
		return exchange.Errorf("a stopped standby may lack records: start it, or back up the active host")
	}
	return err
}
