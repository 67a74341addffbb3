package source

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/source/internal/profile"
)

// A Contract is what an item's owner declares about the meaning of its data. Units and the key are in the catalogue,
// because readers need them too.
type Contract struct {
	// Strict marks an item that item add or the console has drafted. What is only suspected of its data, such as a
	// value that may end a row, withholds the responses concerned. Without it, a suspicion is only reported.
	Strict bool `yaml:"strict,omitempty"`
	// Columns are named by an export's header, a query's result or a service's paths.
	Columns map[string]ColumnContract `yaml:"columns,omitempty"`
	// Sheets are read after the item's sheet, and must be present. IgnoredSheets are no part of the register.
	Sheets        []Literal `yaml:"sheets,omitempty"`
	IgnoredSheets []Literal `yaml:"ignored_sheets,omitempty"`
	// MaxAgeDays is how old the data may be. Zero sets no limit.
	MaxAgeDays float64 `yaml:"max_age_days,omitempty"`
}

// A ColumnContract says what the values of one column mean.
type ColumnContract struct {
	// InForce and NotInForce say which rows count. If InForce is set, any other value makes its row doubtful.
	// "*" stands for all values, "*WORD*" for those that contain a word, and "(passed)" for the dates that have
	// passed at the time of the data.
	InForce    []Literal `yaml:"in_force,omitempty"`
	NotInForce []Literal `yaml:"not_in_force,omitempty"`
	// NoValue stands for an empty cell, and NoEnd for 9999-12-31.
	// RealValues only look like such stand-ins, or like the mark of a cancelled row.
	NoValue    []Literal `yaml:"no_value,omitempty"`
	NoEnd      []Literal `yaml:"no_end,omitempty"`
	RealValues []Literal `yaml:"real_values,omitempty"`
	// Unconfirmed values are doubtful until the owner moves them to one of the lists above.
	Unconfirmed []Literal `yaml:"unconfirmed,omitempty"`
	// ReaderDecides is for a status that the item shares as a field. A row whose value is not known to count is then
	// given out, but only in a response that has this field.
	ReaderDecides bool `yaml:"reader_decides,omitempty"`
	// Groups must each have rows in every load, and so must that many Months up to the latest.
	Groups []Literal `yaml:"groups,omitempty"`
	Months int       `yaml:"months,omitempty"`
	// Varies exempts the column from the comparison between loads.
	Varies bool `yaml:"varies,omitempty"`
}

// meanings returns all values to which the contract gives a meaning.
func (c ColumnContract) meanings() []string {
	return literalTexts(slices.Concat(c.InForce, c.NotInForce, c.NoValue, c.NoEnd, c.RealValues))
}

func (c ColumnContract) grouped() bool { return len(c.Groups) > 0 || c.Months > 0 }

// contract is a Contract that is bound to an item's mapping.
type contract struct {
	Contract
	declared     bool                      // false for an item without a contract
	fieldColumns []string                  // in the catalogue's order
	byColumn     map[string]ColumnContract // by folded name
	standIns     map[exchange.Field]ColumnContract
	filters      []rowFilter
	subjectLabel string // a database's own name for the subject's column
}

// bindContract checks an item's contract, which may be nil, against its source and its catalogue entry.
func (m *mapping) bindContract(declared *Contract, source Config) error {
	c := &m.contract
	c.byColumn = map[string]ColumnContract{}
	c.standIns = map[exchange.Field]ColumnContract{}
	for _, f := range m.Fields {
		c.fieldColumns = append(c.fieldColumns, source.columnOf(m.Item, f.Name))
	}
	if source.Database != nil {
		c.subjectLabel = subjectLabel(source.Database.Queries[m.Item])
	}
	if declared == nil {
		return nil
	}
	c.Contract = *declared
	c.declared = true
	for _, name := range slices.Sorted(maps.Keys(c.Columns)) {
		if err := m.bindColumn(name, c.Columns[name], source); err != nil {
			return fmt.Errorf("contract: column %s: %w", name, err)
		}
	}
	dated := source.Tables != nil || source.Database != nil && source.Database.Queries[m.Item].State != "" ||
		source.Service != nil && source.Service.Items[m.Item].AsOf != ""
	switch {
	case !(c.MaxAgeDays >= 0):
		return errors.New("contract: max_age_days must not be negative")
	case c.MaxAgeDays > 0 && !dated:
		return errors.New("contract: max_age_days needs the time of the data: as_of in a state query or a response")
	case len(c.Sheets) > 0 && (source.Tables == nil || source.Tables.Items[m.Item].Sheet == ""):
		return errors.New("contract: sheets needs a workbook whose first sheet is named by sheet")
	}
	return nil
}

