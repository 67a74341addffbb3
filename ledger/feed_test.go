package ledger

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// TestVerifiedIsToldOfEveryLeaf: after a restart the stored leaves come first, and
// what is written meanwhile waits behind them: each once, in order.
func TestVerifiedIsToldOfEveryLeaf(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		stored := n.Size()
		var told []uint64
		begin, paused := make(chan struct{}), true
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		again := w.open("gongan", n.storage, func(c *Config) {
			c.Verified = func(leaves []VerifiedLeaf) {
				if paused {
					<-begin
					paused = false
				}
				for _, l := range leaves {
					told = append(told, l.Index)
					b, err := n.storage.Leaf(l.Index)
					if err == nil && fmt.Sprint(l.Leaf) != fmt.Sprint(must(DecodeLeaf(b))) {
						t.Errorf("leaf %d is another", l.Index)
					}
					if l.Entry.Author == "" || l.Hash == (gm.Digest{}) {
						t.Errorf("leaf %d comes without its entry or hash", l.Index)
					}
				}
			}
		})
		w.mu.Lock()
		w.nodes["gongan"] = again
		w.mu.Unlock()
		for i := range 3 {
			w.write("renshe", ackEntry("renshe", label(fmt.Sprint(i)), "minzheng"))
		}
		w.settle()
		if again.Stats().Verified != stored+3 {
			t.Errorf("the watermark waits for whoever is told: %d", again.Stats().Verified)
		}
		close(begin)
		w.settle()
		w.write("renshe", ackEntry("renshe", label("last"), "minzheng"))
		w.settle()
		if want := upTo(stored + 4); !slices.Equal(told, want) {
			t.Errorf("told of %v", told)
		}
	})
}

func TestResumeAndRefeed(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		stored := n.Size()
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		var told []uint64
		kept, next := []uint64{1, 3}, stored-1
		again := w.open("gongan", n.storage, func(c *Config) {
			c.Resume = func() ([]uint64, uint64) { return kept, next }
			c.Verified = func(leaves []VerifiedLeaf) {
				for _, l := range leaves {
					told = append(told, l.Index)
				}
			}
		})
		w.mu.Lock()
		w.nodes["gongan"] = again
		w.mu.Unlock()
		w.write("renshe", ackEntry("renshe", label("first"), "minzheng"))
		w.settle()
		if want := []uint64{1, 3, stored - 1, stored}; !slices.Equal(told, want) {
			t.Errorf("told of %v, want %v", told, want)
		}
		told, kept, next = nil, nil, 0
		again.Refeed(t.Context())
		w.write("renshe", ackEntry("renshe", label("second"), "minzheng"))
		w.settle()
		if !slices.Equal(told, upTo(stored+2)) {
			t.Errorf("told again of %v", told)
		}
	})
}

type leafCounter struct {
	Storage
	singles atomic.Int64
}

func (c *leafCounter) Leaf(index uint64) ([]byte, error) {
	c.singles.Add(1)
	return c.Storage.Leaf(index)
}

func TestReplayReadsRanges(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n, told := w.nodes["gongan"], uint64(0)
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		counter := &leafCounter{Storage: n.storage}
		again := w.open("gongan", n.storage, func(c *Config) {
			c.Storage, c.Verified = counter, func(leaves []VerifiedLeaf) { told += uint64(len(leaves)) }
		})
		w.mu.Lock()
		w.nodes["gongan"] = again
		w.mu.Unlock()
		w.settle()
		counter.singles.Store(0)
		if told = 0; !again.Refeed(t.Context()) || told != again.Size() || counter.singles.Load() > 0 {
			t.Errorf("told of %d leaves; %d were read one by one", told, counter.singles.Load())
		}
	})
}

func must(l Leaf, _ Entry, err error) Leaf {
	if err != nil {
		panic(err)
	}
	return l
}

func upTo(n uint64) (list []uint64) {
	for i := range n {
		list = append(list, i)
	}
	return list
}

// TestRestartBehindTiles: a ledger of several tiles comes back with its tree, finds
// entries of before by their ids, and proves them.
func TestRestartBehindTiles(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		n := w.nodes["gongan"]
		var ids []ID
		for len(ids) < 600 {
			var entries []Entry
			for range 50 {
				ids = append(ids, label(fmt.Sprint("many ", len(ids))))
				entries = append(entries, ackEntry("renshe", ids[len(ids)-1], "minzheng"))
			}
			w.write("renshe", entries...)
		}
		w.settle()
		root, err := n.Root(n.Size())
		if err != nil {
			t.Fatal(err)
		}
		if got := len(n.storage.(*memStorage).tiles); got != 2 {
			t.Errorf("%d tiles are stored", got)
		}
		again := w.restart("gongan", n.storage)
		if now, err := again.Root(n.Size()); err != nil || now != root {
			t.Errorf("root %x, was %x: %v", now, root, err)
		}
		if len(again.state.ids) != 0 {
			t.Errorf("%d places are in memory", len(again.state.ids))
		}
		for i, id := range ids {
			index, ok, err := again.Lookup("renshe", id)
			if was, _, _ := n.Lookup("renshe", id); !ok || err != nil || index != was {
				t.Fatalf("entry %d: %d %v %v", i, index, ok, err)
			}
		}
		w.write("renshe", ackEntry("renshe", ids[3], "minzheng"), ackEntry("renshe", label("new"), "minzheng"))
		w.settle()
		if got := again.Size(); got != n.Size()+1 {
			t.Errorf("an entry of before the restart was taken again: %d leaves", got)
		}
		if _, err := Scrub(t.Context(), w.config("gongan", again.storage.(*memStorage).clone())); err != nil {
			t.Errorf("scrub: %v", err)
		}
	})
}

// TestTornTreeDoesNotOpen: tiles that were exchanged do not lead to the root that was
// cosigned.
func TestTornTreeDoesNotOpen(t *testing.T) {
	t.Parallel()
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		for i := range 11 {
			var entries []Entry
			for k := range 50 {
				entries = append(entries, ackEntry("renshe", label(fmt.Sprint(i, k)), "minzheng"))
			}
			w.write("renshe", entries...)
		}
		w.settle()
		w.cosignAll(t, w.leader().Size())
		for _, d := range []exchange.Dept{"gongan", "minzheng"} {
			s := w.nodes[d].storage.(*memStorage).clone()
			s.tiles[fmt.Sprint(0, uint64(0))], s.tiles[fmt.Sprint(0, uint64(1))] = s.tiles[fmt.Sprint(0, uint64(1))], s.tiles[fmt.Sprint(0, uint64(0))]
			if _, err := Open(w.config(d, s)); err == nil {
				t.Errorf("%s opens", d)
			}
		}
	})
}
