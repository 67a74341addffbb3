// Package detect applies the misuse rules to a node's accesses, and keeps the flags, their supervisors'
// confirmations, the watch list and the daily sample.
//
// The exchange and the ledger only put details into an inbox; Run evaluates them. The rules' state is in memory. The
// node stores a Snapshot of it with the search index, and replays the later entries at start, or all of them if it
// rebuilds the index. A stored cursor says from which entry on a replay may raise flags. The cursor lags, and the
// entries that are evaluated twice add nothing to the flags that already list them.
package detect

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/misuse"
)

const (
	evaluateEvery = time.Second
	cursorEvery   = time.Minute
	sweepEvery    = time.Hour
	deliverEvery  = time.Minute
	repeatEvery   = 24 * time.Hour  // lets a restored holder get its confirmations back
	firstDelivery = 3 * time.Second // how long a supervisor waits for the holders
)

// Config is what a Detector needs. Every field is required.
type Config struct {
	Self       exchange.Dept
	Origin     string // of the ledger
	Population exchange.Population
	Thresholds misuse.Thresholds
	Engine     gm.Engine
	TagKey     gm.Digest // keys the tags of subjects; secret, and the same at every start
	DB         *records.DB
	Index      *index.Index
	Ledger     Ledger
	// Viewed returns who made one of this department's audited reads, and for what.
	Viewed func(entry ledger.ID, public exchange.Viewing) (exchange.Viewing, error)
	Staff  *staff.Directory
	// Role returns what a subject is to this department's cases with a number.
	Role func(exchange.Case, exchange.Subject) (misuse.CaseRole, error)
	// Detail returns the detail of the access at a ledger index.
	Detail func(index uint64) (ledger.Body, error)
	// Ticket returns the roster ticket of a serving operator of this department, as a supervisor if they are one.
	Ticket func(context.Context, exchange.Operator) (authority.Ticket, error)
	// Serves reports whether a department's roster on the ledger has a ticket, and has not struck it.
	Serves func(context.Context, exchange.Dept, authority.Ticket) (bool, error)
	// Send carries a confirmation to a holder.
	Send func(context.Context, exchange.Dept, []byte) error
	// Record records an audited read on the ledger.
	Record   func(context.Context, exchange.Viewing) error
	Calendar func(context.Context) (calendar.Calendar, error)
	// KeptUntil returns when a flag expires that last changed at a given time.
	KeptUntil func(ctx context.Context, changed time.Time) (time.Time, error)
	// Ready returns an error while the node may have missed entries or erasures.
	Ready func() error
	// CatchUp returns once the node has all entries that were committed before the call.
	CatchUp func(context.Context) error
	Clock   func() time.Time
	Log     *slog.Logger
}

// Ledger is the part of ledger.Ledger that a Detector reads.
type Ledger interface {
	Size() uint64
	Root(size uint64) (gm.Digest, error)
}

// A Detector is one node's misuse detection. It is safe for concurrent use.
type Detector struct {
	cfg    Config
	tables tables
	inbox  inbox

	mu      sync.Mutex // protects the fields below
	engine  *misuse.Engine
	seen    seenSet // entries that were evaluated or erased
	flags   []*flag // ascending by ID
	byActor map[misuse.Actor][]*flag
	unsaved map[*flag]bool
	watched map[subjectTag]watch
	cursor  cursor

	repeatAt time.Time // when all confirmations are sent again
}

type tables struct {
	flags   records.Table[flag]   // by ID
	cursor  records.Table[uint64] // under cursorKey
	watched records.Table[watch]  // by subject tag
}

const cursorKey = "next"

// A cursor is a ledger index: the entries before it need not raise flags again.
type cursor struct {
	atStart uint64
	stored  uint64
	unsaved bool
	// candidate becomes the stored value after cursorEvery, when the details before it have arrived.
	candidate, evaluated uint64
	movedAt              time.Time
}

