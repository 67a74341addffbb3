// Package index searches what this node may read of the ledger.
//
// It is fed after commit with rows in the ledger's order, and can be rebuilt from the ledger at any time. Rows of
// accesses to which this node is a party are opened with their details when their body is at hand. A subject's
// identifier is never kept; a keyed tag of it is.
//
// An index from New lives in memory. One from Load lives in encrypted files behind a bounded cache: see FORMAT.md.
package index

import (
	"encoding/hex"
	"slices"
	"sync"
	"sync/atomic"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A Tag stands for a subject in this index only.
type Tag [16]byte

// Detail is what an opened body adds to a row.
type Detail struct {
	Subject    string // the subject's identifier; kept as a tag only
	Item       exchange.Item
	Views      []exchange.View
	Purpose    exchange.Purpose
	Case       exchange.Case
	Operator   exchange.Operator
	Unit       exchange.Unit     // the operator's
	Supervisor exchange.Operator // who approved it, where anybody had to
	Authority  string            // id of the record that it rested on
	Signed     []exchange.Operator
	Rule       string // the holder's that decided
	Reasons    []exchange.Reason
	Deferred   int64 // until when it is kept from its subject, in Unix ms
	NoCase     bool  // this department requested it, and had no case with the number
}

// Limits.
const (
	defaultPage = 50
	maxPage     = 200
	// maxScan bounds the rows that one page examines in vain; a page that reaches it is short and names where to go on.
	maxScan = 200_000
	// maxWaiting bounds the details that wait for their row.
	maxWaiting = 4096
)

// Index is a searchable copy of the ledger's rows. It is safe for concurrent use.
type Index struct {
	files *files // nil for an index in memory
	width uint64 // segmentWidth, less in tests
	max   int    // maxScan, less in tests

	writing sync.Mutex // serializes changes to the files; taken before mu
	faults  atomic.Uint64
	damage  atomic.Pointer[error]

	// mu protects what follows.
	mu       sync.RWMutex
	tag      func(subject string) Tag
	numbers  []uint64            // of the segments that have rows, ascending
	held     map[uint64]*segment // by number: the newest and those with unwritten changes; all, without files
	spillAt  int                 // how many held segments make a change write them
	located  map[entryKey]uint64 // ledger indices of the rows that were added to segments that are still held
	size     int
	next     uint64
	cosigned uint64              // size of the newest cosigned tree
	missing  exchange.Unsearched // rows that were never added
	waiting  map[entryKey]Detail // details that came before their row
	queue    []entryKey          // of waiting, oldest first
}

// entryKey names an entry: ids are unique only per author.
type entryKey struct {
	author exchange.Dept
	id     ledger.ID
}

// keyOf returns the key of author's entry; there is none that has no id.
func keyOf(author exchange.Dept, entry string) (entryKey, bool) {
	id, err := ledger.ParseID(entry)
	return entryKey{author, id}, err == nil
}

// New returns an empty index in memory that keeps subjects as tag makes of them. The tag
// function must be keyed: identifiers are short enough to be guessed.
func New(tag func(subject string) Tag) *Index {
	return &Index{tag: tag, width: segmentWidth, max: maxScan, spillAt: maxHeld, held: map[uint64]*segment{},
		located: map[entryKey]uint64{}, waiting: map[entryKey]Detail{}}
}

// Add takes a committed row. Rows come in the order of their index; one that is
// not above the newest is already here and changes nothing. Only the first half
// of the row is used, and Cosigned is not.
func (x *Index) Add(r exchange.LedgerRow) {
	key, ok := keyOf(r.Author, r.Entry)
	x.mu.Lock()
	defer x.unlockAndSpill()
	if !ok || r.Index < x.next {
		return
	}
	if n := r.Index - x.next; n > 0 {
		x.missing = exchange.Unsearched{Entries: x.missing.Entries + n, Before: r.Time, Last: r.Index - 1}
	}
	s := x.tail(r.Index / x.width)
	s.add(r, key.id, uint16(r.Index%x.width))
	if x.files == nil {
		var leaf gm.Digest
		if b, err := hex.DecodeString(r.Leaf); err == nil {
			copy(leaf[:], b)
		}
		s.leaves = append(s.leaves, leaf)
	}
	x.located[key], x.next, x.size = r.Index, r.Index+1, x.size+1
	if d, ok := x.waiting[key]; ok {
		x.leave(key)
		s.set(len(s.ids)-1, x.recordOf(d))
	}
}

// tail returns the segment with a number, and begins it unless it is the newest. The caller holds mu.
func (x *Index) tail(number uint64) *segment {
	if n := len(x.numbers); n > 0 {
		newest := x.held[x.numbers[n-1]]
		if x.numbers[n-1] == number {
			return newest
		}
		newest.complete()
		if n > 1 && x.files == nil {
			x.held[x.numbers[n-2]].freeze()
		}
	}
	s := newSegment(x.size)
	x.numbers, x.held[number] = append(x.numbers, number), s
	return s
}

// leave forgets a detail that waits for its row. The caller holds mu.
func (x *Index) leave(key entryKey) {
	delete(x.waiting, key)
	x.queue = slices.DeleteFunc(x.queue, func(k entryKey) bool { return k == key })
}

// locate returns the ledger index of an entry, if the index has got that far. The caller holds mu.
func (x *Index) locate(key entryKey) (index uint64, ok bool, err error) {
	if index, ok = x.located[key]; ok || x.files == nil {
		return index, ok, nil
	}
	index, ok, err = x.files.Ledger.Lookup(key.author, key.id)
	return index, ok && index < x.next, err
}

// edit returns the row of an entry for a change. If that fails, the change is lost, and so the index is damaged. The
// caller holds mu.
func (x *Index) edit(key entryKey) (s *segment, at int, ok bool) {
	index, ok, err := x.locate(key)
	if ok {
		_, ok = slices.BinarySearch(x.numbers, index/x.width)
	}
	if ok && err == nil {
		s, err = x.hold(index / x.width)
	}
	if err != nil {
		x.markDamaged(err)
	}
	if !ok || err != nil {
		return nil, 0, false
	}
	at, ok = slices.BinarySearch(s.rows.offsets, uint16(index%x.width))
	return s, at, ok
}

// Open adds what the body of author's entry tells. It may come before the row;
// then it waits, and the oldest of more than 4096 that wait are forgotten.
func (x *Index) Open(author exchange.Dept, entry string, d Detail) {
	key, ok := keyOf(author, entry)
	if !ok {
		return
	}
	x.mu.Lock()
	defer x.unlockAndSpill()
	if s, at, ok := x.edit(key); ok {
		s.set(at, x.recordOf(d))
		return
	}
	if _, again := x.waiting[key]; !again {
		x.queue = append(x.queue, key)
	}
	x.waiting[key] = d
	if len(x.queue) > maxWaiting {
		delete(x.waiting, x.queue[0])
		x.queue = slices.Delete(x.queue, 0, 1)
	}
}

// AddViewing has author's viewing found by who has looked, and at whom and what. It comes after its row.
func (x *Index) AddViewing(author exchange.Dept, entry string, v exchange.Viewing) {
	x.replace(author, entry, recordOfViewing(v))
}

// Forget closes a row again, after its body was erased or who has looked was forgotten. The files follow at the next
// Flush.
func (x *Index) Forget(author exchange.Dept, entry string) { x.replace(author, entry, nil) }

// Erase is Forget for good: a detail that arrives later is dropped.
func (x *Index) Erase(author exchange.Dept, entry string) {
	x.replace(author, entry, &record{state: stateErased})
}

func (x *Index) replace(author exchange.Dept, entry string, r *record) {
	key, _ := keyOf(author, entry)
	x.mu.Lock()
	defer x.unlockAndSpill()
	if s, at, ok := x.edit(key); ok {
		s.set(at, r)
	} else {
		x.leave(key)
	}
}

// Dispose notes that by has certified to have disposed of what it got in author's entry. Of
// an entry by which it got nothing there is nothing to note.
func (x *Index) Dispose(by, author exchange.Dept, entry string, d exchange.Disposed) {
	key, _ := keyOf(author, entry)
	x.mu.Lock()
	defer x.unlockAndSpill()
	s, at, ok := x.edit(key)
	if !ok {
		return
	}
	g := &s.summary.groups[s.rows.groups[at]]
	if s.summary.dept(g.requester) == by && g.outcome == exchange.Allowed {
		more := s.rows.rare[uint16(at)]
		more.disposed = &d
		s.rows.rare[uint16(at)] = more
		s.changes++
	}
}

// SetCosigned tells the size of the newest tree that a quorum has cosigned.
func (x *Index) SetCosigned(size uint64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.cosigned = max(x.cosigned, size)
}

// Size returns the number of rows.
func (x *Index) Size() int {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.size
}

// Next returns the ledger index behind the newest row.
func (x *Index) Next() uint64 {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.next
}

// Missing says how many entries lie before a time and are not here: nobody could read them when
// the index was filled. No search finds them.
func (x *Index) Missing() exchange.Unsearched {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.missing
}

// Row returns the row at a ledger index.
func (x *Index) Row(index uint64) (exchange.LedgerRow, bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	row, ok, _ := x.rowAt(index, (*view).row) // Guard reports the error
	return row, ok
}

// NoCase returns the NoCase of the detail at a ledger index, or false if the node lacks the detail.
func (x *Index) NoCase(index uint64) (noCase bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	_, _, _ = x.rowAt(index, func(v *view, at int) (none exchange.LedgerRow) { // Guard reports the error
		if r := v.record(at); r != nil {
			noCase = slices.Contains(r.words[colRest].inner(), wordNoCase)
		}
		return none
	})
	return noCase
}

// Lookup returns the row of author's entry. Those who feed the index depend on it, so a failed read damages the index.
func (x *Index) Lookup(author exchange.Dept, entry string) (row exchange.LedgerRow, ok bool) {
	return x.lookup(author, entry, (*view).row)
}

// LookupHeader is Lookup without the row's id, leaf hash and detail, which take most of its time.
func (x *Index) LookupHeader(author exchange.Dept, entry string) (row exchange.LedgerRow, ok bool) {
	return x.lookup(author, entry, (*view).header)
}

// A rowBuilder is view.row or view.header.
type rowBuilder func(v *view, at int) exchange.LedgerRow

func (x *Index) lookup(author exchange.Dept, entry string, build rowBuilder) (row exchange.LedgerRow, ok bool) {
	key, _ := keyOf(author, entry)
	x.mu.RLock()
	defer x.mu.RUnlock()
	index, ok, err := x.locate(key)
	if ok && err == nil {
		row, ok, err = x.rowAt(index, build)
	}
	if err != nil {
		x.markDamaged(err)
	}
	return row, ok && err == nil
}

// rowAt is Row for a caller who holds mu.
func (x *Index) rowAt(index uint64, build rowBuilder) (row exchange.LedgerRow, ok bool, err error) {
	if _, ok := slices.BinarySearch(x.numbers, index/x.width); !ok {
		return row, false, nil
	}
	v := x.view(index/x.width, forLookup)
	at, ok := slices.BinarySearch(v.rows().offsets, uint16(index%x.width))
	if ok {
		row = build(v, at)
	}
	return row, ok && v.err == nil, v.err
}
