//go:build long

package node_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
)

// TestRepair damages the sealed entries of a stopped node in a network that goes on,
// and has them come back from the others.
func TestRepair(t *testing.T) {
	t.Parallel()
	n := found(t)
	n.ShardLeaves = 256
	n.Start(t, n.All()...)
	n.Ready(t)
	shard := filepath.Join(n.Config(t, demodata.Gongan).Data, "ledger.db.00000.shard")
	n.seal(t, demodata.Gongan)
	n.Stop(t, demodata.Gongan)
	whole, err := os.ReadFile(shard)
	if err != nil {
		t.Fatal(err)
	}
	for name, harm := range map[string]func([]byte) []byte{
		"some bits": func(b []byte) []byte {
			for at := 1000; at < len(b); at += len(b) / 9 {
				b[at] ^= 16
			}
			return b
		},
		"all of it": func([]byte) []byte { return nil },
	} {
		if err := os.WriteFile(shard, harm(bytes.Clone(whole)), 0o600); err != nil {
			t.Fatal(err)
		}
		done, err := maintain.Repair(t.Context(), n.Config(t, demodata.Gongan), n.Options(demodata.Gongan), readHere)
		if err != nil || len(done.Shards) != 1 || done.Shards[0].Leaves == 0 || done.Database != nil || done.Entries < 256 {
			t.Fatalf("%s: %+v, %v", name, done, err)
		}
		if now, err := os.ReadFile(shard); err != nil || !bytes.Equal(now, whole) {
			t.Errorf("%s: the file is not what it was: %v", name, err)
		}
	}
	n.Start(t, demodata.Gongan)
	n.Ready(t)
}

// seal records consents and exchanges until a node has a shard of them.
func (n *network) seal(t *testing.T, dept exchange.Dept) {
	t.Helper()
	shard := filepath.Join(n.Config(t, dept).Data, "ledger.db.00000.shard")
	for round := 0; ; round++ {
		if _, err := os.Stat(shard); err == nil {
			return
		}
		if round == 40 {
			// A fast machine gets here before the checkpoint that allows sealing.
			wait.For(t, "the shard is sealed", func() error { _, err := os.Stat(shard); return err })
			return
		}
		var wg sync.WaitGroup
		for i := range 16 {
			wg.Go(func() {
				f := form(demo.Wife(), exchange.Case(fmt.Sprintf("seal-%d-%d", round, i)), 1)
				if _, err := n.Clients[demodata.Zhujian].Register(soon(t), client.NewKey(), f); err != nil {
					t.Error(err)
				}
			})
		}
		wg.Wait()
	}
}
