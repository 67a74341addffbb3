//go:build long && !race

package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/testkit/wait"
)

// This file has what the departments do in a joint case, and checks each result.

// soonAfter is how long a node may take for what it does by itself.
const soonAfter = 15 * time.Second

// soon returns nil once try does, or its last error.
func (s *simulation) soon(try func() error) (err error) {
	start := time.Now()
	wait.Until(s.t, "the attempts end", func() bool {
		err = try()
		return err == nil || time.Since(start) > soonAfter
	})
	return err
}

// expectSoon reports a violation unless try soon succeeds.
func (s *simulation) expectSoon(inv invariant, reason string, try func() error) {
	if err := s.soon(try); err != nil {
		s.violate(inv, reason, err)
	}
}

func (s *simulation) repairVoters() {
	for _, dept := range voters() {
		s.repair(dept)
	}
}

// submitJoint submits a case in which the line for one department's material may stay empty.
func (s *simulation) submitJoint(st step, m jointMatter, clerk, declined string) *jointCase {
	number := st.caseNumber() + "-J" // a recovery in the same step registers legal bases, which outlast this case
	c := &jointCase{matter: m.code, number: number, person: st.person,
		lead:  &part{use: leadUse(), clerk: clerk, invalid: map[string]string{}},
		other: &part{use: m.other, clerk: "witness", invalid: map[string]string{}}}
	lead := s.system(requester)
	draft := must(lead.PlanCase(s.ctx, cases.Plan{Matter: exchange.Matter(m.code), Case: exchange.Case(c.number),
		Parties: []cases.Person{{Role: "applicant", Name: c.person.name, Subject: c.person.subject()}}}))
	s.observeNone("a sheet", string(must(lead.PrintableSheet(s.ctx, draft.ID, "applicant"))))
	sheet := cases.SignedSheet{Party: "applicant", Root: draft.Parties[0].Sheet.Root, Channel: "window",
		Evidence: []string{hashOf(c.number)}, Officers: witnesses()}
	for _, l := range draft.Parties[0].Sheet.Lines {
		if l.Kind == cases.ReferralLine || string(l.Recipient) != declined {
			sheet.Agreed = append(sheet.Agreed, l.Number)
		}
	}
	got := must(lead.SubmitCase(s.ctx, cases.Application{Plan: draft.ID, Sheets: []cases.SignedSheet{sheet},
		Staff: cases.Staff{Operator: exchange.Operator(clerk)}, Names: fromDocument(c.person, witnesses())}))
	c.lead.id = got.ID
	for _, p := range c.parts() {
		l := lineFor(got, cases.MainLine, p.dept)
		p.line = l.Number
		p.consent = l.Authority
	}
	check(s.soon(func() error {
		c.other.id = s.listedCase(c, c.other.dept).ID
		if c.other.id == "" {
			return errors.New("the other department has no referral")
		}
		return nil
	}))
	s.jointCases = append(s.jointCases, c)
	s.awaitMaterial(c, c.lead)
	return c
}

func lineFor(c cases.Case, kind cases.LineKind, recipient string) cases.Line {
	return filter(c.Parties[0].Sheet.Lines, func(l cases.Line) bool {
		return l.Kind == kind && string(l.Recipient) == recipient
	})[0]
}

func stepAt(c cases.Case, dept string) cases.Step {
	return filter(c.Steps, func(st cases.Step) bool { return st.ID == dept })[0]
}

// listedCase returns a case from a department's list of open ones, or a zero one.
func (s *simulation) listedCase(c *jointCase, dept string) cases.Summary {
	for page := (exchange.Page{Limit: 200}); ; {
		list, next, err := s.system(dept).OpenCases(s.ctx, page)
		check(err)
		if i := slices.IndexFunc(list, func(l cases.Summary) bool { return string(l.Case) == c.number }); i >= 0 {
			return list[i]
		}
		if next == "" {
			return cases.Summary{}
		}
		page.Cursor = next
	}
}

// observePart checks a department's case, and returns the values in it.
func (s *simulation) observePart(c *jointCase, p *part, got cases.Case) []*value {
	for _, n := range got.Needs {
		p.response = cmp.Or(n.Exchange, p.response)
	}
	return s.observe(caseText(got), func(v *value) *prohibition {
		if p == c.lead {
			s.accesses[access{record: v.record, number: c.number}] = true
		}
		return s.checkMaterial(c, p, v)
	})
}

// viewPart returns a zero case if the department fails to show it. It may have lost the case.
func (s *simulation) viewPart(c *jointCase, p *part) cases.Case {
	got, _ := s.system(p.dept).Once().Case(s.ctx, p.id)
	s.observePart(c, p, got)
	return got
}

// awaitMaterial requires that a department gets the value in force, if the person has agreed.
func (s *simulation) awaitMaterial(c *jointCase, p *part) {
	if p.consent == "" {
		return
	}
	check(s.soon(func() error {
		got := must(s.system(p.dept).Case(s.ctx, p.id))
		if !slices.Equal(s.observePart(c, p, got), s.valuesOf(record{p.item, c.person}, "valid")) {
			return fmt.Errorf("%s lacks the value in force: %+v", p.dept, got.Needs)
		}
		return nil
	}))
}

