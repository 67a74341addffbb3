package source

import (
	"cmp"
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

// A survey profiles the rows of one load, and says which of them are in force.
type survey struct {
	item    *mapping
	builder *profile.Builder // nil before the first row
	watched []watchedColumn
	cells   []string
	section bool // a heading has announced cancelled rows
	counted int  // the rows that are not left out

	asOf      time.Time       // the time of the data
	day       string          // its date
	imposed   []rowFilter     // doubt further rows; see overlooked
	undecided int             // rows
	mentions  map[string]bool // the undeclared columns that have identifiers
	remarks   []remarkTally   // by column
	headings  headings

	// Results of finish:
	dated bool // the day of the data matters
	// overlooked would doubt the rows of a strict item about which a question is open, and which were let count because
	// only the whole load has raised it.
	overlooked []rowFilter
}

// watchedColumn is a filter of the contract, or a column that the contract may have overlooked.
type watchedColumn struct {
	rowFilter
	at        int
	declared  bool
	imposed   bool
	deadlines [reading.Ended + 1]int // of a dated filter: the rows by what their date says
	verdicts  map[string]verdict     // by cell, because the patterns are too slow for every row
}

// These limit what is remembered about a column's cells.
const maxRemembered, maxRememberedCell = 256, 64

type verdict struct {
	status    rowStatus
	cancelled string // see profile.Status.Cancels
	deadline  reading.Force
}

func (s *survey) begin(header []column) error {
	columns := make([]profile.Column, len(header))
	for i, c := range header {
		columns[i] = profile.Column{Name: strings.Clone(c.name), Spec: s.item.specOf(c)}
		w, watched := s.item.watch(c)
		if watched {
			w.at = i
			s.watched = append(s.watched, w)
		}
		s.remarks = append(s.remarks, remarkTally{rowFilter: w.rowFilter, watched: watched})
		for _, f := range s.imposed {
			if f.column == c.name {
				s.watched = append(s.watched,
					watchedColumn{rowFilter: f, at: i, declared: true, imposed: true, verdicts: map[string]verdict{}})
			}
		}
	}
	s.day = s.item.dayOf(s.asOf)
	s.builder = profile.NewBuilder(columns, s.asOf)
	s.cells = make([]string, len(header))
	for name := range s.item.contract.Columns {
		if !slices.ContainsFunc(header, func(c column) bool { return sameName(c.name, name) }) {
			return errNoContractColumn(name)
		}
	}
	return nil
}

func (m *mapping) specOf(c column) profile.Spec {
	terms := m.contract.byColumn[profile.Fold(c.name)]
	f, mapped := m.fieldIn(c.name)
	_, selects := m.param(f.Name)
	spec := profile.Spec{Title: f.Title, Labels: selects || m.isKey(f), Grouped: terms.grouped(),
		Varies: terms.Varies || len(terms.NotInForce) > 0, Declared: terms.meanings()}
	spec.Declared = slices.Concat(spec.Declared, f.Values, literalTexts(slices.Collect(maps.Keys(m.codes[f.Name]))))
	if c.declared {
		spec.Role = profile.Subject
		spec.Varies = spec.Varies || slices.Contains(m.notSubjects, c.name)
	} else if mapped {
		spec.Role = m.roleOf(f)
	}
	return spec
}

func (m *mapping) roleOf(f exchange.CatalogueField) profile.Role {
	switch {
	case f.Type == "date":
		return profile.Date
	case f.Type == "number" && m.isAmount(m.position(f.Name)):
		return profile.Amount
	}
	return profile.Text
}

func (m *mapping) watch(c column) (w watchedColumn, ok bool) {
	w.verdicts = map[string]verdict{}
	for _, f := range m.contract.filters {
		if sameName(f.column, c.name) {
			w.rowFilter = f
			w.declared = true
			return w, true
		}
	}
	field, shared := m.fieldIn(c.name)
	w.rowFilter = m.newFilter(c.name, m.contract.byColumn[profile.Fold(c.name)], profile.StatusOf(c.name, field.Title))
	w.terms.Unconfirmed = nil // those of a column that is no filter are about its cells
	if m.contract.Strict && w.kind == profile.OtherStatus && reading.IsOtherStatus(cmp.Or(field.Title, c.name)) {
		return w, false
	}
	// The reader of a single record sees a shared status, and judges it. A list's total would hide it.
	return w, !c.declared && (!shared || m.isKey(field) || m.Rows != nil && w.kind != profile.NoStatus)
}

// add takes a well-formed row. subject is as for profile.Builder.Add. column is the one that has decided the status.
func (s *survey) add(r row, subject string) (status rowStatus, column string, err error) {
	if s.builder == nil {
		if err := s.begin(r.header); err != nil {
			return undeclared, "", err
		}
	}
	for i := range s.cells {
		s.cells[i] = normalize.Text(r.cells[i])
		s.remarks[i].add(s.cells[i])
	}
	s.builder.Add(subject, s.cells)
	if subject == "" {
		s.noteHeading(row{line: r.line, cells: s.cells})
	}
	belowHeading := s.headings.ended && subject != ""
	if s.section && s.item.contract.declared && s.item.contract.filters == nil ||
		belowHeading && s.item.contract.Strict {
		status = undeclared
	}
	for i := range s.watched {
		w := &s.watched[i]
		if !w.declared && w.kind == profile.NoStatus && w.kind.Cancels(s.cells[w.at]) == "" {
			continue
		}
		v := w.judge(s.cells[w.at], s.day)
		if v.cancelled != "" {
			s.builder.Cancelled(w.at, v.cancelled)
		}
		if w.dated {
			w.deadlines[v.deadline]++
		}
		if v.status > status && s.item.contract.declared {
			status = v.status
			column = w.column
		}
	}
	if status < notInForce {
		s.counted++
	}
	if status < notInForce && belowHeading {
		s.headings.rows++
	}
	if status == undeclared || status == inForce && r.struck {
		s.undecided++
	}
	return status, column, nil
}

// noteMention takes an undeclared column in which an identifier was found.
func (s *survey) noteMention(column string) {
	if s.mentions == nil {
		s.mentions = map[string]bool{}
	}
	s.mentions[column] = true
}

// noteHeading takes a row without a subject.
func (s *survey) noteHeading(r row) {
	s.section = s.section || profile.AnnouncesCancelled(r.cells)
	s.headings.add(r)
}

func (w *watchedColumn) judge(cell, day string) verdict {
	v, known := w.verdicts[cell]
	if known {
		return v
	}
	cell = strings.Clone(cell)
	v.status = w.statusOf(cell, day)
	_, listed := w.listed(cell)
	if w.dated {
		v.deadline = reading.InForce // a cell that the contract names raises no question
	}
	if w.dated && !listed {
		v.deadline = w.deadline.Force(cell, day)
	}
	switch {
	case w.leavesToReader(v.status), w.imposed && !listed && !w.dated && !lists(w.terms.Unconfirmed, profile.Any):
		v.status = inForce
	case v.status == undeclared && !w.dated && !w.imposed:
		v.cancelled = w.kind.Cancels(cell)
	}
	if len(w.verdicts) < maxRemembered && len(cell) <= maxRememberedCell {
		w.verdicts[cell] = v
	}
	return v
}

// finish returns the load's profile, and adds to the report what can be shown of it.
func (s *survey) finish(layout profile.Layout, r *Report) *measuredLoad {
	p := cmp.Or(s.builder, profile.NewBuilder(nil, s.asOf)).Finish(layout)
	p.InForce = s.counted
	p.Duplicates = r.Duplicates
	for _, f := range s.item.contract.filters {
		if len(f.terms.NotInForce) > 0 {
			p.Filter += fmt.Sprint(f.column, f.terms.NotInForce)
		}
	}
	r.NotInForce = p.Rows - p.InForce
	r.Profile = s.describe(p)
	return &measuredLoad{Profile: p}
}
