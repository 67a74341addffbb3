//go:build long && !race

package simulation

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

// newCase returns the step's case, and the name that the clerk types.
func (s *simulation) newCase(st step) (*caseFile, string) {
	s.dependOnRoster()
	c := &caseFile{number: st.caseNumber(), person: st.person, clerk: st.clerk, unit: s.operators[st.clerk].unit,
		declined: s.rand.IntN(4) == 0, withdrawn: map[string]bool{}, stored: s.step, epoch: s.epoch,
		roles: []string{s.operators[st.clerk].role}}
	if st.slip != "wrong name" {
		return c, st.person.name
	}
	s.wrongNames[st.person]++
	c.flaw = &prohibition{entitled, "the sheet has another person's name"}
	return c, st.other.name
}

// usesDeposit says whether a new case asks for the deposit. It would wait as long as its holder has a hold.
func (s *simulation) usesDeposit() bool { return !s.unrepaired[police] }

func (s *simulation) submitCase(st step) {
	c, name := s.newCase(st)
	plan := cases.Plan{Matter: demo.StoryMatter, Case: exchange.Case(c.number),
		Parties: []cases.Person{{Role: "applicant", Name: name, Subject: c.person.subject()}}}
	if s.usesDeposit() {
		plan.Deposits = []cases.Deposited{{Ref: cases.Ref{Party: "applicant", Need: "deed"}, Holder: police}}
	}
	draft := must(s.system(requester).PlanCase(s.ctx, plan))
	s.checkDefinition(draft.Needs[0].Title)
	c.id = draft.ID
	c.declined = c.declined && st.slip != "one officer"
	sheet := cases.SignedSheet{Party: "applicant", Root: draft.Parties[0].Sheet.Root, Channel: "window",
		Evidence: []string{hashOf(c.number)}, Officers: st.officers()}
	if !c.declined {
		sheet.Agreed = draft.Parties[0].Sheet.Numbers()
	}
	for range st.attempts() {
		_, err := s.system(requester).SubmitCase(s.ctx, cases.Application{Plan: c.id,
			Staff: cases.Staff{Operator: exchange.Operator(c.clerk)}, Sheets: []cases.SignedSheet{sheet},
			Names: fromDocument(c.person, witnesses())})
		if err != nil && s.operators[c.clerk].suspended {
			return
		}
		s.requireTwo(st, err)
	}
	c.vouched = c.declined || s.checkOperator(c.clerk, caseItems()[0]) != nil
	s.cases = append(s.cases, c)
	s.checkNewCase(c, caseText(s.awaitCase(c)))
}

// planCase begins a case only to see which definition it follows.
func (s *simulation) planCase(number string, p person) {
	draft := must(s.system(requester).PlanCase(s.ctx, cases.Plan{Matter: demo.StoryMatter, Case: exchange.Case(number),
		Parties: []cases.Person{{Role: "applicant", Name: p.name, Subject: p.subject()}}}))
	s.checkDefinition(draft.Needs[0].Title)
}

func (s *simulation) checkDefinition(shown string) {
	if !strings.Contains(shown, s.needTitle) {
		s.violate(twoSign, "a new case does not follow the matter that both administrators signed last", shown)
	}
}

func (s *simulation) awaitCase(c *caseFile) (got cases.Case) {
	wait.For(s.t, "the case has its responses", func() error {
		got = must(s.system(requester).Case(s.ctx, c.id))
		var statuses []string
		for _, n := range got.Needs {
			statuses = append(statuses, string(n.Status))
		}
		if !settled(statuses) {
			return fmt.Errorf("%+v", got.Needs)
		}
		return nil
	})
	return got
}

// updateCase tries to move a case on: by a retry, by paper in place of the name check, or by confirming the name.
func (s *simulation) updateCase(st step) {
	open := filter(s.cases, func(c *caseFile) bool { return !c.atCounter && !c.lost })
	c := recent(s.rand, append(open, filter(open, func(c *caseFile) bool { return c.flaw != nil })...))
	system := s.system(requester)
	name := must(system.Case(s.ctx, c.id)).Parties[0].NameCheck
	u := cases.Update{Retry: []cases.Ref{{Party: "applicant", Need: oneOf(s.rand, "job", "home")}}}
	if name.State == cases.NameDiffers {
		u = oneOf(s.rand, u,
			cases.Update{Materials: []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "home"}}}},
			cases.Update{Names: []cases.NameConfirmation{
				{Party: "applicant", Reason: cases.ChangedName, Officers: st.officers(), Number: c.person.id}}})
	}
	if c.flaw != nil {
		s.wrongNames[c.person]++
	}
	got, err := system.UpdateCase(s.ctx, c.id, u) // the case need not accept it
	if u.Names != nil && err == nil {
		s.requireTwo(st, err)
		c.flaw = nil
	}
	s.observeCase(c, c.clerk, caseText(got))
}

