package source

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"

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

// titleOf returns the title that says what a column means: the catalogue's, unless the source's is clearer.
func (m *mapping) titleOf(column string) string {
	if reading.IsPseudoColumn(column) {
		return column
	}
	field, _ := m.fieldIn(column)
	column = strings.TrimPrefix(column, "_") // which a drafted query adds
	return reading.ClearerTitle(cmp.Or(field.Title, string(field.Name)), column)
}

// ruleOf returns what a column's cells mean by its title and the contract.
func (m *mapping) ruleOf(column string) reading.Rule {
	if rule, known := m.contract.rules.Load(column); known {
		return rule.(reading.Rule)
	}
	terms := m.contract.byColumn[profile.Fold(column)]
	rule := reading.NewRule(m.titleOf(column), terms.answers(), m.format)
	field, mapped := m.fieldIn(column)
	isPlain := field.Type == "image" || mapped && m.roleOf(field) == profile.Amount && rule.Kind != reading.Status
	switch {
	case reading.IsPseudoColumn(column), rule.Kind == reading.EndDate:
	case terms.ReaderDecides && !rule.Kind.MayEndRows():
		rule = rule.As(reading.Status)
	case isPlain && !slices.Contains(m.contract.filters, column):
		rule = rule.As(reading.Harmless)
	}
	if !strings.ContainsAny(column, "0123456789") || mapped { // a service's objects can be keyed by people's numbers
		m.contract.rules.Store(strings.Clone(column), rule)
	}
	return rule
}

// dayOf returns the date of a time at the source.
func (m *mapping) dayOf(t time.Time) string { return t.In(m.format.Zone).Format(time.DateOnly) }

func statusFor(force reading.Force, title string) rowStatus {
	switch {
	case force == reading.InForce:
		return inForce
	case force == reading.UnknownForce:
		return undeclared
	case reading.IsEvent(title):
		return deletion
	}
	return notInForce
}

func (c *contract) names(column string) bool {
	_, named := c.byColumn[profile.Fold(column)]
	return named
}

// statusOf judges a row that a lookup has returned, with the names of its columns other than the subjects'.
func (m *mapping) statusOf(names []string, cell func(column string) (string, bool)) (status rowStatus, err error) {
	if m.contract.foreignSubject {
		status = undeclared
	}
	today := m.dayOf(m.clock())
	for _, name := range slices.Concat(m.contract.filters, names) {
		raw, present := cell(name)
		if !present && slices.Contains(m.contract.filters, name) {
			return undeclared, errNoContractColumn(name)
		}
		if !present {
			continue
		}
		rule := m.lastHindsight().apply(name, m.ruleOf(name))
		if force := rule.Judge(normalize.Text(raw), today).Force; force != reading.InForce {
			status = max(status, statusFor(force, m.titleOf(name)))
		}
	}
	return status, nil
}

// doubtsSubject reports whether the column of the subjects may have other people's numbers, and nobody has said.
func (m *mapping) doubtsSubject(column string, party reading.Party) bool {
	chosen := m.contract.Strict || m.contract.byColumn[profile.Fold(column)].Confirmed
	// Nobody can list the questions of a service in advance, so only a title that names somebody else raises one.
	return !chosen && (party == reading.Other || party == reading.UnknownParty && !m.contract.service)
}

func errNoContractColumn(name string) error {
	return fmt.Errorf("%w: there is no column %q, which the contract names", ErrMapping, name)
}

// undeclaredNames returns the names of the row's columns, other than those of identifiers.
func (r row) undeclaredNames() (names []string) {
	for _, c := range r.header {
		if !c.declared {
			names = append(names, c.name)
		}
	}
	return names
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
	keyOf := func(r record) string { return newConverter(m).keyOf(m.valuesOf(r)) }
	for _, r := range records {
		if r.status == deletion {
			deleted[keyOf(r)] = true
		}
	}
	records = slices.DeleteFunc(records, func(r record) bool { return r.status == deletion })
	for _, r := range records {
		switch {
		case r.status == undeclared:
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
	seen     map[uint64]rowStatus // by the hash of the fields
	conflict bool
}

func (l *changeLog) add(c *contract, values []string, status rowStatus) {
	if !c.hasChanges {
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
