package ledger

import (
	"errors"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/merkle"
)

// ErrArchived: the leaf, or the frame that brought it, was left to an archive, and none that
// this node can read has it. What the tree and the state know of it is here all the same.
var ErrArchived = errors.New("the entry is in an archive that this node cannot read")

// Storage keeps what was committed and verified here, and the state that it adds
// up to; ledger/store is one. Calls come from one Ledger; Flush is never called
// concurrently with itself, the readers may be. Leaf, Leaves and Frame may answer ErrArchived
// for what is neither a fact nor needed for a detail that is kept here.
type Storage interface {
	merkle.Tiles
	// Position returns what the stored leaves add up to; zero when there are none.
	Position() (Position, error)
	// Flush writes everything in one durable transaction: all or nothing, on disk
	// when it returns.
	Flush(Flush) error
	// Record returns the value of a record of the state, or ErrNotFound.
	Record(t Table, key []byte) ([]byte, error)
	// RecordsOf returns the values under keys of a table at one moment, nil where there is none.
	RecordsOf(t Table, keys [][]byte) ([][]byte, error)
	// Records calls fn for every record of a table, in order of key.
	Records(t Table, fn func(key, value []byte) error) error
	// Leaf returns the bytes of a stored leaf, or ErrNotFound.
	Leaf(index uint64) ([]byte, error)
	Leaves
	// PutCheckpoint keeps the newest checkpoint that a quorum has cosigned. The one that it replaces is kept for the
	// absent members, who have cosigned that one and not this one.
	PutCheckpoint(size uint64, note []byte, absent ...string) error
	// LastCheckpoints returns the checkpoint that was last kept for each absent member, in a map that is not nil.
	LastCheckpoints() (map[string][]byte, error)
	// Checkpoint returns it; size 0 when there is none.
	Checkpoint() (size uint64, note []byte, err error)
	// PutCosigned records that this node is about to cosign; it is durable when
	// PutCosigned returns, and only then may the cosignature leave.
	PutCosigned(size uint64, root gm.Digest) error
	// Cosigned returns what was last recorded; size 0 when nothing was.
	Cosigned() (size uint64, root gm.Digest, err error)
}

// Leaves gives back what was stored, wherever it lies.
type Leaves interface {
	// Leaves calls fn for the stored leaves of a range, in order.
	Leaves(from, to uint64, fn func(index uint64, leaf []byte) error) error
	// Frame returns the encoded FrameRecord of a stored frame, or ErrNotFound.
	Frame(hash gm.Digest) ([]byte, error)
}

// Position is what the stored leaves add up to.
type Position struct {
	Applied   uint64 // in the replicated log
	Leaves    uint64
	Time      int64 // ledger time, Unix ms
	Witnessed int64 // Unix ms; see State.admits
}

// A Table is one of the maps that make up the stored state.
type Table string

// The tables. Their names are in the file and are never changed.
const (
	TableFact     Table = "fact"     // type, key -> factRecord
	TableAuthor   Table = "author"   // department -> number and hash of its last frame
	TableID       Table = "id"       // author, id -> index and hash of the entry
	TableBack     Table = "back"     // holder, epoch, tag -> 1 + index of the last access
	TableErased   Table = "erased"   // author, id of an access -> 1 + index of the entry that erased its detail
	TableDisputed Table = "disputed" // hash of a frame about which the engines disagree
	TableCounter  Table = "counter"  // "daily" -> dailyRecord; other keys -> a number and a text, see counters
)

// Tables lists them.
func Tables() []Table {
	return []Table{TableFact, TableAuthor, TableID, TableBack, TableErased, TableDisputed, TableCounter}
}

// Record is one new value of the state. Nothing in the state is ever removed.
type Record struct {
	Table      Table
	Key, Value []byte
}

// Flush is what one transaction writes.
type Flush struct {
	Position // after Leaves
	First    uint64
	Leaves   [][]byte // from First on
	Frames   map[gm.Digest]FrameRecord
	Records  []Record      // each key once
	Tiles    []merkle.Tile // complete now
}