func (m *mapping) bindColumn(name string, terms ColumnContract, source Config) error {
	c := &m.contract
	if _, twice := c.byColumn[profile.Fold(name)]; twice {
		return errors.New("it appears twice")
	}
	c.byColumn[profile.Fold(name)] = terms
	field, mapped := m.fieldIn(name)
	kind := profile.StatusOf(name, field.Title)
	aboutCells := mapped && (field.Type == "date" || field.Type == "number" || kind == profile.NoStatus) &&
		!m.isKey(field) && !(c.Strict && slices.ContainsFunc(terms.Unconfirmed, mayEndRow))
	if len(terms.InForce)+len(terms.NotInForce) > 0 || len(terms.Unconfirmed) > 0 && !aboutCells {
		c.filters = append(c.filters, m.newFilter(name, terms, kind))
		terms.Unconfirmed = nil
	}
	for i, column := range c.fieldColumns {
		if sameName(column, name) &&
			len(terms.NoValue)+len(terms.NoEnd)+len(terms.RealValues)+len(terms.Unconfirmed) > 0 {
			c.standIns[m.Fields[i].Name] = terms
		}
	}
	for _, value := range slices.Concat(terms.InForce, terms.NoValue) {
		if lists(terms.InForce, string(value)) && lists(terms.NotInForce, string(value)) ||
			lists(terms.NoValue, string(value)) && lists(slices.Concat(terms.NoEnd, terms.RealValues), string(value)) {
			return fmt.Errorf("%q has two meanings", value)
		}
	}
	const maxMonths = 1200
	switch {
	case len(terms.NoValue) > 0 && !mapped, len(terms.NoEnd) > 0 && field.Type != "date":
		return errors.New("no_value needs the column of a field, and no_end that of a date")
	case terms.ReaderDecides && (!mapped || m.Table != nil || m.IsMatch()):
		return errors.New("reader_decides needs the column of a field, in an item that is looked up by subject")
	case lists(terms.NotInForce, profile.Any) && kind != profile.DeletedFlag &&
		slices.ContainsFunc(literalTexts(terms.InForce), profile.Filled):
		return errors.New(`list the values under not_in_force: with "*", a new or misspelt one would drop its rows`)
	case terms.Months < 0 || terms.Months > maxMonths || len(terms.Groups) > profile.MaxDeclaredGroups:
		return fmt.Errorf("give at most %d months and %d groups", maxMonths, profile.MaxDeclaredGroups)
	case terms.grouped() && source.Service != nil:
		return errors.New("groups and months need all rows, which a service does not give")
	}
	return nil
}

func mayEndRow(value Literal) bool {
	return value == passed || strings.HasPrefix(string(value), profile.Any) ||
		reading.ForceOf("", string(value)) == reading.Ended
}

// columnOf returns a source's name for a field.
func (c Config) columnOf(item exchange.Item, field exchange.Field) string {
	switch {
	case c.Tables != nil:
		return c.Tables.Items[item].Fields[field]
	case c.Service != nil:
		return c.Service.Items[item].Fields[field]
	}
	return string(field)
}

// fieldIn returns the field that is read from a column.
func (m *mapping) fieldIn(column string) (exchange.CatalogueField, bool) {
	i := slices.IndexFunc(m.contract.fieldColumns, func(name string) bool { return sameName(name, column) })
	if i < 0 {
		return exchange.CatalogueField{}, false
	}
	return m.Fields[i], true
}

