package source

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/quality"
)

// read fills in the reading, the proposals and the doubts.
func (s *survey) read(p *profile.Profile, shown *quality.Profile) {
	m := s.item
	r := &quality.Reading{Rows: p.Rows, NotInForce: p.Rows - p.InForce, Undecided: s.undecided, Repeats: p.Duplicates,
		Match: m.IsMatch()}
	shown.Reading = r
	for _, i := range m.keyFields {
		r.Key = append(r.Key, m.Fields[i].Title)
	}
	r.Identifiers = s.readIdentifiers(p)
	shown.Doubts = append(shown.Doubts, s.doubtsAbout(r.Identifiers)...)
	if s.foreign != "" { // whoever drafts an item has chosen its subject
		shown.Proposals = append(shown.Proposals,
			quality.Proposal{Column: s.foreign, Value: "true", Proposed: quality.SetConfirmed})
	}
	for at := range s.columns {
		c := s.readColumn(p, at)
		shown.Proposals = append(shown.Proposals, c.propose()...)
		shown.Doubts = append(shown.Doubts, c.doubts()...)
		s.dated = s.dated || c.Kind == reading.EndDate || c.HasDates()
		if len(c.Values) > 0 {
			r.Columns = append(r.Columns, c.ColumnReading)
		}
	}
}

func (s *survey) readIdentifiers(p *profile.Profile) (all []quality.IdentifierReading) {
	m := s.item
	labels := m.labelsOf(p.Columns)
	for at, c := range p.Columns {
		id := quality.IdentifierReading{Name: c.Name, Label: labels[at], Other: slices.Contains(m.NotSubjects, c.Name)}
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
func (m *Mapping) labelsOf(columns []profile.Column) (labels []string) {
	for _, c := range columns {
		label := c.Label()
		if c.Name == SubjectColumn {
			label = cmp.Or(m.Contract.subjectLabel, label)
		} else if m.IsMatch() && c.Title != "" && c.Name != string(exchange.MatchField) { // its title is always 姓名
			label = c.Name
		}
		labels = append(labels, label)
	}
	return labels
}

// nameColumnOf returns the column with the names of those whose identifiers are in another.
func (m *Mapping) nameColumnOf(columns []profile.Column, labels []string, identifier int) (int, bool) {
	name := columns[identifier].Name
	declared := m.otherNames[name]
	if first := !Lists(literals(m.OtherSubjects), name); first && m.IsMatch() {
		declared = m.Contract.FieldColumns[0]
	} else if at := m.Position(m.NameField); first && at >= 0 {
		declared = m.Contract.FieldColumns[at]
	}
	if declared != "" {
		at := slices.IndexFunc(columns, func(c profile.Column) bool { return sameName(c.Name, declared) })
		return at, at >= 0
	}
	return reading.NameColumn(labels, identifier)
}

// ForeignSubject returns the name of the subjects' column if its title does not show that a row is about them, and the
// owner has not said so.
func (m *Mapping) foreignSubject(columns []profile.Column, labels []string) string {
	at := slices.IndexFunc(columns, func(c profile.Column) bool {
		return c.Role == profile.Subject && !Lists(literals(slices.Concat(m.OtherSubjects, m.NotSubjects)), c.Name)
	})
	if at >= 0 && m.doubtsSubject(columns[at].Name, reading.Whose(labels, at)) {
		return columns[at].Name
	}
	return ""
}

// doubtsAbout returns the open questions about whose identifiers the columns hold.
func (s *survey) doubtsAbout(identifiers []quality.IdentifierReading) (doubts []*exchange.Message) {
	for _, id := range identifiers {
		switch {
		case !id.Subject && !id.Other:
			doubts = append(doubts, exchange.Messagef(
				"Column %s has identifiers too. Is a row also about them, as it is about a co-owner?", id.Label))
		case id.Name == s.foreign:
			doubts = append(doubts, DoubtAboutSubject(id.Name, id.Label))
		}
	}
	return doubts
}

// DoubtAboutSubject asks the owner whether a column identifies those whom the rows are about.
func DoubtAboutSubject(name, label string) *exchange.Message {
	return exchange.Messagef("Does column %s identify the one whom a row is about, and not a relative or an agent? "+
		"No row gets an answer until you say. If it does, add %s to the columns of the item's contract.",
		label, name+": {confirmed: true}")
}
