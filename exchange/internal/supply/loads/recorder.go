package loads

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Data identifies what a source answers from.
type Data struct {
	Version  string // of an export; empty for a database or service
	Contract gm.Digest
}

// Loaded describes the data that a source has now.
type Loaded struct {
	Data
	Export
	AsOf            time.Time // of the data, if that is before the file's time
	Rows, Irregular int
	Held            bool
	Owner           string // the account that wrote the hash file
}

// recordedTime is for an entry's DataTime.
func (l Loaded) recordedTime() int64 {
	if l.AsOf.IsZero() {
		return l.dataTime()
	}
	return max(l.AsOf.UnixMilli(), 1)
}

// Sources is the department's sources in use.
type Sources interface {
	// Loaded reads a new export first, if there is one.
	Loaded(context.Context, exchange.Item) (Loaded, error)
	// Adopt makes an export the reference of its item, without a ledger entry.
	Adopt(context.Context, exchange.Item, Loaded) error
	// GoBack ends a hold that an export has only because of its age, and reports whether another one remains.
	GoBack(context.Context, exchange.Item, Loaded) (held bool, err error)
	// Provisions returns what an item's contract says, unless another one is configured by now.
	Provisions(exchange.Item, gm.Digest) (_ Provisions, configured bool)
	// Path returns the path of an item's export, or "".
	Path(exchange.Item) string
	// Install writes a stored upload to that path.
	Install(exchange.Item, Export) error
}

// A Recorder records the loads of the active host. It is safe for concurrent use. Every exported field is required.
type Recorder struct {
	*Host
	Sources   Sources
	Approvals records.Table[Approval]
	Sync      func(context.Context) error                    // waits until the replica has caught up with the leader
	Append    func(context.Context, ledger.FactChange) error // returns once this replica has verified it
	Log       *slog.Logger

	Known      records.Table[KnownContract]
	Earlier    records.Table[ContractHistory]
	RestoredAt func() (int64, error) // when the node was last restored or rolled back, in Unix ms, or 0
	AwaitCheck func() error          // waits until a starting node knows whether it was rolled back

	items      sync.Map   // an item → its *state
	allocating sync.Mutex // held from choosing a key until its fact is committed
}

type state struct {
	turn       chan struct{} // full while the item's fact is compared or changed
	serving    atomic.Pointer[serving]
	doubt      atomic.Pointer[doubt]
	hold       atomic.Pointer[exchange.Message]
	reinstated atomic.Bool
	signers    atomic.Pointer[[]string] // see ApproveContract
}

// serving is data that is known to be that of an entry.
type serving struct {
	data  Data
	entry entry
}

// doubt is an export that may have been replaced.
type doubt struct {
	data  Data
	cause *exchange.Message
}

func (s *state) doubts(data Data) bool {
	d := s.doubt.Load()
	return d != nil && d.data == data
}

func (r *Recorder) state(item exchange.Item) *state {
	s, ok := r.items.Load(item)
	if !ok {
		s, _ = r.items.LoadOrStore(item, &state{turn: make(chan struct{}, 1)})
	}
	return s.(*state)
}

