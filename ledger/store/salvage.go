package store

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"xinqiao/ledger/durable"
)

// Read looks at the database of a stopped store without believing it. A damaged one may
// end the process, which no recover catches: call it in a process of its own.
//
// Without a bucket it reads every record and opens the store as a node would, writes
// nothing to w, and returns what does not hold. With one it writes that bucket's records
// to w, in the order of their keys or back from the last, up to what cannot be read.
func Read(path, bucket string, back bool, w io.Writer) error {
	switch fi, err := os.Stat(path); {
	case err != nil:
		return err
	case fi.Size() == 0: // bbolt would make a new one of it
		return fmt.Errorf("%w: the file is empty", ErrCorrupt)
	}
	var db *bbolt.DB
	err := guard(func() (err error) {
		db, err = bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: time.Second})
		return err
	})
	if errors.Is(err, bolterrors.ErrTimeout) {
		return ErrLocked
	}
	if err != nil {
		return harm(err)
	}
	err = guard(func() error {
		return db.View(func(tx *bbolt.Tx) error {
			if bucket != "" {
				return dump(tx, bucket, back, w)
			}
			return inspect(tx)
		})
	})
	if err = errors.Join(err, db.Close()); err != nil || bucket != "" {
		return err
	}
	s, err := Open(path, Options{}) // bbolt looks at the pages in another way than its cursors
	if err != nil {
		return harm(err)
	}
	return errors.Join(s.recheck(), s.Close())
}

