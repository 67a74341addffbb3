package source

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/internal/profile"
)

// A Contract is what an item's owner declares about the meaning of its data. Units and the key are in the catalogue,
// because readers need them too.
type Contract struct {
	// Strict has no effect on rows. In the contracts that have it, the owner has chosen the subject's column.
	Strict bool `yaml:"strict,omitempty"`
	// Columns are named by an export's header, a query's result or a service's paths. "(mark)", "(sheet)" and
	// "(heading)" stand for what a file says about a row outside its cells.
	Columns map[string]ColumnContract `yaml:"columns,omitempty"`
	// Sheets are read after the item's sheet, and must be present. IgnoredSheets are no part of the register.
	Sheets        []Literal `yaml:"sheets,omitempty"`
	IgnoredSheets []Literal `yaml:"ignored_sheets,omitempty"`
	// MaxAgeDays is how old the data may be. The default follows from the catalogue's update frequency.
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
	// HouseholdInForce and HouseholdNotInForce say whether the other rows of a household count if one has this value.
	HouseholdInForce    []Literal `yaml:"household_in_force,omitempty"`
	HouseholdNotInForce []Literal `yaml:"household_not_in_force,omitempty"`
	// Confirmed records that the owner has said which rows count, or has chosen this column as the subject's. Without
	// it, the lists may be a program's guesses: see Settled.
	Confirmed bool `yaml:"confirmed,omitempty"`
	// ReaderDecides only raises an open question.
	ReaderDecides bool `yaml:"reader_decides,omitempty"`
	// Groups must each have rows in every load, and so must that many Months up to the latest.
	Groups []Literal `yaml:"groups,omitempty"`
	Months int       `yaml:"months,omitempty"`
	// AllowEmpty declares that a period with few or no rows in a parameter's column has no rows missing.
	AllowEmpty bool `yaml:"allow_empty,omitempty"`
	// Varies exempts the column from the comparison between loads.
	Varies bool `yaml:"varies,omitempty"`
}

// meanings returns all values to which the contract gives a meaning.
func (c ColumnContract) meanings() []string {
	return literalTexts(slices.Concat(c.InForce, c.NotInForce, c.NoValue, c.NoEnd, c.RealValues))
}

func (c ColumnContract) grouped() bool { return len(c.Groups) > 0 || c.Months > 0 }

// Settled returns the terms of a column with this title, with the values that need the owner's confirmation under
// Unconfirmed. A value needs none if its words are known to mean what the terms say.
func (c ColumnContract) Settled(title string) ColumnContract {
	if c.Confirmed {
		return c
	}
	c.Unconfirmed = slices.Clone(c.Unconfirmed)
	settle := func(values []Literal, force reading.Force) (kept []Literal) {
		for _, value := range values {
			if reading.Stands(title, normalize.Text(string(value)), force) {
				kept = append(kept, value)
			} else if value != "" || force == reading.Ended { // the column's kind says what a blank means
				c.Unconfirmed = append(c.Unconfirmed, value)
			}
		}
		return kept
	}
	c.InForce = settle(c.InForce, reading.InForce)
	c.NotInForce = settle(c.NotInForce, reading.Ended)
	return c
}

// answers returns what the terms say about rows.
func (c ColumnContract) answers() reading.Answers {
	return reading.Answers{Counts: literalTexts(c.InForce), Ends: literalTexts(c.NotInForce),
		Ordinary: literalTexts(c.RealValues), Open: literalTexts(c.Unconfirmed),
		HouseholdCounts: literalTexts(c.HouseholdInForce), HouseholdEnds: literalTexts(c.HouseholdNotInForce)}
}

// BoundContract is a Contract that is bound to an item's mapping.
type BoundContract struct {
	Contract
	Declared       bool                      // false for an item without a contract
	FieldColumns   []string                  // in the catalogue's order
	byColumn       map[string]ColumnContract // by folded name
	standIns       map[exchange.Field]ColumnContract
	Filters        []string // the columns that say which rows count
	Required       []string // those, and the others that the data must have
	hasChanges     bool     // a filter says what has happened to a row
	HasHouseholds  bool     // a row can end the others of its household
	rules          sync.Map // of reading.Rule, by column
	ForeignSubject bool     // its title alone raises a question; see doubtsSubject
	service        bool
	queried        bool   // the source is a database
	subjectLabel   string // a database's own name for the subject's column
}

