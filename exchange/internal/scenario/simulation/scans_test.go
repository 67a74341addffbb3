//go:build long && !race

package simulation

import (
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
)

// This file has the scans that come back after their consent was withdrawn.

func scanActions() []action {
	type s = simulation
	return []action{
		{"reuse a withdrawn scan", 2, (*s).reuseWithdrawnScan, nil},
		{"reuse a joint scan", 1, (*s).reuseJointScan, nil},
		{"retry an old scan", 1, (*s).retryScans, nil},
	}
}

// reuseWithdrawnScan has a person withdraw a consent, sometimes after a restore has lost it, and the calling system
// send its scan again.
func (s *simulation) reuseWithdrawnScan(st step) {
	s.repairVoters()
	n := s.turn(st)
	lose := func() {}
	if n%2 == 1 {
		lose = s.prepareLoss(st, requester)
	}
	b := s.register(st, "consent", longLife)
	withdraw := func() {
		s.sync()
		if s.rand.IntN(2) == 0 {
			must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
		} else {
			must(s.system(b.item.holder).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
		}
		b.withdrawn = true
	}
	acts := []func(){withdraw, func() { lose(); s.repairVoters() }}
	for _, i := range s.rand.Perm(len(acts)) {
		acts[i]()
	}
	s.tryScan(st, b.person, b.scan)
	sameScan := s.formOnScans(st, st.other, []string{b.scan}) // of somebody who has signed on the same page
	must(s.system(requester).Register(s.ctx, client.NewKey(), sameScan))
}

// reuseJointScan has a person withdraw only another department's line, at the lead or at that line's holder.
func (s *simulation) reuseJointScan(st step) {
	s.repairVoters()
	c := s.submitJoint(st, s.anyJointMatter(), "witness", "")
	if s.turn(st)%2 == 0 {
		check(s.soon(func() error {
			_, err := s.system(requester).Once().WithdrawLine(s.ctx, c.lead.id,
				cases.Withdrawal{Party: "applicant", Line: c.other.line, Officer: "witness"})
			return err
		}))
	} else {
		check(s.soon(func() error { // the other department registers the consent by itself
			_, err := s.system(c.other.item.holder).Once().Withdraw(s.ctx, c.other.consent, "witness", "requested")
			return err
		}))
	}
	c.other.withdrawn = true
	s.tryScan(st, c.person, hashOf(c.number))
}

// retryScans tries the scan of a recent consent that was withdrawn or narrowed, by whatever action.
func (s *simulation) retryScans(st step) {
	s.repair(requester)
	ended := filter(s.bases, func(b *basis) bool {
		return b.kind == "consent" && slices.Contains(people(), b.person) && (b.withdrawn || b.narrowed)
	})
	b := recent(s.rand, ended)
	s.tryScan(st, b.person, b.scan)
}

// tryScan sends a withdrawn scan with a consent and with a case, under a new number and beside a new file.
func (s *simulation) tryScan(st step, p person, scan string) {
	why := prohibition{revoked, "the scan of a withdrawn consent supports a new one"}
	number := st.caseNumber() + "-S"
	evidence := []string{hashOf(number), oneOf(s.rand, scan, strings.ToUpper(scan))}
	system := s.system(requester)
	form := s.formOnScans(st, p, evidence)
	_, err := system.Register(s.ctx, client.NewKey(), form)
	s.requireError(err, exchange.CodeField, why)

	draft := must(system.PlanCase(s.ctx, cases.Plan{Matter: demo.StoryMatter, Case: exchange.Case(number),
		Parties: []cases.Person{{Role: "applicant", Name: p.name, Subject: p.subject()}}}))
	signed := draft.Parties[0].Sheet
	sheet := cases.SignedSheet{Party: "applicant", Root: signed.Root, Agreed: signed.Numbers(), Channel: "window",
		Evidence: evidence, Officers: witnesses()}
	_, err = system.SubmitCase(s.ctx, cases.Application{Plan: draft.ID, Sheets: []cases.SignedSheet{sheet},
		Staff: cases.Staff{Operator: witnesses()[0]}})
	s.requireError(err, exchange.CodeField, why)
	if err != nil && exchange.AsError(err).Pointer != "/sheets/0/evidence" {
		check(err)
	}
}

func (s *simulation) formOnScans(st step, p person, evidence []string) exchange.ConsentForm {
	b := &basis{record: record{st.item, p}, number: st.caseNumber() + "-S", expires: s.hour + shortLife}
	form := s.consentForm(b, witnesses())
	form.Evidence = evidence
	return form
}
