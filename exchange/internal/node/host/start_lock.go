package host

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"time"

	"xinqiao/ledger/durable"
)

const startLockPoll = 20 * time.Millisecond

// lockWithin is how long Lock waits.
const lockWithin = time.Minute

// errInUse reports that Lock has given up.
var errInUse = errors.New("another process is starting this node or using its files: try again when it has finished")

// Lock is LockStart for a start or a command that must not go on without the lock.
func Lock(ctx context.Context, c Config, log *slog.Logger) (unlock func(), err error) {
	unlock, ok := LockStart(ctx, c, log, lockWithin)
	if !ok {
		unlock()
		return unlock, cmp.Or(ctx.Err(), errInUse)
	}
	return unlock, nil
}

// LockStart takes the lock that keeps a node's start and the commands that open a stopped node's files apart from each
// other. A start would otherwise find its ledger or its ports in use, or a repair half done.
//
// The lock is on the signing certificate's file, which exists before the data directory does and which no other
// department uses. If that file cannot be locked at all, the caller goes on without the lock.
//
// LockStart reports false if another process still holds the lock after the given time, or when ctx ends. In any
// case unlock can be called, and more than once.
func LockStart(ctx context.Context, c Config, log *slog.Logger, within time.Duration) (unlock func(), ok bool) {
	file, err := os.Open(c.SignCert)
	if err != nil {
		return func() {}, true
	}
	unlock = func() { _ = file.Close() } // nothing was written
	busy := func() bool { return errors.Is(durable.TryLock(file), durable.ErrLocked) }
	if !busy() {
		return unlock, true
	}
	log.Info("waiting for another process that starts or checks this node")
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for busy() {
		if ctx.Err() != nil {
			return unlock, false
		}
		Sleep(ctx, startLockPoll)
	}
	return unlock, true
}
