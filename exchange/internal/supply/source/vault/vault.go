package vault

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/policy"
)

// purpose separates the vault's keys from others derived from the same keyring.
const purpose = "xinqiao/vault/v1"

// A Manifest reads and writes the encrypted bodies of a vault's records by file name, and remembers their versions.
type Manifest interface {
	// Read fails with ErrDamaged, and returns what it found, unless that is the newest version.
	Read(name string) ([]byte, error)
	Write(name string, body []byte) error
}

// Vault keeps one sealed file per subject and item in a directory of its own, spread over subdirectories.
// File names are keyed tags, so a listing tells only how many records there are
// and about how long each is. A Vault is safe for concurrent use, also by several
// processes.
//
// It notices an older or a missing file only with a Manifest, as it has in a node.
type Vault struct {
	dir     *vaultdir.Dir
	records Manifest
	keys    source.LocalKeys
	engine  gm.Engine
	uploads *stagedDigests
}

// location is what a record's tag is made of. It holds the identifier in the
// clear and goes nowhere but into LocalTag.
type location struct {
	Format  uint8                `cbor:"1,keyasint"`
	Kind    exchange.SubjectKind `cbor:"2,keyasint"`
	Subject string               `cbor:"3,keyasint"`
	Item    exchange.Item        `cbor:"4,keyasint"`
}

// Open opens the vault in dir and makes the directory if it is missing.
func Open(dir string, keys source.LocalKeys, e gm.Engine) (*Vault, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, exchange.Errorf("open vault: %w", err)
	}
	v := &Vault{dir: vaultdir.New(dir), keys: keys, engine: e, uploads: &stagedDigests{}}
	v.records = v.files()
	return v, nil
}

func (v *Vault) files() vaultdir.Versioned {
	return vaultdir.Versioned{Dir: v.dir, Keys: v.keys, Engine: v.engine}
}

// UseManifest has m read and write every record. Call it before any method that does.
func (v *Vault) UseManifest(m Manifest) { v.records = m }

// Intercept has fn make each change of a file, by calling change. content is the path of a file with the new content,
// or empty for a removal. Call it before any other method.
func (v *Vault) Intercept(fn func(path, content string, change func() error) error) {
	v.dir.Intercept = fn
}

// Put stores m as the subject's record of its item and replaces an earlier one.
// When Put returns nil the record is on disk; when it fails, or the machine stops,
// the earlier record or the new one is there, whole. It does not verify the
// issuer's signature: who puts decides whose materials it trusts.
func (v *Vault) Put(subject exchange.Subject, m material.Material) error {
	if err := v.write(subject, m); err != nil {
		return err
	}
	return v.dir.Sync()
}

// Fetch returns the subject's record of the permit's item, whole; the caller
// presents no more than the permit's views. ErrNoRecord says that there is none, ErrUnattached
// that there never was one of the item.
func (v *Vault) Fetch(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material, error) {
	m, err := v.fetchSingle(ctx, permit, subject)
	if !errors.Is(err, source.ErrNoRecord) {
		return m, err
	}
	// The item may have been a list before.
	if rows, err := v.readRows(subject, permit.Item()); err != nil {
		return m, fmt.Errorf("fetch %s: %w", permit.Item(), err)
	} else if len(rows) > 0 {
		return m, source.ErrAmbiguous
	}
	return m, source.ErrNoRecord
}

func (v *Vault) fetchSingle(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material,
	error) {
	if !permit.Valid() {
		return material.Material{}, source.ErrPermit
	}
	if err := ctx.Err(); err != nil {
		return material.Material{}, fmt.Errorf("fetch %s: %w", permit.Item(), err)
	}
	m, err := v.readSingle(subject, permit.Item())
	if errors.Is(err, fs.ErrNotExist) {
		// On a disk that is not mounted there is no note of the item either.
		var stored bool
		if stored, err = v.Stored(permit.Item()); stored {
			return material.Material{}, source.ErrNoRecord
		} else if err == nil {
			err = source.ErrUnattached
		}
	}
	if err != nil {
		return material.Material{}, fmt.Errorf("fetch %s: %w", permit.Item(), err)
	}
	head, err := v.check(subject, permit.Item(), m)
	if err != nil {
		return material.Material{}, fmt.Errorf("fetch %s: %w", permit.Item(), err)
	}
	if head.Issuer != permit.Holder() {
		return material.Material{}, fmt.Errorf("fetch %s: %w: it is of %s and the record of %s", permit.Item(),
			source.ErrPermit, permit.Holder(), head.Issuer)
	}
	return m, nil
}

// check returns the head of a material that is about subject and item.
func (v *Vault) check(subject exchange.Subject, item exchange.Item, m material.Material) (material.Head, error) {
	head, err := m.Head()
	if err != nil {
		return head, err
	}
	if head.Item != item || !m.About(v.engine, subject) {
		return head, source.ErrMismatch
	}
	return head, nil
}

// place returns the file name of a record and what its seal is bound to.
func (v *Vault) place(s exchange.Subject, item exchange.Item) (name string, aad []byte, err error) {
	where := canon.MustMarshal(location{Format: 1, Kind: s.Kind, Subject: s.Key(), Item: item})
	tag, err := v.keys.LocalTag(purpose, where)
	if err != nil {
		return "", nil, err
	}
	aad = canon.MustMarshal(seal{Format: 1, Tag: tag, Item: item})
	return hex.EncodeToString(tag[:]) + vaultdir.RecordSuffix, aad, nil
}

// seal is the additional data of a sealed record.
type seal struct {
	Format uint8         `cbor:"1,keyasint"`
	Tag    gm.Digest     `cbor:"2,keyasint"` // of subject and item
	Item   exchange.Item `cbor:"3,keyasint"`
}

func (v *Vault) readSingle(s exchange.Subject, item exchange.Item) (m material.Material, err error) {
	name, aad, err := v.place(s, item)
	if err != nil {
		return m, err
	}
	sealed, err := v.records.Read(name)
	if err != nil {
		return m, err
	}
	plain, err := v.keys.OpenLocal(purpose, aad, sealed)
	if err == nil {
		m, err = material.Decode(plain)
	}
	return m, asDamage(err)
}

// asDamage blames the record for an error in opening it, unless the keys were unavailable.
func asDamage(err error) error {
	if err == nil || exchange.Is(err, exchange.Unavailable) {
		return err
	}
	return fmt.Errorf("%w: %w", lookup.ErrDamaged, err)
}
