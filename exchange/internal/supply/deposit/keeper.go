// Package deposit keeps materials that people have handed in, so that other departments can reuse them. A deposit is
// stored, answered and revoked as one of several licences. This package adds the consent to keep it, its provenance,
// and its deletion.
package deposit

import (
	"context"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy/profile"
)

// Config connects a Keeper to its node. Every field is required.
type Config struct {
	Member   *local.Member
	DB       *records.DB
	Licences *licence.Registry
	Scans    Scans
	// Audit records that a person's data was read.
	Audit func(ctx context.Context, v exchange.Viewing, subject string) error
	// KeptUntil returns how long the proof of a consent outlasts a deposit that ended at a time.
	KeptUntil func(profile.Profile, time.Time) time.Time
	// CheckHold fails while a restore may have lost deposits of an item.
	CheckHold func(exchange.Item) error
	// Restored reports whether the node has ever been restored.
	Restored func() (bool, error)
	// AdmitGuardian refuses a blocked guardian, and puts any other's consent on both people's lists.
	AdmitGuardian func(ctx context.Context, clerk exchange.Operator, subject, guardian exchange.Subject) error
}

// A Keeper is safe for concurrent use.
type Keeper struct {
	cfg   Config
	table records.Timed[record]
}

// New returns a Keeper and declares its table.
func New(cfg Config) *Keeper {
	k := &Keeper{cfg: cfg, table: newTable(cfg.DB)}
	k.table.Derive("deposit-scans", k.withdrawStoredScans)
	k.table.Derive("deposit-marks", k.queueMark)
	return k
}

func newTable(db *records.DB) records.Timed[record] {
	return records.NewTimed[record](db, store.KindDeposit, records.UntilExpired, records.Kept)
}

// The first byte of a key says what its record is.
const (
	depositKey = 'd' // a deposit, by its id; due when it ends, and again when its proof of consent does
	subjectKey = 's' // the ids of one subject's deposits; deleted with the last of them
	fetchedKey = 'f' // an empty record for a file that came from another department
	lostKey    = 'l' // a deposit that a restore has lost, by its id; due until the ledger says so, and when it ends

	unmarkedKey = 'u' // an empty record for a deposit of release 0.5.0, by its id; due until it has its mark
)

type record struct {
	Deposit *deposit     `cbor:"1,keyasint,omitempty"`
	IDs     []ledger.ID  `cbor:"2,keyasint,omitempty"`
	Lost    *lostDeposit `cbor:"3,keyasint,omitempty"`
}

type deposit struct {
	Form    exchange.DepositForm `cbor:"1,keyasint"` // without Fields once it is purged, and without KeepUntil
	Digest  gm.Digest            `cbor:"2,keyasint"` // keyed, of the form as it came
	Licence string               `cbor:"3,keyasint"` // exchange.ECertID
	At      int64                `cbor:"4,keyasint"` // Unix seconds, as the two below
	Until   int64                `cbor:"5,keyasint"`
	Ended   int64                `cbor:"6,keyasint,omitempty"` // before Until if it was withdrawn
	Purged  bool                 `cbor:"7,keyasint,omitempty"`
}

func (d *deposit) public(id ledger.ID, now time.Time) exchange.Deposit {
	out := exchange.Deposit{ID: id.String(), Item: d.Form.Item, State: exchange.LicenceValid,
		Provenance: d.Form.Provenance, DepositedAt: local.FromSeconds(d.At), KeepUntil: local.FromSeconds(d.Until)}
	switch {
	case d.withdrawn():
		out.State, out.EndedAt = exchange.LicenceRevoked, local.FromSeconds(d.Ended)
	case now.Unix() >= d.Until:
		out.State, out.EndedAt = exchange.LicenceExpired, out.KeepUntil
	}
	return out
}

func (d *deposit) withdrawn() bool { return d.Ended != 0 && d.Ended < d.Until }

func keyOf(id ledger.ID) []byte { return append([]byte{depositKey}, id[:]...) }

// taggedKey returns a key that does not reveal the text.
func (k *Keeper) taggedKey(kind byte, text string) ([]byte, error) {
	tag, err := k.cfg.Member.Keys.LocalTag("deposit", append([]byte{kind}, text...))
	return append([]byte{kind}, tag[:]...), err
}

func (k *Keeper) get(id ledger.ID) (*deposit, error) {
	r, _, err := k.table.Get(keyOf(id))
	return r.Deposit, err
}

func (k *Keeper) put(id ledger.ID, d *deposit, due time.Time) error {
	change, err := k.table.Set(keyOf(id), due, record{Deposit: d})
	if err != nil {
		return err
	}
	return k.cfg.DB.Commit(change)
}

// reindex changes the list of a subject's deposits, in one transaction with another change.
func (k *Keeper) reindex(s exchange.Subject, edit func([]ledger.ID) []ledger.ID, with records.Change) error {
	key, err := k.taggedKey(subjectKey, local.SubjectKey(s))
	if err != nil {
		return err
	}
	defer k.cfg.DB.Lock(string(key))()
	r, _, err := k.table.Get(key)
	if err != nil {
		return err
	}
	index := k.table.Unset(key)
	if r.IDs = edit(r.IDs); len(r.IDs) > 0 {
		const never = 200 // years
		if index, err = k.table.Set(key, k.cfg.Member.Clock().AddDate(never, 0, 0), r); err != nil {
			return err
		}
	}
	return k.cfg.DB.Commit(index, with)
}

func invalid(pointer, msg, hint string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "deposit", Pointer: pointer,
		Msg: msg, Hint: hint}
}