// New declares the tables and loads them. Call it before the ledger starts. At the first start, the entries that the
// ledger already has count as history and raise no flags.
func New(cfg Config) (*Detector, error) {
	d := &Detector{cfg: cfg, engine: misuse.New(cfg.Thresholds, calendar.Shipped()),
		byActor: map[misuse.Actor][]*flag{}, unsaved: map[*flag]bool{}, watched: map[subjectTag]watch{},
		tables: tables{
			flags:   records.NewTable[flag](cfg.DB, "flag", records.UntilExpired, records.Emptied),
			cursor:  records.NewTable[uint64](cfg.DB, "flagcursor", records.Indefinite, records.Kept),
			watched: records.NewTable[watch](cfg.DB, "watch", records.UntilExpired, records.Kept),
		}}
	d.cursor = cursor{stored: cfg.Ledger.Size(), unsaved: true, movedAt: cfg.Clock()}
	err := errors.Join(
		load(cfg.Log, d.tables.cursor, func(_ []byte, next uint64) {
			d.cursor.stored, d.cursor.unsaved = next, false
		}),
		load(cfg.Log, d.tables.flags, func(_ []byte, f flag) {
			d.markUnverified(&f)
			d.insert(&f)
		}),
		load(cfg.Log, d.tables.watched, func(key []byte, w watch) { d.watched[subjectTag(key)] = w }))
	if err != nil {
		return nil, fmt.Errorf("load the flags: %w", err)
	}
	d.cursor.atStart = d.cursor.stored
	return d, nil
}

// load reads a table in key order. A damaged record is logged and skipped, so that it does not stop the exchange.
func load[T any](log *slog.Logger, table records.Table[T], take func(key []byte, v T)) error {
	keys, err := table.Keys()
	if err != nil {
		return err
	}
	for _, key := range keys {
		switch v, _, err := table.Get(key); {
		case exchange.Is(err, exchange.Unavailable):
			return err
		case err != nil:
			log.Error("failed to read a stored record; skipping it", "kind", table.Kind(), "err", err)
		default:
			take(key, v)
		}
	}
	return nil
}

// Run evaluates new accesses and delivers confirmations until ctx ends.
func (d *Detector) Run(ctx context.Context) {
	var upkeep sync.WaitGroup
	upkeep.Go(func() {
		jobs.Every(ctx, d.cfg.Log, deliverEvery, "failed to tell a holder of a confirmed batch", d.deliverConfirmations)
	})
	jobs.Every(ctx, d.cfg.Log, evaluateEvery, "failed to update the flags", d.Process)
	upkeep.Wait()
}

// Process evaluates the inbox and stores what changed. After an error, the next call tries again.
func (d *Detector) Process(ctx context.Context) error {
	var days calendar.Calendar
	var err error
	busy := d.inbox.length() > 0
	if busy {
		days, err = d.cfg.Calendar(ctx)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		err = fmt.Errorf("read the working calendar; keeping the previous one: %w", err)
	} else if busy {
		d.engine.SetCalendar(days)
	}
	if busy {
		err = errors.Join(err, d.evaluate())
	}
	d.applyErasures()
	return errors.Join(err, d.save())
}

// save stores the changed flags and the cursor in one transaction. The caller holds mu.
func (d *Detector) save() error {
	if c, now := &d.cursor, d.cfg.Clock(); now.Sub(c.movedAt) >= cursorEvery {
		if c.candidate > c.stored {
			c.stored, c.unsaved = c.candidate, true
		}
		c.candidate, c.movedAt = c.evaluated, now
	}
	if len(d.unsaved) == 0 && !d.cursor.unsaved {
		return nil
	}
	var changes []records.Change
	for f := range d.unsaved {
		change, err := d.tables.flags.Set(f.ID[:], *f)
		if err != nil {
			return err
		}
		changes = append(changes, change)
	}
	if err := d.tables.cursor.Put([]byte(cursorKey), d.cursor.stored, changes...); err != nil {
		return err
	}
	clear(d.unsaved)
	d.cursor.unsaved = false
	return nil
}

// Sweep deletes expired watch list entries, and the expired flags that are neither muted nor in review.
func (d *Detector) Sweep(ctx context.Context) error {
	now := d.cfg.Clock()
	d.mu.Lock()
	changed := map[*flag]time.Time{}
	for _, f := range d.flags {
		if state := f.state(now); state == exchange.FlagOpen || state == exchange.FlagClosed {
			changed[f] = f.updated(now)
		}
	}
	d.mu.Unlock()
	for f, at := range changed { // without mu, because KeptUntil may wait for the ledger
		until, err := d.cfg.KeptUntil(ctx, at)
		if err != nil {
			return err
		}
		if until.After(now) {
			delete(changed, f)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for f, at := range changed {
		if !f.updated(now).Equal(at) {
			continue
		}
		if err := d.tables.flags.Delete(f.ID[:]); err != nil {
			return err
		}
		d.remove(f)
	}
	return d.sweepWatchList(now)
}