// bindContract checks an item's contract, which may be nil, against its source and its catalogue entry.
func (m *Mapping) bindContract(declared *Contract, spec ItemSpec) error {
	c := &m.Contract
	c.byColumn = map[string]ColumnContract{}
	c.standIns = map[exchange.Field]ColumnContract{}
	for _, f := range m.Fields {
		c.FieldColumns = append(c.FieldColumns, spec.columnOf(f.Name))
	}
	if spec.Access == RunsQuery {
		c.queried = true
		c.subjectLabel = spec.Subject
	}
	c.service = spec.Access == CallsService
	c.Contract = *cmp.Or(declared, &Contract{})
	c.Declared = declared != nil
	for _, name := range slices.Sorted(maps.Keys(c.Columns)) {
		if err := m.bindColumn(name, c.Columns[name], spec); err != nil {
			return fmt.Errorf("contract: column %s: %w", name, err)
		}
	}
	subject, label := SubjectColumn, c.subjectLabel
	if c.service {
		subject = spec.Subject
		label = subject
	}
	c.ForeignSubject = reading.Whose([]string{label}, 0) == reading.Other && m.doubtsSubject(subject, reading.Other)
	switch {
	case !(c.MaxAgeDays >= 0):
		return errors.New("contract: max_age_days must not be negative")
	case c.MaxAgeDays > 0 && !spec.Dated:
		return errors.New("contract: max_age_days needs the time of the data: as_of in a state query or a response")
	case len(c.Sheets) > 0 && !spec.NamesSheet:
		return errors.New("contract: sheets needs a workbook whose first sheet is named by sheet")
	}
	return nil
}

func (m *Mapping) bindColumn(name string, terms ColumnContract, spec ItemSpec) error {
	c := &m.Contract
	if _, twice := c.byColumn[profile.Fold(name)]; twice {
		return errors.New("it appears twice")
	}
	field, mapped := m.fieldIn(name)
	forRows := terms
	forRows.Unconfirmed, terms.Unconfirmed = m.splitUnconfirmed(field, terms.Unconfirmed)
	forRows = forRows.Settled(m.titleOf(name))
	c.byColumn[profile.Fold(name)] = forRows
	c.HasHouseholds = c.HasHouseholds || len(terms.HouseholdNotInForce) > 0
	saysWhichCount := len(terms.InForce)+len(terms.NotInForce)+len(forRows.Unconfirmed) > 0
	if saysWhichCount && !forRows.answers().Never() && !reading.IsPseudoColumn(name) {
		c.Filters = append(c.Filters, name)
		c.hasChanges = c.hasChanges || reading.IsEvent(m.titleOf(name))
	}
	if !reading.IsPseudoColumn(name) && (!forRows.answers().Never() || terms.grouped()) {
		c.Required = append(c.Required, name)
	}
	for i, column := range c.FieldColumns {
		if sameName(column, name) &&
			len(terms.NoValue)+len(terms.NoEnd)+len(terms.RealValues)+len(terms.Unconfirmed) > 0 {
			c.standIns[m.Fields[i].Name] = terms
		}
	}
	for _, value := range slices.Concat(terms.InForce, terms.NoValue) {
		if Lists(terms.InForce, string(value)) && Lists(terms.NotInForce, string(value)) ||
			Lists(terms.NoValue, string(value)) && Lists(slices.Concat(terms.NoEnd, terms.RealValues), string(value)) {
			return fmt.Errorf("%q has two meanings", value)
		}
	}
	const maxMonths = 1200
	switch {
	case len(terms.NoValue) > 0 && !mapped, len(terms.NoEnd) > 0 && field.Type != "date":
		return errors.New("no_value needs the column of a field, and no_end that of a date")
	case Lists(terms.NotInForce, reading.Any) && slices.ContainsFunc(terms.InForce, m.isFilledIn(name)):
		return errors.New(`list the values under not_in_force: with "*", a new or misspelt one would drop its rows`)
	case terms.Months < 0 || terms.Months > maxMonths || len(terms.Groups) > profile.MaxDeclaredGroups:
		return fmt.Errorf("give at most %d months and %d groups", maxMonths, profile.MaxDeclaredGroups)
	case terms.grouped() && spec.Access == CallsService:
		return errors.New("groups and months need all rows, which a service does not give")
	}
	return nil
}

