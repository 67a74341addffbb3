// Package manifest detects vault records that were rolled back or deleted.
//
// The node's records have the newest version of each file, and are themselves compared with the ledger at every start.
// A file is written before its entry, and only the keyring can give it a higher version. So a newer file is accepted:
// a crash, a restore beside a surviving vault and another program's write all leave one.
package manifest

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync/atomic"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/vaultdir"
)

// A Manifest reads and writes a vault's records. It is safe for concurrent use.
type Manifest struct {
	files   vaultdir.Versioned
	db      *records.DB
	entries records.Unencrypted[[]byte] // by file name: the version's number and sum
	refused atomic.Pointer[string]      // the last file that Read refused
}

const numberSize = 8

// New declares the table.
func New(db *records.DB, files vaultdir.Versioned) *Manifest {
	return &Manifest{files: files, db: db,
		entries: records.NewPlain(db, "vault", records.Bytes[[]byte](), records.Indefinite, records.Kept)}
}

// Read returns the body of a file, with lookup.ErrDamaged if it is not the newest or should exist.
func (m *Manifest) Read(name string) ([]byte, error) {
	newer := map[string]vaultdir.Version{}
	body, err := m.compare(name, newer)
	if errors.Is(err, lookup.ErrDamaged) {
		m.refused.Store(&name)
	}
	if err != nil {
		return body, err
	}
	return body, m.raise(newer)
}

// Write replaces a file durably. An empty body deletes the record.
func (m *Manifest) Write(name string, body []byte) error {
	newest, _, err := m.entry(name)
	if err != nil {
		return err
	}
	written, err := m.files.WriteVersion(name, body, newest.Number)
	if err != nil {
		return err
	}
	if err := m.files.Dir.Sync(); err != nil {
		return err
	}
	return m.raise(map[string]vaultdir.Version{name: written})
}

// compare reads a file, and adds it to newer if it is ahead of its entry. Reading the entry first saves a lock.
func (m *Manifest) compare(name string, newer map[string]vaultdir.Version) ([]byte, error) {
	newest, listed, err := m.entry(name)
	if err != nil {
		return nil, err
	}
	body, found, err := m.files.ReadVersion(name)
	switch {
	case errors.Is(err, fs.ErrNotExist) && listed && newest.Sum != m.files.Engine.Sum(nil):
		return nil, fmt.Errorf("%w: %s is missing", lookup.ErrDamaged, vaultdir.Sharded(name))
	case err != nil:
		return body, err
	case !listed || found.Number > newest.Number:
		newer[name] = found
	case found != newest:
		return body, fmt.Errorf("%w: %s is not the newest version", lookup.ErrDamaged, vaultdir.Sharded(name))
	}
	return body, nil
}

func (m *Manifest) entry(name string) (v vaultdir.Version, listed bool, err error) {
	raw, listed, err := m.entries.Get([]byte(name))
	if err != nil || !listed {
		return v, false, err
	}
	if len(raw) != numberSize+gm.HashSize {
		return v, false, fmt.Errorf("the manifest's entry for %s is malformed", name)
	}
	return vaultdir.Version{Number: binary.BigEndian.Uint64(raw), Sum: gm.Digest(raw[numberSize:])}, true, nil
}

// raise stores the versions that are still ahead of their entries, in one transaction.
func (m *Manifest) raise(versions map[string]vaultdir.Version) error {
	var changes []records.Change
	for _, name := range slices.Sorted(maps.Keys(versions)) {
		defer m.db.Lock("vault\x00" + name)()
		newest, listed, err := m.entry(name)
		if err != nil {
			return err
		}
		if v := versions[name]; !listed || v.Number > newest.Number {
			raw := append(binary.BigEndian.AppendUint64(nil, v.Number), v.Sum[:]...)
			changes = append(changes, m.entries.Set([]byte(name), raw))
		}
	}
	if len(changes) == 0 {
		return nil
	}
	return m.db.Commit(changes...)
}
