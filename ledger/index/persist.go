package index

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"syscall"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// ErrDamaged means that the stored index is unusable. Reset it and feed it again.
var ErrDamaged = errors.New("the search index is damaged")

// maxHeld is how many segments may be in memory for changes before they are written.
const maxHeld = 8

// Config is what a stored index needs. Every field is required.
type Config struct {
	Dir    string // for the index alone; its parent exists
	Engine gm.Engine
	Ledger Ledger
	// Seal and Unseal protect the manifest, which holds the index's keys. Unseal returns ErrDamaged for data that will
	// never open, and any other error if it may work later.
	Seal, Unseal func([]byte) ([]byte, error)
}

// Ledger is the part of ledger.Ledger that a stored index reads. It must not call the index.
type Ledger interface {
	Lookup(author exchange.Dept, id ledger.ID) (index uint64, ok bool, err error)
	LeafHashes(from, to uint64, fn func(gm.Digest) error) error
}

// Load opens the index in a directory as of its last Commit, and returns the state that was committed with it. It
// reads only the manifest and the newest segment. Without a manifest the index is empty. If either is damaged, Damaged
// says so, and Reset makes the index usable.
func Load(c Config) (x *Index, state []byte, err error) { return load(c, segmentWidth) }

func load(c Config, width uint64) (x *Index, state []byte, err error) {
	x = New(nil)
	x.width, x.files = width, &files{Config: c, caches: [2]cache{{limit: scanCache}, {limit: lookupCache}}}
	m, err := x.files.readManifest()
	if errors.Is(err, fs.ErrNotExist) {
		return x, nil, x.Reset()
	}
	if err == nil {
		err = x.resume(m)
	}
	if errors.Is(err, ErrDamaged) {
		x.markDamaged(err)
		return x, nil, x.clear()
	}
	return x, m.state, err
}

// resume takes up the rows before the manifest's position. Files may have later ones.
func (x *Index) resume(m manifest) error {
	if err := x.useKeys(m.keys); err != nil {
		return err
	}
	x.numbers, x.next, x.missing = m.numbers, m.next, m.missing
	if len(x.numbers) == 0 {
		return nil
	}
	newest := x.numbers[len(x.numbers)-1]
	s, err := x.files.readSegment(newest)
	if err != nil {
		return err
	}
	s.truncate(m.next - newest*x.width)
	if n := len(s.ids); n == 0 || newest*x.width+uint64(s.rows.offsets[n-1])+1 != m.next {
		return x.files.outdated(newest)
	}
	x.held[newest], x.size = s, s.summary.before+len(s.ids)
	return nil
}

func (x *Index) useKeys(k keys) (err error) {
	f := x.files
	x.tag = func(subject string) Tag {
		sum := gm.HMAC(f.Engine, k.tag, []byte(subject))
		return Tag(sum[:len(Tag{})])
	}
	f.keys = k
	f.aead, err = f.Engine.NewAEAD(k.data)
	return err
}

// clear empties the index in memory, and gives it new keys.
func (x *Index) clear() error {
	x.numbers, x.size, x.next, x.missing = nil, 0, 0, exchange.Unsearched{}
	clear(x.held)
	clear(x.located)
	for i := range x.files.caches {
		x.files.caches[i].clear()
	}
	return x.useKeys(keys{data: random(gm.SM4KeySize), tag: random(gm.HashSize)})
}

