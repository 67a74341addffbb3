package source

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"xinqiao/exchange/normalize"
	"xinqiao/exchange/source/internal/profile"
)

// A rowStatus says whether a row counts. Of the results of several columns, the greatest applies.
type rowStatus byte

const (
	inForce    rowStatus = iota
	undeclared           // the contract does not say
	notInForce
	deletion // not in force, and in a table of changes it may also cancel another row
)

const presentAndDeleted = "a row is both present and deleted: keep only its last change"

// A rowFilter is a column that tells which rows are in force.
type rowFilter struct {
	column string
	terms  ColumnContract
	kind   profile.Status
}

// statusOf takes a trimmed cell. The most specific declaration wins.
func (f rowFilter) statusOf(cell string) rowStatus {
	excluded := notInForce
	if f.kind == profile.Operation {
		excluded = deletion
	}
	for _, matches := range []func([]Literal, string) bool{lists, listsWordOf} {
		switch {
		case matches(f.terms.InForce, cell), matches(f.terms.RealValues, cell):
			return inForce
		case matches(f.terms.NotInForce, cell):
			return excluded
		case matches(f.terms.Unconfirmed, cell):
			return undeclared
		}
	}
	switch {
	case lists(f.terms.NotInForce, profile.Any) && profile.Filled(cell):
		return excluded
	case f.kind == profile.DeletedOn && lists(f.terms.InForce, "") && !profile.Filled(cell):
		return inForce
	case lists(f.terms.InForce, profile.Any) && len(f.terms.NotInForce) == 0,
		(lists(f.terms.InForce, profile.Any) || len(f.terms.InForce) == 0) && f.kind.Cancels(cell) == "":
		return inForce
	}
	return undeclared
}

func listsWordOf(values []Literal, cell string) bool {
	return slices.ContainsFunc(values, func(v Literal) bool {
		word := strings.Trim(string(v), profile.Any)
		return word != "" && string(v) == profile.Any+word+profile.Any && strings.Contains(cell, word) &&
			strings.Contains(profile.AboutRow(cell), word)
	})
}

func (c *contract) names(column string) bool {
	_, named := c.byColumn[profile.Fold(column)]
	return named
}

func (c *contract) filterColumns() (names []string) {
	for _, f := range c.filters {
		names = append(names, f.column)
	}
	return names
}

// statusOf applies the filters to a row that a lookup has returned.
func (c *contract) statusOf(cell func(column string) (string, bool)) (status rowStatus, err error) {
	for _, f := range c.filters {
		raw, present := cell(f.column)
		if !present {
			return undeclared, errNoContractColumn(f.column)
		}
		status = max(status, f.statusOf(normalize.Text(raw)))
	}
	return status, nil
}

func errNoContractColumn(name string) error {
	return fmt.Errorf("%w: there is no column %q, which the contract names", ErrMapping, name)
}

func (r row) cell(name string) (string, bool) {
	i := slices.IndexFunc(r.header, func(c column) bool { return strings.EqualFold(c.name, name) })
	if i < 0 {
		return "", false
	}
	return r.cells[i], true
}

// recordsInForce returns those of a subject's records that count, or why that is not known.
func (m *mapping) recordsInForce(records []record) ([]record, error) {
	records = slices.DeleteFunc(records, func(r record) bool { return r.status == notInForce })
	if len(records) > 1 && !m.allowsSeveralRows() {
		if records[0].line > 0 {
			return nil, fmt.Errorf("line %d: %w", records[0].line, ErrAmbiguous)
		}
		return nil, ErrAmbiguous
	}
	deleted := map[string]bool{}
	for _, r := range records {
		if r.status == deletion {
			deleted[m.keyOf(m.valuesOf(r))] = true
		}
	}
	records = slices.DeleteFunc(records, func(r record) bool { return r.status == deletion })
	for _, r := range records {
		switch {
		case r.status == undeclared:
			return nil, fmt.Errorf("%w: %s", ErrIncomplete, undeclaredCause)
		case len(deleted) > 0 && (deleted[""] || deleted[m.keyOf(m.valuesOf(r))]):
			return nil, fmt.Errorf("%w: %s", ErrIncomplete, presentAndDeleted)
		}
	}
	return records, nil
}

// changeLog finds a row that a delivered table of changes has as both present and deleted. Such a table has no key.
type changeLog struct {
	seed     maphash.Seed
	seen     map[uint64]rowStatus // by the hash of the fields
	conflict bool
}

func (l *changeLog) add(c *contract, values []string, status rowStatus) {
	if !slices.ContainsFunc(c.filters, func(f rowFilter) bool { return f.kind == profile.Operation }) {
		return
	}
	if l.seen == nil {
		l.seed = maphash.MakeSeed()
		l.seen = map[uint64]rowStatus{}
	}
	hash := maphash.String(l.seed, strings.Join(values, "\x00"))
	if before, repeated := l.seen[hash]; repeated && (before == deletion) != (status == deletion) {
		l.conflict = true
	}
	l.seen[hash] = status
}
