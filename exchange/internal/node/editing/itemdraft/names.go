package itemdraft

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/reading"
)

var companyTitle = regexp.MustCompile(`^(?:企业|单位|机构|公司|纳税人)\s*名称$`)

// nameColumns is what the owner has said about the subjects' names.
type nameColumns struct {
	stated bool
	// names has a column, or nil, for each of the first subjects.
	names []*column
}

func (d *draft) titles() (titles []string) {
	for _, c := range d.columns {
		titles = append(titles, c.title())
	}
	return titles
}

// whose says what the titles show about a column of identifiers.
func (d *draft) whose(c *column) reading.Party {
	return reading.Whose(d.titles(), slices.Index(d.columns, c))
}

// ownName returns the column with the first subject's own name, or nil.
func (d *draft) ownName() *column {
	if d.nameColumns.stated {
		return d.names[0]
	}
	if d.subject.kind() == exchange.Person {
		at, found := reading.NameColumn(d.titles(), slices.Index(d.columns, d.subject))
		if !found || d.namesFewPeople(d.columns[at]) {
			return nil
		}
		return d.columns[at]
	}
	companies := slices.DeleteFunc(slices.Clone(d.columns), func(c *column) bool { return !d.hasNames(c) })
	if len(companies) != 1 {
		return nil
	}
	return companies[0]
}

// namesFewPeople reports whether a column is proposed only for its place before the identifier, and repeats a few names
// as a column of officials does.
func (d *draft) namesFewPeople(c *column) bool {
	const subjectsPerName = 4
	_, knownTitle := reading.NameColumn([]string{d.subject.title(), c.title()}, 0)
	return !knownTitle && len(c.values) <= maxCodes && subjectsPerName*len(c.values) <= d.countRepeats().subjects
}

func (d *draft) hasNames(c *column) bool {
	if d.subject.kind() == exchange.Person {
		return reading.HasNames(c.title())
	}
	return companyTitle.MatchString(c.title())
}

// canCheckNames is false for a list and for a row about several people.
func (d *draft) canCheckNames() bool { return d.Match || d.rows == nil && len(d.otherSubjects) == 0 }

// askNames takes the name columns. A match needs one.
func (d *draft) askNames() {
	if c := d.ownName(); c != nil && d.Match {
		d.assume("name-column", strconv.Itoa(slices.Index(d.columns, c)+1))
	}
	if d.Match || d.given("name-column") {
		d.ask("name-column", d.describe(d.columns), d.setNames)
	}
}

// setNames takes the subjects' name columns in the order of the subjects, or "none".
func (d *draft) setNames(answer string) error {
	if answer == "none" && !d.Match {
		d.nameColumns = nameColumns{stated: true, names: []*column{nil}}
		return nil
	}
	names, err := d.columnList(answer)
	switch {
	case err != nil:
		return err
	case !d.canCheckNames():
		return exchange.Errorf("a list, or an item with several subject columns, cannot check names")
	case len(names) > len(d.subjects()):
		return exchange.Errorf("there are more columns than subjects")
	case slices.ContainsFunc(names, func(c *column) bool { return !d.canBeNames(c) }):
		return exchange.Errorf("the column has no names")
	}
	d.nameColumns = nameColumns{stated: true, names: names}
	if d.Match {
		if d.fields == nil {
			d.fields = []*field{{CatalogueField: exchange.CatalogueField{Name: exchange.MatchField, Type: "text",
				Title: "姓名", TitleEN: "Name"}}}
		}
		d.fields[0].column = names[0]
	}
	return nil
}

func (d *draft) canBeNames(c *column) bool {
	return c.filled > 0 && c.fieldType() == "text" && !d.declares(c)
}

// offerName lets the subject's name be compared, whether or not it is shared. A name in a request can be checked only
// against a field, so a name that is not shared becomes a field that allows nothing else.
func (d *draft) offerName() {
	d.fields = slices.DeleteFunc(d.fields, func(f *field) bool { return f.onlyCompared })
	c := d.ownName()
	if c == nil || d.Match || !d.canCheckNames() || !d.canBeNames(c) {
		return
	}
	f := d.fieldOf(c)
	if f.column == nil {
		f = &field{column: c, onlyCompared: true}
		f.CatalogueField = exchange.CatalogueField{Name: d.unusedName(c, cmp.Or(d.old.NameField, "name")),
			Type: "text", Title: c.title(), TitleEN: "Name"}
		d.fields = append(d.fields, f)
	}
	if !slices.Contains(f.Modes, exchange.Compare) {
		f.Modes = slices.Sorted(slices.Values(append(f.Modes, exchange.Compare)))
	}
}

// nameField returns the field against which a request's name is checked, or "". Without an own name column, that is a
// field that is called name.
func (d *draft) nameField() exchange.Field {
	own := d.ownName()
	f := d.fieldOf(own)
	if f.column == nil && !d.nameColumns.stated && d.whose(d.subject) != reading.Other {
		f, _ = d.field("name")
	}
	if f == nil || d.Match || !d.canCheckNames() || f.Type != "text" || !slices.Contains(f.Modes, exchange.Compare) {
		return ""
	}
	return f.Name
}

// namesUnchecked reports whether the source has names, and the entry cannot check them.
func (d *draft) namesUnchecked() bool {
	return !d.Match && d.entry.NameField == "" && slices.ContainsFunc(d.columns, d.hasNames)
}

// otherNames returns the value of a match's key other_names.
func (d *draft) otherNames() (m fileedit.Mapping) {
	for i, subject := range d.otherSubjects {
		if d.Match && i+1 < len(d.names) {
			m = append(m, pair(d.origin.nameOf(d, subject), d.origin.nameOf(d, d.names[i+1])))
		}
	}
	return m
}
