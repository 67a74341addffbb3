package node_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// TestErasedStaysErased: a detail that was erased after a backup is in the restored node's
// files and shown to nobody, and is soon gone from there as well.
func TestErasedStaysErased(t *testing.T) {
	t.Parallel()
	n := found(t)
	stamping := n.stamping(t, demodata.Zhujian)
	n.Configure = stamping.configure
	n.Start(t, n.All()...)
	n.Ready(t)
	consent := n.consent(t, form(demo.Wife(), "ZJ-ERASED", 1))
	a := n.ask(t, demodata.Zhujian, question(demo.Wife(), "ZJ-ERASED", consent.ID))
	requester := n.Config(t, demodata.Zhujian)
	open := func() bool {
		row, err := n.Clients[demodata.Zhujian].Row(soon(t), a.Receipt.Index)
		return err == nil && row.Open
	}
	wait.Until(t, "the requester reads the detail", open)
	stampsRestored := stamping.beforeBackup(t, a)
	var file bytes.Buffer
	if _, err := n.Nodes[demodata.Zhujian].Backup(t.Context(), admin.BackupRequest{}, &file); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Erase(t, demodata.Minzheng, a.Receipt.Index, ledger.EraseRequest); err != nil {
		t.Fatal(err)
	}
	n.Stop(t, demodata.Zhujian)
	stamping.hang.Store(false)
	if err := os.RemoveAll(requester.Data); err != nil {
		t.Fatal(err)
	}
	if _, err := maintain.Restore(t.Context(), maintain.RestoreRequest{Config: n.Site(demodata.Zhujian).Config, From: bytes.NewReader(file.Bytes())}, n.Options(demodata.Zhujian)); err != nil {
		t.Fatal(err)
	}
	if !n.keepsDetail(t, demodata.Zhujian, a) {
		t.Error("the backup had no detail to erase")
	}
	n.Start(t, demodata.Zhujian)
	wait.Until(t, "the restored node says that the detail was erased", func() bool {
		if open() {
			t.Fatal("the restored node shows the erased detail")
		}
		row, err := n.Clients[demodata.Zhujian].Row(soon(t), a.Receipt.Index)
		return err == nil && row.Erasure != nil
	})
	n.readyFromBehind(t)
	// To order it again is no error, and returns when nothing is left.
	if _, err := n.Erase(t, demodata.Zhujian, a.Receipt.Index, ledger.EraseRequest); err != nil {
		t.Error(err)
	}
	n.Stop(t, demodata.Zhujian)
	if n.keepsDetail(t, demodata.Zhujian, a) {
		t.Error("the restored node keeps the erased detail")
	}
	n.Start(t, demodata.Zhujian)
	wait.Until(t, "the restored node votes", func() bool {
		return !replica.Rejoining(filepath.Join(requester.Data, "raft"))
	})
	t.Run("time-stamps", stampsRestored)
	t.Run("signed systems", func(t *testing.T) { signedSystems(t, n, demodata.Zhujian) })
	t.Run("endpoints", func(t *testing.T) { systemEndpoints(t, n) })
	t.Run("rollbacks", func(t *testing.T) { rollbacks(t, n) })
}