// Reset deletes a stored index's rows and files.
func (x *Index) Reset() error {
	if x.files == nil {
		return errInMemory
	}
	x.writing.Lock()
	defer x.writing.Unlock()
	x.mu.Lock()
	defer x.mu.Unlock()
	x.faults.Add(1) // ends the queries under way
	if err := os.Remove(x.files.manifestPath()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	err := errors.Join(x.clear(), os.RemoveAll(x.files.Dir), makeDir(x.files.Dir))
	if err == nil {
		x.damage.Store(nil)
	}
	return err
}

var errInMemory = errors.New("the index has no files")

// Commit writes the rows before a ledger index, and the caller's state, so that Load returns to them after a crash.
// The row before next must have been added, and no entry from next on may be missing.
func (x *Index) Commit(next uint64, state []byte) error {
	if x.files == nil {
		return errInMemory
	}
	x.writing.Lock()
	defer x.writing.Unlock()
	if err := x.flush(); err != nil {
		return err
	}
	x.mu.RLock()
	m := manifest{keys: x.files.keys, next: next, missing: x.missing, state: state}
	end, _ := slices.BinarySearch(x.numbers, (next+x.width-1)/x.width)
	m.numbers = x.numbers[:end]
	x.mu.RUnlock()
	return x.files.writeManifest(m)
}

// Flush writes all changes, so that no file has a detail that was forgotten.
func (x *Index) Flush() error {
	if x.files == nil {
		return nil
	}
	x.writing.Lock()
	defer x.writing.Unlock()
	return x.flush()
}

// flush writes the changed segments, and lets go of all but the newest two. The caller holds writing.
func (x *Index) flush() error {
	if err := x.Damaged(); err != nil {
		return err
	}
	x.mu.RLock()
	numbers := slices.Sorted(maps.Keys(x.held))
	x.mu.RUnlock()
	for _, number := range numbers {
		if err := x.flushSegment(number); err != nil {
			return fmt.Errorf("write the search index: %w", err)
		}
	}
	return nil
}

// flushSegment does not hold mu while it writes. Nobody reads the file meanwhile, because the segment is still held.
func (x *Index) flushSegment(number uint64) error {
	var parts [partCount][]byte
	var counts *tallies
	x.mu.RLock()
	s := x.held[number]
	changes := s.changes
	if changes != s.written {
		parts = s.encodeParts()
		counts = talliesOf(s.rows, s.details())
	}
	x.mu.RUnlock()
	if changes != s.written {
		if err := x.files.write(number, parts, counts); err != nil {
			return err
		}
		s.written = changes
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if s.changes == changes && number < x.numbers[max(0, len(x.numbers)-2)] {
		delete(x.held, number)
		for at, id := range s.ids {
			delete(x.located, entryKey{s.summary.dept(s.summary.groups[s.rows.groups[at]].author), id})
		}
	}
	return nil
}

// hold returns a segment for a change. The caller holds mu.
func (x *Index) hold(number uint64) (*segment, error) {
	if s := x.held[number]; s != nil {
		return s, nil
	}
	s, err := x.files.readSegment(number)
	if err == nil {
		x.held[number] = s
	}
	return s, err
}

// unlockAndSpill releases mu after a change, and writes segments if too many are held.
func (x *Index) unlockAndSpill() {
	spill := x.files != nil && len(x.held) > x.spillAt
	x.mu.Unlock()
	if !spill {
		return
	}
	_ = x.Flush() // the segments stay in memory, and Commit reports the error
	x.mu.Lock()
	defer x.mu.Unlock()
	x.spillAt = max(maxHeld, len(x.held)+1)
}

// Guard returns a function that fails if a read of a stored index has failed since, or if the index is damaged.
// Methods without an error then have left rows out: call Guard before them, and its result after.
func (x *Index) Guard() func() error {
	faults := x.faults.Load()
	return func() error {
		damage := x.Damaged()
		if damage == nil && x.faults.Load() == faults {
			return nil
		}
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeIndexing, Op: "index.Search",
			Msg: "failed to read the search index", Hint: "retry shortly; the node rebuilds a damaged index",
			Err: damage}
	}
}

// Damaged returns why the index must be reset, or nil.
func (x *Index) Damaged() error {
	if err := x.damage.Load(); err != nil {
		return *err
	}
	return nil
}

func (x *Index) markDamaged(err error) {
	x.damage.CompareAndSwap(nil, &err)
	x.faults.Add(1)
}

// fail notes a failed read, if err is one, and returns err.
func (x *Index) fail(err error) error {
	if errors.Is(err, ErrDamaged) || errors.Is(err, syscall.EIO) {
		x.markDamaged(err)
	} else if err != nil {
		x.faults.Add(1)
	}
	return err
}
