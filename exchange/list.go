package exchange

import (
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// MaxRows bounds RowSpec.Max.
const MaxRows = 500

// RowSpec declares a catalogue item to be a list: a subject has any number of rows, including none.
type RowSpec struct {
	Key Field `json:"key" cbor:"1,keyasint"` // identifies a row among the subject's, and orders them
	Max int   `json:"max" cbor:"2,keyasint"` // a request that selects more rows is denied
}

// KeyFields returns the fields that together identify and order the rows of a list, or nil for any other item.
func (c CatalogueItem) KeyFields() []CatalogueField {
	if c.Rows == nil {
		return nil
	}
	first, _ := c.Field(c.Rows.Key)
	key := []CatalogueField{first}
	for _, f := range c.Fields {
		if f.KeyPart {
			key = append(key, f)
		}
	}
	return key
}

// A Row is one record of an item that is a list, or one of several licences.
type Row struct {
	Fields  []Disclosed
	Licence *LicenceStanding // if the row is a licence
}

// NeedsLists reports whether the item is a list or has parameters. Its source then has several rows per subject.
func (c CatalogueItem) NeedsLists() bool { return c.Rows != nil || len(c.Params) > 0 }

// A Total is a predicate over all rows of a list, such as count(property_no)<=0 or sum(amount)>=1200.50.
type Total struct {
	Sum     bool // of the field's values; otherwise the number of rows in which the field has a value
	AtLeast bool // otherwise at most
	Bound   string
}

var totalForm = regexp.MustCompile(
	`^(count|sum)\(([a-z][a-z0-9_-]*)\)(>=|<=)(-?(?:0|[1-9][0-9]{0,17})(\.[0-9]{1,6})?)$`)

// IsTotal reports whether the view is meant as a predicate over a whole list. Total says whether it is well formed.
func (v View) IsTotal() bool {
	return v.Mode == Predicate && (strings.HasPrefix(v.Predicate, "count(") || strings.HasPrefix(v.Predicate, "sum("))
}

// Total parses the view's predicate, which must be about the view's own field. A count's bound is a whole number.
func (v View) Total() (Total, bool) {
	m := totalForm.FindStringSubmatch(v.Predicate)
	if v.Mode != Predicate || m == nil || Field(m[2]) != v.Field {
		return Total{}, false
	}
	t := Total{Sum: m[1] == "sum", AtLeast: m[3] == ">=", Bound: m[4]}
	return t, t.Sum || !strings.ContainsAny(t.Bound, "-.")
}

// Holds compares a count or sum with the bound.
func (t Total) Holds(value *big.Rat) bool {
	bound, ok := new(big.Rat).SetString(t.Bound)
	if !ok {
		return false
	}
	if t.AtLeast {
		return value.Cmp(bound) >= 0
	}
	return value.Cmp(bound) <= 0
}

// DescribeTotal words a predicate over the whole list for the subject. ok is false for any other view.
func (c CatalogueItem) DescribeTotal(v View) (zh, en string, ok bool) {
	t, ok := v.Total()
	if !ok {
		return "", "", false
	}
	f, _ := c.Field(v.Field)
	if f.Title == "" {
		f.Title, f.TitleEN = string(v.Field), string(v.Field)
	}
	switch {
	case t.Sum:
		zh, en = f.Label()+"合计", fmt.Sprintf("the total of %q", f.LabelEN())
	case c.Rows != nil && c.Rows.Key == v.Field:
		zh, en = "记录条数", "the number of records"
	default:
		zh, en = "有"+f.Title+"的记录条数", fmt.Sprintf("the number of records with %q", f.TitleEN)
	}
	relationZH, relationEN := "不超过", "at most "
	if t.AtLeast {
		relationZH, relationEN = "不少于", "at least "
	} else if !t.Sum && t.Bound == "0" {
		relationZH, relationEN = "为", ""
	}
	return zh + "是否" + relationZH + " " + t.Bound, "whether " + en + " is " + relationEN + t.Bound, true
}

// InRow names the attachment in a field of a list's row, as in scan.2. Rows count from 1.
func InRow(f Field, row int) Field { return f + "." + Field(strconv.Itoa(row)) }

// CutRow is the reverse of InRow. row is 0 for a plain field name, and ok is false if f is neither.
func (f Field) CutRow() (field Field, row int, ok bool) {
	name, number, inRow := strings.Cut(string(f), ".")
	field = Field(name)
	if !inRow {
		return field, 0, field.Valid()
	}
	row, err := strconv.Atoi(number)
	return field, row, err == nil && field.Valid() && row >= 1 && row <= MaxRows && InRow(field, row) == f
}
