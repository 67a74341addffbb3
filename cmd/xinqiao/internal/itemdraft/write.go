package itemdraft

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// file is a file to create or replace.
type file struct {
	path     string
	content  []byte
	old      []byte    // what it replaces; nil for a new file
	modified time.Time // zero for now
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
			revert = func() error { return replaceFile(f.path, f.old, like, mask) }
		}
		if dir := filepath.Dir(f.path); os.Mkdir(dir, 0o750) == nil { // otherwise it exists, or the write fails
			undo = append(undo, func() error { return os.Remove(dir) })
			if err := copyOwner(dir, model); err != nil {
				return err
			}
		}
		if err := replaceFile(f.path, f.content, like, mask); err != nil {
			return fmt.Errorf("write %s: %w", f.path, err)
		}
		undo = append(undo, revert)
		if err := os.Chtimes(f.path, time.Time{}, f.modified); err != nil {
			return err
		}
	}
	return nil
}

// replaceFile writes a file atomically, with the owner and the masked mode of model.
func replaceFile(path string, content []byte, model string, mask fs.FileMode) error {
	info, err := os.Stat(model)
	if err != nil {
		return err
	}
	tmp, err := os.CreateTemp(filepath.Dir(path), ".item-add-")
	if err != nil {
		return err
	}
	defer os.Remove(tmp.Name())
	_, err = tmp.Write(content)
	err = errors.Join(err, tmp.Chmod(info.Mode()&mask), copyOwner(tmp.Name(), model), tmp.Sync(), tmp.Close())
	if err != nil {
		return err
	}
	return os.Rename(tmp.Name(), path)
}
