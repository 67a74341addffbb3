//go:build long

package node_test

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/checkpoint"
)

// TestRestoredCosigns: a restored node that has met nobody cosigns nothing, for it may
// have cosigned more; once it is told what it has, it does.
func TestRestoredCosigns(t *testing.T) {
	t.Parallel()
	n := grow(t)
	config, err := os.ReadFile(n.Site(demodata.Gongan).Config)
	if err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "a checkpoint covers all that this node has cosigned", func() bool {
		_, page := n.Call(t, demodata.Gongan, "GET", "/metrics", "", nil)
		return bytes.Contains(page, []byte("\nxinqiao_ledger_cosigned_lag_entries 0\n"))
	})
	var file bytes.Buffer
	saved, err := n.Nodes[demodata.Gongan].Backup(t.Context(), admin.BackupRequest{Config: config}, &file)
	if err != nil || saved.Entries == 0 || saved.Cosigned == 0 {
		t.Fatal(saved, err)
	}
	n.Stop(t, n.All()...)
	cfg := n.Config(t, demodata.Gongan)
	if err := os.RemoveAll(cfg.Data); err != nil {
		t.Fatal(err)
	}
	done, err := maintain.Restore(t.Context(), maintain.RestoreRequest{Config: n.Site(demodata.Gongan).Config, From: bytes.NewReader(file.Bytes())}, n.Options(demodata.Gongan))
	if err != nil || !done.Proven || !done.Alone || done.Entries != saved.Entries || !done.Until.Equal(saved.Until) || len(done.Placed)+len(done.Differs) > 0 {
		t.Fatalf("%+v, %v; saved %+v", done, err, saved)
	}
	n.Start(t, demodata.Gongan)
	other := n.turn(t, demodata.Renshe)
	notes, err := other.client.Notes(t.Context(), demodata.Gongan)
	if err != nil || len(notes) == 0 {
		t.Fatal(notes, err)
	}
	head, err := checkpoint.Parse(notes[0])
	if err != nil {
		t.Fatal(err)
	}
	if _, err := other.client.Cosign(t.Context(), demodata.Gongan, head.Size, head.Root); exchange.KindOf(err) != exchange.Unavailable {
		t.Errorf("told nothing, it answers %v", err)
	}
	if err := other.client.Publish(t.Context(), demodata.Gongan, notes[0]); err != nil {
		t.Fatal(err)
	}
	if _, err := other.client.Cosign(t.Context(), demodata.Gongan, head.Size, head.Root); err != nil {
		t.Errorf("told what it has cosigned: %v", err)
	}
}

// TestBackupEnds: a node stops although somebody takes a backup and does not read on.
func TestBackupEnds(t *testing.T) {
	t.Parallel()
	n := found(t)
	if _, err := maintain.Backup(t.Context(), n.Config(t, demodata.Gongan), admin.BackupRequest{}, &bytes.Buffer{}, n.Options(demodata.Gongan)); !errors.Is(err, maintain.ErrNoLedger) {
		t.Errorf("before the first start: %v", err)
	}
	n.Start(t, n.All()...)
	n.Ready(t)
	cfg := n.Config(t, demodata.Gongan)
	if err := os.WriteFile(filepath.Join(cfg.Vault, "large.rec"), make([]byte, 16<<20), 0o600); err != nil { // more than a socket holds
		t.Fatal(err)
	}
	socket, err := net.Dial("unix", filepath.Join(cfg.Data, admin.SocketName))
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	if _, err := io.WriteString(socket, "POST /backup HTTP/1.1\r\nHost: node\r\nContent-Length: 2\r\n\r\n{}"); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(socket, make([]byte, 1000)); err != nil { // it has begun
		t.Fatal(err)
	}
	begun := time.Now()
	n.Stop(t, demodata.Gongan)
	if took := time.Since(begun); took > 10*time.Second {
		t.Errorf("it stops after %v", took)
	}
}

// TestRestoreVerifies: what the disk makes of a restored ledger is noticed when it is read
// back, and only then.
func TestRestoreVerifies(t *testing.T) {
	t.Parallel()
	n := grow(t)
	var file bytes.Buffer
	if _, err := n.Nodes[demodata.Gongan].Backup(t.Context(), admin.BackupRequest{}, &file); err != nil {
		t.Fatal(err)
	}
	n.Stop(t, n.All()...)
	cfg := n.Config(t, demodata.Gongan)
	o := n.Options(demodata.Gongan)
	o.Crash = func(point string) {
		if point != "restore-written" {
			return
		}
		path := filepath.Join(cfg.Data, "ledger.db")
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		for at := 0; ; at++ { // wherever it is stored
			next := bytes.Index(b[at:], []byte("minzheng"))
			if next < 0 {
				return
			}
			at += next
			if _, err := f.WriteAt([]byte("minzhenh"), int64(at)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, verify := range []bool{true, false} {
		if verify {
			if err := os.RemoveAll(cfg.Data); err != nil {
				t.Fatal(err)
			}
		} // and then over what the first has left
		_, err := maintain.Restore(t.Context(), maintain.RestoreRequest{Config: n.Site(demodata.Gongan).Config, From: bytes.NewReader(file.Bytes()), Verify: verify}, o)
		if errors.Is(err, maintain.ErrDamaged) != verify || (err != nil) != verify {
			t.Errorf("verify %t: %v", verify, err)
		}
	}
}
