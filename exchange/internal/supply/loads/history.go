// Package loads keeps each item's data in force on the ledger, and decides which export a host may serve.
//
// An item has one fact, which each delivery, acceptance and new contract replaces. Its detail is encrypted within the
// fact, so a host that has lost its disk still learns which export is in force.
package loads

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

const domain = "xinqiao/load/v1"

// content is that of a ledger.FactLoad.
type content struct {
	Item     exchange.Item `cbor:"1,keyasint"`
	DataTime int64         `cbor:"2,keyasint,omitempty"` // Unix ms; 0 unless the item is an export
	Sealed   []byte        `cbor:"3,keyasint"`
}

type detail struct {
	Salt      gm.Digest         `cbor:"1,keyasint"`
	Kind      exchange.LoadKind `cbor:"2,keyasint"`
	Hash      gm.Digest         `cbor:"3,keyasint"`
	Contract  gm.Digest         `cbor:"4,keyasint"`
	Rows      int               `cbor:"5,keyasint,omitempty"`
	Irregular int               `cbor:"6,keyasint,omitempty"`
	Held      bool              `cbor:"7,keyasint,omitempty"`
	By        []string          `cbor:"8,keyasint,omitempty"`
	Brought   uint64            `cbor:"9,keyasint,omitempty"` // the earlier entry that brought the export
	Uploaded  bool              `cbor:"10,keyasint,omitempty"`
}

// entry is one version of an item's fact. The zero entry is that of an item without one.
type entry struct {
	content
	detail            // zero if this keyring cannot open it
	key               string
	version, replaces uint64
	time              time.Time
}

func (e entry) isExport() bool { return e.DataTime != 0 }

func (e entry) load() uint64 { return cmp.Or(e.Brought, e.version-1) }

func (e entry) dataTime() time.Time {
	if !e.isExport() {
		return time.Time{}
	}
	return time.UnixMilli(e.DataTime)
}

func (e entry) describe() exchange.LoadEntry {
	out := exchange.LoadEntry{Index: e.version - 1, Time: e.time, Item: e.Item, DataTime: e.dataTime(), Kind: e.Kind,
		Rows: e.Rows, Irregular: e.Irregular, Held: e.Held, By: e.By}
	if e.Kind == "" {
		return out
	}
	out.Load = e.load()
	out.Contract = hex.EncodeToString(e.Contract[:])
	if e.isExport() {
		out.SM3 = hex.EncodeToString(e.Hash[:])
	}
	return out
}

// Ledger is the part of *ledger.Ledger that a History reads.
type Ledger interface {
	Read(context.Context, func(*ledger.View) error) error
	Leaf(index uint64) ([]byte, error)
}

// History reads a department's loads from its replica. It is safe for concurrent use.
type History struct {
	Self   exchange.Dept
	Ledger Ledger
	Keys   local.Keys
	Engine gm.Engine

	factKeys sync.Map // an item → the key at which its fact was last seen
}

func itemOf(f *ledger.Fact) exchange.Item {
	var c content
	if f == nil || canon.Unmarshal(f.Content, &c) != nil {
		return ""
	}
	return c.Item
}

func (h *History) facts(ctx context.Context) (all []*ledger.Fact, err error) {
	err = h.Ledger.Read(ctx, func(v *ledger.View) error {
		all = v.Parts(ledger.FactLoad, h.Self)
		return nil
	})
	return all, err
}

func (h *History) fact(ctx context.Context, key string) (f *ledger.Fact, err error) {
	err = h.Ledger.Read(ctx, func(v *ledger.View) error {
		f = v.Fact(ledger.FactLoad, key)
		return nil
	})
	return f, err
}

// Version returns the version of an item's fact, or 0.
func (h *History) Version(ctx context.Context, item exchange.Item) (version uint64, err error) {
	if key, seen := h.factKeys.Load(item); seen {
		f, err := h.fact(ctx, key.(string))
		if err != nil || itemOf(f) == item {
			return f.Ref().Version, err
		}
	}
	all, err := h.facts(ctx)
	for _, f := range all {
		of := itemOf(f)
		h.factKeys.Store(of, f.Key)
		if of == item {
			version = f.Version
		}
	}
	return version, err
}

