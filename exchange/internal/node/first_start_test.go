package node_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// TestDataIsCreatedOnce starts no node.
func TestDataIsCreatedOnce(t *testing.T) {
	t.Parallel()
	c := nodetest.New(t)
	cfg, options := c.Config(t, demodata.Gongan), c.Options(demodata.Gongan)
	open := func(cfg host.Config) error {
		h := host.New(cfg, options)
		check(t, h.OpenIdentity())
		return errors.Join(h.OpenStore(), h.Close(t.Context()))
	}
	wantLost := func(cfg host.Config) {
		t.Helper()
		for _, err := range []error{open(cfg), maintain.CreateData(t.Context(), cfg, options), open(cfg)} {
			if !errors.Is(err, host.ErrDataLost) || !maintain.NeedsRepair(err) {
				t.Fatalf("got %v, want ErrDataLost", err)
			}
		}
	}
	check(t, maintain.CreateData(t.Context(), cfg, options)) // a second join before the first start
	check(t, open(cfg))
	check(t, maintain.CreateData(t.Context(), cfg, options)) // and after it
	check(t, os.Truncate(host.LedgerFile(cfg), 0))
	wantLost(cfg)
	check(t, os.Remove(host.LedgerFile(cfg)))
	wantLost(cfg)
	check(t, os.RemoveAll(cfg.Data))
	wantLost(cfg)
	got(maintain.Rejoin(cfg))(t)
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
	check(t, maintain.CreateData(t.Context(), cfg, options))
	check(t, open(cfg))

	dir := filepath.Join(c.Dir, "standby")
	at := host.Listen{Raft: "127.0.0.1:1", Peer: "127.0.0.1:2", Web: "127.0.0.1:3"}
	got(standby.Seed(c.Site(demodata.Gongan).Config, dir, host.Local{Listen: at}))(t)
	standby := got(host.Load(filepath.Join(dir, "node.yaml")))(t)
	check(t, open(standby))
	check(t, os.RemoveAll(standby.Data))
	wantLost(standby)
}

func TestCommandsWaitForStart(t *testing.T) {
	t.Parallel()
	c := nodetest.New(t)
	cfg := c.Config(t, demodata.Gongan)
	ctx := t.Context()
	for name, command := range map[string]func(host.Options){
		"backup": func(o host.Options) {
			_, _ = maintain.Backup(ctx, cfg, admin.BackupRequest{}, new(bytes.Buffer),
				o)
		},
		"scrub":   func(o host.Options) { _, _ = maintain.Scrub(ctx, cfg, o, nil) },
		"repair":  func(o host.Options) { _, _ = maintain.Repair(ctx, cfg, o, nil) },
		"keys":    func(o host.Options) { _, _ = maintain.KeysInForce(ctx, cfg, o) },
		"join":    func(o host.Options) { _ = maintain.CreateData(ctx, cfg, o) },
		"recover": func(o host.Options) { _, _ = maintain.Recover(ctx, cfg, nil, o) },
	} {
		cfg.Data = filepath.Join(t.TempDir(), "none") // so that each command ends as soon as it has the lock
		unlock := got(host.Lock(ctx, cfg, c.Options(demodata.Gongan).Log))(t)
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
