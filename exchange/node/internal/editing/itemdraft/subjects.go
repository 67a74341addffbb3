package itemdraft

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
)

// ErrNoSubject means that no column could identify whom the rows are about.
var ErrNoSubject = errors.New("no column has valid citizen numbers or credit codes: " +
	"the data needs at least one row, with its identifier exported as text")

// LacksSubject reports whether an error of Add means that no column has identifiers.
func (Request) LacksSubject(err error) bool { return errors.Is(err, ErrNoSubject) }

var (
	otherParty = regexp.MustCompile(`(?i)配偶|监护|代理|代表|经办|联系人|父|母|子女|spouse|guardian|agent|parent`)
	equalParty = regexp.MustCompile(`(?i)[男女夫妻]方|丈夫|妻子|共有权?人|husband|wife|co.?owner`)
)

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
func (s subjectColumns) settings(name func(*column) string) (m mapping) {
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

func (d *draft) askSubject() error {
	candidates := slices.DeleteFunc(slices.Clone(d.columns), func(c *column) bool { return !c.identifies() })
	if len(candidates) == 0 {
		return ErrNoSubject
	}
	d.subject = candidates[0]
	certain := len(candidates) == 1 && 2*(d.subject.persons+d.subject.orgCodes) >= d.subject.filled &&
		!otherParty.MatchString(d.subject.name)
	if !certain || d.given("subject") {
		d.ask("subject", d.describe(candidates), d.setSubjects)
	}
	if d.given("not-subject") {
		d.ask("not-subject", d.describe(d.columns), func(answer string) (err error) {
			d.notSubjects, err = d.columnList(answer)
			if slices.ContainsFunc(d.subjects(), func(c *column) bool { return slices.Contains(d.notSubjects, c) }) {
				return errors.New("a column is also given as a subject")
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
			return fmt.Errorf("column %q has no valid identifier", c.title())
		}
	}
	d.subject, d.otherSubjects = list[0], list[1:]
	return nil
}

// askRole asks about a column with identifiers. Without a terminal it stays undeclared, which the source check reports.
func (d *draft) askRole(c *column) {
	if d.prompt != nil {
		help := "this column has identifiers too. Is a row also about them, as about a spouse or co-owner " +
			"and not an agent?\n      one of: yes, no"
		d.resolve(c.title(), help, "", func(answer string) error {
			if answer == "yes" {
				d.otherSubjects = append(d.otherSubjects, c)
			} else if answer == "no" {
				d.notSubjects = append(d.notSubjects, c)
			}
			return checkChoices([]string{"yes", "no"}, answer)
		})
	} else if d.inTrial() && c.identifies() && equalParty.MatchString(c.name) && !otherParty.MatchString(c.name) {
		d.otherSubjects = append(d.otherSubjects, c)
	}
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
