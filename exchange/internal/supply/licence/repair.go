package licence

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/lookup"
)

// repairableVault is a Vault that can be compared with the register; see vault.Vault.
type repairableVault interface {
	HasLicence(s exchange.Subject, item exchange.Item, slot []byte, id [16]byte, parts []exchange.Part) (bool, error)
	RepairRows(s exchange.Subject, item exchange.Item, slot []byte, m *material.Material, others [][16]byte) error
}

// EachLost calls fn for each licence and deposit that the vault cannot serve whole, and yield between all.
func (r *Registry) EachLost(ctx context.Context, yield func(context.Context), fn func(id string) error) error {
	check := func(key []byte) (id string, lost bool, err error) {
		defer r.lock(key)()
		l, known, err := r.licences.Get(key)
		if err == nil && known {
			lost, err = r.isLost(ctx, key, l)
		}
		return l.ID, lost, err
	}
	return r.licences.Raw().Each(func(key, _ []byte) error {
		yield(ctx)
		id, lost, err := check(key)
		if lost {
			err = fn(id)
		}
		return errors.Join(err, ctx.Err())
	})
}

// isLost reports whether the vault refuses a line's record, or lacks a licence that has not ended.
func (r *Registry) isLost(ctx context.Context, key []byte, l licence) (bool, error) {
	vault, ok := r.vault.(repairableVault)
	if !ok || l.Unplaced != nil {
		return false, nil
	}
	var parts []exchange.Part
	for _, file := range l.Files {
		if p, ok := exchange.ParsePart(file); ok {
			parts = append(parts, p)
		}
	}
	stored, err := vault.HasLicence(l.Subject, l.Item, slotOf(key), l.Material, parts)
	if errors.Is(err, lookup.ErrDamaged) {
		return true, nil
	}
	if err != nil || stored {
		return false, err
	}
	return r.isCurrent(ctx, l)
}

// isCurrent reports whether a licence is valid or suspended. It asks the ledger, as a restored register may not know.
func (r *Registry) isCurrent(ctx context.Context, l licence) (bool, error) {
	_, err := r.reconcile(ctx, &l)
	state, _ := l.stateAt(r.member.Clock())
	return err == nil && !final(state) && state != exchange.LicenceExpired, err
}

// replaceLost certifies a licence again from its own form, if the vault has lost it. Its identifier and status stay.
func (r *Registry) replaceLost(ctx context.Context, key []byte, l licence, f exchange.LicenceForm,
	item exchange.CatalogueItem) error {
	lost, err := r.isLost(ctx, key, l)
	if err != nil || !lost {
		return err
	}
	l.IssuedAt = r.member.Clock().Unix()
	if l, err = r.certify(l, f, item); err != nil {
		return err
	}
	return r.keepLicence(key, l, l.Files)
}

// storeRow puts m into a line's slot, or empties the slot if m is nil. Rows that the vault refuses are rebuilt from the
// register, so that they neither hold up a revocation nor become trusted by the next write.
func (r *Registry) storeRow(ctx context.Context, key []byte, l licence, m *material.Material) (err error) {
	switch rows, ok := r.vault.(rowVault); {
	case !ok:
		return errors.New("store a licence: the vault keeps only one per subject")
	case m == nil:
		err = rows.DropRow(l.Subject, l.Item, slotOf(key))
	default:
		err = rows.PlaceRow(l.Subject, slotOf(key), *m)
	}
	vault, ok := r.vault.(repairableVault)
	if !ok || !errors.Is(err, lookup.ErrDamaged) {
		return err
	}
	others, err := r.otherRows(ctx, key)
	if err != nil {
		return err
	}
	return vault.RepairRows(l.Subject, l.Item, slotOf(key), m, others)
}

// RebuildRows repairs the refused rows that a licence is one of, as far as that needs no form.
func (r *Registry) RebuildRows(ctx context.Context, id string) error {
	key, l, err := r.findLicence(id)
	if err != nil {
		return err
	}
	defer r.lock(key)()
	vault, ok := r.vault.(repairableVault)
	if !ok || len(slotOf(key)) == 0 {
		return nil
	}
	if _, err := vault.HasLicence(l.Subject, l.Item, slotOf(key), l.Material, nil); !errors.Is(err, lookup.ErrDamaged) {
		return err
	}
	all, err := r.otherRows(ctx, subjectKey(key))
	if err != nil {
		return err
	}
	return vault.RepairRows(l.Subject, l.Item, nil, nil, all)
}

// otherRows returns the materials of the current licences in the subject's other slots.
func (r *Registry) otherRows(ctx context.Context, key []byte) (ids [][16]byte, err error) {
	keys, err := r.lineKeys(subjectKey(key))
	if err != nil {
		return nil, err
	}
	for _, other := range keys {
		if len(slotOf(other)) == 0 || slices.Equal(other, key) {
			continue
		}
		l, current, err := r.licences.Get(other)
		if err == nil && current {
			current, err = r.isCurrent(ctx, l)
		}
		if err != nil {
			return nil, err
		}
		if current {
			ids = append(ids, l.Material)
		}
	}
	return ids, nil
}
