package keyring

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// openNoFollow opens a regular file for reading.
func openNoFollow(path string) (*os.File, error) {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return nil, ErrNotFile
	}
	return os.Open(path)
}

// checkPrivate accepts every file: Windows has no mode bits, and access lists are not inspected.
func checkPrivate(fs.FileInfo) error { return nil }

// syncFolder does nothing: Windows cannot flush a directory.
func syncFolder(string) error { return nil }

// lockFolder waits until no other process changes a keyring in the folder. Windows cannot lock a directory, so the
// lock is held on an empty file in it.
func lockFolder(dir string) (release func(), err error) {
	f, err := os.OpenFile(filepath.Join(dir, ".keyring.lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	err = windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK, 0, 1, 0, &windows.Overlapped{})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w", filepath.Base(dir), err), f.Close())
	}
	return func() { _ = f.Close() }, nil // closing ends the lock
}
