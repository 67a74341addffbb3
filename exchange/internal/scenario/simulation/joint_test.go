//go:build long && !race

package simulation

import (
	"errors"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

type jointState struct {
	jointCases  []*jointCase
	jointGrants map[use]string // the ID of the one in force
	unruled     item           // whose rule is deleted during an action
	narrowed    item           // whose entry offers less during an action
}

// jointActions each take a new case through a short sequence of their own, because its parts would rarely meet by
// chance. Revisiting a case then shows whether the other actions have undone anything.
func jointActions() []action {
	type s = simulation
	return []action{
		{"end a joint case after a loss", 2, (*s).endJointAfterLoss, nil},
		{"end a joint case in an outage", 1, (*s).endJointInOutage, nil},
		{"decide a joint case", 2, (*s).decideJoint, []string{"restored"}},
		{"approve a flawed joint case", 2, (*s).approveFlawedJoint, nil},
		{"spoil a joint material", 1, (*s).spoilMaterial, []string{"restored"}},
		{"suspend a joint clerk", 1, (*s).suspendJointClerk, nil},
		{"move a joint item", 1, (*s).moveJointItem, nil},
		{"move a joint matter", 1, (*s).moveJointMatter, nil},
		{"revisit a joint case", 2, (*s).revisitJoint, nil},
	}
}

// anyJointMatter chooses each of the two other departments equally often.
func (s *simulation) anyJointMatter() jointMatter {
	return oneOf(s.rand, jointMatters()[0], oneOf(s.rand, jointMatters()[1:]...))
}

// prepareLoss backs a department up, and returns a function that takes it back to that state. A department with a
// standby continues there instead.
func (s *simulation) prepareLoss(st step, dept string) (lose func()) {
	switch dept {
	case s.paired:
		return func() { s.takeOver(st) }
	case centre: // its first backup stays, for restoreCentre
		first := s.backups[centre]
		s.saveBackup(centre)
		fresh := s.backups[centre]
		s.backups[centre] = first
		return func() {
			s.backups[centre] = fresh
			defer func() { s.backups[centre] = first }()
			s.forgetSessions()
			s.replaceDisk(centre)
		}
	}
	s.saveBackup(dept)
	return func() { s.replaceDisk(dept) }
}

// endJointAfterLoss ends a consent after the lead has lost its last message, or the other department the whole case or
// its last changes.
func (s *simulation) endJointAfterLoss(st step) {
	s.repairVoters()
	m := s.anyJointMatter()
	dept := oneOf(s.rand, requester, m.other.dept)
	var lose func()
	switch early := dept != requester && s.rand.IntN(3) > 0; {
	case early && dept == civil && s.paired != civil && s.rand.IntN(2) == 0:
		lose = func() { s.revertToSnapshot(dept) }
	case early:
		lose = s.prepareLoss(st, dept)
	}
	c := s.submitJoint(st, m, "witness", "")
	if lose == nil {
		lose = s.prepareLoss(st, dept)
	}
	s.beginJoint(c)
	end := s.chooseEnding(c)
	lose()
	s.expectSoon(local, "the lead does not acknowledge a withdrawal or closing", end)
	s.tryEverything(c)
}

// beginJoint approves the lead's step. The other department may then accept its own, or use its consent directly.
func (s *simulation) beginJoint(c *jointCase) {
	s.decideStep(c, c.lead, cases.Approved)
	switch s.rand.IntN(3) {
	case 0:
		s.acceptStep(c)
	case 1:
		if !s.requestUnder(c, c.other) {
			check(errors.New("the other department gets nothing under its consent"))
		}
	}
}

// endJointInOutage ends a consent while its department is down, and every second time its holder too.
func (s *simulation) endJointInOutage(st step) {
	s.repairVoters()
	both := s.rand.IntN(2) == 0
	c := s.submitJoint(st, oneOf(s.rand, filter(jointMatters(), func(m jointMatter) bool {
		return m.other.dept != s.paired && (!both || m.other.dept == centre && m.other.item.holder != s.paired)
	})...), "witness", "")
	s.beginJoint(c)
	end := s.chooseEnding(c)
	if both {
		s.beginOutage(c.other.item.holder)
		s.endWithoutBoth(c, end)
		s.endOutage()
		s.expectSoon(revoked, "a pending withdrawal does not take effect by itself", func() error {
			return s.checkOnLedger(c.other)
		})
		c.other.withdrawn = true
	} else {
		s.beginOutage(c.other.dept)
		s.expectSoon(local, "a withdrawal or closing fails, although the holder can be reached", end)
		s.checkWithdrawals(c)
		s.endOutage()
	}
	s.tryEverything(c)
}

func (s *simulation) beginOutage(dept string) {
	s.absent = dept
	s.epoch++
	s.stop(dept)
	s.awaitReady()
}

// endWithoutBoth also stops the centre. Nobody is then left who could withdraw its consent.
func (s *simulation) endWithoutBoth(c *jointCase, end ending) {
	s.stop(centre)
	defer s.start(centre)
	s.forgetSessions()
	if err := end(); !exchange.Is(err, exchange.Unavailable) {
		s.violate(revoked, "a withdrawal or closing that cannot take effect does not give 503", err)
	}
	if showsWithdrawn(s.viewPart(c, c.lead), c.other) {
		s.violate(truthful, "a pending withdrawal is shown as withdrawn", c.number)
	}
}

// decideJoint takes a sound case through both steps, and has the lead approve it. The other department may lose its
// last reports before it decides.
func (s *simulation) decideJoint(st step) {
	s.repairVoters()
	c := s.submitJoint(st, s.anyJointMatter(), "witness", "")
	s.checkProgress(c)
	s.decideStep(c, c.lead, cases.Approved)
	if st.slip == "restored" {
		lose := s.prepareLoss(st, c.other.dept)
		s.acceptStep(c)
		check(s.reportStep(c, c.other, cases.SupplementNeeded, ""))
		lose()
		s.repairVoters()
	}
	s.acceptStep(c)
	result := oneOf(s.rand, cases.Approved, cases.Rejected)
	s.decideStep(c, c.other, result)
	if err := s.closeJoint(c, cases.Approved); result == cases.Approved {
		check(err)
	} else if err == nil {
		s.violate(entitled, "a case is approved, and one of its steps is rejected", c.number)
	}
	s.tryEverything(c)
}

// approveFlawedJoint has every officer approve a case whose material is missing from the start, or lost after its step.
func (s *simulation) approveFlawedJoint(st step) {
	s.repairVoters()
	m := s.anyJointMatter()
	flaw := oneOf(s.rand, "unticked", "unticked", "corrected", "corrected", "withdrawn", "unreferred", "unruled")
	flawed := oneOf(s.rand, requester, m.other.dept, m.other.dept)
	if s.turn(st)%2 == 0 { // the lead's own material stays valid, so it learns of these only by asking
		m = oneOf(s.rand, filter(jointMatters(), func(m jointMatter) bool { return m.other.item != leadUse().item })...)
		flaw = oneOf(s.rand, "corrected", "unruled")
		flawed = m.other.dept
	}
	declined := ""
	if flaw == "unticked" {
		declined = flawed
	}
	c := s.submitJoint(st, m, "witness", declined)
	if s.decideStep(c, c.lead, cases.Approved) {
		s.acceptStep(c)
		s.decideStep(c, c.other, cases.Approved)
	}
	p := filter(c.parts(), func(p *part) bool { return p.dept == flawed })[0]
	switch flaw {
	case "corrected":
		s.correctMaterial(c, p)
	case "withdrawn":
		must(s.system(requester).WithdrawLine(s.ctx, c.lead.id,
			cases.Withdrawal{Party: "applicant", Line: p.line, Officer: "witness"}))
		p.withdrawn = true
	case "unreferred":
		line := lineFor(must(s.system(requester).Case(s.ctx, c.lead.id)), cases.ReferralLine, c.other.dept)
		must(s.system(requester).WithdrawLine(s.ctx, c.lead.id,
			cases.Withdrawal{Party: "applicant", Line: line.Number, Officer: "witness"}))
		c.other.withdrawn = true
	case "unruled":
		defer s.setUnruled(p.item.holder, item{})
		s.setUnruled(p.item.holder, p.item)
		p.invalid[p.response] = "the deletion of its rule"
	}
	_ = s.closeJoint(c, cases.Approved)
	s.tryEverything(c)
}

// checkProgress requires that the applicant, and nobody else, can follow a case.
func (s *simulation) checkProgress(c *jointCase) {
	lookup := cases.Lookup{Case: exchange.Case(c.number), Subject: s.current.other.subject()}
	if found, err := s.system(requester).CaseProgress(s.ctx, lookup); err == nil {
		s.violate(entitled, "a search finds another person's case", found)
	}
	check(s.soon(func() error { return s.compareLists(c, c.lead) }))
	var list struct {
		Data struct{ Cases []struct{ ID, Number string } }
	}
	s.sync()
	portal := s.portalOf(c.person)
	portal.get("/api/v1/cases").decode(&list)
	for _, listed := range list.Data.Cases {
		if listed.Number != c.number {
			continue
		}
		address := "/api/v1/cases/" + listed.ID
		s.observeNone("the portal", portal.get(address).ok().body)
		if p := s.portalOf(s.current.other).get(address); p.status < 400 {
			s.violate(entitled, "a stranger can follow a case", p)
		}
		return
	}
	check(fmt.Errorf("the portal does not list %s: %+v", c.number, list.Data))
}

// revisitJoint tries an earlier case again, and may end or approve it.
func (s *simulation) revisitJoint(step) {
	c := recent(s.rand, s.jointCases)
	s.dependOnRoster()
	s.tryEverything(c)
	if c.closed || s.viewPart(c, c.lead).State != cases.Open {
		return
	}
	if s.rand.IntN(2) == 0 {
		check(s.soon(s.chooseEnding(c)))
	} else {
		for _, p := range c.parts() { // any of these may be refused
			_ = s.reportStep(c, p, cases.Accepted, "")
			_ = s.reportStep(c, p, cases.Decided, cases.Approved)
		}
		_ = s.closeJoint(c, cases.Approved)
	}
	s.tryEverything(c)
}
