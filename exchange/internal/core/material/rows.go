package material

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"slices"

	"xinqiao/exchange"
)

// Errors about the rows of a list.
var (
	ErrTooManyRows  = errors.New("the list has more rows than its item allows")
	ErrDuplicateKey = errors.New("two rows of the list have one key")
)

// A CellError reports a row that lacks a usable value in a field on which the response depends.
type CellError struct{ Field exchange.Field }

// Error names the field.
func (e CellError) Error() string { return "a row has no usable value in field " + string(e.Field) }

// A Row is one of a subject's rows as its source has it. It prints redacted.
type Row struct {
	Fields []FieldValue // a bad cell is left out
	// Licence is the row's own material if it was issued as a licence. Fields is then empty.
	Licence *Material
}

// Value returns the value of a field, and whether the row has the field.
func (r Row) Value(f exchange.Field) (string, bool) {
	if r.Licence != nil {
		if i := slices.IndexFunc(r.Licence.Disclosures, func(d Disclosure) bool { return d.Field == f }); i >= 0 {
			return r.Licence.Disclosures[i].Value, true
		}
	}
	if i := slices.IndexFunc(r.Fields, func(v FieldValue) bool { return v.Field == f }); i >= 0 {
		return r.Fields[i].Value, true
	}
	return "", false
}

// String withholds the fields.
func (r Row) String() string { return "row withheld" }

// GoString withholds the fields.
func (r Row) GoString() string { return r.String() }

// LogValue withholds the fields.
func (r Row) LogValue() slog.Value { return slog.StringValue(r.String()) }

// Selected reports whether a row lies in the requested periods. value returns the row's value of a field. A row whose
// period cannot be read is a CellError, unless another parameter excludes it.
func Selected(declared []exchange.Param, asked exchange.Params,
	value func(exchange.Field) (string, bool)) (bool, error) {
	var unreadable error
	for _, d := range declared {
		want, _, ok := exchange.ParsePeriod(asked[d.Name])
		if !ok {
			return false, fmt.Errorf("%w: parameter %s is missing", ErrViews, d.Name)
		}
		text, _ := value(d.Field)
		have, ok := exchange.PeriodOf(text)
		if !ok || d.Type == exchange.ParamMonths && have.Months() > 1 {
			unreadable = CellError{d.Field}
		} else if !want.Contains(have) {
			return false, nil
		}
	}
	return unreadable == nil, unreadable
}

// Order sorts the rows of a list by their keys. It refuses more rows than the item allows, and keys that are missing
// or repeated: either would make a count or a sum wrong.
func Order(item exchange.CatalogueItem, rows []Row) error {
	if len(rows) > item.Rows.Max {
		return ErrTooManyRows
	}
	key := item.KeyFields()
	for _, f := range key {
		for _, r := range rows {
			if value, _ := r.Value(f.Name); value == "" {
				return CellError{f.Name}
			}
		}
	}
	compare := func(a, b Row) int {
		for _, f := range key {
			if order := compareBy(f, a, b); order != 0 {
				return order
			}
		}
		return 0
	}
	slices.SortFunc(rows, compare)
	for i := 1; i < len(rows); i++ {
		if compare(rows[i-1], rows[i]) == 0 {
			return ErrDuplicateKey
		}
	}
	return nil
}

func compareBy(f exchange.CatalogueField, a, b Row) int {
	left, _ := a.Value(f.Name)
	right, _ := b.Value(f.Name)
	if f.Type == "number" {
		x, okX := number(left, true)
		y, okY := number(right, true)
		if okX && okY {
			return x.Cmp(y)
		}
	}
	return cmp.Compare(left, right)
}

// total decides a predicate over all rows. A sum needs a number in every row: an empty cell is not zero.
func total(v exchange.View, rows []Row) (Finding, error) {
	t, ok := v.Total()
	if !ok {
		return Finding{}, fmt.Errorf("%w: it is not a count or sum of %s", ErrPredicate, v.Field)
	}
	sum, one := new(big.Rat), big.NewRat(1, 1)
	for _, r := range rows {
		value, present := r.Value(v.Field)
		amount, isNumber := number(value, true)
		switch {
		case !present || t.Sum && !isNumber:
			return Finding{}, CellError{v.Field}
		case t.Sum:
			sum.Add(sum, amount)
		case value != "":
			sum.Add(sum, one)
		}
	}
	f := about(v)
	f.Holds = t.Holds(sum)
	return f, nil
}
