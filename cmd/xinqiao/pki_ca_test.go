package main

import (
	"io"
	"time"

	"xinqiao/cmd/xinqiao/internal/ca"
)

// The CA's errors that the pki commands pass on.
var (
	errKeyTaken       = ca.ErrKeyTaken
	errKeyCompromised = ca.ErrKeyCompromised
	errRegisterBusy   = ca.ErrLocked
)

// openRegister locks a CA's registry, as a concurrent command would.
func openRegister(dir string, warnings io.Writer, now time.Time) (lock struct{ close func() error }, err error) {
	registry, err := ca.OpenRegistry(dir, warnings, now)
	lock.close = registry.Close
	return lock, err
}
