package source

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/quality"
)

// A survey profiles the rows of one load, and says which of them are in force.
type survey struct {
	item  *Mapping
	asOf  time.Time // the time of the data
	known hindsight // with which the rows are judged
	// outdated is set once lookBack is certain to return ErrReadAgain. The remaining rows then need only evaluateRow.
	outdated bool

	// From the first row on:
	builder  *profile.Builder
	day      string            // of the data
	columns  []evaluatedColumn // those of the header, then those outside the cells
	cells    []string          // of the current row, by column
	width    int               // of the header
	foreign  string            // the column of the subjects, if it may have other people's numbers
	outside  reading.Outside
	sheet    string // of the current row
	families families

	counted   int             // the rows that are not left out
	undecided int             // rows
	mentions  map[string]bool // the undeclared columns that have identifiers
	dated     bool            // the day of the data matters; set by finish
}

// An evaluatedColumn has what the cells of a column have said so far.
type evaluatedColumn struct {
	*reading.Tally
	name string
	// members counts, by term, the other rows of the households in which a row has that term.
	members map[string]int
}

// A judgement says whether a row counts.
type judgement struct {
	status RowStatus
	cause  entryKind // unless it is in force
	column string    // that has decided
}

// worsen takes another judgement if it is less favourable.
func (j *judgement) worsen(other judgement) {
	if other.status > j.status {
		*j = other
	}
}

func newSurvey(item *Mapping) survey {
	return survey{item: item, asOf: item.clock(), known: item.lastHindsight()}
}

func (s *survey) begin(header []Column) error {
	m := s.item
	for _, name := range m.Contract.Required {
		if !slices.ContainsFunc(header, func(c Column) bool { return sameName(c.Name, name) }) {
			return ErrNoContractColumn(name)
		}
	}
	s.day = m.DayOf(s.asOf)
	s.width = len(header)
	var columns []profile.Column
	for at, c := range header {
		name := strings.Clone(c.Name)
		rule := m.RuleOf(name)
		repeats := func(other Column) bool { return sameName(other.Name, name) }
		if name == "" || slices.ContainsFunc(header[:at], repeats) || slices.ContainsFunc(header[at+1:], repeats) {
			name = reading.ByPosition(at)
			rule = reading.NewRule(c.Name, m.Contract.byColumn[profile.Fold(name)].answers(), m.CellFormat)
		}
		if c.Declared {
			rule = rule.As(reading.Harmless)
		}
		spec := m.specOf(c)
		spec.Status = rule.Kind == reading.Status
		s.evaluate(name, rule)
		columns = append(columns, profile.Column{Name: strings.Clone(c.Name), Spec: spec})
	}
	for _, name := range []string{reading.MarkColumn, reading.SheetColumn, reading.HeadingColumn} {
		s.evaluate(name, m.RuleOf(name))
	}
	s.builder = profile.NewBuilder(columns)
	s.cells = make([]string, len(s.columns))
	labels := m.labelsOf(columns)
	s.foreign = m.foreignSubject(columns, labels)
	s.outside.FindColumns(labels)
	s.families.Households = reading.NewHouseholds(labels)
	return nil
}

func (s *survey) evaluate(name string, rule reading.Rule) {
	tally := reading.NewTally(s.known.apply(name, rule), s.day)
	s.columns = append(s.columns, evaluatedColumn{Tally: tally, name: name, members: map[string]int{}})
}

func (m *Mapping) specOf(c Column) profile.Spec {
	terms := m.Contract.byColumn[profile.Fold(c.Name)]
	f, mapped := m.fieldIn(c.Name)
	_, selects := m.param(f.Name)
	spec := profile.Spec{Title: f.Title, Labels: selects || m.isKey(f), Grouped: terms.grouped(),
		Varies: terms.Varies || len(terms.NotInForce) > 0, Declared: terms.meanings()}
	spec.Declared = slices.Concat(spec.Declared, f.Values, literalTexts(slices.Collect(maps.Keys(m.codes[f.Name]))))
	if c.Declared {
		spec.Role = profile.Subject
		spec.Varies = spec.Varies || slices.Contains(m.NotSubjects, c.Name)
	} else if mapped {
		spec.Role = m.roleOf(f)
	}
	return spec
}

