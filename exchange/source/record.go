package source

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/material"
)

// record is what a system has about one subject.
type record struct {
	subject string                    // whose it is, as the system says
	values  map[exchange.Field]string // as stored
	others  []string                  // the identifiers under other_subjects
	status  rowStatus

	birthDate string // as stored; see mapping.reportsBirthDates

	// Only an export sets these.
	line    int
	columns map[exchange.Field]string
}

func (r record) badValue(field exchange.Field, cause error) error {
	where := "field " + string(field)
	if r.line > 0 {
		where = fmt.Sprintf("line %d, column %s", r.line, r.columns[field])
	}
	return &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyBadValue, Msg: where, Err: cause,
		Reasons: []exchange.Reason{{Code: exchange.DenyBadValue, Detail: string(field)}}}
}

// sameValues compares two records, except for fields that only repeat the identifier.
func (r record) sameValues(other record) bool {
	return maps.EqualFunc(r.values, other.values, func(a, b string) bool {
		return a == b || a == r.subject && b == other.subject
	})
}

// maxSubjectRows bounds the rows of one subject that are read before the parameters select among them.
const maxSubjectRows = 10_000

// ErrTooManyRows reports a subject with more rows than a response may have. None of them is released.
var ErrTooManyRows error = &exchange.Error{Kind: exchange.Integrity, Code: exchange.DenyRows,
	Msg: "the subject has more rows than the item allows", Hint: "raise rows.max in the catalogue",
	Reasons: []exchange.Reason{{Code: exchange.DenyRows, Detail: "max"}}}

// recordSet is all that a system has about one subject.
type recordSet struct {
	records []record
	asOf    time.Time // zero for current data
	gaps    []gap     // of the export or the scan
	evidence
}

// selectRecords returns the records in the requested periods. A list also says that there are no others, so it needs
// the certainty of a "no record", however many rows it has.
func (m *mapping) selectRecords(found recordSet, params exchange.Params) (selected []record, err error) {
	if err := found.certify(m.claimOf(found.records)); err != nil {
		return nil, err
	}
	if found.records, err = m.withoutFiller(found.records); err != nil {
		return nil, err
	}
	for _, r := range found.records {
		in, err := material.Selected(m.Params, params, func(name exchange.Field) (string, bool) {
			f, _ := m.Field(name)
			value, bad := m.convert(f, r.values[name])
			return value, bad == nil
		})
		if cell, ok := errors.AsType[material.CellError](err); ok {
			return nil, r.badValue(cell.Field, fmt.Errorf("%w: %w", ErrMapping, err))
		} else if err != nil {
			return nil, err
		} else if in {
			selected = append(selected, r)
		}
	}
	switch {
	case m.Rows != nil && len(selected) > m.Rows.Max:
		return nil, ErrTooManyRows
	case m.claimOf(selected) == allRows:
		return selected, cmp.Or(found.certify(allRows), checkGaps(found.gaps, params, m.clock()))
	}
	return selected, nil
}

// nobody returns an identifier that no register gives out, and that looks like one.
func nobody(kind exchange.SubjectKind) string {
	if kind == exchange.Organisation {
		return "000000000000000000"
	}
	return "000000190001010009"
}
