// Package fileedit changes the files that a node's operator also edits by hand. It keeps comments and layout, and
// writes several files together, or none if one has changed since it was read.
package fileedit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/durable"
)

// ErrChanged means that a file is no longer the one from which a change was prepared.
var ErrChanged = errors.New("changed while the draft was checked: start again")

// File is a file to create or replace.
type File struct {
	Path     string
	Content  []byte
	Old      []byte    // what it replaces; nil for a new file
	Remove   bool      // the file is deleted instead
	Modified time.Time // zero for now

	From, Sum string // in place of Content: a file to copy, and its SM3 hash
	Overwrite bool   // in place of Old, for a large file: it is neither compared nor restored
}

// Overtaken reports whether a replaced file has been edited since it was written.
func (f File) Overtaken() bool {
	if f.Old == nil {
		return false
	}
	now, _ := os.ReadFile(f.Path)
	return !bytes.Equal(now, f.Content)
}

func (f File) writeTo(w io.Writer) error {
	if f.From == "" {
		_, err := w.Write(f.Content)
		return err
	}
	sum, err := CopyHashed(w, f.From)
	if err == nil && sum != f.Sum {
		err = fmt.Errorf("%s %w", f.From, ErrChanged)
	}
	return err
}

// CopyHashed copies a file to w and returns its SM3 hash.
func CopyHashed(w io.Writer, path string) (string, error) {
	in, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer in.Close()
	h := gm.Emmansun().NewHash()
	_, err = io.Copy(io.MultiWriter(w, h), in)
	return fmt.Sprintf("%x", h.Sum(nil)), err
}

// Edit prepares a change to an existing file, or to the target of a symbolic link.
func Edit(path string, edit func([]byte) ([]byte, error)) (f File, err error) {
	if f.Path, err = filepath.EvalSymlinks(path); err != nil {
		return f, err
	}
	if f.Old, err = os.ReadFile(f.Path); err != nil {
		return f, err
	}
	if f.Content, err = edit(f.Old); err != nil {
		return f, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// WriteAll writes the files in order and undoes that if one fails. A replaced file keeps its owner and mode. A new
// one takes them from the file model, without access for others, so that the node's user can read what root adds.
// Writers whose models share a directory take turns, also across processes: pass the node's configuration file.
func WriteAll(files []File, model string) (err error) {
	lock, err := openLock(filepath.Dir(model))
	if err != nil {
		return err
	}
	defer lock.Close()
	for deadline := time.Now().Add(time.Minute); durable.TryLock(lock) != nil; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			return fmt.Errorf("cannot lock %s: another change is still being written", lock.Name())
		}
	}
	var undo []func() error
	defer func() {
		if err != nil {
			for _, step := range slices.Backward(undo) {
				err = errors.Join(err, step())
			}
		}
	}()
	for _, f := range files {
		if f.Overwrite {
			continue
		} else if now, _ := os.ReadFile(f.Path); !bytes.Equal(now, f.Old) {
			return fmt.Errorf("%s %w", f.Path, ErrChanged)
		}
	}
	for _, f := range files {
		if f.Remove {
			if err := os.Remove(f.Path); err != nil {
				return err
			}
			undo = append(undo, func() error { return replaceFile(f.Path, File{Content: f.Old}, model, 0o660) })
			continue
		}
		like, mask, revert := model, fs.FileMode(0o660), func() error { return os.Remove(f.Path) }
		if f.Old != nil {
			like, mask = f.Path, fs.ModePerm
			revert = func() error { return replaceFile(f.Path, File{Content: f.Old}, like, mask) }
		} else if _, err := os.Stat(f.Path); err == nil && f.Overwrite {
			like, mask, revert = f.Path, fs.ModePerm, func() error { return nil }
		}
		dir := filepath.Dir(f.Path)
		if _, err := os.Stat(dir); err != nil {
			if err := os.Mkdir(dir, 0o750); err != nil {
				return err
			}
			undo = append(undo, func() error { return os.Remove(dir) })
			if err := copyOwner(dir, model); err != nil {
				return err
			}
		}
		if err := replaceFile(f.Path, f, like, mask); err != nil {
			return exchange.Errorf("write %s: %w", f.Path, err)
		}
		undo = append(undo, revert)
		if err := errors.Join(os.Chtimes(f.Path, time.Time{}, f.Modified), durable.SyncDir(dir)); err != nil {
			return err
		}
	}
	return nil
}

// replaceFile writes a file atomically, with the owner and the masked mode of model.
func replaceFile(path string, f File, model string, mask fs.FileMode) error {
	info, err := os.Stat(model)
	if err != nil {
		return err
	}
	chown := func(temp string) error { return copyOwner(temp, model) }
	return durable.ReplaceShared(path, info.Mode()&mask, f.writeTo, chown)
}
