package source

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
)

const (
	// reuseScan is how long a table from a database is delivered again, so that a retry finds it.
	reuseScan = 10 * time.Minute
	// keepDelivery is longer than a response lets its files be fetched.
	keepDelivery = 70 * time.Minute
	// maxDeliveries bounds the prepared files of one item.
	maxDeliveries = 256
)

// ErrPreparing reports a table that is not ready yet. The work continues, and a retry gets its result.
var ErrPreparing error = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeSource,
	Msg: "the table is being prepared", Hint: "retry later with the same idempotency key"}

// tableItem prepares the deliveries of an item that is a table, and keeps their files while they can be fetched.
type tableItem struct {
	item   *mapping
	office Office
	rows   rowScanner
	report atomic.Pointer[Report] // of the last complete check
	loaded atomic.Pointer[Load]   // the export that was last read in full

	ctx     context.Context // ends with close
	cancel  context.CancelFunc
	waiting atomic.Int32 // requests that wait for a preparation
	workers sync.WaitGroup
	turn    sync.Mutex // held while a file is written: one at a time bounds memory and the load on the source

	mu       sync.Mutex // protects prepared, and the times in its elements
	prepared []*preparation
}

// selection says which rows and columns of which data a file has.
type selection struct {
	version string // see rowScanner
	area    string
	columns []exchange.Field
}

// preparation is a file that is ready or being written.
type preparation struct {
	selection
	used, finished time.Time
	done           chan struct{} // closed when file or err is set
	file           *tableFile
	err            error
}

func newTableItem(item *mapping, o Office, rows rowScanner) *tableItem {
	t := &tableItem{item: item, office: o, rows: rows}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	return t
}

func (t *tableItem) fetch(ctx context.Context, want selection) (_ *tableFile, err error) {
	if want.version, err = t.rows.version(); err != nil {
		return nil, err
	}
	t.waiting.Add(1)
	defer t.waiting.Add(-1)
	p, err := t.prepare(want)
	if err != nil {
		return nil, err
	}
	select {
	case <-p.done:
	case <-ctx.Done():
		return nil, ErrPreparing
	}
	if p.err != nil { // reported once; the next request starts again
		t.mu.Lock()
		defer t.mu.Unlock()
		t.prepared = slices.DeleteFunc(t.prepared, func(other *preparation) bool { return other == p })
	}
	if p.err == nil || errors.Is(p.err, ErrHeld) || errors.Is(p.err, ErrIncomplete) {
		origin := lookup.OriginOf(ctx)
		origin.Version = want.version
		if stated, loaded := t.item.latestStated(); loaded {
			origin.Stated = stated
		}
	}
	return p.file, p.err
}

// prepare returns the current preparation of a selection, and starts one if there is none.
func (t *tableItem) prepare(want selection) (*preparation, error) {
	t.sweep()
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.office.Clock()
	for _, p := range t.prepared {
		current := p.finished.IsZero() || now.Sub(p.finished) < reuseScan || p.version != "" && p.err == nil
		if current && p.version == want.version && p.area == want.area && slices.Equal(p.columns, want.columns) {
			p.used = now
			return p, nil
		}
	}
	if t.ctx.Err() != nil || len(t.prepared) >= maxDeliveries {
		return nil, ErrResting
	}
	p := &preparation{selection: want, used: now, done: make(chan struct{})}
	t.prepared = append(t.prepared, p)
	t.workers.Go(func() {
		defer close(p.done)
		t.turn.Lock()
		defer t.turn.Unlock()
		ctx, _ := t.office.yielding(t.ctx,
			func(paused time.Duration) bool { return paused < maxScanPause && t.waiting.Load() == 0 })
		file, err := t.write(ctx, want)
		t.mu.Lock()
		defer t.mu.Unlock()
		p.file, p.err, p.finished = file, err, t.office.Clock()
	})
	return p, nil
}

// sweep deletes the files that nobody can fetch any more.
func (t *tableItem) sweep() {
	t.mu.Lock()
	defer t.mu.Unlock()
	cutoff := t.office.Clock().Add(-keepDelivery)
	t.prepared = slices.DeleteFunc(t.prepared, func(p *preparation) bool {
		expired := !p.finished.IsZero() && p.finished.Before(cutoff) && p.used.Before(cutoff)
		if expired {
			p.file.close()
		}
		return expired
	})
}

// piece returns a piece of a prepared file, as Vault.Piece does.
func (t *tableItem) piece(part exchange.Part, n int) ([]byte, error) {
	file := t.find(part)
	switch {
	case file == nil:
		return nil, &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeReleaseLate,
			Msg:  "the holder has restarted or reloaded its sources since it prepared the table",
			Hint: "send a new request with a new key"}
	case n < 0 || n > part.Count():
		return nil, notTaken("the file has no piece %d", n)
	case n == part.Count():
		return file.hashes, nil
	}
	return file.spool.Block(n)
}

func (t *tableItem) find(part exchange.Part) *tableFile {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.prepared {
		if p.file != nil && p.file.part == part {
			return p.file
		}
	}
	return nil
}

// probe tests that the source can be reached. With all set or during a hold, it reads every row for the report.
func (t *tableItem) probe(ctx context.Context, all bool) error {
	t.sweep()
	if !all && !t.lastReport().Held {
		ctx, cancel := context.WithTimeout(ctx, maxWithin)
		defer cancel()
		return t.rows.ping(ctx)
	}
	version, err := t.rows.version()
	if err != nil {
		return err
	}
	report, err := withHindsight(func() (Report, error) { return t.readAll(ctx) })
	if err != nil {
		return err
	}
	t.report.Store(&report)
	return t.noteLoad(version, report)
}

func (t *tableItem) readAll(ctx context.Context) (Report, error) {
	c, err := newRowConverter(t.item, t.rows, t.office)
	if err != nil {
		return Report{}, err
	}
	defer c.close()
	state, err := t.rows.scan(ctx, func(r row) error {
		_, err := c.convert(r, "")
		if t.office.Progress != nil && c.report.Rows%progressRows == 0 {
			t.office.Progress(t.item.Item, c.report.Rows)
		}
		return err
	})
	if err != nil {
		return Report{}, err
	}
	return c.finish(state)
}

func (t *tableItem) lastReport() Report {
	if r := t.report.Load(); r != nil {
		return *r
	}
	return Report{}
}

func (t *tableItem) close() {
	t.mu.Lock()
	t.cancel()
	t.mu.Unlock()
	t.workers.Wait()
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.prepared {
		p.file.close()
	}
	t.prepared = nil
}

func (t *tableItem) load(ctx context.Context) (Load, error) {
	version, err := t.rows.version()
	if err != nil {
		return Load{}, err
	}
	if last := t.loaded.Load(); last != nil && last.Version == version {
		return *last, nil
	}
	if err := t.probe(ctx, true); err != nil {
		return Load{}, err
	}
	return *t.loaded.Load(), nil
}

// noteLoad keeps the report of a scan that began at a version. It fails if the export has been replaced since, because
// the scan may then have read either.
func (t *tableItem) noteLoad(began string, r Report) error {
	file, isExport := t.rows.(fileScanner)
	if !isExport {
		return nil
	}
	load, err := file.current()
	if err != nil || load.Version != began {
		return cmp.Or(err, ErrPreparing)
	}
	load.Report = r
	load.Modified = t.item.latestModified()
	t.loaded.Store(&load)
	return nil
}
