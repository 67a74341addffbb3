package node_test

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/demo"
	"xinqiao/exchange/node"
)

// TestRepair damages the sealed entries of a stopped node in a network that goes on,
// and has them come back from the others.
func TestRepair(t *testing.T) {
	t.Parallel()
	n := found(t)
	n.ShardLeaves = 256
	n.Start(t, n.All()...)
	n.Ready(t)
	shard := filepath.Join(n.Config(t, demo.Gongan).Data, "ledger.db.00000.shard")
	n.seal(t, demo.Gongan)
	n.Stop(t, demo.Gongan)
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
		done, err := node.Repair(t.Context(), n.Config(t, demo.Gongan), n.Options(demo.Gongan), readHere)
		if err != nil || len(done.Shards) != 1 || done.Shards[0].Leaves == 0 || done.Database != nil || done.Entries < 256 {
			t.Fatalf("%s: %+v, %v", name, done, err)
		}
		if now, err := os.ReadFile(shard); err != nil || !bytes.Equal(now, whole) {
			t.Errorf("%s: the file is not what it was: %v", name, err)
		}
	}
	n.Start(t, demo.Gongan)
	n.Ready(t)
}

// readHere reads a database that is sound, which may be done in this process.
func readHere(_ context.Context, path, bucket string, back bool, w io.Writer) error {
	return node.ReadStored(path, bucket, back, w)
}
