// Package durable writes and renames files so that the result survives a crash or power loss.
package durable

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// SyncDir flushes a directory, so that the names created, renamed or removed in it survive a crash.
func SyncDir(path string) error {
	if runtime.GOOS == "windows" {
		return nil // Windows cannot flush a directory
	}
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// Rename renames a file or directory within its parent, and flushes the parent.
func Rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(to))
}

// WriteFile writes a private file in place, and flushes it and its directory. A crash may leave it incomplete.
func WriteFile(path string, content []byte) error {
	if err := writeSynced(path, 0o600, Bytes(content)); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// Replace atomically creates or replaces a file. It writes and flushes path + ".new", passes that name to check unless
// check is nil, and renames it. If write or check fails, the old file stays. Calls for one path must not overlap.
func Replace(path string, perm fs.FileMode, write func(io.Writer) error, check func(temp string) error) error {
	temp := path + ".new"
	err := writeSynced(temp, perm, write)
	if err == nil && check != nil {
		err = check(temp)
	}
	if err == nil {
		err = Rename(temp, path)
	}
	if err != nil {
		_ = os.Remove(temp) // it may not exist, and the next call overwrites it
	}
	return err
}

// ReplaceShared is Replace for a directory that other users or programs write to. The temporary file has a random name
// and is private until it is complete, so calls may overlap. The umask does not apply to perm. The directory is not
// flushed, because it may be unreadable: after a crash, the file is the old or the new one.
func ReplaceShared(path string, perm fs.FileMode, write func(io.Writer) error, check func(temp string) error) error {
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // gone after the rename
	if err = write(f); err == nil && check != nil {
		err = check(f.Name())
	}
	if err == nil {
		err = errors.Join(f.Chmod(perm), f.Sync())
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// Bytes returns a write function for Replace that writes content.
func Bytes(content []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
}

func writeSynced(path string, perm fs.FileMode, write func(io.Writer) error) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, perm)
	if err != nil {
		return err
	}
	return errors.Join(write(f), f.Sync(), f.Close())
}
