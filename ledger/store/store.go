// Package store keeps one node's ledger and its broker's records on disk. It is
// the only door to bbolt.
//
// Everything a method writes is on disk when the method returns; concurrent
// writers share one transaction and one fsync. The first write or fsync that
// fails poisons the store: the operating system may have dropped the pages that
// it failed to write, so nothing read or written after it can be believed, and
// every later call fails until the file is opened again.
//
// Complete ranges of leaves below a cosigned checkpoint move into files of their own
// beside it, the shards, which never change; SHARD.md is their format. The file itself
// holds these buckets. Numbers are big-endian. Each value but those of
// meta stands behind a CRC-32C of bucket, key and value, because bbolt does not
// notice flipped bits; that finds rot, and the tree finds forgery.
//
//	bucket       key                   value
//	meta         "format"              "xinqiao-store/4"
//	meta         "origin"              the ledger's origin, if one was given
//	meta         "position"            applied (8) leaves (8) ledger time (8) witnessed time (8)
//	meta         "count-BUCKET"        number of records (8), of mark, shard and kv-KIND
//	leaf         index (8)             leaf bytes
//	frame        frame hash (32)       encoded ledger.FrameRecord
//	tile         level (1) index (8)   the hashes of merkle.Tile
//	shard        number (8)            leaves of each shard (8) root over this one's (32)
//	state-TABLE  the ledger's          the ledger's, one bucket for each ledger.Table
//	mark         "checkpoint"          size (8) note
//	mark         "cosigned"            size (8) root (32)
//	mark         "last/" member        size (8) note: its last checkpoint, as of when it first missed one
//	kv-bodytail  a body's              the part of a body that does not fit in half a page
//	kv-KIND      the caller's          the caller's, one bucket for each Kind constant
package store

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"xinqiao/ledger"
	"xinqiao/ledger/durable"
)

// Errors of this package.
var (
	// ErrPoisoned: a write or fsync failed earlier, or the file is damaged. Stop
	// the process; starting again reads what is really on disk.
	ErrPoisoned = errors.New("the store failed and must be opened again")
	// ErrCorrupt: a record on disk is not what was written.
	ErrCorrupt = errors.New("a stored record is damaged")
	// errClosed: the store was closed.
	errClosed = errors.New("the store is closed")
	// ErrLocked: another process has the file open.
	ErrLocked = errors.New("another process holds the store: does its node run already?")
	// ErrFormat: the file is not a store of this version and origin.
	ErrFormat = errors.New("not this ledger's store")
	// ErrUnused: a file that was opened read-only has never been written to.
	ErrUnused = errors.New("the store is empty")
	// errOrder: the write would contradict what is stored; nothing was written.
	errOrder = errors.New("out of order with what is stored")
	// ErrRecord: a kind, key or value is outside its limits; nothing was written.
	ErrRecord = errors.New("not a record that can be stored")
)

const format = "xinqiao-store/4"

// initialMapping is the address space that bbolt reserves for the database.
const initialMapping = 1 << 36

// Options are the choices at Open. The zero value is right for a node.
type Options struct {
	// Origin binds the file to one ledger: a new file records it, an existing
	// one must have it. Empty accepts any.
	Origin string
	// ReadOnly opens an existing file without changing it or its directory, so that the release which wrote it finds it
	// as it left it. Writes fail.
	ReadOnly bool
	// LockTimeout bounds the wait for another process to let go; 0 means 1 s.
	LockTimeout time.Duration
	// MaxBytes bounds the file; 0 means no bound. Reaching it poisons the store
	// as a full disk does.
	MaxBytes int
	// ShardLeaves is how many leaves a shard has: a power of two from 256 on, 0 for
	// 2^20. A store that has shards keeps to their size.
	ShardLeaves uint64
	// Archives are directories with exported shards: what this store does not keep any more is
	// read there. They need not be there.
	Archives []string
	// OpenFile opens the file, and shards to write them; nil means os.OpenFile. Tests
	// inject faults here.
	OpenFile func(name string, flag int, perm os.FileMode) (*os.File, error)
	// Crash is called at named points and may end or delay the process there, in
	// tests of faults; nil elsewhere.
	Crash func(point string)
	// OnFailure, if set, is called once with the error that poisons the store. It must not block or use the store.
	OnFailure func(error)
	// Yield, if set, is called between the steps of writing a shard and of the background check. It may pause them
	// briefly.
	Yield func(context.Context)
}

