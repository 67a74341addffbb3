package source

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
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

// passed stands in a contract for the dates that have passed at the time of the data.
const passed = "(passed)"

// A rowFilter is a column that tells which rows are in force.
type rowFilter struct {
	column   string
	terms    ColumnContract
	kind     profile.Status
	dated    bool // the terms name passed
	deadline reading.Deadline
	strict   bool
}

func (m *mapping) newFilter(column string, terms ColumnContract, kind profile.Status) rowFilter {
	field, _ := m.fieldIn(column)
	return rowFilter{column: column, terms: terms, kind: kind, strict: m.contract.Strict,
		dated:    lists(slices.Concat(terms.InForce, terms.NotInForce, terms.Unconfirmed), passed),
		deadline: reading.NewDeadline(cmp.Or(field.Title, column), m.format)}
}

// dayOf returns the date of a time at the source.
func (m *mapping) dayOf(t time.Time) string { return t.In(m.format.Zone).Format(time.DateOnly) }

// statusOf takes a trimmed cell, and the day of the data.
func (f rowFilter) statusOf(cell, day string) rowStatus {
	if _, listed := f.listed(cell); listed || !f.dated {
		return f.statusOfTerm(cell)
	}
	force := f.deadline.Force(cell, day)
	switch {
	case force == reading.InForce, lists(f.terms.InForce, passed):
		return inForce
	case force == reading.Ended:
		return f.statusOfTerm(passed)
	}
	return undeclared
}

// statusOfTerm takes a cell that is no date, or a pattern of the contract. The most specific declaration wins.
func (f rowFilter) statusOfTerm(cell string) rowStatus {
	if status, listed := f.listed(cell); listed {
		return status
	}
	switch {
	case lists(f.terms.NotInForce, profile.Any) && profile.Filled(cell):
		return f.excluded()
	case f.kind == profile.NoStatus && lists(f.terms.Unconfirmed, profile.Any) && profile.Filled(cell):
		return undeclared
	case f.kind == profile.DeletedOn && lists(f.terms.InForce, "") && !profile.Filled(cell):
		return inForce
	case lists(f.terms.InForce, profile.Any) && len(f.terms.NotInForce) == 0,
		(lists(f.terms.InForce, profile.Any) || len(f.terms.InForce) == 0) && f.kind.Cancels(cell) == "" &&
			!f.needsWholeValue(cell):
		return inForce
	}
	return undeclared
}

// listed returns the status of a cell that the terms name, whole or by a word in it.
func (f rowFilter) listed(cell string) (rowStatus, bool) {
	matchers := []func([]Literal, string) bool{lists, listsWordOf}
	if f.needsWholeValue(cell) {
		matchers = matchers[:1]
	}
	for _, matches := range matchers {
		switch {
		case matches(f.terms.InForce, cell), matches(f.terms.RealValues, cell):
			return inForce, true
		case matches(f.terms.NotInForce, cell):
			return f.excluded(), true
		case matches(f.terms.Unconfirmed, cell):
			return undeclared, true
		}
	}
	return undeclared, false
}

// needsWholeValue reports whether no word can settle a remark, so that the owner must name all of it.
func (f rowFilter) needsWholeValue(cell string) bool {
	return f.strict && f.kind == profile.Remark && reading.IsAmbiguous(cell)
}

func (f rowFilter) excluded() rowStatus {
	if f.kind == profile.Operation {
		return deletion
	}
	return notInForce
}

// declares reports whether the owner has said if the rows with a value count.
func (f rowFilter) declares(value string) bool {
	status, listed := f.listed(value)
	if !listed {
		status = f.statusOfTerm(value)
	}
	return status >= notInForce || status == inForce && (listed || len(f.terms.InForce) > 0)
}

func listsWordOf(values []Literal, cell string) bool {
	return slices.ContainsFunc(values, func(v Literal) bool {
		word := strings.Trim(string(v), profile.Any)
		return word != "" && string(v) == profile.Any+word+profile.Any && strings.Contains(cell, word) &&
			isAboutRow(word, cell)
	})
}

// isAboutRow reports whether a cell says a word of its own row: 配偶去世 says 配偶去世, and does not say 去世.
func isAboutRow(word, cell string) bool {
	cell = profile.AboutRow(cell)
	if reading.WithoutKin(word) == word {
		cell = reading.WithoutKin(cell)
	}
	return strings.Contains(cell, word)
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
func (m *mapping) statusOf(cell func(column string) (string, bool)) (status rowStatus, err error) {
	for _, f := range m.contract.filters {
		raw, present := cell(f.column)
		if !present {
			return undeclared, errNoContractColumn(f.column)
		}
		var today string
		if f.dated {
			today = m.dayOf(m.clock())
		}
		if found := f.statusOf(normalize.Text(raw), today); !f.leavesToReader(found) {
			status = max(status, found)
		}
	}
	return status, nil
}

func (f rowFilter) leavesToReader(status rowStatus) bool {
	return f.terms.ReaderDecides && status == undeclared
}

// checkStatusShown refuses a row that may have ended, unless the response shows its reader the status.
func (m *mapping) checkStatusShown(r record, views []exchange.View, asOf time.Time) error {
	for _, f := range m.contract.filters {
		if !f.terms.ReaderDecides {
			continue
		}
		field, _ := m.fieldIn(f.column)
		shown := slices.ContainsFunc(views, func(v exchange.View) bool {
			_, isTotal := v.Total()
			return v.Field == field.Name && v.Mode > exchange.Exists && !isTotal
		})
		if !shown && f.statusOf(normalize.Text(r.values[field.Name]), m.dayOf(cmp.Or(asOf, m.clock()))) == undeclared {
			return fmt.Errorf("%w: the row may have ended, and is only given out together with the field %s",
				ErrIncomplete, field.Name)
		}
	}
	return nil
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
