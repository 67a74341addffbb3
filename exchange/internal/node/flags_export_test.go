package node

import (
	"path/filepath"
	"testing"
	"time"

	local "xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// Detector returns a node's misuse detection.
func Detector(n *Node) *detect.Detector { return n.domains.oversight.Flags }

// fromStart is a ledger that was empty when the detector first started.
type fromStart struct{ detect.Ledger }

func (fromStart) Size() uint64 { return 0 }

// RepeatDetection prepares a second detector for a node, with a store of its own. The returned function does all the
// work that the node's detector did for the entries from first on, and returns the second detector.
func RepeatDetection(t testing.TB, n *Node, first uint64) func() *detect.Detector {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	disk, err := store.Open(filepath.Join(t.TempDir(), "flags.db"), store.Options{})
	check(err)
	t.Cleanup(func() { check(disk.Close()) })
	cfg, err := assemble.DetectorConfig(n.Components(), local.NewDB(host.NewRecords(disk, disk.Update), n.host.ID.Keys),
		n.domains.oversight.Staff, n.domains.casework)
	check(err)
	cfg.Ledger = fromStart{cfg.Ledger}
	d, err := detect.New(cfg)
	check(err)
	var entries []ledger.VerifiedLeaf
	bodies := map[uint64]ledger.Body{}
	for index := first; index < n.query.Index().Next(); index++ {
		raw, err := n.host.Ledger.Leaf(index)
		check(err)
		leaf, entry, err := ledger.DecodeLeaf(raw)
		check(err)
		entries = append(entries, ledger.VerifiedLeaf{Index: index, Leaf: leaf, Entry: entry})
		raw, held, err := n.services.Member.Body(entry.Author, entry.ID)
		if check(err); held {
			bodies[index], err = ledger.ReadBody(raw)
			check(err)
		}
	}
	return func() *detect.Detector {
		var processed time.Time
		for i, verified := range entries {
			if body, ok := bodies[verified.Index]; ok {
				d.Opened(verified.Entry.Author, verified.Entry.ID, body, "")
				if verified.Entry.Author != cfg.Self { // a requester may get a detail twice
					d.Opened(verified.Entry.Author, verified.Entry.ID, body, "")
				}
			}
			d.Entries(entries[i : i+1])
			if at := verified.Leaf.At(); at.Sub(processed) >= 500*time.Millisecond || i == len(entries)-1 {
				check(d.Process(t.Context()))
				processed = at
			}
		}
		return d
	}
}
