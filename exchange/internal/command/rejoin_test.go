//go:build e2e

package command

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// backup copies the data directory of a stopped node; put puts the copy back in its
// place, as whoever restores a machine from a snapshot of it does.
func (h *handmade) backup(dept exchange.Dept) (put func()) {
	h.t.Helper()
	data, copied := filepath.Join(h.dir, string(dept), "data"), filepath.Join(h.t.TempDir(), "data")
	_ = os.Remove(filepath.Join(data, admin.SocketName)) // a socket is not copied
	if err := os.CopyFS(copied, os.DirFS(data)); err != nil {
		h.t.Fatal(err)
	}
	return func() {
		h.t.Helper()
		h.empty(dept)
		if err := os.CopyFS(data, os.DirFS(copied)); err != nil {
			h.t.Fatal(err)
		}
	}
}

// empty loses a stopped node's data directory.
func (h *handmade) empty(dept exchange.Dept) {
	h.t.Helper()
	if err := os.RemoveAll(filepath.Join(h.dir, string(dept), "data")); err != nil {
		h.t.Fatal(err)
	}
}

// refuses starts a node that must end by itself, and fail.
func (h *handmade) refuses(dept exchange.Dept) {
	h.t.Helper()
	h.serve(dept)
	h.fails(dept)
}

// fails waits until a running node exits with an error.
func (h *handmade) fails(dept exchange.Dept) {
	h.t.Helper()
	if awaitExit(h.t, h.processes[dept]) == nil {
		h.t.Errorf("%s ends as if all was well", dept)
	}
}

// busy has something happen on the ledger.
func (h *handmade) busy() {
	h.t.Helper()
	for _, name := range []string{"One", "Two", "Three"} {
		h.order("set", demodata.Minzheng, "--name-en", name)
	}
}

// gonganCosigns has gongan cosign new entries. Only such a cosignature proves that its disk was later rolled back.
func (h *handmade) gonganCosigns() {
	h.t.Helper()
	h.cosignsWithoutZhujian()
	h.serve(demodata.Zhujian)
	h.ready(demodata.Zhujian)
}

// cosignsWithoutZhujian stops zhujian, so that new entries need gongan's vote and their checkpoint its cosignature.
func (h *handmade) cosignsWithoutZhujian() {
	h.t.Helper()
	h.kill(demodata.Zhujian)
	h.busy()
	wait.Until(h.t, "the entries are cosigned", func() bool {
		page, _ := h.get(demodata.Minzheng, "/metrics")
		return strings.Contains(page, "\nxinqiao_ledger_cosigned_lag_entries 0\n")
	})
}

func (h *handmade) gone(path ...string) bool {
	_, err := os.Stat(filepath.Join(append([]string{h.dir}, path...)...))
	return errors.Is(err, os.ErrNotExist)
}

// rejoins lets a node that has forgotten come back, and waits until it votes.
func (h *handmade) rejoins(dept exchange.Dept) {
	h.t.Helper()
	h.run("rejoin", "--config", string(dept)+"/node.yaml", "-o", "json")
	h.votesAgain(dept)
}

// votesAgain starts a node that is to rejoin, and waits until it votes.
func (h *handmade) votesAgain(dept exchange.Dept) {
	h.t.Helper()
	h.serve(dept)
	h.ready(dept)
	wait.Until(h.t, string(dept)+" takes part in elections", func() bool { return h.gone(string(dept), "data", "raft", "rejoining") })
}

// TestOldDisk puts a voter back to an older copy of its disk, and then empties it.
// Neither comes back as a voter by itself; each does when somebody says so, and has
// then what it had forgotten.
func TestOldDisk(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.kill(demodata.Gongan)
	put := h.backup(demodata.Gongan)
	h.serve(demodata.Gongan)
	h.ready(demodata.Gongan)
	h.refused(cli.ExitFailed, "rejoin", "--config", "gongan/node.yaml") // it runs
	h.kill(demodata.Gongan)
	h.serve(demodata.Gongan) // stopped for a while, and back: nothing is wrong with that
	h.ready(demodata.Gongan)
	h.gonganCosigns()
	h.kill(demodata.Gongan)

	put()
	h.refuses(demodata.Gongan)
	if h.gone("gongan", "data", "forgotten") {
		t.Error("what was found out is not on its disk")
	}
	h.kill(demodata.Minzheng) // without the one that told it
	h.refuses(demodata.Gongan)
	h.serve(demodata.Minzheng)
	h.ready(demodata.Minzheng)
	h.rejoins(demodata.Gongan)
	h.gonganCosigns()

	h.kill(demodata.Gongan)
	h.empty(demodata.Gongan)
	h.refuses(demodata.Gongan)
	h.rejoins(demodata.Gongan)
	h.kill(demodata.Zhujian) // now its vote is needed
	h.busy()
}

// TestOldDiskStartsFirst starts a rolled-back voter while no peer runs, and then a peer that lacks a committed entry.
// Together they are a majority. The voter must find the rollback before it votes, or that entry is overwritten.
func TestOldDiskStartsFirst(t *testing.T) {
	t.Parallel()
	h := foundByHand(t)
	h.kill(demodata.Gongan)
	put := h.backup(demodata.Gongan)
	h.serve(demodata.Gongan)
	h.ready(demodata.Gongan)
	h.gonganCosigns()

	const name = "Committed without minzheng"
	h.standing()
	if err := h.sign("set", demodata.Minzheng, "--name-en", name); err != nil {
		t.Fatal(err)
	}
	minzheng := h.processes[demodata.Minzheng]
	if err := errors.Join(minzheng.Process.Signal(syscall.SIGTERM), awaitExit(t, minzheng)); err != nil {
		t.Fatal(err)
	}
	h.run("member", "submit", "--config", "zhujian/node.yaml", "order.xq")
	h.kill(demodata.Zhujian)
	h.kill(demodata.Gongan)

	put()
	h.serve(demodata.Gongan)
	wait.For(t, "gongan runs alone", func() error { _, err := h.get(demodata.Gongan, "/metrics"); return err })
	h.serve(demodata.Minzheng)
	h.fails(demodata.Gongan)
	h.serve(demodata.Zhujian)
	h.ready(demodata.Zhujian)
	h.ready(demodata.Minzheng)
	wait.Until(t, "minzheng has the entry", func() bool {
		return strings.Contains(h.run("member", "list", "--config", "minzheng/node.yaml", "-o", "json"), name)
	})
}
