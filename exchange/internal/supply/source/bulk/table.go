package bulk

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
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/attachment"
	"xinqiao/exchange/internal/supply/source/quality"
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

// Table prepares the deliveries of an item that is a table, and keeps their files while they can be fetched.
type Table struct {
	item   *source.Mapping
	office source.Office
	rows   source.RowScanner
	report atomic.Pointer[quality.Report] // of the last complete check
	loaded atomic.Pointer[source.Load]    // the export that was last read in full

	ctx     context.Context // ends with close
	cancel  context.CancelFunc
	waiting atomic.Int32 // requests that wait for a preparation
	workers sync.WaitGroup
	writing sync.Mutex // held while a file is written: one at a time bounds memory and the load on the source

	mu       sync.Mutex // protects prepared, and the times in its elements
	prepared []*preparation
}

// Selection says which rows and columns of which data a file has.
type Selection struct {
	version string // see RowScanner
	Area    string
	Columns []exchange.Field
}

// preparation is a file that is ready or being written.
type preparation struct {
	Selection
	used, finished time.Time
	done           chan struct{} // closed when file or err is set
	file           *File
	err            error
}

// NewTable returns the table of an item. It reads nothing yet.
func NewTable(item *source.Mapping, o source.Office, rows source.RowScanner) *Table {
	t := &Table{item: item, office: o, rows: rows}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	return t
}

// Fetch returns the file of a selection. If ctx ends first, it returns ErrPreparing and the work continues.
func (t *Table) Fetch(ctx context.Context, want Selection) (_ *File, err error) {
	if want.version, err = t.rows.Version(); err != nil {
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
	if p.err == nil || errors.Is(p.err, source.ErrHeld) || errors.Is(p.err, source.ErrIncomplete) {
		origin := lookup.OriginOf(ctx)
		origin.Version = want.version
		if stated, loaded := t.item.LatestStated(); loaded {
			origin.Stated = stated
		}
	}
	return p.file, p.err
}

// prepare returns the current preparation of a selection, and starts one if there is none.
func (t *Table) prepare(want Selection) (*preparation, error) {
	t.sweep()
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.office.Clock()
	for _, p := range t.prepared {
		current := p.finished.IsZero() || now.Sub(p.finished) < reuseScan || p.version != "" && p.err == nil
		if current && p.version == want.version && p.Area == want.Area && slices.Equal(p.Columns, want.Columns) {
			p.used = now
			return p, nil
		}
	}
	if t.ctx.Err() != nil || len(t.prepared) >= maxDeliveries {
		return nil, source.ErrCircuitOpen
	}
	p := &preparation{Selection: want, used: now, done: make(chan struct{})}
	t.prepared = append(t.prepared, p)
	t.workers.Go(func() {
		defer close(p.done)
		t.writing.Lock()
		defer t.writing.Unlock()
		ctx, _ := t.office.Yielding(t.ctx,
			func(paused time.Duration) bool { return paused < source.MaxScanPause && t.waiting.Load() == 0 })
		file, err := t.write(ctx, want)
		t.mu.Lock()
		defer t.mu.Unlock()
		p.file, p.err, p.finished = file, err, t.office.Clock()
	})
	return p, nil
}

// sweep deletes the files that nobody can fetch any more.
func (t *Table) sweep() {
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

// Piece returns a piece of a prepared file, as Vault.Piece does.
func (t *Table) Piece(part exchange.Part, n int) ([]byte, error) {
	file := t.find(part)
	switch {
	case file == nil:
		return nil, &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeReleaseLate,
			Msg:  "the holder has restarted or reloaded its sources since it prepared the table",
			Hint: "send a new request with a new key"}
	case n < 0 || n > part.Count():
		return nil, attachment.Invalidf("the file has no piece %d", n)
	case n == part.Count():
		return file.hashes, nil
	}
	return file.spool.Block(n)
}

func (t *Table) find(part exchange.Part) *File {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.prepared {
		if p.file != nil && p.file.Part == part {
			return p.file
		}
	}
	return nil
}

// Probe tests that the source can be reached. With all set or during a hold, it reads every row for the report.
func (t *Table) Probe(ctx context.Context, all bool) error {
	t.sweep()
	if !all && !t.LastReport().Held {
		ctx, cancel := context.WithTimeout(ctx, source.MaxWithin)
		defer cancel()
		return t.rows.Ping(ctx)
	}
	version, err := t.rows.Version()
	if err != nil {
		return err
	}
	report, err := source.WithHindsight(func() (quality.Report, error) { return t.readAll(ctx) })
	if err != nil {
		return err
	}
	t.report.Store(&report)
	return t.noteLoad(version, report)
}

func (t *Table) readAll(ctx context.Context) (quality.Report, error) {
	c, err := source.NewRowConverter(t.item, t.rows, t.office)
	if err != nil {
		return quality.Report{}, err
	}
	defer c.Close()
	state, err := t.rows.Scan(ctx, func(r source.Row) error {
		_, err := c.Convert(r, "")
		if t.office.Progress != nil && c.Report.Rows%source.ProgressRows == 0 {
			t.office.Progress(t.item.Item, c.Report.Rows)
		}
		return err
	})
	if err != nil {
		return quality.Report{}, err
	}
	return c.Finish(state)
}

// LastReport returns the report of the last complete check, which may be empty.
func (t *Table) LastReport() quality.Report {
	if r := t.report.Load(); r != nil {
		return *r
	}
	return quality.Report{}
}

// Close stops the work in progress, and deletes all files.
func (t *Table) Close() {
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

// Load describes the present export, and reads it if it is new.
func (t *Table) Load(ctx context.Context) (source.Load, error) {
	version, err := t.rows.Version()
	if err != nil {
		return source.Load{}, err
	}
	if last := t.loaded.Load(); last != nil && last.Version == version {
		return *last, nil
	}
	if err := t.Probe(ctx, true); err != nil {
		return source.Load{}, err
	}
	return *t.loaded.Load(), nil
}

// noteLoad keeps the report of a scan that began at a version. It fails if the export has been replaced since, because
// the scan may then have read either.
func (t *Table) noteLoad(began string, r quality.Report) error {
	file, isExport := t.rows.(source.FileScanner)
	if !isExport {
		return nil
	}
	load, err := file.Current()
	if err != nil || load.Version != began {
		return cmp.Or(err, ErrPreparing)
	}
	load.Report = r
	load.Modified = t.item.LatestModified()
	t.loaded.Store(&load)
	return nil
}