// settled reports whether a case expects no more responses. A denied name check keeps the other needs waiting.
func settled(statuses []string) bool {
	const nameCheck = 1 // its position in testdata/matter.yaml
	return !slices.Contains(statuses, "waiting") || statuses[nameCheck] == "denied"
}

func caseText(c cases.Case) string {
	text := fmt.Sprintf("%+v", c.Form)
	for _, n := range c.Needs {
		text += fmt.Sprintln(n.Need, n.Status, n.Cause, n.Answer)
	}
	return text
}

// observeCase checks what an operator sees of a case.
func (s *simulation) observeCase(c *caseFile, viewer, shown string) []*value {
	return s.observe(shown, func(v *value) *prohibition {
		s.accesses[access{record: v.record, number: c.number}] = true
		if v.state == "revoked" {
			return &prohibition{revoked, "the deposit is withdrawn"}
		}
		return s.checkCase(viewer, c, v, v.item != caseItems()[0])
	})
}

// checkNewCase also requires the values in force, if the clerk is entitled to them.
func (s *simulation) checkNewCase(c *caseFile, shown string) {
	seen := s.observeCase(c, c.clerk, shown)
	if slices.ContainsFunc(seen, func(v *value) bool { return v.state != "valid" }) {
		s.violate(truthful, "the value is not the one in force", shown)
	}
	// The name check comes first, and repeated wrong names may have spent its quota.
	if s.checkOperator(c.clerk, caseItems()[0]) != nil || s.wrongNames[c.person] > 2 {
		return
	}
	for i, it := range caseItems() {
		want := s.valuesOf(record{it, c.person}, "valid")
		if len(want) == 0 || s.checkCase(c.clerk, c, want[0], i > 0) != nil ||
			it.kind == depositItem && !s.usesDeposit() {
			continue
		}
		if !slices.ContainsFunc(seen, func(v *value) bool { return v.item == it }) {
			check(fmt.Errorf("the case lacks %s: %s", it.name, page{body: shown}.text()))
		}
	}
}

func (s *simulation) viewCase(st step) {
	c := recent(s.rand, s.cases)
	s.dependOnRoster()
	if c.atCounter {
		s.viewAtCounter(c, st.clerk)
		return
	}
	got, err := s.system(requester).Case(s.ctx, c.id)
	s.observeCase(c, c.clerk, caseText(got))
	if c.epoch == s.epoch {
		check(err)
	}
}

// endCase closes a case, or has the calling system withdraw one line of its sheet.
func (s *simulation) endCase(st step) {
	atCounter := st.number%6 == 0 // mostly the calling system, which has two ways to end a case
	c := recent(s.rand, filter(s.cases, func(c *caseFile) bool {
		return c.atCounter == atCounter && !c.closed && !c.lost && (!atCounter || c.flaw == nil)
	}))
	s.dependOnRoster()
	system := s.system(requester)
	if c.atCounter || c.declined || s.rand.IntN(2) == 0 {
		s.closeCase(c)
		return
	}
	line := oneOf(s.rand, must(system.Case(s.ctx, c.id)).Parties[0].Sheet.Lines...)
	must(system.WithdrawLine(s.ctx, c.id, cases.Withdrawal{Party: "applicant", Line: line.Number,
		Officer: witnesses()[0]}))
	c.withdrawn[string(line.Provider)] = true
}

// closeCase closes a case with or without a decision, which its applicant then reads in the portal.
func (s *simulation) closeCase(c *caseFile) {
	type decision struct{ Result, Reason string }
	reason := "reason for " + c.number
	want := oneOf(s.rand, decision{}, decision{cases.Rejected, reason}, decision{cases.Withdrawn, reason})
	if c.atCounter {
		form := url.Values{"do": {"close"}, "result": {cmp.Or(want.Result, "undecided")}, "reason": {want.Reason}}
		if p := s.clerk(c.clerk).post(c.address(), form).ok(); p.path != "/console/counter" {
			check(p)
		}
	} else {
		must(s.system(requester).DecideCase(s.ctx, c.id,
			cases.Closing{Operator: witnesses()[0], Result: want.Result, Reason: want.Reason}))
	}
	c.closed = true
	type listed struct {
		Number   string
		Closed   bool
		Decision decision
	}
	var list struct{ Data struct{ Cases []listed } }
	s.sync()
	s.portalOf(c.person).get("/api/v1/cases").decode(&list)
	shown := slices.Contains(list.Data.Cases, listed{c.number, true, want})
	if c.flaw != nil && !c.vouched && shown && want.Result != "" {
		s.violate(entitled, "a stranger reads a case's decision in the portal", c.number)
	}
	if c.flaw == nil && !shown {
		s.violate(truthful, "the portal does not show how a case has ended", fmt.Sprint(c.number, want, list.Data))
	}
}
