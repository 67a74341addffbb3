//go:build long && !race

package simulation

import (
	"fmt"
	"net/url"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// colleague is an operator of the case's unit whose rights never change.
func (c *caseFile) colleague() string {
	if c.atCounter {
		return c.unit + "witness"
	}
	return "witness"
}

func (s *simulation) soundCases() []*caseFile {
	return filter(s.cases, func(c *caseFile) bool { return !c.closed && !c.lost && c.flaw == nil })
}

// readCase returns the values that the department still has in a case.
func (s *simulation) readCase(c *caseFile) []*value {
	if c.atCounter {
		return s.observeCase(c, c.colleague(), s.clerk(c.colleague()).get(c.address()).ok().body)
	}
	return s.observeCase(c, c.clerk, caseText(must(s.system(requester).Case(s.ctx, c.id))))
}

// handOver notes that a colleague has acted in a case. They take it over if its clerk has left, and it reports that.
func (s *simulation) handOver(c *caseFile) bool {
	c.stored = s.step
	o := s.operators[c.clerk]
	if !o.suspended && o.role == c.roles[0] && o.unit == c.unit {
		c.roles = append(c.roles, handler)
		return false
	}
	c.clerk = c.colleague()
	c.unit = s.operators[c.clerk].unit
	c.roles = slices.Insert(c.roles, 0, handler)
	return true
}

// transferClerk moves the clerk of an open case to the other unit. The case must keep what it has.
func (s *simulation) transferClerk(st step) {
	s.repair(requester)
	atCounter := s.turn(st)%2 == 0
	c := recent(s.rand, filter(s.soundCases(), func(c *caseFile) bool {
		return c.atCounter == atCounter && slices.Contains(clerks(), c.clerk) && !s.operators[c.clerk].suspended
	}))
	before := s.readCase(c)
	name := c.clerk
	o := s.operators[name]
	o.unit = map[string]string{"": "town", "town": ""}[o.unit]
	s.rosterChanged()
	s.entryChanged(name)
	check(s.publishRoster(requester, bothAdministrators()))
	for _, other := range filter(s.cases, func(c *caseFile) bool { return c.atCounter && c.clerk == name }) {
		other.clerk = other.colleague()
	}
	if c.atCounter {
		s.viewAtCounter(c, name)
	} else if s.rand.IntN(2) == 0 && o.unit != c.unit {
		s.handOver(c)
		must(s.system(requester).UpdateCase(s.ctx, c.id, cases.Update{Operator: exchange.Operator(c.clerk)}))
	}
	after := s.readCase(c)
	if lost := filter(before, func(v *value) bool { return !slices.Contains(after, v) }); len(lost) > 0 {
		s.violate(local, "a case has lost a material with its clerk's transfer", *lost[0])
	}
}

// extendCase has the applicant sign every line of a new sheet before the two witnesses.
func (s *simulation) extendCase(st step) {
	for _, dept := range voters() {
		s.repair(dept)
	}
	c := recent(s.rand, filter(s.soundCases(), func(c *caseFile) bool {
		return s.wrongNames[c.person] <= 2 && (!c.atCounter || c.unit == "" && st.slip == "")
	}))
	if c.atCounter {
		s.extendAtCounter(st, c)
	} else {
		s.extendBySystem(st, c)
	}
	s.handOver(c)
	c.declined = false
	clear(c.withdrawn)
	job := record{caseItems()[1], c.person}
	want := s.valuesOf(job, "valid")
	admitted := slices.Contains(s.roles[caseItems()[0]], handler) && slices.Contains(s.roles[job.item], handler)
	if len(want) == 0 || !admitted {
		s.readCase(c)
	} else if !slices.Contains(s.readCase(c), want[0]) {
		check(fmt.Errorf("the extended case %s lacks the value in force", c.number))
	}
}

func (s *simulation) extendBySystem(st step, c *caseFile) {
	system := s.system(requester)
	draft := must(system.PlanCase(s.ctx, cases.Plan{Extends: c.id}))
	sheet := draft.Parties[0].Sheet
	a := cases.Application{Plan: draft.ID, Staff: cases.Staff{Operator: exchange.Operator(c.colleague())},
		Sheets: []cases.SignedSheet{{Party: "applicant", Root: sheet.Root, Agreed: sheet.Numbers(), Channel: "window",
			Evidence: []string{hashOf(st.caseNumber())}, Officers: st.officers()}}}
	if st.slip != "withdrawn meanwhile" {
		for range st.attempts() {
			_, err := system.SubmitCase(s.ctx, a)
			s.requireTwo(st, err)
		}
		return
	}
	lines := must(system.Case(s.ctx, c.id)).Parties[0].Sheet.Lines
	line := oneOf(s.rand, filter(lines, func(l cases.Line) bool { return l.State == "agreed" })...)
	must(system.WithdrawLine(s.ctx, c.id,
		cases.Withdrawal{Party: "applicant", Line: line.Number, Officer: witnesses()[0]}))
	c.withdrawn[string(line.Provider)] = true
	if _, err := system.SubmitCase(s.ctx, a); err == nil {
		s.violate(revoked, "a sheet from before a withdrawal has undone it", c.number)
	}
	panic(nothingToDo{})
}

func (s *simulation) extendAtCounter(st step, c *caseFile) {
	clerk := s.clerk(c.colleague())
	draft := clerk.post(c.address(), url.Values{"do": {"extend"}}).ok()
	form := url.Values{"witness": {"second"}, "applicant-agreed": {"1", "2"}}
	scan := s.chooseScan(st, &caseFile{number: st.caseNumber()})
	shown, submitted := clerk.collect(clerk.upload(draft.path, form, "applicant-scan", scan),
		s.officer(requester, "second"))
	if !submitted {
		check(shown)
	}
}
