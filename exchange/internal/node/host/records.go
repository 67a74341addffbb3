package host

import (
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/supply/manifest"
	"xinqiao/exchange/internal/supply/source/vault"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger/store"
)

// Records adapts the store to the typed tables. It has only the store's readers, so that no write bypasses update.
type Records struct {
	recordReader
	update func([]store.Record) error
}

type recordReader interface {
	records.Seeker
	Get(kind string, key []byte) (value []byte, ok bool, err error)
	Each(kind string, fn func(key, value []byte) error) error
}

// NewRecords returns the records of s, which update writes.
func NewRecords(s *store.Store, update func([]store.Record) error) Records { return Records{s, update} }

// Update implements records.Store.
func (r Records) Update(changes []records.Change) error {
	list := make([]store.Record, len(changes))
	for i, c := range changes {
		list[i] = store.Record(c)
	}
	return r.update(list)
}

// Put implements records.Store.
func (r Records) Put(kind string, key, value []byte) error {
	return r.update([]store.Record{{Kind: kind, Key: key, Value: value}})
}

// Delete implements records.Store.
func (r Records) Delete(kind string, key []byte) error {
	return r.update([]store.Record{{Kind: kind, Key: key, Delete: true}})
}

// OpenManifest sets Manifest, which OpenVault needs.
func (h *Host) OpenManifest(db *records.DB) {
	dir := vaultdir.New(h.Config.Vault)
	dir.Intercept = h.ChangeVault
	h.Manifest = manifest.New(db, vaultdir.Versioned{Dir: dir, Keys: h.ID.Keys, Engine: h.ID.Engine})
}

// OpenVault opens the vault with its changes going through ChangeVault.
func (h *Host) OpenVault() (*vault.Vault, error) {
	vault, err := vault.Open(h.Config.Vault, h.ID.Keys, h.ID.Engine)
	if err == nil {
		vault.Intercept(h.ChangeVault)
		vault.UseManifest(h.Manifest)
	}
	return vault, err
}
