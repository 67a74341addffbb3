package store

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropCache asks the kernel to forget a file's cached pages.
func dropCache(f *os.File) { _ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) }