// Store is a ledger.Storage and a durable key-value store. It is safe for
// concurrent use.
type Store struct {
	path        string
	readOnly    bool
	markFrom    int64 // see closeDatabase; zero until Open has succeeded
	lockTimeout time.Duration
	maxBytes    int
	openFile    func(name string, flag int, perm os.FileMode) (*os.File, error)
	crash       func(point string)
	onFailure   func(error)
	yield       func(context.Context) // may be nil
	width       uint64                // leaves of a shard
	archive     *Archive
	pageSize    int // of db, which does not tell it any more once it is closed

	deferred  deferredCheck
	snapshots sync.RWMutex // shared during a Snapshot, so that reclaim can wait for it without blocking others
	reopening sync.RWMutex // protects db and file, as do turn and deferred: reclaim holds all three
	db        *bbolt.DB
	file      *os.File // of db

	sealing sync.Mutex // one at a time moves leaves into shards; taken before turn
	run     context.Context
	stop    context.CancelFunc // ends what goes on in the background
	wg      sync.WaitGroup

	// turn is held by the writer that commits what has been queued.
	turn  sync.Mutex
	pacer groupPacer

	// mu protects what follows; it is held for no I/O.
	mu       sync.Mutex
	queue    []*write
	failed   error // errClosed or wrapping ErrPoisoned once set
	position ledger.Position
	commits  uint64
	writes   uint64

	shards     []*shard  // from the first leaf on; one is only ever added, or replaced when repaired
	busy       bool      // somebody seals in the background
	thinning   bool      // what is in shards is still in the database as well
	sealErr    error     // how the last attempt in the background ended
	sealFailed time.Time // zero unless that was an error
}

// write is one caller's part of a transaction.
type write struct {
	check func(*bbolt.Tx) error // a refusal; it has changed nothing
	apply func(*bbolt.Tx) error // its error fails the store
	done  bool
	err   error
}

// Open opens or makes the store at path, whose directory exists. The page structure of a large file is checked in
// the background, where damage poisons the store.
func Open(path string, o Options) (*Store, error) {
	if o.LockTimeout == 0 {
		o.LockTimeout = time.Second
	}
	_, statErr := os.Stat(path)
	fresh := errors.Is(statErr, fs.ErrNotExist)
	if o.ShardLeaves == 0 {
		o.ShardLeaves = defaultShard
	}
	if err := checkWidth(o.ShardLeaves); err != nil {
		return nil, err
	}
	s := &Store{path: path, crash: o.Crash, onFailure: o.OnFailure, openFile: o.OpenFile, width: o.ShardLeaves,
		lockTimeout: o.LockTimeout, maxBytes: o.MaxBytes, yield: o.Yield, readOnly: o.ReadOnly}
	s.run, s.stop = context.WithCancel(context.Background())
	if s.crash == nil {
		s.crash = func(string) {}
	}
	if s.openFile == nil {
		s.openFile = os.OpenFile
	}
	err := s.checkStructure()
	if err == nil {
		err = s.openDatabase()
	}
	if fresh && errors.Is(err, syscall.ENOSPC) {
		_ = os.Remove(path) // the next start would take the partial file for a damaged one
	}
	if err != nil {
		return nil, fmt.Errorf("open store %s: %w", path, err)
	}
	s.pageSize = s.db.Info().PageSize
	if s.deferred.crashPages > 0 {
		s.deferred.crashed, err = s.db.Begin(false)
	}
	if err == nil {
		err = s.prepare(o.Origin, fresh)
	}
	if err == nil {
		err = s.openShards()
	}
	s.archive = &Archive{dirs: o.Archives, width: s.width, root: s.rootOf, open: map[uint64]*shard{}}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open store %s: %w", path, err), s.Close())
	}
	if s.readOnly {
		return s, nil
	}
	if s.markFrom = markFrom; s.deferred.due {
		s.recheckSoon()
	}
	s.sealSoon(0) // goes on with what was begun; the next checkpoint begins more
	return s, nil
}

