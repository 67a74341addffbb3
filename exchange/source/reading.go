package source

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/source/internal/profile"
)

// read fills in the reading, the proposals and the doubts.
func (s *survey) read(p *profile.Profile, shown *Profile) {
	m := s.item
	r := &Reading{Rows: p.Rows, NotInForce: p.Rows - p.InForce, Undecided: s.undecided, Repeats: p.Duplicates,
		Match: m.IsMatch()}
	shown.Reading = r
	for _, i := range m.keyFields {
		r.Key = append(r.Key, m.Fields[i].Title)
	}
	r.Identifiers = s.readIdentifiers(p)
	shown.Doubts = append(shown.Doubts, s.doubtsAbout(r.Identifiers)...)
	if s.foreign != "" { // whoever drafts an item has chosen its subject
		shown.Proposals = append(shown.Proposals, Proposal{Column: s.foreign, Value: "true", Proposed: SetConfirmed})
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

func (s *survey) readIdentifiers(p *profile.Profile) (all []IdentifierReading) {
	m := s.item
	labels := m.labelsOf(p.Columns)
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
func (m *mapping) labelsOf(columns []profile.Column) (labels []string) {
	for _, c := range columns {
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

// foreignSubject returns the name of the subjects' column if its title does not show that a row is about them, and the
// owner has not said so.
func (m *mapping) foreignSubject(columns []profile.Column, labels []string) string {
	at := slices.IndexFunc(columns, func(c profile.Column) bool {
		return c.Role == profile.Subject && !lists(literals(slices.Concat(m.otherSubjects, m.notSubjects)), c.Name)
	})
	if at >= 0 && m.doubtsSubject(columns[at].Name, reading.Whose(labels, at)) {
		return columns[at].Name
	}
	return ""
}

// doubtsAbout returns the open questions about whose identifiers the columns hold.
func (s *survey) doubtsAbout(identifiers []IdentifierReading) (doubts []*exchange.Message) {
	for _, id := range identifiers {
		switch {
		case !id.Subject && !id.Other:
			doubts = append(doubts, exchange.Messagef(
				"Column %s has identifiers too. Is a row also about them, as it is about a co-owner?", id.Label))
		case id.Name == s.foreign:
			doubts = append(doubts, doubtAboutSubject(id.Name, id.Label))
		}
	}
	return doubts
}

func doubtAboutSubject(name, label string) *exchange.Message {
	return exchange.Messagef("Does column %s identify the one whom a row is about, and not a relative or an agent? "+
		"No row gets an answer until you say. If it does, add %s to the columns of the item's contract.",
		label, name+": {confirmed: true}")
}
