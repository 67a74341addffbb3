package disputed

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/normalize"
)

// A Source reads the rows that a query selects now, for the holder itself. A record is one row.
type Source func(context.Context, exchange.CatalogueItem, Query) ([]material.Row, error)

// A Snapshot has the digests of a field's values at one time.
type Snapshot struct {
	Cells []cell `cbor:"1,keyasint,omitempty"`
}

type cell struct {
	Row   gm.Digest `cbor:"1,keyasint"` // of the row's key
	Value gm.Digest `cbor:"2,keyasint"`
	Named bool      `cbor:"3,keyasint,omitempty"` // the request names this row
}

// A reading is what the source has for a query.
type reading struct {
	item exchange.CatalogueItem
	rows []material.Row
	Snapshot
}

// Snapshot reads the source. The result is nil if the source gives no reliable answer.
func (f *Fields) Snapshot(ctx context.Context, q Query) *Snapshot {
	now, ok := f.glance(ctx, q)
	if !ok {
		return nil
	}
	return &now.Snapshot
}

// glance is read for a step of a correction, which a slow source must not hold up.
func (f *Fields) glance(ctx context.Context, q Query) (r reading, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return f.read(ctx, q)
}

// read is not ok if the source fails or a cell is damaged: neither shows a change.
func (f *Fields) read(ctx context.Context, q Query) (r reading, ok bool) {
	var err error
	r.item, err = f.member.Item(ctx, f.member.Self, q.Item)
	if err != nil || r.item.Item == "" {
		return r, false
	}
	if r.rows, err = f.source(ctx, r.item, q); err != nil {
		return r, false
	}
	for _, row := range r.rows {
		value, present := row.Value(q.Field)
		if !present && q.Field != "" {
			return r, false
		}
		r.Cells = append(r.Cells, cell{Row: f.member.Engine.Sum(canon.MustMarshal(rowKey(r.item, row))),
			Value: f.member.Engine.Sum([]byte(value)), Named: q.names(row)})
	}
	return r, true
}

// names reports whether a row has all the values by which the request names one.
func (q Query) names(row material.Row) bool {
	for field, want := range q.Row {
		if value, _ := row.Value(field); value != want {
			return false
		}
	}
	return len(q.Row) > 0
}

// rowKey tells the rows of a list apart. All versions of a licence are the same row.
func rowKey(item exchange.CatalogueItem, row material.Row) (key []string) {
	if item.Rows == nil {
		return nil
	}
	for _, field := range item.KeyFields() {
		value, _ := row.Value(field.Name)
		if id, bad := exchange.ParseECertID(value); field.Name == exchange.ECertField && bad == nil {
			value = id.Type + id.Serial
		}
		key = append(key, value)
	}
	return key
}

// hasOnly reports whether every row has the value in the field.
func (r reading) hasOnly(name exchange.Field, want string) bool {
	field, _ := r.item.Field(name)
	return !slices.ContainsFunc(r.rows, func(row material.Row) bool {
		value, _ := row.Value(name)
		equal, _ := normalize.Equal(field.Type, value, want) // incomparable is not equal
		return !equal
	})
}

// corrects reports whether the source no longer has what a case disputes.
//
// If the request names a row that the source had, only that row counts. Otherwise a new row does not correct a list's
// wrong value, even if an old row has gone with it: that is what a list of the last twelve months does every month.
func (r reading) corrects(c Case) bool {
	missing := c.Query.Field == "" || c.Counted
	switch {
	case len(r.rows) == 0 && !missing:
		return true
	case len(r.rows) > 0 && c.Proposed != "" && c.Query.Field != "" && r.hasOnly(c.Query.Field, c.Proposed):
		return true
	case c.Query.Field == "" && r.item.Rows == nil:
		return len(r.rows) > 0
	case c.Wrong == nil:
		return false
	}
	named := slices.DeleteFunc(slices.Clone(c.Wrong.Cells), func(c cell) bool { return !c.Named })
	if len(named) > 0 {
		gone, edited := Snapshot{named}.lostIn(r.Snapshot)
		return gone || edited
	}
	gone, edited := c.Wrong.lostIn(r.Snapshot)
	added, _ := r.lostIn(*c.Wrong)
	isKey := slices.ContainsFunc(r.item.KeyFields(), func(f exchange.CatalogueField) bool {
		return f.Name == c.Query.Field
	})
	if c.Query.Field == "" {
		return added
	}
	return edited || gone && (!added || isKey) || added && c.Counted
}

// lostIn reports whether a row of s is missing in other, and whether one has another value there.
func (s Snapshot) lostIn(other Snapshot) (gone, edited bool) {
	values := map[gm.Digest]gm.Digest{}
	for _, c := range other.Cells {
		values[c.Row] = c.Value
	}
	for _, c := range s.Cells {
		value, kept := values[c.Row]
		gone = gone || !kept
		edited = edited || kept && value != c.Value
	}
	return gone, edited
}