// openDatabase sets s.db and s.file, unless it fails.
func (s *Store) openDatabase() error {
	// Remapping waits for readers, and all others for it; address space costs nothing.
	mapping := initialMapping
	if info, err := os.Stat(s.path); err == nil {
		mapping = max(mapping, 2*int(info.Size()))
	}
	var file *os.File
	err := guard(func() error {
		db, err := bbolt.Open(s.path, 0o600, &bbolt.Options{
			Timeout:  s.lockTimeout,
			ReadOnly: s.readOnly,
			// With a synced array freelist every commit rewrites the list of free
			// pages: 11 times slower on an aged file.
			NoFreelistSync:  true,
			FreelistType:    bbolt.FreelistMapType,
			InitialMmapSize: mapping,
			MaxSize:         s.maxBytes,
			OpenFile: func(name string, flag int, perm os.FileMode) (_ *os.File, err error) {
				file, err = s.openFile(name, flag, perm)
				return file, err
			},
		})
		if err == nil {
			s.db, s.file = db, file
		}
		return err
	})
	if err != nil && file != nil {
		_ = file.Close() // bbolt has done so, unless it panicked and would hold the lock for ever
	}
	if errors.Is(err, syscall.ENOMEM) {
		return fmt.Errorf("map %d GiB of address space: %w; raise ulimit -v or LimitAS", mapping>>30, err)
	}
	if errors.Is(err, bolterrors.ErrTimeout) {
		return ErrLocked
	}
	return err
}

// prepare makes the buckets of a new file, and of an older one those it lacks,
// and refuses files of another format or ledger.
func (s *Store) prepare(origin string, fresh bool) error {
	if s.readOnly {
		return s.view(func(tx *bbolt.Tx) (err error) {
			meta := in(tx, bucketMeta)
			if meta == nil { // the first start ended before its first write
				return ErrUnused
			}
			if err := identify(meta, origin); err != nil {
				return err
			}
			s.position, err = readPosition(meta)
			return err
		})
	}
	err := guard(func() error {
		return s.update(func(tx *bbolt.Tx) error {
			meta, err := tx.CreateBucketIfNotExists([]byte(bucketMeta))
			if err != nil {
				return err
			}
			if err := identify(meta, origin); err != nil {
				return err
			}
			for _, name := range buckets() {
				if _, err := tx.CreateBucketIfNotExists([]byte(name)); err != nil {
					return err
				}
			}
			s.position, err = readPosition(meta)
			return err
		})
	})
	if err != nil || !fresh {
		return err
	}
	return durable.SyncDir(filepath.Dir(s.path)) // or a crash may lose the file's name
}

func identify(meta *bbolt.Bucket, origin string) error {
	switch f := meta.Get([]byte("format")); {
	case f == nil:
		if err := meta.Put([]byte("format"), []byte(format)); err != nil {
			return err
		}
	case string(f) != format:
		return fmt.Errorf("%w: its format is %q, this program writes %q", ErrFormat, f, format)
	}
	if origin == "" {
		return nil
	}
	switch have := meta.Get([]byte("origin")); {
	case have == nil:
		return meta.Put([]byte("origin"), []byte(origin))
	case string(have) != origin:
		return fmt.Errorf("%w: its origin is %q, not %q", ErrFormat, have, origin)
	}
	return nil
}