func (r *Recorder) inTurn(ctx context.Context, item exchange.Item, do func(*state) error) error {
	s := r.state(item)
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
		return do(s)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// InForce returns the ledger index and the data time under which answers from d are given. Without ok, none may be.
func (r *Recorder) InForce(ctx context.Context, item exchange.Item, d Data) (load uint64, asOf time.Time, ok bool) {
	s := r.state(item).serving.Load()
	if s == nil || s.data != d {
		return 0, asOf, false
	}
	// An append that has timed out may have been committed since.
	f, err := r.fact(ctx, s.entry.key)
	return s.entry.load(), s.entry.dataTime(), err == nil && f.Ref().Version == s.entry.version
}

// Doubt returns why an item's export is not served, or nil.
func (r *Recorder) Doubt(item exchange.Item) *exchange.Message {
	return cmp.Or(r.state(item).doubt.Load(), &doubt{}).cause
}

// Record puts an item's present data in force, unless it is already. It fails for an export that is in doubt, and for
// a contract that is on hold.
func (r *Recorder) Record(ctx context.Context, item exchange.Item) error {
	return r.inTurn(ctx, item, func(s *state) error {
		now, err := r.Sources.Loaded(ctx, item)
		if err != nil {
			return err
		}
		if s.doubts(now.Data) {
			return r.Doubt(item)
		}
		return r.record(ctx, item, now)
	})
}

// record is Record in the item's turn.
func (r *Recorder) record(ctx context.Context, item exchange.Item, now Loaded) error {
	if _, _, ok := r.InForce(ctx, item, now.Data); ok {
		return nil
	}
	last, err := r.latest(ctx, item)
	if err != nil {
		return err
	}
	if err := r.checkContract(item, last, now.Contract); err != nil {
		return err
	}
	upload, err := r.approval(item, last)
	if err != nil {
		return err
	}
	delivered, err := r.delivered(item, last, now)
	if err != nil {
		return err
	}
	isExport := now.Version != ""
	// A host that has not seen the last entry was restored, and has the reference of its backup.
	restored := isExport && last.isExport() && r.state(item).serving.Load() == nil && r.sighting(last).Version == 0
	// A refused export may have become the reference.
	outdated := restored || r.state(item).doubt.Load() != nil
	if outdated && now.Held && !last.Held && now.Hash == last.Hash && now.Contract == last.Contract {
		now.Held = r.Sources.Adopt(ctx, item, now) != nil // after a failure, the report still names the hold
	}
	replaced := false
	if delivered && !now.Held { // the reference knows nothing from before a restore
		if replaced, err = r.wasReplaced(last, now.Hash); err != nil {
			return err
		}
	}
	switch {
	case isExport && upload.Hash == now.Hash && upload.DataTime == now.dataTime():
		return r.commit(ctx, last, now, newLoad(item, now, exchange.LoadUploaded, upload.By...))
	case replaced, restored && last.Held && !now.Held: // the latter may lack the same rows
		return r.refuse(last, now)
	case delivered && (now.Hash != last.Hash || now.recordedTime() != last.DataTime):
		return r.commit(ctx, last, now, newLoad(item, now, exchange.LoadDelivered, now.Owner))
	case isExport && now.Hash != last.Hash:
		return r.refuse(last, now)
	case isExport && last.Held && !now.Held && now.Contract == last.Contract: // a restore has lost the reference
		return r.refuse(last, now)
	case now.Contract != last.Contract:
		by := *cmp.Or(r.state(item).signers.Load(), new([]string))
		return r.commit(ctx, last, now, sameLoad(item, last, now, exchange.LoadContract, by...))
	}
	r.serve(last, now)
	return nil
}

// latest returns the entry in force, also on a host that has just started.
func (r *Recorder) latest(ctx context.Context, item exchange.Item) (entry, error) {
	if err := r.Sync(ctx); err != nil {
		return entry{}, err
	}
	return r.inForce(ctx, item)
}

func (r *Recorder) delivered(item exchange.Item, last entry, now Loaded) (bool, error) {
	switch s := r.state(item).serving.Load(); {
	case now.Version == "":
		return false, nil
	case !last.isExport():
		return true, nil
	case s != nil: // this process has seen the hash file change, whatever its stamp
		return s.data.Version != now.Version || now.Hash != last.Hash, nil
	}
	return r.isDelivery(last, now.Export)
}

func newLoad(item exchange.Item, now Loaded, kind exchange.LoadKind, by ...string) entry {
	by = slices.DeleteFunc(slices.Clone(by), func(name string) bool { return name == "" })
	return entry{content: content{Item: item, DataTime: now.recordedTime()},
		detail: detail{Kind: kind, Hash: now.Hash, Contract: now.Contract, Rows: now.Rows, Irregular: now.Irregular,
			Held: now.Held, By: by, Uploaded: kind == exchange.LoadUploaded}}
}

// sameLoad returns an entry about the export of last, or about a source that has none.
func sameLoad(item exchange.Item, last entry, now Loaded, kind exchange.LoadKind, by ...string) entry {
	next := newLoad(item, now, kind, by...)
	next.DataTime = 0
	if now.Version != "" {
		next.DataTime = last.DataTime
		next.Brought = last.load()
		next.Uploaded = last.Uploaded
	}
	return next
}

func (r *Recorder) commit(ctx context.Context, last entry, now Loaded, next entry) (err error) {
	place := ledger.Ref{Key: last.key, Version: last.version}
	if last.version == 0 {
		r.allocating.Lock()
		defer r.allocating.Unlock()
		if place, err = r.freeKey(ctx, next.Item); err != nil {
			return err
		}
	}
	next.key = place.Key
	next.replaces = place.Version
	change, err := r.change(next)
	if err != nil {
		return err
	}
	if err := r.Append(ctx, change); err != nil {
		return err
	}
	r.factKeys.Store(next.Item, next.key)
	if next, err = r.inForce(ctx, next.Item); err != nil {
		return err
	}
	r.Log.Info("load recorded", "item", next.Item, "kind", next.Kind, "entry", next.version-1)
	r.serve(next, now)
	return nil
}

// freeKey returns the next key or, when all are taken, that of an item which is no longer served.
func (r *Recorder) freeKey(ctx context.Context, item exchange.Item) (ledger.Ref, error) {
	all, err := r.facts(ctx)
	if i := slices.IndexFunc(all, func(f *ledger.Fact) bool { return itemOf(f) == item }); i >= 0 {
		return all[i].Ref(), err // an append that timed out has just been committed
	}
	if len(all) < ledger.MaxLoadFacts {
		return ledger.Ref{Key: ledger.CatalogueKey(r.Self, len(all))}, err
	}
	all = slices.DeleteFunc(all, func(f *ledger.Fact) bool { return r.Sources.Path(itemOf(f)) != "" })
	if len(all) == 0 {
		return ledger.Ref{}, fmt.Errorf("a department can have at most %d exports", ledger.MaxLoadFacts)
	}
	return slices.MinFunc(all, func(a, b *ledger.Fact) int { return cmp.Compare(a.Version, b.Version) }).Ref(), err
}

func (r *Recorder) serve(e entry, now Loaded) {
	if e.isExport() {
		if err := r.noteSighting(e, now.Export, true); err != nil { // after a restart, the owner may have to confirm
			r.Log.Warn("failed to note the export in use", "item", e.Item, "err", err)
		}
	}
	if err := r.noteContract(e, gm.Digest{}); err != nil { // after a restart, an edit may need a confirmation
		r.Log.Warn("failed to note the contract in use", "item", e.Item, "err", err)
	}
	if err := r.noteProvisions(e.Item, e.Contract); err != nil {
		r.Log.Warn("failed to note the settings of the contract in use", "item", e.Item, "err", err)
	}
	s := r.state(e.Item)
	s.serving.Store(&serving{now.Data, e})
	s.doubt.Store(nil)
}

func (r *Recorder) refuse(last entry, now Loaded) error {
	hash := hex.EncodeToString(now.Hash[:])
	cause := exchange.Messagef("this export is not the one in force (entry %d), and may be older: "+
		"deliver the current export, or run xinqiao source accept %s --rows %d --sm3 %s",
		last.load(), last.Item, now.Rows, hash)
	if last.Held {
		cause = exchange.Messagef("the last export was held (entry %d), and this host cannot tell whether that is "+
			"repaired: have the owner check this one, then run xinqiao source accept %s --rows %d --sm3 %s",
			last.load(), last.Item, now.Rows, hash)
	}
	r.state(last.Item).doubt.Store(&doubt{now.Data, cause})
	r.Log.Warn("an export is not served", "item", last.Item, "cause", cause.Error())
	return cause
}
