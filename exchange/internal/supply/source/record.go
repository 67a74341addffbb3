package source

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
)

// Record is what a system has about one subject.
type Record struct {
	Subject string                    // whose it is, as the system says
	Values  map[exchange.Field]string // as stored
	Others  []string                  // the identifiers under other_subjects
	Status  RowStatus

	BirthDate string // as stored; see Mapping.ReportsBirthDates

	// Only an export sets these.
	Line    int
	Columns map[exchange.Field]string
}

// BadValue returns the denial for a field whose value cannot be used.
func (r Record) BadValue(field exchange.Field, cause error) error {
	where := "field " + string(field)
	if r.Line > 0 {
		where = fmt.Sprintf("line %d, column %s", r.Line, r.Columns[field])
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyBadValue, Msg: where, Err: cause,
		Reasons: []exchange.Reason{{Code: exchange.DenyBadValue, Detail: string(field)}}}
}

// SameValues compares two records, except for fields that only repeat the identifier.
func (r Record) SameValues(other Record) bool {
	return maps.EqualFunc(r.Values, other.Values, func(a, b string) bool {
		return a == b || a == r.Subject && b == other.Subject
	})
}

// MaxSubjectRows bounds the rows of one subject that are read before the parameters select among them.
const MaxSubjectRows = 10_000

// ErrTooManyRows reports a subject with more rows than a response may have. None of them is released.
var ErrTooManyRows error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyRows,
	Msg: "the subject has more rows than the item allows", Hint: "raise rows.max in the catalogue",
	Reasons: []exchange.Reason{{Code: exchange.DenyRows, Detail: "max"}}}

// RecordSet is all that a system has about one subject.
type RecordSet struct {
	Records []Record
	AsOf    time.Time // zero for current data
	Gaps    []Gap     // of the export or the scan
	Evidence
}

// SelectRecords returns the records in the requested periods. A list also says that there are no others, so it needs
// the certainty of a "no record", however many rows it has.
func (m *Mapping) SelectRecords(found RecordSet, params exchange.Params) (selected []Record, err error) {
	if err := found.Certify(m.ClaimOf(found.Records)); err != nil {
		return nil, err
	}
	if found.Records, err = m.withoutFiller(found.Records); err != nil {
		return nil, err
	}
	for _, r := range found.Records {
		in, err := material.Selected(m.Params, params, func(name exchange.Field) (string, bool) {
			f, _ := m.Field(name)
			value, bad := m.Convert(f, r.Values[name])
			return value, bad == nil
		})
		if cell, ok := errors.AsType[material.CellError](err); ok {
			return nil, r.BadValue(cell.Field, fmt.Errorf("%w: %w", ErrMapping, err))
		} else if err != nil {
			return nil, err
		} else if in {
			selected = append(selected, r)
		}
	}
	switch {
	case m.Rows != nil && len(selected) > m.Rows.Max:
		return nil, ErrTooManyRows
	case m.ClaimOf(selected) == AllRows:
		return selected, cmp.Or(found.Certify(AllRows), checkGaps(found.Gaps, params, m.clock()))
	}
	return selected, nil
}

// Nobody returns an identifier that no register gives out, and that looks like one.
func Nobody(kind exchange.SubjectKind) string {
	if kind == exchange.Organisation {
		return "000000000000000000"
	}
	return "000000190001010009"
}
