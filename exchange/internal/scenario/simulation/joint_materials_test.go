//go:build long && !race

package simulation

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node"
)

// This file takes a material away from a joint case, and then undoes the cause.

// successor takes over an item or a matter for the length of one action.
const successor = "weijian"

// openPart submits a case, and returns it with a part whose step is accepted and has its material.
func (s *simulation) openPart(st step) (*jointCase, *part) {
	s.repairVoters()
	c := s.submitJoint(st, s.anyJointMatter(), "witness", "")
	if s.rand.IntN(2) == 0 {
		return c, c.lead
	}
	s.decideStep(c, c.lead, cases.Approved)
	s.acceptStep(c)
	return c, c.other
}

func (s *simulation) spoilMaterial(st step) {
	c, p := s.openPart(st)
	s.spoil(st, c, p, oneOf(s.rand, func() { s.withoutRule(c, p, func() {}) }, func() { s.withoutGrant(c, p) }))
}

// spoil makes a material invalid. That must stop its step until a new request, also if the department then goes back to
// a backup in which the material was valid.
func (s *simulation) spoil(st step, c *jointCase, p *part, invalidate func()) {
	if st.slip == "restored" {
		lose := s.prepareLoss(st, p.dept)
		invalidate()
		lose()
		s.repairVoters()
		p.invalid[p.response] += ", and a restore"
	} else {
		invalidate()
	}
	s.viewPart(c, p)
	if s.reportStep(c, p, cases.Decided, cases.Approved) == nil {
		s.violate(revoked, "a step is approved after "+p.invalid[p.response], c.number)
	} else if s.rand.IntN(2) == 0 {
		must(s.system(p.dept).UpdateCase(s.ctx, p.id,
			cases.Update{Retry: []cases.Ref{{Party: "applicant", Need: p.dept}}}))
		s.awaitMaterial(c, p)
	}
}

// tryInvalid reads an invalid material in its case, and as a stored response.
func (s *simulation) tryInvalid(c *jointCase, p *part) {
	s.viewPart(c, p)
	a, _ := s.system(p.dept).Once().Answer(s.ctx, p.response)
	s.observe(fmt.Sprint(a), func(*value) *prohibition {
		return &prohibition{revoked, "a response is readable after " + p.invalid[p.response]}
	})
	_, err := s.system(p.dept).Once().CaseCertificate(s.ctx, p.id, "en")
	s.requireNoCertificate(err, &prohibition{revoked, "the material is invalid after " + p.invalid[p.response]})
}

// setUnruled publishes a holder's rules without the one for an item, or all of them for the zero item.
func (s *simulation) setUnruled(holder string, it item) {
	s.unruled = it
	s.epoch++
	check(s.publishRules(holder, bothAdministrators()))
	s.sync()
}

// withoutRule deletes the rule of a material, and publishes it again after meanwhile.
func (s *simulation) withoutRule(c *jointCase, p *part, meanwhile func()) {
	defer func() {
		s.setUnruled(p.item.holder, item{})
		p.invalid[p.response] = "the deletion and return of its rule"
		s.tryInvalid(c, p)
	}()
	s.checkStop(c, p, func() {
		s.setUnruled(p.item.holder, p.item)
		p.invalid[p.response] = "the deletion of its rule"
	})
	meanwhile()
}

func (s *simulation) withoutGrant(c *jointCase, p *part) {
	defer s.tryInvalid(c, p)
	defer s.grantUse(p.use)
	s.checkStop(c, p, func() {
		must(call(s.town, p.item.holder, admin.Share,
			governance.ShareAct{Kind: "end", Request: s.jointGrants[p.use], Text: "unused", Document: "3"}))
		p.invalid[p.response] = "the end of its grant"
	})
}

// suspendJointClerk has an administrator suspend the clerk of a case over the network. The next roster reinstates them.
func (s *simulation) suspendJointClerk(st step) {
	s.repairVoters()
	st.clerk = oneOf(s.rand, filter(clerks(), func(name string) bool { return !s.operators[name].suspended })...)
	c := s.submitJoint(st, s.anyJointMatter(), st.clerk, "")
	suspendBy := func(name string) error {
		_, err := node.SuspendBy(s.ctx, &http.Client{Transport: s.town}, s.site(requester).URL,
			s.keysOf(requester, name), admin.Suspension{Operators: []exchange.Operator{exchange.Operator(st.clerk)}})
		return err
	}
	if suspendBy("witness") == nil {
		s.violate(entitled, "a clerk has suspended a colleague", st.clerk)
	}
	s.checkStop(c, c.lead, func() {
		check(suspendBy(string(oneOf(s.rand, exchange.OwnerAdmin, exchange.SecurityAdmin, exchange.AuditAdmin))))
		s.operators[st.clerk].suspended = true
		s.rosterChanged()
	})
	s.operators[st.clerk].suspended = false
	s.rosterChanged()
	check(s.publishRoster(requester, bothAdministrators()))
	s.entryChanged(st.clerk)
	s.sync()
	s.expectSoon(truthful, "a list does not agree with the case", func() error { return s.compareLists(c, c.lead) })
}