func (m *Mapping) roleOf(f exchange.CatalogueField) profile.Role {
	switch {
	case f.Type == "date":
		return profile.Date
	case f.Type == "number" && m.IsAmount(m.Position(f.Name)):
		return profile.Amount
	}
	return profile.Text
}

// add takes a well-formed row. subject is as for profile.Builder.Add.
func (s *survey) add(r Row, subject string) (judged judgement, err error) {
	if s.builder == nil {
		if err := s.begin(r.Header); err != nil {
			return judgement{status: undeclared}, err
		}
	}
	judged = s.evaluateRow(r, subject)
	s.builder.Add(subject, s.cells[:s.width])
	return judged, nil
}

// evaluateRow is add without the profile, for a row after the first.
func (s *survey) evaluateRow(r Row, subject string) (judged judgement) {
	cells := s.cells[:s.width]
	for i := range cells {
		cells[i] = normalize.Text(r.Cells[i])
	}
	s.enter(r.Sheet)
	s.cells[s.width] = s.outside.Mark(r.Mark, cells, s.known.notes)
	s.cells[s.width+1] = r.Sheet
	s.cells[s.width+2] = s.outside.Section
	if s.foreign != "" {
		judged = judgement{undeclared, foreignSubject, s.foreign}
	}
	s.families.next(cells, subject)
	for at := range s.columns {
		c := &s.columns[at]
		v := c.Add(s.cells[at], r.Line)
		if v.Force != reading.InForce {
			judged.worsen(judgement{statusFor(v.Force, c.Title()), unknownStatus, c.name})
		}
		if s.families.current != "" && (at < s.width || c.name == reading.MarkColumn) && c.Spreads(v) {
			s.noteSign(familySign{at, v, s.families.subject})
		}
	}
	judged.worsen(s.evaluateByFamily(judged.status))
	if judged.status < NotInForce {
		s.counted++
	}
	if judged.status == undeclared {
		s.undecided++
	}
	return judged
}

// takeHeading reports whether a row is a heading such as 本年度减员, and no record.
func (s *survey) takeHeading(r Row) bool {
	s.enter(r.Sheet)
	return len(r.Header) > 1 && s.outside.TakeHeading(r.Cells)
}

// enter ends the section of the last heading if another sheet begins.
func (s *survey) enter(sheet string) {
	if sheet != s.sheet {
		s.sheet = sheet
		s.outside.Section = ""
	}
}

// noteMention takes an undeclared column in which an identifier was found.
func (s *survey) noteMention(column string) {
	if s.mentions == nil {
		s.mentions = map[string]bool{}
	}
	s.mentions[column] = true
}

// finish returns the load's profile, and adds to the report what can be shown of it.
func (s *survey) finish(state LoadState, r *quality.Report) *measuredLoad {
	p := cmp.Or(s.builder, profile.NewBuilder(nil)).Finish(state.Layout)
	p.InForce = s.counted
	p.Duplicates = r.Duplicates
	for _, name := range slices.Sorted(maps.Keys(s.item.Contract.Columns)) {
		terms := s.item.Contract.byColumn[profile.Fold(name)]
		if ends := slices.Concat(terms.NotInForce, terms.HouseholdNotInForce); len(ends) > 0 {
			p.Filter += fmt.Sprint(name, ends)
		}
	}
	r.NotInForce = p.Rows - p.InForce
	r.Profile = s.describe(p)
	return &measuredLoad{Profile: p, stated: state.Stated}
}

// ProfileOf measures the rows of one subject. The header must have the columns that the contract names.
func (m *Mapping) ProfileOf(header []Column, rows [][]string) *quality.Profile {
	s := newSurvey(m)
	for _, cells := range rows {
		_, _ = s.add(Row{Header: header, Cells: cells}, "the subject") // only a missing column is an error
	}
	var r quality.Report
	s.finish(LoadState{}, &r)
	return r.Profile
}
