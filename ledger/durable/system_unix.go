//go:build unix

package durable

import (
	"errors"
	"os"
	"syscall"
)

func tryLock(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrLocked
	}
	return err
}

// StatDisk describes the file system that holds dir.
func StatDisk(dir string) (Disk, error) {
	var fs syscall.Statfs_t
	err := syscall.Statfs(dir, &fs)
	return Disk{Free: fs.Bavail * uint64(fs.Bsize), Type: int64(fs.Type)}, err
}
