package source

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/internal/profile"
)

// A RowStatus says whether a row counts. Of the results of several columns, the greatest applies.
type RowStatus byte

// The statuses.
const (
	InForce    RowStatus = iota
	undeclared           // the contract does not say
	NotInForce
	deletion // not in force, and in a table of changes it may also cancel another row
)

const presentAndDeleted = "a row is both present and deleted: keep only its last change"

// titleOf returns the title that says what a column means: the catalogue's, unless the source's is clearer.
func (m *Mapping) titleOf(column string) string {
	if reading.IsPseudoColumn(column) {
		return column
	}
	field, _ := m.fieldIn(column)
	column = strings.TrimPrefix(column, "_") // which a drafted query adds
	return reading.ClearerTitle(cmp.Or(field.Title, string(field.Name)), column)
}

// RuleOf returns what a column's cells mean by its title and the contract.
func (m *Mapping) RuleOf(column string) reading.Rule {
	if rule, known := m.Contract.rules.Load(column); known {
		return rule.(reading.Rule)
	}
	terms := m.Contract.byColumn[profile.Fold(column)]
	rule := reading.NewRule(m.titleOf(column), terms.answers(), m.CellFormat)
	field, mapped := m.fieldIn(column)
	isPlain := field.Type == "image" || mapped && m.roleOf(field) == profile.Amount && rule.Kind != reading.Status
	switch {
	case reading.IsPseudoColumn(column), rule.Kind == reading.EndDate:
	case terms.ReaderDecides && !rule.Kind.MayEndRows():
		rule = rule.As(reading.Status)
	case isPlain && !slices.Contains(m.Contract.Filters, column):
		rule = rule.As(reading.Harmless)
	}
	if !strings.ContainsAny(column, "0123456789") || mapped { // a service's objects can be keyed by people's numbers
		m.Contract.rules.Store(strings.Clone(column), rule)
	}
	return rule
}

// DayOf returns the date of a time at the source.
func (m *Mapping) DayOf(t time.Time) string { return t.In(m.CellFormat.Zone).Format(time.DateOnly) }

func statusFor(force reading.Force, title string) RowStatus {
	switch {
	case force == reading.InForce:
		return InForce
	case force == reading.UnknownForce:
		return undeclared
	case reading.IsEvent(title):
		return deletion
	}
	return NotInForce
}

// Names reports whether the contract names a column.
func (c *BoundContract) Names(column string) bool {
	_, named := c.byColumn[profile.Fold(column)]
	return named
}

// StatusOf judges a row that a lookup has returned, with the names of its columns other than the subjects'.
func (m *Mapping) StatusOf(names []string, cell func(column string) (string, bool)) (status RowStatus, err error) {
	if m.Contract.ForeignSubject {
		status = undeclared
	}
	today := m.DayOf(m.clock())
	for _, name := range slices.Concat(m.Contract.Filters, names) {
		raw, present := cell(name)
		if !present && slices.Contains(m.Contract.Filters, name) {
			return undeclared, ErrNoContractColumn(name)
		}
		if !present {
			continue
		}
		rule := m.lastHindsight().apply(name, m.RuleOf(name))
		if force := rule.Evaluate(normalize.Text(raw), today).Force; force != reading.InForce {
			status = max(status, statusFor(force, m.titleOf(name)))
		}
	}
	return status, nil
}

// doubtsSubject reports whether the column of the subjects may have other people's numbers, and nobody has said.
func (m *Mapping) doubtsSubject(column string, party reading.Party) bool {
	chosen := m.Contract.Strict || m.Contract.byColumn[profile.Fold(column)].Confirmed
	// Nobody can list the questions of a service in advance, so only a title that names somebody else raises one.
	return !chosen && (party == reading.Other || party == reading.UnknownParty && !m.Contract.service)
}

// ErrNoContractColumn returns ErrMapping for a column that the contract names and the data lacks.
func ErrNoContractColumn(name string) error {
	return fmt.Errorf("%w: there is no column %q, which the contract names", ErrMapping, name)
}

// UndeclaredNames returns the names of the row's columns, other than those of identifiers.
func (r Row) UndeclaredNames() (names []string) {
	for _, c := range r.Header {
		if !c.Declared {
			names = append(names, c.Name)
		}
	}
	return names
}

// Cell returns the cell in the column with this name, and whether there is such a column.
func (r Row) Cell(name string) (string, bool) {
	i := slices.IndexFunc(r.Header, func(c Column) bool { return strings.EqualFold(c.Name, name) })
	if i < 0 {
		return "", false
	}
	return r.Cells[i], true
}

// RecordsInForce returns those of a subject's records that count, or why that is not known.
func (m *Mapping) RecordsInForce(records []Record) ([]Record, error) {
	records = slices.DeleteFunc(records, func(r Record) bool { return r.Status == NotInForce })
	if len(records) > 1 && !m.allowsSeveralRows() {
		if records[0].Line > 0 {
			return nil, fmt.Errorf("line %d: %w", records[0].Line, ErrAmbiguous)
		}
		return nil, ErrAmbiguous
	}
	deleted := map[string]bool{}
	keyOf := func(r Record) string { return newConverter(m).keyOf(m.ValuesOf(r)) }
	for _, r := range records {
		if r.Status == deletion {
			deleted[keyOf(r)] = true
		}
	}
	records = slices.DeleteFunc(records, func(r Record) bool { return r.Status == deletion })
	for _, r := range records {
		switch {
		case r.Status == undeclared:
			return nil, fmt.Errorf("%w: %s", ErrIncomplete, undeclaredCause)
		case len(deleted) > 0 && (deleted[""] || deleted[keyOf(r)]):
			return nil, fmt.Errorf("%w: %s", ErrIncomplete, presentAndDeleted)
		}
	}
	return records, nil
}

// changeLog finds a row that a delivered table of changes has as both present and deleted. Such a table has no key.
type changeLog struct {
	seed     maphash.Seed
	seen     map[uint64]RowStatus // by the hash of the fields
	conflict bool
}

func (l *changeLog) add(c *BoundContract, values []string, status RowStatus) {
	if !c.hasChanges {
		return
	}
	if l.seen == nil {
		l.seed = maphash.MakeSeed()
		l.seen = map[uint64]RowStatus{}
	}
	hash := maphash.String(l.seed, strings.Join(values, "\x00"))
	if before, repeated := l.seen[hash]; repeated && (before == deletion) != (status == deletion) {
		l.conflict = true
	}
	l.seen[hash] = status
}
