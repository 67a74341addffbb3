//go:build long && !race

package simulation

import (
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
)

// fromDocument is the confirmation of officers who have a person's identity document before them.
func fromDocument(p person, officers []exchange.Operator) []cases.NameConfirmation {
	return []cases.NameConfirmation{{Party: "applicant", Reason: cases.NotCompared, Officers: officers, Number: p.id}}
}

// applyUncompared has an applicant bring the only material that could compare their name. The clerk may have typed
// somebody else's number. Two officers confirm the name with the signature, afterwards, or never.
func (s *simulation) applyUncompared(st step) {
	c, _ := s.newCase(st)
	c.declined = false
	if s.operators[c.clerk].suspended {
		panic(nothingToDo{})
	}
	applicant := st.person
	if st.slip == "wrong number" {
		applicant = st.other
	}
	system := s.system(requester)
	draft := must(system.PlanCase(s.ctx, cases.Plan{Matter: demo.StoryMatter, Case: exchange.Case(c.number),
		Parties:   []cases.Person{{Role: "applicant", Name: applicant.name, Subject: c.person.subject()}},
		Materials: []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "home"}, Reason: "own-choice"}}}))
	c.id = draft.ID
	c.flaw = &prohibition{entitled, "nobody has matched or confirmed the name"}
	sheet := draft.Parties[0].Sheet
	a := cases.Application{Plan: c.id, Staff: cases.Staff{Operator: exchange.Operator(c.clerk)},
		Sheets: []cases.SignedSheet{{Party: "applicant", Root: sheet.Root, Agreed: sheet.Numbers(), Channel: "window",
			Evidence: []string{hashOf(c.number)}, Officers: witnesses()}}}
	names := fromDocument(applicant, st.officers())
	confirmed := func(_ cases.Case, err error) bool {
		if st.slip == "" {
			check(err)
			c.flaw = nil
		}
		return err == nil
	}

	early := a
	early.Names = names
	if s.turn(st)%2 == 0 || !confirmed(system.SubmitCase(s.ctx, early)) {
		s.checkUnconfirmed(c, must(system.SubmitCase(s.ctx, a)))
		if s.rand.IntN(4) > 0 {
			confirmed(system.UpdateCase(s.ctx, c.id, cases.Update{Names: names}))
		}
	}
	if c.flaw == nil {
		s.checkConfirmed(c)
	} else {
		s.checkUnconfirmed(c, must(system.Case(s.ctx, c.id)))
	}
	s.closeCase(c)
}

func (s *simulation) checkConfirmed(c *caseFile) {
	seen := s.observeCase(c, c.clerk, caseText(s.awaitCase(c)))
	want := s.valuesOf(record{caseItems()[1], c.person}, "valid")
	if len(seen) == 0 && len(want) > 0 && s.checkCase(c.clerk, c, want[0], true) == nil {
		check(fmt.Errorf("the case %s lacks its material after the confirmation", c.number))
	}
}

// checkUnconfirmed requires that a case shows nothing, and cannot be approved.
func (s *simulation) checkUnconfirmed(c *caseFile, got cases.Case) {
	s.observeCase(c, c.clerk, caseText(got))
	if got.Parties[0].NameCheck.State.Cleared() {
		s.violate(entitled, "a name is cleared without a comparison or two officers", c.number)
	}
	approval := cases.Closing{Operator: witnesses()[0], Result: cases.Approved}
	if _, err := s.system(requester).DecideCase(s.ctx, c.id, approval); err == nil {
		s.violate(entitled, "a case is approved without a matched or confirmed name", c.number)
	}
}