// harm tells damage from what else keeps a file from being opened: a full disk, missing
// rights, a later format.
func harm(err error) error {
	var system syscall.Errno
	if errors.Is(err, ErrFormat) || errors.As(err, &system) && system != syscall.EIO {
		return err
	}
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

// inspect reads all records and counts those whose number is known.
func inspect(tx *bbolt.Tx) error {
	if in(tx, bucketMeta) == nil {
		return fmt.Errorf("%w: bucket %s", ErrCorrupt, bucketMeta)
	}
	at, err := readPosition(in(tx, bucketMeta))
	if err != nil {
		return err
	}
	for _, bucket := range buckets() {
		n, first := uint64(0), at.Leaves
		err := walk(tx, bucket, false, func(key, value []byte) error {
			if n++; n == 1 && bucket == bucketLeaf && len(key) == 8 {
				first = binary.BigEndian.Uint64(key)
			}
			_, err := open(bucket, key, value)
			return err
		})
		if err != nil {
			return err
		}
		want := n
		if counted(bucket) {
			want, err = readCount(tx, bucket)
		} else if bucket == bucketLeaf {
			want = at.Leaves - first
		}
		if err != nil || n != want {
			return errors.Join(err, fmt.Errorf("%w: bucket %s has %d records, %d were written", ErrCorrupt, bucket, n, want))
		}
	}
	return nil
}

// walk goes through a bucket; keys that do not follow each other are of a damaged page.
func walk(tx *bbolt.Tx, bucket string, back bool, fn func(key, value []byte) error) error {
	b := in(tx, bucket)
	if b == nil {
		return nil // an older store has not all of them
	}
	c := b.Cursor()
	first, next, order := c.First, c.Next, 1
	if back {
		first, next, order = c.Last, c.Prev, -1
	}
	var last []byte
	for key, value := first(); key != nil; key, value = next() {
		if last != nil && bytes.Compare(key, last) != order {
			return fmt.Errorf("%w: bucket %s is out of order", ErrCorrupt, bucket)
		}
		last = append(last[:0], key...)
		if err := fn(key, value); err != nil {
			return err
		}
	}
	return nil
}

// unreadable stands for the length of a value whose checksum does not hold.
const unreadable = 1<<32 - 1

// unknown stands for a number of records that cannot be read.
const unknown = 1<<64 - 1

// dump writes how many records there should be (8), and then records as length of key
// (4), length of value (4), key, value.
func dump(tx *bbolt.Tx, bucket string, back bool, w io.Writer) error {
	want, err := readCount(tx, bucket)
	if err != nil {
		want = unknown
	}
	if _, err := w.Write(be64(want)); err != nil {
		return err
	}
	return walk(tx, bucket, back, func(key, sealed []byte) error {
		value, err := open(bucket, key, sealed)
		n := uint32(len(value))
		if err != nil {
			n = unreadable
		}
		b := binary.BigEndian.AppendUint32(nil, uint32(len(key)))
		b = append(append(binary.BigEndian.AppendUint32(b, n), key...), value...)
		_, err = w.Write(b) // at once: the next record may end the process
		return err
	})
}

// Elsewhere is Read in another process. Its error is ErrCorrupt also where the file has
// ended that process; any other says nothing about the file.
type Elsewhere func(ctx context.Context, path, bucket string, back bool, w io.Writer) error

// Saved is what became of the records that a node alone had.
type Saved struct {
	Records  uint64
	Lost     []Loss
	Cosigned bool   // whether the record of what this node has cosigned is among those saved
	Aside    string // the directory where the damaged files are
}

// Loss is records of a kind that could not be read.
type Loss struct {
	Kind    string // one of Kinds, or "mark" for what was cosigned and the newest checkpoint
	Records uint64
	Unknown bool // how many is not known
}

// Rebuild puts a new database in the place of a damaged one. It has what only this node
// knows: what the broker keeps and what was cosigned. Ledger and state are empty; the
// other nodes have them. The old files are kept aside.
func Rebuild(ctx context.Context, path, origin string, read Elsewhere) (saved Saved, err error) {
	fresh := path + ".new"
	if err := removeFile(fresh); err != nil {
		return saved, err
	}
	s, err := Open(fresh, Options{Origin: origin})
	if err != nil {
		return saved, err
	}
	for _, bucket := range append([]string{bucketMark}, kvBuckets()...) {
		if err = s.take(ctx, path, bucket, read, &saved); err != nil {
			break
		}
	}
	if err == nil {
		err = s.dropPartial(&saved)
	}
	if err == nil {
		size, _, e := s.Cosigned()
		saved.Cosigned, err = size > 0, e
	}
	if err = errors.Join(err, s.Close()); err != nil {
		return saved, errors.Join(err, removeFile(fresh))
	}
	if saved.Aside, err = linkAside(path); err != nil {
		return saved, err
	}
	if err := os.Rename(fresh, path); err != nil {
		return saved, err
	}
	return saved, errors.Join(removeShards(path), durable.SyncDir(filepath.Dir(path)))
}

func kvBuckets() (list []string) {
	for _, k := range Kinds() {
		list = append(list, bucketOf(k))
	}
	return append(list, bucketOf(kindBodyTail))
}

// take copies a bucket from its beginning, and where that is cut off from its end.
func (s *Store) take(ctx context.Context, path, bucket string, read Elsewhere, saved *Saved) error {
	want := uint64(unknown)
	for _, back := range []bool{false, true} {
		r, w := io.Pipe()
		go func() { w.CloseWithError(read(ctx, path, bucket, back, w)) }()
		in := &dumped{r: bufio.NewReader(r)}
		err := s.copyRecords(bucket, in)
		r.Close()
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		if want = min(want, in.want); errors.Is(in.err, io.EOF) {
			break
		}
		if !errors.Is(in.err, ErrCorrupt) {
			return fmt.Errorf("read the damaged database: %w", in.err)
		}
	}
	var have uint64
	err := s.view(func(tx *bbolt.Tx) (err error) { have, err = readCount(tx, bucket); return err })
	if bucket != bucketOf(kindBodyTail) { // a body counts once
		saved.Records += have
	}
	if kind := strings.TrimPrefix(bucket, "kv-"); want == unknown {
		saved.Lost = append(saved.Lost, Loss{Kind: kind, Unknown: true})
	} else if have < want {
		saved.Lost = append(saved.Lost, Loss{Kind: kind, Records: want - have})
	}
	return err
}

// dumped reads what dump has written.
type dumped struct {
	r     *bufio.Reader
	want  uint64 // how many records there should be
	begun bool
	err   error // why no more come: io.EOF behind the last
}

// next returns a record, or false when no more come.
func (d *dumped) next() (r Record, ok bool) {
	var head [8]byte
	if !d.begun {
		d.begun, d.want = true, unknown
		if _, d.err = io.ReadFull(d.r, head[:]); d.err != nil {
			return r, false
		}
		d.want = binary.BigEndian.Uint64(head[:])
	}
	for {
		if _, d.err = io.ReadFull(d.r, head[:]); d.err != nil {
			return r, false
		}
		k, v := binary.BigEndian.Uint32(head[:]), binary.BigEndian.Uint32(head[4:])
		gone := v == unreadable
		if gone {
			v = 0
		}
		if k > maxKey || v > maxValue {
			d.err = fmt.Errorf("%w: a record of %d and %d bytes", ErrCorrupt, k, v)
			return r, false
		}
		b := make([]byte, k+v)
		if _, d.err = io.ReadFull(d.r, b); d.err != nil {
			return r, false
		}
		if !gone {
			return Record{Key: b[:k], Value: b[k:]}, true
		}
	}
}

// copyRecords puts what was dumped into s.
func (s *Store) copyRecords(bucket string, from *dumped) error {
	for more := true; more; {
		var part []Record
		for size := 0; len(part) < eachRecords && size < eachBytes; {
			var r Record
			if r, more = from.next(); !more {
				break
			}
			part, size = append(part, r), size+len(r.Value)
		}
		err := s.do(&write{apply: func(tx *bbolt.Tx) error {
			for _, r := range part {
				if err := putCounted(tx, bucket, r.Key, r.Value); err != nil {
					return err
				}
			}
			return nil
		}})
		if err != nil {
			return err
		}
	}
	return nil
}

// linkAside gives a store's files another name in a new directory beside them.
func linkAside(path string) (dir string, err error) {
	for n := 1; ; n++ {
		if dir = fmt.Sprintf("%s.aside-%d", path, n); os.Mkdir(dir, 0o700) == nil {
			break
		}
		if _, err := os.Stat(dir); err != nil {
			return "", err
		}
	}
	shards, err := filepath.Glob(path + ".*.shard")
	if err != nil {
		return dir, err
	}
	for _, name := range append(shards, path) {
		if err := os.Link(name, filepath.Join(dir, filepath.Base(name))); err != nil {
			return dir, err
		}
	}
	return dir, errors.Join(durable.SyncDir(dir), durable.SyncDir(filepath.Dir(path)))
}

func removeShards(path string) error {
	shards, err := filepath.Glob(path + ".*.shard")
	for _, name := range shards {
		err = errors.Join(err, removeFile(name))
	}
	return err
}
