package vault

import (
	"errors"
	"io/fs"
	"os"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
)

// HasLicence reports whether the vault can serve the material with an id, and has its attachments. slot is empty for a
// subject's single licence. It fails with ErrDamaged if the subject's record cannot be trusted.
func (v *Vault) HasLicence(s exchange.Subject, item exchange.Item, slot []byte, id [16]byte,
	parts []exchange.Part) (bool, error) {
	rows, err := v.readLicences(s, item, len(slot) > 0)
	if err != nil || !slices.ContainsFunc(rows, func(r storedRow) bool { return r.material() == id }) {
		return false, err
	}
	for _, p := range parts {
		path, _, err := v.partPlace(s, item, p)
		if err != nil {
			return false, err
		}
		info, err := os.Stat(path)
		if errors.Is(err, fs.ErrNotExist) {
			return false, nil
		}
		if err != nil || info.Size() < p.Size {
			return false, err
		}
	}
	return true, nil
}

func (v *Vault) readLicences(s exchange.Subject, item exchange.Item, several bool) ([]storedRow, error) {
	if several {
		return v.readRows(s, item)
	}
	m, err := v.readSingle(s, item)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return []storedRow{{Licence: &m}}, err
}

// material returns the id of a row's licence, or zero.
func (r storedRow) material() (id [16]byte) {
	if r.Licence == nil {
		return id
	}
	head, _ := r.Licence.Head() // it was checked when it was stored
	return head.ID
}

// RepairRows is PlaceRow, or DropRow if m is nil, for rows that cannot be trusted. others are the materials that the
// subject should have in other slots. It keeps only those, and the rows stay refused while one of them is missing.
func (v *Vault) RepairRows(s exchange.Subject, item exchange.Item, slot []byte, m *material.Material,
	others [][16]byte) error {
	rows, err := v.readRows(s, item)
	if err != nil && !errors.Is(err, lookup.ErrDamaged) {
		return err
	}
	// Nothing vouches for a row without a licence. It stays, and keeps the rest refused until PutRows replaces it.
	rows = slices.DeleteFunc(rows,
		func(r storedRow) bool { return r.Licence != nil && !slices.Contains(others, r.material()) })
	write := v.records.Write
	if len(rows) < len(others) || slices.ContainsFunc(rows, func(r storedRow) bool { return r.Licence == nil }) {
		write = v.files().WritePartial
	}
	if m != nil {
		rows = append(rows, storedRow{Slot: slot, Licence: m})
	}
	if err := v.writeRows(s, item, rows, write); err != nil {
		return err
	}
	return errors.Join(v.note(item), v.dir.Sync())
}
