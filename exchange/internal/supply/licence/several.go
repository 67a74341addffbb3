package licence

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/records"
)

// A subject has one licence of an item, or several if the item is a list. The key of a single licence's line is
// licenceKey. That of one among several is licenceKey followed by its slot, which is its licenceName. One lock, that of
// licenceKey, covers all of them.

// rowVault is a Vault that keeps several licences of one subject and item.
type rowVault interface {
	// PlaceRow stores m in a slot, in place of an earlier one. DropRow empties the slot.
	PlaceRow(subject exchange.Subject, slot []byte, m material.Material) error
	DropRow(subject exchange.Subject, item exchange.Item, slot []byte) error
}

func subjectKey(key []byte) []byte { return key[:gm.HashSize:gm.HashSize] }

func slotOf(key []byte) []byte { return key[gm.HashSize:] }

func (r *Registry) lock(key []byte) (unlock func()) { return r.member.DB.Lock(string(subjectKey(key))) }

// lineKeys returns the keys under which the subject may have a line. The list of slots shares the table of serial
// numbers, whose keys are tags of another purpose.
func (r *Registry) lineKeys(subject []byte) ([][]byte, error) {
	slots, _, err := r.serials.Get(subject)
	keys := [][]byte{subject}
	for slot := range slices.Chunk(slots, gm.HashSize) {
		keys = append(keys, slices.Concat(subject, slot))
	}
	return keys, err
}

// lines returns the subject's licences, except for the one with the key skip.
func (r *Registry) lines(subject, skip []byte) (all []licence, err error) {
	keys, err := r.lineKeys(subject)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if slices.Equal(key, skip) {
			continue
		}
		if l, known, err := r.licences.Get(key); err != nil {
			return nil, err
		} else if known {
			all = append(all, l)
		}
	}
	return all, nil
}

// lineFor returns the key of the line that a form issues or continues. name is the licenceName of its serial number.
func (r *Registry) lineFor(item exchange.CatalogueItem, subject, name []byte) ([]byte, error) {
	if item.Rows == nil {
		return subject, nil
	}
	// A licence from before the item became a list stays in its line.
	single, known, err := r.licences.Get(subject)
	if err != nil || !known {
		return slices.Concat(subject, name), err
	}
	id, bad := exchange.ParseECertID(single.ID)
	if bad != nil {
		return nil, bad
	}
	if own, err := r.licenceName(id); err != nil || slices.Equal(own, name) {
		return subject, err
	}
	return slices.Concat(subject, name), nil
}

// noteSlot returns the changes that add a line's slot to its subject's.
func (r *Registry) noteSlot(key []byte) ([]records.Change, error) {
	keys, err := r.lineKeys(subjectKey(key))
	if err != nil || slices.ContainsFunc(keys, func(k []byte) bool { return slices.Equal(k, key) }) {
		return nil, err
	}
	var slots []byte
	for _, k := range append(keys, key) {
		slots = append(slots, slotOf(k)...)
	}
	return []records.Change{r.serials.Set(subjectKey(key), slots)}, nil
}

// checkRoom refuses a licence with which its subject would have more current ones than a response can hold.
func (r *Registry) checkRoom(item exchange.CatalogueItem, key []byte) error {
	others, err := r.lines(subjectKey(key), key)
	if err != nil {
		return err
	}
	others = slices.DeleteFunc(others, func(l licence) bool {
		state, _ := l.stateAt(r.member.Clock())
		return final(state) || state == exchange.LicenceExpired
	})
	switch {
	case item.Rows == nil && len(others) > 0:
		return licenceError("/subject", "the subject has licences from when the item was a list",
			"revoke them, or declare rows in the catalogue again")
	case item.Rows != nil && len(others) >= item.Rows.Max:
		return licenceError("/subject",
			fmt.Sprintf("the subject has %d such licences, the most that the item allows", len(others)),
			"revoke one of them, or raise rows.max in the catalogue")
	}
	return nil
}

// store brings the vault up to date with a line. A revoked licence among several is removed, so that the subject's
// record does not grow without bound.
func (r *Registry) store(ctx context.Context, key []byte, l licence) error {
	slot := slotOf(key)
	switch {
	case len(slot) > 0 && l.State == exchange.LicenceRevoked:
		return r.storeRow(ctx, key, l, nil)
	case l.Unplaced == nil:
		return nil
	}
	m, err := material.Decode(l.Unplaced)
	if err != nil {
		return err
	}
	if len(slot) > 0 {
		return r.storeRow(ctx, key, l, &m)
	}
	return r.vault.Place(l.Subject, m)
}

// List returns the current version of each licence that a subject has of an item, in any state, oldest first.
func (r *Registry) List(ctx context.Context, item exchange.Item, s exchange.Subject) ([]exchange.Licence, error) {
	key, err := r.licenceKey(item, s)
	if err != nil {
		return nil, err
	}
	lines, err := r.lines(key, nil)
	if err != nil {
		return nil, err
	}
	list := make([]exchange.Licence, len(lines))
	for i, l := range lines {
		if list[i], err = r.shownLicence(ctx, l); err != nil {
			return nil, err
		}
	}
	return list, nil
}