// Recorded reports whether an item may have a fact. Unlike Version, it never waits for the department's facts to be
// verified, which a starting node does only after it has opened its sources.
func (h *History) Recorded(item exchange.Item) (bool, error) {
	noWait, cancel := context.WithCancel(context.Background())
	cancel()
	version, err := h.Version(noWait, item)
	if errors.Is(err, context.Canceled) {
		return true, nil
	}
	return version != 0, err
}

func (h *History) inForce(ctx context.Context, item exchange.Item) (entry, error) {
	version, err := h.Version(ctx, item)
	if err != nil {
		return entry{}, err
	}
	return h.read(version)
}

// read returns the zero entry if the version is not that of a load.
func (h *History) read(version uint64) (e entry, err error) {
	if version == 0 {
		return e, nil
	}
	raw, err := h.Ledger.Leaf(version - 1)
	if err != nil {
		return e, err
	}
	leaf, recorded, err := ledger.DecodeLeaf(raw)
	c := recorded.Fact
	if err != nil || c == nil || c.Type != ledger.FactLoad || leaf.Result != ledger.Committed {
		return e, err
	}
	e = entry{key: c.Key, version: version, replaces: c.Replaces, time: leaf.At()}
	if canon.Unmarshal(c.Content, &e.content) != nil || recorded.Author != h.Self {
		return e, nil
	}
	plain, err := h.Keys.OpenLocal(domain, c.Commitment[:], e.Sealed)
	switch {
	case exchange.Is(err, exchange.Unavailable):
		return entry{}, err
	case err != nil: // the keyring is older than the entry
		return e, nil
	}
	err = canon.Unmarshal(plain, &e.detail)
	return e, err
}

// change returns the change that records e.
func (h *History) change(e entry) (c ledger.FactChange, err error) {
	e.Salt = local.Nonce()
	plain, err := canon.Marshal(e.detail)
	if err != nil {
		return c, err
	}
	c = ledger.FactChange{Type: ledger.FactLoad, Action: ledger.Set, Key: e.key, Replaces: e.replaces,
		Commitment: gm.Commit(h.Engine, domain, e.Salt[:], plain)}
	if e.Sealed, err = h.Keys.SealLocal(domain, c.Commitment[:], plain); err != nil {
		return c, err
	}
	c.Content, err = canon.Marshal(e.content)
	return c, err
}

// walk visits e and its item's earlier entries, newest first, until visit returns false.
func (h *History) walk(e entry, visit func(entry) bool) (err error) {
	item := e.Item
	for err == nil && e.version != 0 && e.Item == item && visit(e) {
		e, err = h.read(e.replaces)
	}
	return err
}

// hasLoaded reports whether e or an earlier entry is about the export with this hash.
func (h *History) hasLoaded(e entry, hash gm.Digest) (bool, error) {
	return h.hasEntry(e, func(earlier entry) bool { return earlier.Hash == hash })
}

// wasReplaced reports whether the export with this hash came before the last one that has passed or was accepted, and
// is not that one.
func (h *History) wasReplaced(e entry, hash gm.Digest) (bool, error) {
	var good entry
	_, err := h.hasEntry(e, func(earlier entry) bool {
		if earlier.isExport() && !earlier.Held {
			good = earlier
		}
		return good.version != 0
	})
	if err != nil || good.Hash == hash {
		return false, err
	}
	return h.hasEntry(good, func(earlier entry) bool { return earlier.Hash == hash && !earlier.Held })
}

func (h *History) hasEntry(e entry, matches func(entry) bool) (found bool, err error) {
	err = h.walk(e, func(earlier entry) bool {
		found = matches(earlier)
		return !found
	})
	return found, err
}

// Entry returns any department's entry at a ledger index. Its Item is empty if it is not about a load.
func (h *History) Entry(index uint64) (exchange.LoadEntry, error) {
	e, err := h.read(index + 1)
	return e.describe(), err
}

// List returns an item's entries or, without an item, the last entry of each. The newest comes first.
func (h *History) List(ctx context.Context, item exchange.Item) ([]exchange.LoadEntry, error) {
	all, err := h.facts(ctx)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b *ledger.Fact) int { return cmp.Compare(b.Version, a.Version) })
	list := []exchange.LoadEntry{}
	collect := func(e entry) bool {
		list = append(list, e.describe())
		return item != ""
	}
	for _, f := range all {
		if item != "" && itemOf(f) != item {
			continue
		}
		e, err := h.read(f.Version)
		if err != nil {
			return nil, err
		}
		if err := h.walk(e, collect); err != nil {
			return nil, err
		}
	}
	return list, nil
}