func sameName(a, b string) bool { return a == b || profile.Fold(a) == profile.Fold(b) }

func lists(values []Literal, cell string) bool {
	return slices.ContainsFunc(values, func(v Literal) bool {
		return strings.EqualFold(normalize.Text(string(v)), cell)
	})
}

// mayHaveStandIn spares most cells resolveStandIn.
func (c *contract) mayHaveStandIn(field exchange.Field, raw string) bool {
	_, listed := c.standIns[field]
	cell := normalize.Trim(raw)
	return listed || c.declared &&
		(profile.Implausible(profile.Text, cell) || profile.Implausible(profile.Amount, cell))
}

// resolveStandIn returns what a cell stands for under the contract. A date or a number matches in any spelling.
func (m *mapping) resolveStandIn(f exchange.CatalogueField, raw string) (string, *normalize.Error) {
	terms := m.contract.standIns[f.Name]
	_, coded := m.codes[f.Name][Literal(normalize.Trim(raw))]
	suspect := profile.Implausible(m.roleOf(f), normalize.Trim(raw)) && !coded && !slices.Contains(f.Values, raw)
	cell := m.comparable(f, raw)
	matches := func(v Literal) bool { return m.comparable(f, string(v)) == cell }
	switch {
	case slices.ContainsFunc(terms.NoValue, matches):
		return "", nil
	case slices.ContainsFunc(terms.NoEnd, matches):
		return "9999-12-31", nil
	case slices.ContainsFunc(terms.RealValues, matches):
	case suspect, slices.ContainsFunc(terms.Unconfirmed, matches):
		return "", &normalize.Error{Cause: `the value may stand for "no value"`,
			Remedy: "list it under no_value or real_values in the contract"}
	}
	return raw, nil
}

func (m *mapping) comparable(f exchange.CatalogueField, raw string) (value string) {
	switch f.Type { // a cell that cannot be read is compared as text
	case "date":
		value, _ = m.format.Date(raw)
	case "number":
		value, _ = normalize.Number(raw)
		if strings.Contains(value, ".") {
			value = strings.TrimSuffix(strings.TrimRight(value, "0"), ".")
		}
	}
	return cmp.Or(value, normalize.Text(raw))
}

// breach returns ErrHeld if a load contradicts the contract or the catalogue. No acceptance ends such a hold.
func (m *mapping) breach(load *profile.Profile) error {
	for i, f := range m.Fields {
		if stated := load.ConflictingUnit(m.contract.fieldColumns[i], f.Unit); stated != "" {
			return meaningHold(exchange.Messagef("the unit of %s is %s, and the data states %s: "+
				"export it in the catalogue's unit", f.Title, f.Unit, stated))
		}
	}
	if load.Rows > fewRows && load.InForce == 0 && !m.allowEmpty {
		return heldf("no row is in force: correct the data or the contract, or set allow_empty")
	}
	for _, name := range slices.Sorted(maps.Keys(m.contract.Columns)) {
		terms := m.contract.Columns[name]
		if !terms.grouped() {
			continue
		}
		column := cmp.Or(load.Column(name), &profile.Column{})
		if group, missing := column.MissingGroup(literalTexts(terms.Groups), terms.Months); missing {
			return heldf("%s has no rows, although the contract requires it (column %s): "+
				"load all rows, or change the contract", group, name)
		}
	}
	return nil
}

// checkAge returns ErrHeld if the data is older than the contract allows.
func (m *mapping) checkAge(asOf, now time.Time) error {
	limit := m.contract.MaxAgeDays
	if limit == 0 || asOf.IsZero() || now.Sub(asOf).Hours() <= 24*limit {
		return nil
	}
	return meaningHold(exchange.Messagef("the data is of %s, and may be at most %g days old: deliver newer data",
		asOf.In(exchange.Zone()).Format(time.DateOnly), limit))
}
