package vault

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/policy"
)

// formatRows separates the file with a subject's rows from the one with a single record.
const formatRows = 3

// storedRow is one row in the vault: plain values, or a licence in its slot.
type storedRow struct {
	Values  map[exchange.Field]string `cbor:"1,keyasint,omitempty"`
	Slot    []byte                    `cbor:"2,keyasint,omitempty"`
	Licence *material.Material        `cbor:"3,keyasint,omitempty"`
}

// SubjectRows are all rows of one subject, as canonical values by field.
type SubjectRows struct {
	Subject exchange.Subject
	Rows    []map[exchange.Field]string
}

// PutRows stores the rows of an item that is a list or has parameters, each subject's in place of the earlier ones.
// They are signed when they are requested. When it fails, some subjects' rows may be stored.
func (v *Vault) PutRows(item exchange.Item, all []SubjectRows) error {
	var wg sync.WaitGroup
	var errs [4]error // one for each writer; they mostly wait for the disk
	for w := range errs {
		wg.Go(func() {
			for i := w; i < len(all) && errs[w] == nil; i += len(errs) {
				rows := make([]storedRow, len(all[i].Rows))
				for n, values := range all[i].Rows {
					rows[n].Values = values
				}
				errs[w] = v.writeRows(all[i].Subject, item, rows, v.records.Write)
			}
		})
	}
	wg.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	return errors.Join(v.note(item), v.dir.Sync())
}

// PlaceRow stores a licence as one of the subject's rows, in place of the one in the same slot. It also drops those
// that had expired when m was issued. The caller serialises the changes of one subject's rows.
func (v *Vault) PlaceRow(subject exchange.Subject, slot []byte, m material.Material) error {
	head, err := m.Head()
	if err == nil {
		_, err = v.check(subject, head.Item, m)
	}
	if err != nil {
		return fmt.Errorf("put licence: %w", err)
	}
	rows, err := v.readRows(subject, head.Item)
	if err != nil {
		return err
	}
	rows = slices.DeleteFunc(rows, func(r storedRow) bool {
		if r.Licence == nil {
			return false
		}
		old, err := r.Licence.Head()
		return slices.Equal(r.Slot, slot) || err == nil && !old.ValidTo.IsZero() && old.ValidTo.Before(head.IssuedAt)
	})
	rows = append(rows, storedRow{Slot: slot, Licence: &m})
	if err := v.writeRows(subject, head.Item, rows, v.records.Write); err != nil {
		return err
	}
	return errors.Join(v.note(head.Item), v.dir.Sync())
}

// DropRow deletes the licence in a slot, if it is there. The caller serialises it as PlaceRow.
func (v *Vault) DropRow(subject exchange.Subject, item exchange.Item, slot []byte) error {
	rows, err := v.readRows(subject, item)
	if err != nil {
		return err
	}
	rows = slices.DeleteFunc(rows, func(r storedRow) bool { return slices.Equal(r.Slot, slot) })
	return errors.Join(v.writeRows(subject, item, rows, v.records.Write), v.dir.Sync())
}

// placeRows is place for the file with a subject's rows.
func (v *Vault) placeRows(s exchange.Subject, item exchange.Item) (name string, aad []byte, err error) {
	single, _, err := v.place(s, item)
	if err != nil {
		return "", nil, err
	}
	tag, err := v.keys.LocalTag(purpose, canon.MustMarshal(location{Format: formatRows, Subject: single}))
	aad = canon.MustMarshal(seal{Format: formatRows, Tag: tag, Item: item})
	return hex.EncodeToString(tag[:]) + vaultdir.RowsSuffix, aad, err
}

// writeRows replaces the subject's file of rows. Without rows only its version stays, so that no older one can return.
func (v *Vault) writeRows(subject exchange.Subject, item exchange.Item, rows []storedRow,
	write func(name string, body []byte) error) error {
	name, aad, err := v.placeRows(subject, item)
	if err != nil {
		return fmt.Errorf("put rows of %s: %w", item, err)
	}
	if len(rows) == 0 {
		if _, err := v.records.Read(name); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err := write(name, nil); err != nil {
			return fmt.Errorf("delete rows of %s: %w", item, err)
		}
		return nil
	}
	plain := canon.MustMarshal(rows)
	if len(plain) > canon.MaxSize {
		return fmt.Errorf("put rows of %s: %w", item, material.ErrTooLarge)
	}
	sealed, err := v.keys.SealLocal(purpose, aad, plain)
	if err == nil {
		err = write(name, sealed)
	}
	if err != nil {
		return fmt.Errorf("put rows of %s: %w", item, err)
	}
	return nil
}

// readRows returns the rows that it could read, also with ErrDamaged.
func (v *Vault) readRows(subject exchange.Subject, item exchange.Item) (rows []storedRow, err error) {
	name, aad, err := v.placeRows(subject, item)
	if err != nil {
		return nil, err
	}
	sealed, refusal := v.records.Read(name)
	if errors.Is(refusal, fs.ErrNotExist) {
		return nil, nil
	} else if len(sealed) == 0 {
		return nil, refusal
	}
	plain, err := v.keys.OpenLocal(purpose, aad, sealed)
	if err == nil {
		err = canon.Unmarshal(plain, &rows)
	}
	if err != nil {
		return nil, asDamage(err)
	}
	return rows, refusal
}

// FetchRows returns the subject's rows in the requested periods. A single record from before the item became a list
// is one of them.
func (v *Vault) FetchRows(ctx context.Context, permit policy.Permit, item exchange.CatalogueItem,
	subject exchange.Subject) (rows []material.Row, err error) {
	if single, err := v.fetchSingle(ctx, permit, subject); err == nil {
		rows = append(rows, material.Row{Licence: &single})
	} else if !errors.Is(err, source.ErrNoRecord) {
		return nil, err
	}
	stored, err := v.readRows(subject, item.Item)
	if err != nil {
		return nil, err
	}
	for _, s := range stored {
		row := material.Row{Licence: s.Licence}
		for _, f := range item.Fields {
			if value, ok := s.Values[f.Name]; ok {
				row.Fields = append(row.Fields, material.FieldValue{Field: f.Name, Value: value})
			}
		}
		rows = append(rows, row)
	}
	params, selected := permit.Params(), rows[:0]
	for _, row := range rows {
		if in, err := material.Selected(item.Params, params, row.Value); err != nil {
			return nil, err
		} else if in {
			selected = append(selected, row)
		}
	}
	return selected, nil
}
