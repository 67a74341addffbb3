package index

import (
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
)

// A view reads one segment, from memory or from its file, part by part as needed. It is valid while mu is held. After
// a failure err is set, and the parts are empty.
type view struct {
	x      *Index
	number uint64
	held   *segment // nil if the parts come from the file
	use    use
	parts  [partCount]part
	err    error

	firstLeaf uint64 // the ledger index of leaves[0]
	leaves    []gm.Digest
}

func (x *Index) view(number uint64, u use) *view {
	return &view{x: x, number: number, held: x.held[number], use: u}
}

// stored returns a part of the segment's file.
func stored[T any, P interface {
	*T
	part
}](v *view, kind partKind) P {
	if v.parts[kind] == nil && v.err == nil {
		var err error
		v.parts[kind], err = v.x.files.cachedPart(v, kind)
		v.fail(err)
	}
	if v.err != nil {
		return new(T)
	}
	return v.parts[kind].(P)
}

func (v *view) fail(err error) {
	if v.err == nil {
		v.err = v.x.fail(err)
	}
}

func (v *view) summary() *summary {
	if v.held != nil {
		return v.held.summary
	}
	return stored[summary](v, partSummary)
}

func (v *view) rows() *rows {
	if v.held != nil {
		return v.held.rows
	}
	return stored[rows](v, partRows)
}

func (v *view) details() *details {
	if v.held != nil {
		return v.held.details()
	}
	return stored[details](v, partDetails)
}

// mayHave reports false if no row of the segment has one of the words.
func (v *view) mayHave(t term) bool {
	if v.held != nil || t[0] == wordNoCase {
		return true
	}
	f := stored[filter](v, partFilter)
	return slices.ContainsFunc(t, f.mayHave)
}

// index returns the ledger index of the row at a position.
func (v *view) index(at int) uint64 { return v.number*v.x.width + uint64(v.rows().offsets[at]) }

// row builds a row as a person sees it; it shares nothing that changes with the index.
func (v *view) row(at int) exchange.LedgerRow {
	r := v.header(at)
	var all ids
	var private *record
	if v.held != nil {
		all, private = v.held.ids, v.held.record(at)
	} else {
		all, private = *stored[ids](v, partIDs), v.details().record(at)
	}
	if v.err != nil {
		return exchange.LedgerRow{}
	}
	leaf := v.leaf(at)
	r.Entry, r.Leaf = all[at].String(), hex.EncodeToString(leaf[:])
	if private != nil && private.state == stateOpen {
		private.fill(&r)
	}
	return r
}

// record returns the private part of a row, or nil.
func (v *view) record(at int) *record {
	if v.held != nil {
		return v.held.record(at)
	}
	return v.details().record(at)
}

// header builds the part of a row that the summary and the public columns hold.
func (v *view) header(at int) exchange.LedgerRow {
	sum, rows := v.summary(), v.rows()
	if v.err != nil {
		return exchange.LedgerRow{}
	}
	g, more, index := sum.groups[rows.groups[at]], rows.rare[uint16(at)], v.index(at)
	r := exchange.LedgerRow{Index: index, Kind: sum.names[g.kind], Result: sum.names[g.result],
		Time: timeOf(rows.times[at]), Author: sum.dept(g.author), Holder: sum.dept(g.holder),
		Requester: sum.dept(g.requester), Class: sum.names[g.class], Outcome: g.outcome, Emergency: more.emergency,
		Cosigned: index < v.x.cosigned, Viewing: more.viewing}
	if more.disposed != nil {
		r.Disposed = new(*more.disposed)
	}
	return r
}

// leaf returns a row's leaf hash. The files leave it to the ledger's tree: it would triple their size.
func (v *view) leaf(at int) gm.Digest {
	if v.x.files == nil {
		return v.held.leaves[at]
	}
	index := v.index(at)
	if index-v.firstLeaf >= uint64(len(v.leaves)) {
		first, end := index, index+1
		if v.leaves != nil { // a page has more rows here, and the tree reads a whole tile anyway
			first = index - index%merkle.TileWidth
			end = min(first+merkle.TileWidth, v.x.next)
		}
		v.firstLeaf, v.leaves = first, make([]gm.Digest, 0, end-first)
		err := v.x.files.Ledger.LeafHashes(first, end, func(hash gm.Digest) error {
			v.leaves = append(v.leaves, hash)
			return nil
		})
		if err != nil && !errors.Is(err, merkle.ErrRange) { // a row that the tree lacks has no hash
			v.x.faults.Add(1) // the ledger's fault: to rebuild the index would not help
		}
		v.leaves = v.leaves[:end-first]
	}
	return v.leaves[index-v.firstLeaf]
}

func timeOf(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
