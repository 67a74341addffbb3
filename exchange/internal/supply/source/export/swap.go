package export

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
)

const (
	// A larger text file or workbook is loaded in the background.
	largeText     = 16 << 20
	largeWorkbook = 2 << 20
	// retryLoad is the time after which a failed background load of an unchanged file is repeated.
	retryLoad = time.Minute
)

// ErrIndexing reports a large export of which no version is ready yet.
var ErrIndexing error = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
	Msg: "the export is being indexed", Hint: "retry later with the same idempotency key"}

// attempt is a load in the background.
type attempt struct {
	version version
	file    fs.FileInfo
	cancel  context.CancelFunc
	done    chan struct{}
	retry   bool // requests may fail with the last error until it ends

	// Of one that has failed:
	err   error
	ended time.Time
}

func (x *itemFile) isLarge(size int64) bool {
	ext := strings.ToLower(filepath.Ext(x.File))
	return size > largeText || size > largeWorkbook && (ext == ".xlsx" || ext == ".xls")
}

// refresh loads the version that the hash file names, or starts to. If it returns nil, x.loaded can be served.
func (x *itemFile) refresh() error {
	x.loading.Lock()
	defer x.loading.Unlock()
	if x.closed {
		return source.ErrCircuitOpen
	}
	previous := x.loaded.Load()
	stale := exchange.Messagef("%s has changed, and is not loaded until %s.sm3 is written again", x.File, x.File)
	v, empty, err := x.readHash()
	if empty && previous.usable() && previous.large { // hashing a large file takes seconds
		x.warning.Store(stale)
		return nil
	} else if err != nil {
		return err
	}
	info, err := os.Stat(x.path)
	switch {
	case previous.has(v.hash) && previous.equal(v):
		x.abandon()
	case x.running != nil && x.running.version.hash == v.hash, err == nil && x.isLarge(info.Size()):
		return x.refreshLarge(v, info, previous)
	default:
		x.abandon()
		next, err := x.load(context.Background(), v, previous)
		if err != nil {
			return x.keepServing(previous, err)
		}
		x.swap(next)
	}
	if err == nil && info.ModTime().Equal(x.loaded.Load().modified) {
		stale = nil
	} else if errors.Is(err, fs.ErrNotExist) {
		stale = exchange.Messagef("%s is missing: put it back, or its item fails when the node restarts", x.File)
	}
	x.warning.Store(stale)
	return nil
}

// refreshLarge starts a load unless one is running or has just failed on the same files.
func (x *itemFile) refreshLarge(v version, info fs.FileInfo, previous *snapshot) error {
	if x.failed != nil && !x.failed.version.equal(v) {
		x.failed = nil
	}
	f := x.failed
	if x.running == nil && (f == nil || f.file.Size() != info.Size() || !f.file.ModTime().Equal(info.ModTime()) ||
		x.office.Clock().Sub(f.ended) >= retryLoad) {
		ctx, cancel := context.WithCancel(context.Background())
		a := &attempt{version: v, file: info, cancel: cancel, done: make(chan struct{}), retry: f != nil}
		x.running = a
		x.background.Go(func() { x.run(ctx, a, previous) })
	}
	switch {
	case f != nil:
		return x.keepServing(previous, f.err)
	case !previous.usable():
		return fmt.Errorf("%s: %w", x.File, ErrIndexing)
	}
	x.warning.Store(exchange.Messagef("%s is being indexed; the previous version is served until then", x.File))
	return nil
}

// keepServing returns the error of a load, unless there is a previous version and the export was sound: the node's
// own disk has failed, or the next export has overtaken the load.
func (x *itemFile) keepServing(previous *snapshot, err error) error {
	if !previous.usable() || !errors.Is(err, source.ErrIndexFile) && !errors.Is(err, errChanged) {
		return err
	}
	x.warning.Store(exchange.Messagef("%s", err.Error()))
	return nil
}

func (x *itemFile) run(ctx context.Context, a *attempt, previous *snapshot) {
	defer close(a.done)
	defer a.cancel()
	ctx, _ = x.office.Yielding(ctx, func(time.Duration) bool { return previous.usable() && !a.retry })
	next, err := x.load(ctx, a.version, previous)
	x.loading.Lock()
	wanted := x.running == a
	switch {
	case !wanted:
		next.closeUnless(previous)
	case err != nil:
		if x.failed != nil && errors.Is(x.failed.err, errChanged) && errors.Is(err, source.ErrResponse) {
			err = x.failed.err // the next export is still being written
		}
		a.err, a.ended = err, x.office.Clock()
		x.running, x.failed = nil, a
	default:
		x.running, x.failed, err = nil, nil, next.err
		x.swap(next)
		x.warning.Store(nil)
	}
	x.loading.Unlock()
	if wanted && x.office.Indexed != nil {
		x.office.Indexed(x.item.Item, err)
	}
}

// abandon stops the load in the background, whose version is no longer wanted.
func (x *itemFile) abandon() {
	if x.running != nil {
		x.running.cancel()
	}
	x.running, x.failed = nil, nil
}

// swap serves next, and closes the previous version once no lookup uses it.
func (x *itemFile) swap(next *snapshot) {
	x.reading.Lock()
	if next.usable() {
		next.index.AdmitFile(next.file)
	}
	previous := x.loaded.Swap(next)
	x.reading.Unlock()
	if previous != nil {
		x.background.Go(func() { previous.closeUnless(next) }) // deleting a large file takes time
	}
}

// await waits until the version that the hash file names now is loaded or has failed.
func (x *itemFile) await(ctx context.Context) {
	for range 2 { // a load that is already running may be of an older version
		_ = x.refresh() // the next lookup reports it
		x.loading.Lock()
		a := x.running
		x.loading.Unlock()
		if a == nil {
			return
		}
		select {
		case <-a.done:
		case <-ctx.Done():
			return
		}
	}
}

func (x *itemFile) close() {
	x.loading.Lock()
	x.closed = true
	x.abandon()
	x.swap(nil)
	x.loading.Unlock()
	x.background.Wait()
}