// Close waits for writers, then closes the files. Later calls return errClosed.
func (s *Store) Close() error {
	s.mu.Lock()
	s.stop() // under mu, so that nobody begins behind it
	s.mu.Unlock()
	s.wg.Wait()
	s.deferred.Lock()
	defer s.deferred.Unlock()
	s.deferred.release()
	s.turn.Lock()
	defer s.turn.Unlock()
	s.mu.Lock()
	if errors.Is(s.failed, errClosed) {
		s.mu.Unlock()
		return nil
	}
	sound := s.failed == nil
	s.failed = errClosed
	s.mu.Unlock()
	err := errors.Join(s.closeDatabase(sound), s.archive.Close())
	for _, sh := range s.sealed() {
		err = errors.Join(err, sh.close())
	}
	return err
}

// Err returns why the store fails every call, or nil while it works.
func (s *Store) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failed
}

// Stats is what the store tells metrics.
type Stats struct {
	Bytes     int64  // length of the files
	FreePages int    // pages that can be used again, pending ones included
	PageSize  int    // in bytes
	Readers   int    // open read transactions
	Leaves    uint64 // stored leaves
	Sealed    uint64 // those of them that are in shards
	SealErr   error  // why the last attempt to seal more failed, nil when it did not
	Commits   uint64 // transactions since Open, each one fsynced
	Writes    uint64 // calls that they carried
	Failed    bool   // poisoned or closed
}

// Stats returns the present figures.
func (s *Store) Stats() Stats {
	s.mu.Lock()
	st := Stats{Leaves: s.position.Leaves, Sealed: uint64(len(s.shards)) * s.width, SealErr: s.sealErr, Commits: s.commits, Writes: s.writes, Failed: s.failed != nil}
	for _, sh := range s.shards {
		st.Bytes += int64(sh.size)
	}
	s.mu.Unlock()
	if st.Failed {
		return st
	}
	b := s.databaseStats()
	st.FreePages, st.Readers, st.PageSize = b.FreePageN+b.PendingPageN, b.OpenTxN, s.pageSize
	if fi, err := os.Stat(s.path); err == nil {
		st.Bytes += fi.Size()
	}
	return st
}

func (s *Store) databaseStats() bbolt.Stats {
	s.reopening.RLock()
	defer s.reopening.RUnlock()
	return s.db.Stats()
}

// SealErr returns why the last attempt to write a shard failed, or nil. Unlike Stats, it makes no system call.
func (s *Store) SealErr() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sealErr
}

// do queues w and returns when it is on disk. Whoever gets the turn first
// commits everything queued by then, so writers wait for at most the transaction
// under way and their own, and under load for groupPacer.
func (s *Store) do(w *write) error {
	s.mu.Lock()
	if s.failed != nil {
		defer s.mu.Unlock()
		return s.failed
	}
	s.queue = append(s.queue, w)
	s.mu.Unlock()

	s.turn.Lock()
	defer s.turn.Unlock()
	if w.done {
		return w.err
	}
	s.pacer.gather(s.queued)
	s.mu.Lock()
	group, failed := s.queue, s.failed
	s.queue = nil
	s.mu.Unlock()
	if failed == nil {
		began := time.Now()
		failed = s.commit(group)
		s.pacer.committed(len(group), began)
	}
	for _, w := range group {
		w.done = true
		if failed != nil {
			w.err = failed
		}
	}
	return w.err
}

