package rollback

import (
	"context"
	"errors"
	"slices"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
)

// intents is a write-ahead log of the department's tracked entries. A crash cannot leave such an entry on the ledger
// without its intent, so one that is unknown proves a loss. The standby has the log too, as it has every record.
type intents struct {
	Known uint64      `cbor:"1,keyasint"`           // the records reflect every entry below this index
	IDs   []ledger.ID `cbor:"2,keyasint,omitempty"` // of the latest tracked entries, oldest first
}

const (
	intentsKey = "intents"
	maxIntents = 128 // more than can be in flight at once
)

// tracked leaves out exchanges and legal bases: they are too frequent for another write, and only the ledger decides
// whether a basis is valid.
func tracked(e ledger.Entry) bool {
	if e.Fact == nil {
		return e.Statement != nil && e.Statement.Type == traceType
	}
	return slices.Contains([]ledger.FactType{ledger.FactSystems, ledger.FactStatus, ledger.FactCatalogue,
		ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster, ledger.FactSignedSystems}, e.Fact.Type)
}

// A Detector compares a node's records with its department's entries. It is safe for concurrent use.
type Detector struct {
	host  *host.Host
	db    *records.DB
	table records.Unencrypted[[]byte]

	mu      sync.Mutex // protects what follows
	log     intents
	checked bool
}

// Prepare begins the log if there is none. Call it at every start before the ledger can grow, also on a passive host.
func Prepare(h *host.Host) error {
	_, err := Open(h, records.NewDB(host.NewRecords(h.Store, h.Store.Update), h.ID.Keys))
	return err
}

// Open reads the log. Records without one are as old as the ledger beside them.
func Open(h *host.Host, db *records.DB) (*Detector, error) {
	d := &Detector{host: h, db: db,
		table: records.NewPlain(db, "restore", records.Bytes[[]byte](), records.Indefinite, records.Kept)}
	raw, found, err := d.table.Get([]byte(intentsKey))
	if err != nil {
		return nil, err
	}
	rebuilt := h.Ledger.Size() == 0 && host.RecordsLost(h.Config) // a repair loses records of any age
	if !found || rebuilt {
		d.log.Known = h.Ledger.Size()
		return d, d.save()
	}
	return d, canon.Unmarshal(raw, &d.log)
}

// save stores the log. The caller holds mu.
func (d *Detector) save() error {
	if d.checked {
		d.log.Known = d.host.Ledger.Size()
		d.log.IDs = d.log.IDs[max(0, len(d.log.IDs)-maxIntents):]
	}
	return d.db.Commit(d.table.Set([]byte(intentsKey), canon.MustMarshal(d.log)))
}

// BeforeAppend is ledger.Config.BeforeAppend.
func (d *Detector) BeforeAppend(e ledger.Entry) error {
	if !tracked(e) {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.Contains(d.log.IDs, e.ID) {
		d.log.IDs = append(d.log.IDs, e.ID)
	}
	return d.save()
}

// Advance notes that the records are current, which shortens the next start's Check.
func (d *Detector) Advance(context.Context) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.checked || d.log.Known == d.host.Ledger.Size() {
		return nil
	}
	return d.save()
}

// Check schedules a reconciliation if records were lost. Call it once the ledger has caught up with the leader.
func (d *Detector) Check(ctx context.Context, p *local.Member) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.host.RecordsChecked.Store(true)
	state, err := recovery.NewRecord(d.db).State()
	if err == nil && !state.Pending {
		err = d.scheduleLosses(ctx, p)
	}
	if err != nil {
		return err
	}
	d.checked = true
	return errors.Join(d.save(), host.ClearRecordsLost(d.host.Config))
}

func (d *Detector) scheduleLosses(ctx context.Context, p *local.Member) error {
	end := d.host.Ledger.Verified()
	known := min(d.log.Known, end)
	lost := host.RecordsLost(d.host.Config)
	detailsLost := false
	for index := known; index < end && !lost; index++ {
		leaf, e, err := p.EntryAt(index)
		if errors.Is(err, ledger.ErrArchived) {
			continue
		}
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		if e.Author == p.Self && leaf.Result == ledger.Committed {
			lost = tracked(e) && !slices.Contains(d.log.IDs, e.ID)
			detailsLost = detailsLost || lacksDetail(p, e)
		}
	}
	switch {
	case lost:
		d.host.Log.Warn("this node's records may be older than the ledger; reconciling", "entries", known)
		last, _, _ := p.EntryAt(max(known, 1) - 1) // its time is only shown, so it may be archived
		return Schedule(d.host, d.db, Loss{Entries: known, At: last.At()})
	case detailsLost:
		return recovery.Schedule(d.db, known)
	}
	return nil
}

// lacksDetail reports whether an entry records or acknowledges an access whose detail cannot be read here.
func lacksDetail(p *local.Member, e ledger.Entry) bool {
	lacks := func(key []byte) bool {
		_, stored, err := p.Bodies.Get(key)
		return err != nil || !stored
	}
	if e.Ack == nil {
		return e.Access != nil && lacks(local.BodyKey(e.Author, e.ID))
	}
	return slices.ContainsFunc(e.Ack.Entries, func(id ledger.ID) bool { return lacks(local.BodyKey(e.Ack.Holder, id)) })
}
