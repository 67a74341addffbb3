package node_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
)

// TestErasedStaysErased: a detail that was erased after a backup is in the restored node's
// files and shown to nobody, and is soon gone from there as well.
func TestErasedStaysErased(t *testing.T) {
	t.Parallel()
	n := found(t)
	stamping := n.stamping(t, demo.Zhujian)
	n.Configure = stamping.configure
	n.Start(t, n.All()...)
	n.Ready(t)
	consent := n.consent(t, form(demo.Wife(), "ZJ-ERASED", 1))
	a := n.ask(t, demo.Zhujian, question(demo.Wife(), "ZJ-ERASED", consent.ID))
	requester := n.Config(t, demo.Zhujian)
	open := func() bool {
		row, err := n.Clients[demo.Zhujian].Row(soon(t), a.Receipt.Index)
		return err == nil && row.Open
	}
	wait.Until(t, "the requester reads the detail", open)
	stampsRestored := stamping.beforeBackup(t, a)
	var file bytes.Buffer
	if _, err := n.Nodes[demo.Zhujian].Backup(t.Context(), node.BackupRequest{}, &file); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Erase(t, demo.Minzheng, a.Receipt.Index, ledger.EraseRequest); err != nil {
		t.Fatal(err)
	}
	n.Stop(t, demo.Zhujian)
	stamping.hang.Store(false)
	if err := os.RemoveAll(requester.Data); err != nil {
		t.Fatal(err)
	}
	if _, err := node.Restore(t.Context(), node.RestoreRequest{Config: n.Site(demo.Zhujian).Config, From: bytes.NewReader(file.Bytes())}, n.Options(demo.Zhujian)); err != nil {
		t.Fatal(err)
	}
	if !n.keepsDetail(t, demo.Zhujian, a) {
		t.Error("the backup had no detail to erase")
	}
	n.Start(t, demo.Zhujian)
	wait.Until(t, "the restored node says that the detail was erased", func() bool {
		if open() {
			t.Fatal("the restored node shows the erased detail")
		}
		row, err := n.Clients[demo.Zhujian].Row(soon(t), a.Receipt.Index)
		return err == nil && row.Erasure != nil
	})
	n.readyFromBehind(t)
	// To order it again is no error, and returns when nothing is left.
	if _, err := n.Erase(t, demo.Zhujian, a.Receipt.Index, ledger.EraseRequest); err != nil {
		t.Error(err)
	}
	n.Stop(t, demo.Zhujian)
	if n.keepsDetail(t, demo.Zhujian, a) {
		t.Error("the restored node keeps the erased detail")
	}
	n.Start(t, demo.Zhujian)
	wait.Until(t, "the restored node votes", func() bool {
		return !replica.Rejoining(filepath.Join(requester.Data, "raft"))
	})
	t.Run("time-stamps", stampsRestored)
	t.Run("signed systems", func(t *testing.T) { signedSystems(t, n, demo.Zhujian) })
	t.Run("endpoints", func(t *testing.T) { systemEndpoints(t, n) })
	t.Run("rollbacks", func(t *testing.T) { rollbacks(t, n) })
}