// commit runs a group in one transaction. An error fails the group and the
// store; refusals stand in their writes. The caller has the turn.
func (s *Store) commit(group []*write) error {
	var after ledger.Position
	s.crash("store-before-commit")
	err := guard(func() error {
		return s.update(func(tx *bbolt.Tx) error {
			for _, w := range group {
				if w.check != nil {
					w.err = w.check(tx)
					if errors.Is(w.err, ErrCorrupt) {
						return w.err
					}
					if w.err != nil {
						continue
					}
				}
				if err := w.apply(tx); err != nil {
					return err
				}
			}
			var err error
			after, err = readPosition(in(tx, bucketMeta))
			s.crash("store-before-fsync")
			return err
		})
	})
	s.crash("store-after-fsync")
	if err != nil {
		return s.poison(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.position = after
	s.commits++
	s.writes += uint64(len(group))
	return nil
}

// update is bbolt's Update, except after a panic: Update would then scan the damaged file in another goroutine, which
// guard does not cover.
func (s *Store) update(fn func(*bbolt.Tx) error) error {
	tx, err := s.db.Begin(true)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // fails after Commit
	if err := fn(tx); err != nil {
		return err
	}
	return tx.Commit()
}

// view runs fn in a read transaction. fn must not start another. A damaged record poisons the store.
func (s *Store) view(fn func(*bbolt.Tx) error) error {
	s.reopening.RLock()
	defer s.reopening.RUnlock()
	if err := s.Err(); err != nil {
		return err
	}
	err := guard(func() error { return s.db.View(fn) })
	if errors.Is(err, bolterrors.ErrDatabaseNotOpen) {
		return errClosed
	}
	if errors.Is(err, ErrCorrupt) {
		return s.poison(err)
	}
	return err
}

// poison has every later call fail, and returns with what.
func (s *Store) poison(cause error) error {
	if info, err := os.Stat(s.path); err == nil && info.Size() >= markFrom && errors.Is(cause, ErrCorrupt) &&
		!s.readOnly {
		_ = os.WriteFile(markPath(s.path), nil, 0o600) // a mark that does not fit makes the next Open check the file
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed == nil {
		s.failed = fmt.Errorf("%w: %w", ErrPoisoned, cause)
		if s.onFailure != nil {
			s.onFailure(s.failed)
		}
	}
	return s.failed
}

// guard turns a panic of bbolt, which is how it meets a damaged page, and a
// fault in the mapped file into ErrCorrupt.
func guard(fn func() error) (err error) {
	old := debug.SetPanicOnFault(true)
	defer debug.SetPanicOnFault(old)
	defer func() {
		p := recover()
		if _, fault := p.(interface{ Addr() uintptr }); fault {
			p = "a page is unreadable or lies past the end of the file"
		}
		if p != nil {
			err = fmt.Errorf("%w: %v", ErrCorrupt, p)
		}
	}()
	return fn()
}

func in(tx *bbolt.Tx, bucket string) *bbolt.Bucket { return tx.Bucket([]byte(bucket)) }

// lacks reports whether a bucket is newer than a file that was opened read-only. Such a bucket counts as empty.
func (s *Store) lacks(tx *bbolt.Tx, bucket string) bool { return s.readOnly && in(tx, bucket) == nil }

// put writes a value behind its checksum.
func put(tx *bbolt.Tx, bucket string, key, value []byte) error {
	return newWriter(tx, bucket).put(key, value)
}

// A bucketWriter is put for many records of one bucket.
type bucketWriter struct {
	name   string
	bucket *bbolt.Bucket
}

func newWriter(tx *bbolt.Tx, bucket string) bucketWriter {
	b := in(tx, bucket)
	b.FillPercent = fillOf(bucket)
	return bucketWriter{bucket, b}
}

func (w bucketWriter) put(key, value []byte) error {
	sealed := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(value)), checksum(w.name, key, value))
	return w.bucket.Put(key, append(sealed, value...))
}

// open checks a value that put wrote and returns a copy of it.
func open(bucket string, key, sealed []byte) ([]byte, error) {
	if len(sealed) < 4 || binary.BigEndian.Uint32(sealed) != checksum(bucket, key, sealed[4:]) {
		return nil, fmt.Errorf("%w: bucket %s", ErrCorrupt, bucket)
	}
	return append(make([]byte, 0, len(sealed)-4), sealed[4:]...), nil
}

func checksum(bucket string, key, value []byte) uint32 {
	table := crc32.MakeTable(crc32.Castagnoli)
	head := append(make([]byte, 0, len(bucket)+3+len(key)), bucket...)
	head = append(head, 0, byte(len(key)>>8), byte(len(key)))
	head = append(head, key...)
	return crc32.Update(crc32.Checksum(head, table), table, value)
}