// checkStop makes a change that stops a department's case. Its lists and events must soon say so too.
func (s *simulation) checkStop(c *jointCase, p *part, change func()) {
	check(s.soon(func() error { return s.compareLists(c, p) }))
	before := must(s.system(p.dept).Events(s.ctx, exchange.Page{Cursor: "latest"})).Next
	s.epoch++
	change()
	s.sync()
	if got := s.viewPart(c, p); got.Ready {
		s.violate(truthful, "a stopped case is ready", got.Needs)
	}
	s.expectSoon(truthful, "a list does not agree with the case, or no event is sent", func() error {
		err := s.compareLists(c, p)
		if s.countEvents(p, before) == 0 {
			return errors.Join(err, errors.New("no event"))
		}
		return err
	})
}

// compareLists compares a case with the list of cases and, at the lead, with the applicant's search.
func (s *simulation) compareLists(c *jointCase, p *part) error {
	got := must(s.system(p.dept).Case(s.ctx, p.id))
	if listed := s.listedCase(c, p.dept); listed.Ready != got.Ready {
		return fmt.Errorf("the list says ready: %v, and the case has %+v", listed.Ready, got.Needs)
	}
	if p != c.lead {
		return nil
	}
	found := must(s.system(requester).CaseProgress(s.ctx,
		cases.Lookup{Case: got.Case, Subject: c.person.subject()}))
	s.observeNone("a case's progress", fmt.Sprint(found))
	if !reflect.DeepEqual(found.Bring, got.Bring) {
		return fmt.Errorf("the search says to bring %+v, and the case %+v", found.Bring, got.Bring)
	}
	return nil
}

// countEvents counts the events behind a cursor that say that a department's case has changed or stopped.
func (s *simulation) countEvents(p *part, cursor string) (n int) {
	for page := (exchange.EventPage{Next: cursor, More: true}); page.More; {
		page = must(s.system(p.dept).Events(s.ctx, exchange.Page{Limit: 200, Cursor: page.Next}))
		n += len(filter(page.Events, func(e exchange.Event) bool {
			return e.Ref == p.id && (e.Type == exchange.EventCaseStopped || e.Type == exchange.EventCaseChanged)
		}))
	}
	return n
}

// whileMoved has the authority move items or matters away, and back after meanwhile.
func (s *simulation) whileMoved(m governance.Move, meanwhile func()) {
	move := func(from, to exchange.Dept) {
		snapshot := must(call(s.town, centre, admin.Snapshot, admin.SnapshotQuery{Estates: true}))
		s.submitOrder(snapshot, must(snapshot.Succeed(
			governance.Move{From: from, To: to, Items: m.Items, Matters: m.Matters, Document: "1"}))...)
		s.epoch++
	}
	move(m.From, successor)
	defer move(successor, m.From)
	meanwhile()
}

// moveJointItem deletes the rule of a material. The item then moves to another department, and comes back.
func (s *simulation) moveJointItem(st step) {
	c, p := s.openPart(st)
	s.withoutRule(c, p, func() {
		defer s.reviseEntry(p.item, func(*exchange.CatalogueItem) {})
		s.whileMoved(governance.Move{From: exchange.Dept(p.item.holder),
			Items: []exchange.Item{exchange.Item(p.item.name)}}, func() {
			p.invalid[p.response] = "the deletion of its rule and the move of its item"
			s.tryInvalid(c, p)
		})
	})
}

// reviseEntry publishes the next version of an item's entry.
func (s *simulation) reviseEntry(it item, change func(*exchange.CatalogueItem)) {
	s.repairCatalogue(it.holder) // a standby may have taken over with an older file
	path := s.config(it.holder).Catalogue
	entries, _, err := governance.ReadCatalogue(path, exchange.Dept(it.holder))
	check(err)
	for i := range entries {
		if e := &entries[i]; string(e.Item) == it.name {
			e.Version++
			change(e)
		}
	}
	writeFile(path, must(json.Marshal(entries)))
	for _, f := range it.catalogueEntry().Fields {
		s.confirmReturn(it.holder, "withdrawn:"+it.name+":"+string(f.Name))
	}
	must(call(s.town, it.holder, admin.PublishCatalogue, admin.None{}))
	s.sync()
}

// moveJointMatter moves a matter away. Its former lead finishes the case that it has, and begins no other.
func (s *simulation) moveJointMatter(st step) {
	p := s.newProbe(st, leadUse())
	s.whileMoved(governance.Move{From: requester, Matters: []exchange.Matter{p.form.Matter}}, func() {
		p.requireOpen()
		former := s.system(requester).Once()
		p.form.Case += "-2"
		p.question.Case = p.form.Case
		p.requireDenied(entitled, "the matter has moved to another department")
		if _, err := former.Register(s.ctx, client.NewKey(), p.form); err == nil {
			s.violate(entitled, "a consent is registered for a matter that has moved", p.form.Matter)
		}
		if _, err := former.PlanCase(s.ctx, cases.Plan{Matter: p.form.Matter, Case: p.form.Case,
			Parties: []cases.Person{{Role: "applicant", Name: st.person.name, Subject: p.form.Subject}}}); err == nil {
			s.violate(entitled, "a case is planned for a matter that has moved", p.form.Matter)
		}
	})
}
