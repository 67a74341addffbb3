package source

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/source/internal/profile"
)

// A Reading says how an item reads its table: what the owner confirms, and what the signers of its first rule see.
type Reading struct {
	Rows        int                 `json:"rows"`
	NotInForce  int                 `json:"notInForce,omitempty"` // rows that do not count
	Undecided   int                 `json:"undecided,omitempty"`  // rows that get no answer until the owner decides
	Identifiers []IdentifierReading `json:"identifiers,omitempty"`
	// Key has the labels of the columns that tell one subject's rows apart. It is empty if each has one row.
	Key     []string        `json:"key,omitempty"`
	Repeats int             `json:"repeats,omitempty"` // rows that have another row's subject and key
	Match   bool            `json:"match,omitempty"`   // the item is matched against rolls
	Columns []ColumnReading `json:"columns,omitempty"`
	// Heading is the open question about a heading such as 本年度减员, if the table has one.
	Heading *exchange.Message `json:"heading,omitempty"`
}

// An IdentifierReading says whose identifiers a column holds. With neither Subject nor Other, nobody has said.
type IdentifierReading struct {
	Name    string `json:"name"`
	Label   string `json:"label"`
	Subject bool   `json:"subject,omitempty"` // a row is about them
	Other   bool   `json:"other,omitempty"`   // a row is not about them
	// NameColumn is the label of the column with that subject's name. NameChecked is true if the item compares it.
	NameColumn  string `json:"nameColumn,omitempty"`
	NameChecked bool   `json:"nameChecked,omitempty"`
}

// A ColumnReading is a column with few values, or with dates that may end a row.
type ColumnReading struct {
	Name       string         `json:"name"`
	Label      string         `json:"label"`
	MayEndRows bool           `json:"mayEndRows,omitempty"` // false if it seems only to describe them
	Values     []ValueReading `json:"values,omitempty"`
	// OpenRareRows counts the rows whose values are too rare to be shown, and are not known to count.
	OpenRareRows int `json:"openRareRows,omitempty"`
	// ReadersRareRows counts those with such values that are given out, but only together with this column.
	ReadersRareRows int `json:"readersRareRows,omitempty"`
	// OtherRemarks counts the rows whose free remark has no word that is known to end a row. They count.
	OtherRemarks int `json:"otherRemarks,omitempty"`
}

// A ValueReading is a value, or one of the patterns of a ColumnContract.
type ValueReading struct {
	Value  string  `json:"value"`
	Rows   int     `json:"rows,omitempty"`
	Effect Setting `json:"effect"` // in_force, not_in_force, unconfirmed or reader_decides
}

// read fills in the reading and the proposals, and notes the open questions that the contract overlooks.
func (s *survey) read(p *profile.Profile, shown *Profile) {
	m := s.item
	r := &Reading{Rows: p.Rows, NotInForce: p.Rows - p.InForce, Undecided: s.undecided, Repeats: p.Duplicates,
		Match: m.IsMatch()}
	shown.Reading = r
	for _, i := range m.keyFields {
		r.Key = append(r.Key, m.Fields[i].Title)
	}
	r.Identifiers = s.readIdentifiers(p)
	shown.Doubts = append(shown.Doubts, m.doubtsAbout(r.Identifiers, p)...)
	r.Heading = s.headings.doubt()
	if r.Heading != nil {
		shown.Doubts = append(shown.Doubts, r.Heading)
	}
	for at := range p.Columns {
		if p.Columns[at].Role == profile.Subject {
			continue
		}
		c := s.statusColumn(p, at)
		shown.Proposals = append(shown.Proposals, c.propose()...)
		s.dated = s.dated || c.verdict.Dated
		if filter, found := c.overlooked(); found && m.contract.Strict {
			s.overlooked = append(s.overlooked, filter)
		}
		column, ok := c.describe()
		if ok {
			r.Columns = append(r.Columns, column)
		}
		if column.OpenRareRows > 0 {
			shown.Doubts = append(shown.Doubts, exchange.Messagef("Column %s has values that are too rare to be "+
				"shown here. Do those rows count? Look the values up in the data, and name them. (rows: %d)",
				column.Label, column.OpenRareRows))
		}
	}
}

func (s *survey) readIdentifiers(p *profile.Profile) (all []IdentifierReading) {
	m := s.item
	labels := m.labelsOf(p)
	for at, c := range p.Columns {
		id := IdentifierReading{Name: c.Name, Label: labels[at], Other: slices.Contains(m.notSubjects, c.Name)}
		id.Subject = c.Role == profile.Subject && !id.Other
		if !id.Subject && !id.Other && !s.mentions[c.Name] {
			continue
		}
		if name, found := m.nameColumnOf(p.Columns, labels, at); found && id.Subject {
			id.NameColumn = labels[name]
			field, _ := m.fieldIn(p.Columns[name].Name)
			id.NameChecked = m.IsMatch() || m.NameField != "" && field.Name == m.NameField
		}
		all = append(all, id)
	}
	return all
}

// labelsOf returns the names by which the owner knows the columns.
func (m *mapping) labelsOf(p *profile.Profile) (labels []string) {
	for _, c := range p.Columns {
		label := c.Label()
		if c.Name == subjectColumn {
			label = cmp.Or(m.contract.subjectLabel, label)
		} else if m.IsMatch() && c.Title != "" && c.Name != string(exchange.MatchField) { // its title is always 姓名
			label = c.Name
		}
		labels = append(labels, label)
	}
	return labels
}

// nameColumnOf returns the column with the names of those whose identifiers are in another.
func (m *mapping) nameColumnOf(columns []profile.Column, labels []string, identifier int) (int, bool) {
	name := columns[identifier].Name
	declared := m.otherNames[name]
	if first := !lists(literals(m.otherSubjects), name); first && m.IsMatch() {
		declared = m.contract.fieldColumns[0]
	} else if at := m.position(m.NameField); first && at >= 0 {
		declared = m.contract.fieldColumns[at]
	}
	if declared != "" {
		at := slices.IndexFunc(columns, func(c profile.Column) bool { return sameName(c.Name, declared) })
		return at, at >= 0
	}
	return reading.NameColumn(labels, identifier)
}

// doubtsAbout returns the open questions about whose identifiers the columns hold. The owner of a strict item has
// chosen its subject.
func (m *mapping) doubtsAbout(identifiers []IdentifierReading, p *profile.Profile) (doubts []*exchange.Message) {
	labels := m.labelsOf(p)
	for _, id := range identifiers {
		party := reading.Whose(labels, slices.Index(labels, id.Label))
		switch {
		case !id.Subject && !id.Other:
			doubts = append(doubts, exchange.Messagef(
				"Column %s has identifiers too. Is a row also about them, as it is about a co-owner?", id.Label))
		case id.Subject && !m.contract.Strict && (party == reading.Other || party == reading.UnknownParty) &&
			!slices.Contains(m.otherSubjects, id.Name):
			doubts = append(doubts, exchange.Messagef("Does column %s identify the one whom a row is about, "+
				"and not a relative or an agent?", id.Label))
		}
	}
	return doubts
}

var subjectAlias = regexp.MustCompile("(?i)([\\pL\\d_]+)[\"`\\]]?\\s+AS\\s+" + subjectColumn + `\b`)

// subjectLabel returns the database's own name for the column that a query selects as the subject, or "".
func subjectLabel(q Query) string {
	if m := subjectAlias.FindStringSubmatch(q.Scan + " " + q.SQL); m != nil {
		return strings.Clone(m[1])
	}
	return ""
}
