package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"xinqiao/crypto/gm"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/durable"
	"xinqiao/ledger/store"
)

// A Source is the node whose ledger is archived.
type Source interface {
	State(ctx context.Context) (State, error)
	// Shard writes the file of a sealed shard.
	Shard(ctx context.Context, number uint64, w io.Writer) error
	// Evidence writes the evidence file that belongs to it.
	Evidence(ctx context.Context, number uint64, w io.Writer) error
	// Hashes writes the leaf hashes of a range.
	Hashes(ctx context.Context, from, to uint64, w io.Writer) error
}

// State is what a node has to archive.
type State struct {
	Sealed       []store.Sealed `json:"sealed"`
	Note         []byte         `json:"note"`         // the newest cosigned tree head
	Certificates []byte         `json:"certificates"` // PEM
	Revoked      []byte         `json:"revoked,omitempty"`
	Membership   []byte         `json:"membership,omitempty"` // the history for Note
}

// Written is what Write has done.
type Written struct {
	Shards []store.Sealed // that are new in the archive
	Size   uint64         // of the tree
}

// ErrBusy: another process writes into the same directory.
var ErrBusy = errors.New("another process is writing to this archive")

// Write brings an archive up to date. What is there stays as it is, and a file appears when it
// is whole, so a Write that was broken off is gone on with by the next. Verify proves the archive at
// any time in between: what a file needs is there before it.
func Write(ctx context.Context, dir string, from Source) (w Written, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return w, err
	}
	lock, err := os.Open(dir)
	if err != nil {
		return w, err
	}
	defer lock.Close()
	if err := durable.TryLock(lock); errors.Is(err, durable.ErrLocked) {
		return w, ErrBusy // other errors are of file systems that know no locks
	}
	st, err := from.State(ctx)
	if err != nil {
		return w, err
	}
	if w.Size, err = writeTree(ctx, dir, from, st); err != nil {
		return w, err
	}
	for _, sh := range st.Sealed {
		fresh, err := writeShard(ctx, dir, from, sh)
		if err != nil {
			return w, fmt.Errorf("archive the entries %d to %d: %w", sh.First, sh.Next-1, err)
		}
		if fresh {
			w.Shards = append(w.Shards, sh)
		}
	}
	return w, nil
}

// evidenceName is what the evidence file of a shard is called.
func evidenceName(number uint64) string { return fmt.Sprintf("%05d.zip", number) }

// writeShard adds what is missing of a shard, its evidence first.
func writeShard(ctx context.Context, dir string, from Source, sh store.Sealed) (fresh bool, err error) {
	name, proof := store.ArchiveName(sh.Number), evidenceName(sh.Number)
	if !there(dir, proof) {
		fresh = true
		if err := write(dir, proof, func(w io.Writer) error { return from.Evidence(ctx, sh.Number, w) }, nil); err != nil {
			return false, err
		}
	}
	if there(dir, name) {
		return fresh, nil
	}
	return true, write(dir, name, func(w io.Writer) error { return from.Shard(ctx, sh.Number, w) }, func(path string) error {
		return store.CheckShard(ctx, path, sh)
	})
}

func there(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

// write puts a file in its place when it is whole, on disk and, where there is a check, right.
func write(dir, name string, content func(io.Writer) error, check func(path string) error) error {
	path := filepath.Join(dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return durable.Replace(path, 0o644, content, check)
}

func writeBytes(dir, name string, b []byte) error {
	return write(dir, name, durable.Bytes(b), nil)
}

// Dir returns the files of an archive in a directory.
func Dir(dir string) Get {
	root := os.DirFS(dir)
	return func(path string) ([]byte, error) { return fs.ReadFile(root, path) }
}

// writeTree adds the tiles that are new, and the tree head when they lead to it.
func writeTree(ctx context.Context, dir string, from Source, st State) (size uint64, err error) {
	note, err := checkpoint.Parse(st.Note)
	if err != nil {
		return 0, err
	}
	b, err := goOn(dir, note.Checkpoint)
	if err != nil {
		return 0, err
	}
	in, out := io.Pipe()
	go func() { out.CloseWithError(from.Hashes(ctx, b.size, note.Size, out)) }()
	err = errors.Join(hashes(in, b.add), in.Close())
	if err == nil {
		err = b.finish()
	}
	if err != nil {
		return 0, fmt.Errorf("write the tiles: %w", err)
	}
	if _, err := openTree(Dir(dir), note.Checkpoint); err != nil {
		return 0, err
	}
	if err := writeBytes(dir, fileCertificates, st.Certificates); err != nil {
		return 0, err
	}
	if len(st.Revoked) > 0 {
		if err := writeBytes(dir, fileRevoked, st.Revoked); err != nil {
			return 0, err
		}
	}
	return note.Size, writeHead(dir, note.Size, st)
}

// writeHead writes the checkpoint after its membership history, and then removes the histories of earlier ones.
func writeHead(dir string, size uint64, st State) error {
	if len(st.Membership) > 0 {
		if err := writeBytes(dir, membershipPath(size), st.Membership); err != nil {
			return err
		}
	}
	if err := writeBytes(dir, fileCheckpoint, st.Note); err != nil {
		return err
	}
	histories, err := fs.Glob(os.DirFS(dir), dirMembership+"/*")
	for _, name := range histories {
		if name != membershipPath(size) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
		}
	}
	return err
}

// goOn takes up the tiles that are there, if they lead to the tree head there and that is no
// newer; otherwise it begins anew.
func goOn(dir string, now checkpoint.Checkpoint) (*builder, error) {
	put := func(path string, tile []byte) error { return writeBytes(dir, path, tile) }
	note, err := Dir(dir)(fileCheckpoint)
	if errors.Is(err, fs.ErrNotExist) {
		return resume(gm.Emmansun(), nil, put)
	}
	if err != nil {
		return nil, err
	}
	have, err := checkpoint.Parse(note)
	if err != nil || have.Origin != now.Origin || have.Size > now.Size {
		return nil, fmt.Errorf("%w: the directory holds another ledger's archive, or one that is ahead of this node",
			errors.Join(errTile, err))
	}
	tree, err := openTree(Dir(dir), have.Checkpoint)
	if err != nil {
		return resume(gm.Emmansun(), nil, put) // tiles that were lost are written again
	}
	return resume(gm.Emmansun(), tree, put)
}

// same compares a file of the archive with what it has to be.
func same(get Get, path string, want []byte) error {
	have, err := get(path)
	if err == nil && !bytes.Equal(have, want) {
		err = fmt.Errorf("%w: %s", errTile, path)
	}
	return err
}
