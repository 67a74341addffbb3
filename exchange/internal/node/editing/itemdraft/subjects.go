package itemdraft

import (
	"cmp"
	"errors"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/reading"
)

// errNoSubject means that no column could identify whom the rows are about.
var errNoSubject = errors.New("no column has valid citizen numbers or credit codes: " +
	"the data needs at least one row, with its identifier exported as text")

// LacksSubject reports whether an error of Add means that no column has identifiers.
func (Request) LacksSubject(err error) bool { return errors.Is(err, errNoSubject) }

// subjectColumns says whom a row is about.
type subjectColumns struct {
	subject                    *column
	otherSubjects, notSubjects []*column
}

func (s subjectColumns) subjects() []*column { return append([]*column{s.subject}, s.otherSubjects...) }

func (s subjectColumns) declares(c *column) bool {
	return slices.Contains(s.subjects(), c) || slices.Contains(s.notSubjects, c)
}

// settings returns the source's keys for the further columns.
func (s subjectColumns) settings(name func(*column) string) (m fileedit.Mapping) {
	for i, columns := range [][]*column{s.otherSubjects, s.notSubjects} {
		var names []string
		for _, c := range columns {
			names = append(names, name(c))
		}
		if names != nil {
			m = append(m, pair([]string{"other_subjects", "not_subjects"}[i], names))
		}
	}
	return m
}

// candidates returns the columns that could be the subject's.
func (d *draft) candidates() []*column {
	return slices.DeleteFunc(slices.Clone(d.columns), func(c *column) bool { return !c.identifies() })
}

// proposeSubject returns the only column whose title is known to mean the subject's identifier. For an owner who
// confirms it, the first of a couple will do.
func (d *draft) proposeSubject() *column {
	byParty := map[reading.Party][]*column{}
	for _, c := range d.candidates() {
		byParty[d.whose(c)] = append(byParty[d.whose(c)], c)
	}
	own := byParty[reading.Own]
	if joint := byParty[reading.Joint]; own == nil && len(joint) > 1 && d.proposing() {
		own = joint[:1]
	}
	if len(own) != 1 || 2*(own[0].persons+own[0].orgCodes) < own[0].filled {
		return nil
	}
	return own[0]
}

func (d *draft) askSubject() error {
	candidates := d.candidates()
	if len(candidates) == 0 {
		return errNoSubject
	}
	proposed := d.proposeSubject()
	d.subject = cmp.Or(proposed, candidates[0])
	if proposed == nil || d.given("subject") {
		d.ask("subject", d.describe(candidates), d.setSubjects)
	}
	if d.given("not-subject") {
		d.ask("not-subject", d.describe(d.columns), func(answer string) (err error) {
			d.notSubjects, err = d.columnList(answer)
			if slices.ContainsFunc(d.subjects(), func(c *column) bool { return slices.Contains(d.notSubjects, c) }) {
				return exchange.Errorf("a column is also given as a subject")
			}
			return err
		})
	}
	for _, c := range d.columns {
		if c.mentions[d.subject.kind()] && c.title() != "" && !d.declares(c) {
			d.askRole(c)
		}
	}
	return nil
}

func (d *draft) setSubjects(answer string) error {
	list, err := d.columnList(answer)
	if err != nil {
		return err
	}
	for i, c := range list {
		if !c.identifies() && (i == 0 || c.filled > 0) {
			return exchange.Errorf("column %q has no valid identifier", c.title())
		}
	}
	d.subject, d.otherSubjects = list[0], list[1:]
	return nil
}

// askRole settles a further column with identifiers. One that stays undeclared is an open question of the item.
func (d *draft) askRole(c *column) {
	switch party := d.whose(c); {
	case d.prompt != nil && !d.proposing():
		d.promptRole(c)
	case party == reading.Joint && c.identifies() && (d.proposing() || d.inTrial()):
		d.otherSubjects = append(d.otherSubjects, c)
	case party == reading.Other && reading.IsAgent(c.title()),
		d.proposing() && (party == reading.Other || c.isMostlyIn(d.subject)): // as the heads of households are
		d.notSubjects = append(d.notSubjects, c)
	}
}

func (d *draft) promptRole(c *column) {
	help := d.sprintf("this column has identifiers too. Should a request about one of these people return the row as " +
		"theirs? Answer yes for a co-owner, and no for a relative or an agent.\n      one of: yes, no")
	d.resolve(c.title(), help, "", func(answer string) error {
		answer = yesOrNo(answer)
		if answer == "yes" {
			d.otherSubjects = append(d.otherSubjects, c)
		} else if answer == "no" {
			d.notSubjects = append(d.notSubjects, c)
		}
		return checkChoices([]string{"yes", "no"}, answer)
	})
}

func (d *draft) columnList(answer string) (list []*column, err error) {
	if c, err := d.column(answer); err == nil { // a title can have a comma
		return []*column{c}, nil
	}
	for _, name := range splitList(answer) {
		c, err := d.column(name)
		if err != nil {
			return nil, err
		}
		list = append(list, c)
	}
	return list, nil
}