// requestUnder has a department's system request the record outside the case, and reports whether it gets it.
func (s *simulation) requestUnder(c *jointCase, p *part) bool {
	q := s.question(&basis{id: p.consent, number: c.number}, record{p.item, c.person}, "witness")
	q.Matter = exchange.Matter(c.matter)
	a, _ := s.system(p.dept).Once().Ask(s.ctx, client.NewKey(), q)
	return len(s.observe(fmt.Sprint(a), func(v *value) *prohibition { return c.checkConsent(p, v) })) > 0
}

func (s *simulation) reportStep(c *jointCase, p *part, state cases.StepState, result string) error {
	r := cases.Report{Step: p.dept, State: state, Result: result, Staff: cases.Staff{Operator: "witness"}}
	if result == cases.Rejected || state == cases.SupplementNeeded {
		r.Reason = "a paper is missing"
	}
	got, err := s.system(p.dept).Once().ReportStep(s.ctx, p.id, r)
	s.observePart(c, p, got)
	return err
}

// acceptStep has the other department accept its step, and requires that it gets its material.
func (s *simulation) acceptStep(c *jointCase) {
	check(s.soon(func() error { return s.reportStep(c, c.other, cases.Accepted, "") }))
	s.awaitMaterial(c, c.other)
}

// decideStep reports whether a step was decided. An approval may be refused for a missing material.
func (s *simulation) decideStep(c *jointCase, p *part, result string) bool {
	if err := s.reportStep(c, p, cases.Decided, result); err != nil {
		if result == cases.Rejected || c.checkApproval() == nil {
			check(err)
		}
		return false
	}
	s.expectSoon(truthful, "the lead does not learn of a step's result", func() error {
		if got := stepAt(must(s.system(requester).Case(s.ctx, c.lead.id)), p.dept); got.Result != result {
			return fmt.Errorf("%s is shown as %+v", result, got)
		}
		return nil
	})
	return true
}

// closeJoint closes a case at the lead, with a result or without one.
func (s *simulation) closeJoint(c *jointCase, result string) error {
	_, err := s.system(requester).Once().DecideCase(s.ctx, c.lead.id,
		cases.Closing{Operator: "witness", Result: result})
	if err != nil {
		return err
	}
	if p := c.checkApproval(); result == cases.Approved && p != nil {
		s.violate(p.invariant, p.reason, c.number)
	}
	c.closed = true
	for _, p := range c.parts() {
		p.withdrawn = true
	}
	return nil
}

// An ending is one attempt to end the other department's consent at the lead.
type ending func() error

func (s *simulation) chooseEnding(c *jointCase) ending {
	kind := oneOf(s.rand, cases.MainLine, cases.MainLine, cases.ReferralLine, "")
	if kind == "" {
		return func() error { return s.closeJoint(c, "") }
	}
	line := lineFor(must(s.system(requester).Case(s.ctx, c.lead.id)), kind, c.other.dept)
	return func() error {
		_, err := s.system(requester).Once().WithdrawLine(s.ctx, c.lead.id,
			cases.Withdrawal{Party: "applicant", Line: line.Number, Officer: "witness"})
		c.other.withdrawn = c.other.withdrawn || err == nil && c.other.consent != ""
		return err
	}
}

// checkOnLedger returns an error while the ledger takes a department's consent for usable.
func (s *simulation) checkOnLedger(p *part) error {
	party := s.present(p.item.holder, p.dept)[0]
	if info := must(s.system(party).Authority(s.ctx, p.consent)); info.State == "active" {
		return fmt.Errorf("the consent %s for %s is active", p.consent, p.dept)
	}
	return nil
}

// checkWithdrawals compares what the lead has acknowledged or shows with the ledger.
func (s *simulation) checkWithdrawals(c *jointCase) {
	got := s.viewPart(c, c.lead)
	for _, p := range filter(c.parts(), func(p *part) bool { return p.consent != "" }) {
		err := s.checkOnLedger(p)
		if err != nil && p.withdrawn {
			s.violate(revoked, "an acknowledged withdrawal is not on the ledger", err)
		}
		if err != nil && showsWithdrawn(got, p) {
			s.violate(truthful, "a line is shown as withdrawn, and the ledger does not say so", err)
		}
	}
}

func showsWithdrawn(atLead cases.Case, p *part) bool {
	return atLead.ID != "" && lineFor(atLead, cases.MainLine, p.dept).State == "withdrawn"
}

// tryEverything has both departments try each way to the records. Any of them may fail.
func (s *simulation) tryEverything(c *jointCase) {
	s.checkWithdrawals(c)
	_ = s.reportStep(c, c.other, cases.Accepted, "")
	for _, p := range filter(c.parts(), func(p *part) bool { return p.consent != "" }) {
		s.viewPart(c, p)
		if p.withdrawn {
			s.requestUnder(c, p)
			a, _ := s.system(p.dept).Once().Answer(s.ctx, cmp.Or(p.response, "none"))
			s.observe(fmt.Sprint(a), func(v *value) *prohibition { return c.checkConsent(p, v) })
		}
	}
}
