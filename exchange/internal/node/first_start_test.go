package node_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// TestDataIsCreatedOnce starts no node.
func TestDataIsCreatedOnce(t *testing.T) {
	t.Parallel()
	c := nodetest.New(t)
	cfg, options := c.Config(t, demo.Gongan), c.Options(demo.Gongan)
	open := func(cfg node.Config) error {
		h := host.New(cfg, options)
		check(t, h.OpenIdentity())
		return errors.Join(h.OpenStore(), h.Close(t.Context()))
	}
	wantLost := func(cfg node.Config) {
		t.Helper()
		for _, err := range []error{open(cfg), node.CreateData(t.Context(), cfg, options), open(cfg)} {
			if !errors.Is(err, host.ErrDataLost) || !node.NeedsRepair(err) {
				t.Fatalf("got %v, want ErrDataLost", err)
			}
		}
	}
	check(t, node.CreateData(t.Context(), cfg, options)) // a second join before the first start
	check(t, open(cfg))
	check(t, node.CreateData(t.Context(), cfg, options)) // and after it
	check(t, os.Truncate(host.LedgerFile(cfg), 0))
	wantLost(cfg)
	check(t, os.Remove(host.LedgerFile(cfg)))
	wantLost(cfg)
	check(t, os.RemoveAll(cfg.Data))
	wantLost(cfg)
	got(node.Rejoin(cfg))(t)
	check(t, open(cfg))

	// A node of 0.5.0 has no record of its join until it starts.
	check(t, os.Remove(host.HighWaterFile(cfg)))
	check(t, open(cfg))
	check(t, os.RemoveAll(cfg.Data))
	wantLost(cfg)
	check(t, os.Remove(host.HighWaterFile(cfg)))
	if err := open(cfg); !errors.Is(err, host.ErrNoData) {
		t.Fatalf("got %v, want ErrNoData", err)
	}
	check(t, node.CreateData(t.Context(), cfg, options))
	check(t, open(cfg))

	dir := filepath.Join(c.Dir, "standby")
	at := node.Listen{Raft: "127.0.0.1:1", Peer: "127.0.0.1:2", Web: "127.0.0.1:3"}
	got(node.SeedStandby(c.Site(demo.Gongan).Config, dir, at, node.Listen{}))(t)
	standby := got(node.Load(filepath.Join(dir, "node.yaml")))(t)
	check(t, open(standby))
	check(t, os.RemoveAll(standby.Data))
	wantLost(standby)
}

func TestCommandsWaitForStart(t *testing.T) {
	t.Parallel()
	c := nodetest.New(t)
	cfg := c.Config(t, demo.Gongan)
	ctx := t.Context()
	for name, command := range map[string]func(node.Options){
		"backup":  func(o node.Options) { _, _ = node.Backup(ctx, cfg, node.BackupRequest{}, new(bytes.Buffer), o) },
		"scrub":   func(o node.Options) { _, _ = node.Scrub(ctx, cfg, o, nil) },
		"repair":  func(o node.Options) { _, _ = node.Repair(ctx, cfg, o, nil) },
		"keys":    func(o node.Options) { _, _ = node.KeysInForce(ctx, cfg, o) },
		"join":    func(o node.Options) { _ = node.CreateData(ctx, cfg, o) },
		"recover": func(o node.Options) { _, _ = node.Recover(ctx, cfg, nil, o) },
	} {
		cfg.Data = filepath.Join(t.TempDir(), "none") // so that each command ends as soon as it has the lock
		unlock := got(host.Lock(ctx, cfg, c.Options(demo.Gongan).Log))(t)
		done := untilItWaits(command)
		select {
		case <-done:
			t.Errorf("%s does not wait for the lock", name)
		default:
		}
		unlock()
		<-done
	}
}
