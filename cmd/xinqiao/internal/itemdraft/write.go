package itemdraft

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

// file is a file to create or replace.
type file struct {
	path     string
	content  []byte
	old      []byte    // what it replaces; nil for a new file
	modified time.Time // zero for now

	from, sum string // in place of content: a file to copy, and its SM3 hash
}

func (f file) writeTo(w io.Writer) error {
	if f.from == "" {
		_, err := w.Write(f.content)
		return err
	}
	sum, err := copyHashed(w, f.from)
	if err == nil && sum != f.sum {
		err = fmt.Errorf("%s changed while the item was checked: run the command again", f.from)
	}
	return err
}

// copyHashed copies a file to w and returns its SM3 hash.
func copyHashed(w io.Writer, path string) (string, error) {
	in, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer in.Close()
	h := gm.Emmansun().NewHash()
	_, err = io.Copy(io.MultiWriter(w, h), in)
	return fmt.Sprintf("%x", h.Sum(nil)), err
}

// editFile prepares a change to an existing file, or to the target of a symbolic link.
func editFile(path string, edit func([]byte) ([]byte, error)) (f file, err error) {
	if f.path, err = filepath.EvalSymlinks(path); err != nil {
		return f, err
	}
	if f.old, err = os.ReadFile(f.path); err != nil {
		return f, err
	}
	if f.content, err = edit(f.old); err != nil {
		return f, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// writeAll writes the files in order and undoes that if one fails. A replaced file keeps its owner and mode. A new
// one takes them from the file model, without access for others, so that the node's user can read what root adds.
func writeAll(files []file, model string) (err error) {
	var undo []func() error
	defer func() {
		if err != nil {
			for _, step := range slices.Backward(undo) {
				err = errors.Join(err, step())
			}
		}
	}()
	for _, f := range files {
		if now, _ := os.ReadFile(f.path); !bytes.Equal(now, f.old) {
			return fmt.Errorf("%s changed while the item was checked: run the command again", f.path)
		}
		like, mask, revert := model, fs.FileMode(0o660), func() error { return os.Remove(f.path) }
		if f.old != nil {
			like, mask = f.path, fs.ModePerm
			revert = func() error { return replaceFile(f.path, file{content: f.old}, like, mask) }
		}
		if dir := filepath.Dir(f.path); os.Mkdir(dir, 0o750) == nil { // otherwise it exists, or the write fails
			undo = append(undo, func() error { return os.Remove(dir) })
			if err := copyOwner(dir, model); err != nil {
				return err
			}
		}
		if err := replaceFile(f.path, f, like, mask); err != nil {
			return exchange.Errorf("write %s: %w", f.path, err)
		}
		undo = append(undo, revert)
		if err := os.Chtimes(f.path, time.Time{}, f.modified); err != nil {
			return err
		}
	}
	return nil
}

// replaceFile writes a file atomically, with the owner and the masked mode of model.
func replaceFile(path string, f file, model string, mask fs.FileMode) error {
	info, err := os.Stat(model)
	if err != nil {
		return err
	}
	chown := func(temp string) error { return copyOwner(temp, model) }
	return durable.ReplaceShared(path, info.Mode()&mask, f.writeTo, chown)
}
