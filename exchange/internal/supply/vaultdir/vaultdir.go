// Package vaultdir places the files of a vault in 256 subdirectories, and moves there those of an earlier version.
//
// A file whose name starts with 64 hexadecimal digits belongs in the subdirectory named by the first two. While a file
// of that name is in the vault's own directory, where earlier versions kept all files, it is read and replaced there.
// So a name never has two files, and a vault is whole at every moment of its migration.
package vaultdir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"xinqiao/ledger/durable"
)

const (
	tagDigits   = 64
	shardDigits = 2
)

func isHex(s string) bool { return strings.Trim(s, "0123456789abcdef") == "" }

// IsShard reports whether name is that of one of the subdirectories.
func IsShard(name string) bool { return len(name) == shardDigits && isHex(name) }

// Sharded returns the path, relative to the vault, at which a file belongs. Temporary files stay at the top.
func Sharded(name string) string {
	if len(name) < tagDigits || !isHex(name[:tagDigits]) || filepath.Ext(name) == ".tmp" {
		return name
	}
	return filepath.Join(name[:shardDigits], name)
}

// An Interceptor calls change, which replaces the file at path by the one at content. If content is empty, change
// removes the file.
type Interceptor = func(path, content string, change func() error) error

// A Dir is the directory of a vault. It is safe for concurrent use.
type Dir struct {
	root string
	// Intercept, if set before the first use, makes each Rename and Remove.
	Intercept Interceptor

	mu      sync.Mutex      // held during Sync, so that nobody returns while another syncs its change
	changed map[string]bool // directories
}

// New returns the Dir at root, which exists.
func New(root string) *Dir { return &Dir{root: root, changed: map[string]bool{}} }

// Path returns where the file with a name is, or is to be.
func (d *Dir) Path(name string) string {
	top := filepath.Join(d.root, name)
	if _, err := os.Lstat(top); !errors.Is(err, fs.ErrNotExist) {
		return top // after another error, using the path reports it
	}
	return filepath.Join(d.root, Sharded(name))
}

// CreateTemp creates a file for Rename that only its owner can read.
func (d *Dir) CreateTemp() (*os.File, error) { return os.CreateTemp(d.root, "put-*.tmp") }

// Replace atomically gives a path from Path its content. The change is durable after Sync.
func (d *Dir) Replace(path string, content []byte) error {
	return d.replace(path, durable.Bytes(content))
}

// Store is Replace and Sync for a large file.
func (d *Dir) Store(path string, write func(io.Writer) error) error {
	if err := d.replace(path, write); err != nil {
		return err
	}
	return d.Sync()
}

func (d *Dir) replace(path string, write func(io.Writer) error) error {
	f, err := d.CreateTemp()
	if err != nil {
		return err
	}
	err = write(f)
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = d.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

// Rename moves a file to a path from Path, and creates its subdirectory. The change is durable after Sync.
func (d *Dir) Rename(from, path string) error {
	return d.change(path, from, func() error { return d.rename(from, path) })
}

func (d *Dir) change(path, content string, change func() error) error {
	if d.Intercept == nil {
		return change()
	}
	return d.Intercept(path, content, change)
}

func (d *Dir) rename(from, path string) error {
	dir := filepath.Dir(path)
	err := os.Rename(from, path)
	if errors.Is(err, fs.ErrNotExist) {
		// Not MkdirAll: a vault whose disk has gone must not come back empty.
		if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		err = os.Rename(from, path)
	}
	if err == nil {
		d.touch(dir)
	}
	return err
}

// Remove deletes the file at a path from Path, if there is one. The change is durable after Sync.
func (d *Dir) Remove(path string) error {
	return d.change(path, "", func() error { return d.remove(path) })
}

func (d *Dir) remove(path string) error {
	err := os.Remove(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	d.touch(filepath.Dir(path))
	return err
}

func (d *Dir) touch(dir string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.changed[dir] = true
}

// Sync makes all changes so far durable.
func (d *Dir) Sync() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for dir := range d.changed {
		if err := durable.SyncDir(dir); err != nil {
			return err
		}
		delete(d.changed, dir)
	}
	return durable.SyncDir(d.root) // it may have a new subdirectory
}

// RowCountsFile has the accepted sizes of the sources. It is the only file that is not encrypted.
const RowCountsFile = "source-rows.json"

// ItemSuffix ends the name of the file that says that the vault has records of an item.
const ItemSuffix = ".item"

const (
	migrationBatch = 1024
	progressEvery  = 100_000 // files
)

// Migrate moves the files at the top into their subdirectories and logs its progress. Nobody else may use the vault
// meanwhile. If it is interrupted, the next call continues.
func (d *Dir) Migrate(ctx context.Context, log *slog.Logger) error {
	total := 0
	// The item files go first: an earlier version then finds no item, instead of reporting that a record is missing.
	for _, suffix := range []string{ItemSuffix, ""} {
		for before := -1; total > before; { // a listing may skip files while others are renamed
			before = total
			err := d.eachAtTop(ctx, func(name string) error {
				if !strings.HasSuffix(name, suffix) {
					return nil
				}
				if total%progressEvery == 0 {
					log.Info("moving the vault's files into subdirectories", "moved", total)
				}
				total++
				return d.Rename(filepath.Join(d.root, name), filepath.Join(d.root, Sharded(name)))
			})
			if err == nil && total > before {
				err = d.Sync()
			}
			if err != nil {
				return fmt.Errorf("move the vault's files into subdirectories: %w", err)
			}
		}
	}
	return nil
}

// eachAtTop calls fn for the regular files at the top that belong in a subdirectory.
func (d *Dir) eachAtTop(ctx context.Context, fn func(name string) error) error {
	top, err := os.Open(d.root)
	if err != nil {
		return err
	}
	defer top.Close()
	for ctx.Err() == nil {
		entries, err := top.ReadDir(migrationBatch)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		for _, e := range entries {
			if !e.Type().IsRegular() || Sharded(e.Name()) == e.Name() {
				continue
			}
			if err := fn(e.Name()); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}
