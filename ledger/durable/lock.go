package durable

import (
	"errors"
	"os"
)

// ErrLocked means that another process holds a file's lock.
var ErrLocked = errors.New("locked by another process")

// TryLock takes an exclusive advisory lock without waiting, or returns ErrLocked. Closing f releases the lock.
func TryLock(f *os.File) error { return tryLock(f) }