// splitUnconfirmed tells the values that may end a row from those that may stand for "no value" in a field.
func (m *Mapping) splitUnconfirmed(f exchange.CatalogueField, values []Literal) (aboutRows, aboutCells []Literal) {
	for _, value := range values {
		if f.Name != "" && profile.IsStandIn(m.roleOf(f), normalize.Text(string(value))) {
			aboutCells = append(aboutCells, value)
		} else {
			aboutRows = append(aboutRows, value)
		}
	}
	return aboutRows, aboutCells
}

// isFilledIn returns a test for the values that say more than a blank or a "no" does in a column such as 是否删除.
func (m *Mapping) isFilledIn(column string) func(Literal) bool {
	rule := reading.NewRule(m.titleOf(column), reading.Answers{Ends: []string{reading.Any}}, m.CellFormat)
	return func(value Literal) bool {
		return rule.Evaluate(string(value), "").Force == reading.Ended || rule.Kind == reading.Status &&
			reading.ForceOf("", string(value)) == reading.InForce
	}
}

// fieldIn returns the field that is read from a column.
func (m *Mapping) fieldIn(column string) (exchange.CatalogueField, bool) {
	i := slices.IndexFunc(m.Contract.FieldColumns, func(name string) bool { return sameName(name, column) })
	if i < 0 {
		return exchange.CatalogueField{}, false
	}
	return m.Fields[i], true
}

func sameName(a, b string) bool { return a == b || profile.Fold(a) == profile.Fold(b) }

// Lists reports whether a cell is one of the values, in any letter case.
func Lists(values []Literal, cell string) bool {
	return slices.ContainsFunc(values, func(v Literal) bool {
		return strings.EqualFold(normalize.Text(string(v)), cell)
	})
}

// mayHaveStandIn spares most cells resolveStandIn.
func (c *BoundContract) mayHaveStandIn(field exchange.Field, raw string) bool {
	_, listed := c.standIns[field]
	cell := normalize.Trim(raw)
	return listed || profile.Implausible(profile.Text, cell) || profile.Implausible(profile.Amount, cell)
}

// resolveStandIn returns what a cell stands for under the contract. A date or a number matches in any spelling.
func (m *Mapping) resolveStandIn(f exchange.CatalogueField, raw string) (string, *normalize.Error) {
	terms := m.Contract.standIns[f.Name]
	_, coded := m.codes[f.Name][Literal(normalize.Trim(raw))]
	suspect := profile.Implausible(m.roleOf(f), normalize.Trim(raw)) && !coded && !slices.Contains(f.Values, raw)
	cell := m.Comparable(f, raw)
	matches := func(v Literal) bool { return m.Comparable(f, string(v)) == cell }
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

// Comparable returns a cell in a form that is the same for all spellings of a date or a number.
func (m *Mapping) Comparable(f exchange.CatalogueField, raw string) (value string) {
	switch f.Type { // a cell that cannot be read is compared as text
	case "date":
		value, _ = m.CellFormat.Date(raw)
	case "number":
		value, _ = normalize.Number(raw)
		if strings.Contains(value, ".") {
			value = strings.TrimSuffix(strings.TrimRight(value, "0"), ".")
		}
	}
	return cmp.Or(value, normalize.Text(raw))
}

// breach returns ErrHeld if a load contradicts the contract or the catalogue. No acceptance ends such a hold.
func (m *Mapping) breach(load *profile.Profile) error {
	for i, f := range m.Fields {
		if stated := load.ConflictingUnit(m.Contract.FieldColumns[i], f.Unit); stated != "" {
			return meaningHold(exchange.Messagef("the unit of %s is %s, and the data states %s: "+
				"export it in the catalogue's unit", f.Title, f.Unit, stated))
		}
	}
	if load.Rows > profile.FewRows && load.InForce == 0 && !m.AllowEmpty {
		return Heldf("no row is in force: correct the data or the contract, or set allow_empty")
	}
	for _, name := range slices.Sorted(maps.Keys(m.Contract.Columns)) {
		terms := m.Contract.Columns[name]
		if !terms.grouped() {
			continue
		}
		column := cmp.Or(load.Column(name), &profile.Column{})
		if group, missing := column.MissingGroup(literalTexts(terms.Groups), terms.Months); missing {
			return Heldf("%s has no rows, although the contract requires it (column %s): "+
				"load all rows, or change the contract", group, name)
		}
	}
	return nil
}
