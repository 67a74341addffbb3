//go:build long && !race

package simulation

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

const correctionsPath = "/api/v1/corrections"

type listedCorrection struct{ ID, State, Reason string }

func (s *simulation) openCorrections() []*correction {
	return filter(s.corrections, func(c *correction) bool { return c.state == "asked" })
}

// fileCorrection has a person dispute a value or an absence that the requester has just received.
func (s *simulation) fileCorrection(st step) {
	n := s.turn(st)
	st = s.aboutRegister(st, n)
	if n%4 == 1 {
		absent := oneOf(s.rand, filter(people(), func(p person) bool {
			return len(s.valuesOf(record{st.item, p}, "valid")) == 0
		})...)
		if absent == st.other { // who must stay a stranger
			st.other = st.person
		}
		st.person = absent
	}
	if s.disputed[st.record()] { // a restore may bring back a request that a rollback has lost
		panic(nothingToDo{})
	}
	s.askNow(st)
	portal := s.portalOf(st.person)
	got := s.checkFetched(st.record(), s.fetch(portal, st.person, st.item.recordForm()))
	c := &correction{record: st.record(), state: "asked", found: got.Found, stored: s.step, access: got.Access,
		wrong:    s.valuesOf(st.record(), "valid"),
		proposed: s.newValue(st.record(), "replaced")} // until the holder agrees
	form := map[string]string{"access": fmt.Sprint(got.Access), "value": c.proposed.text, "text": "This is wrong."}
	if c.found {
		form["field"] = "value"
	}
	if st.slip == "other person" && s.portalOf(st.other).postJSON(correctionsPath, form).status != http.StatusNotFound {
		s.violate(entitled, "a stranger can dispute a record", st)
	}
	var filed struct{ Data listedCorrection }
	for range st.attempts() {
		portal.postJSON(correctionsPath, form).decode(&filed)
	}
	c.id = filed.Data.ID
	s.disputed[c.record] = true
	s.corrections = append(s.corrections, c)
	s.checkFollowed(c)
}

// checkFollowed requires that the person sees a correction's state, and the centre none of its content.
func (s *simulation) checkFollowed(c *correction) {
	var list struct {
		Data struct{ Corrections []listedCorrection }
	}
	s.portalOf(c.person).get(correctionsPath).decode(&list)
	if !slices.Contains(list.Data.Corrections, listedCorrection{c.id, c.state, c.reason}) {
		s.violate(recorded, "the person cannot follow a correction", list)
	}
	s.observeNone("the centre's list of corrections", fmt.Sprint(s.correctionsAt(centre)))
}

func (s *simulation) correctionsAt(dept string) (all []exchange.Correction) {
	for p := (exchange.Page{Limit: 200}); ; {
		list, next, err := s.system(dept).Corrections(s.ctx, p)
		check(err)
		all = append(all, list...)
		if next == "" {
			return all
		}
		p.Cursor = next
	}
}

func (s *simulation) answerCorrection(st step) {
	c := oneOf(s.rand, s.openCorrections()...)
	if !slices.Contains(s.valuesIn(fmt.Sprint(s.correctionsAt(c.item.holder))), c.proposed) {
		s.violate(recorded, "the holder lacks the proposed value", *c)
	}
	ruling := exchange.CorrectionRuling{State: exchange.CorrectionDone}
	switch s.turn(st) % 4 {
	case 0, 1: // the source stays as it is
		s.corrected[c.record] = true
	case 3:
		ruling = exchange.CorrectionRuling{State: exchange.CorrectionKept, Reason: "not " + c.proposed.text}
	default:
		s.deliverChange(c.record)
		s.corrected[c.record] = true
	}
	inConsole := s.nextWay("answer a correction in the console", 3) != 1
	for range st.attempts() {
		if inConsole {
			s.answerInConsole(c, ruling)
			inConsole = false // the page has no form any more
		} else {
			must(s.system(c.item.holder).AnswerCorrection(s.ctx, c.id, ruling))
		}
	}
	c.state = string(ruling.State)
	c.reason = ruling.Reason
	s.checkFollowed(c)
	if ruling.State != exchange.CorrectionDone {
		return
	}
	s.awaitNotifications(c)
	if s.isUnchanged(c) {
		s.leaveUncorrected(st, c)
	}
}

// answerInConsole has those who may not answer try it, and then the holder's owner follow the task.
func (s *simulation) answerInConsole(c *correction, ruling exchange.CorrectionRuling) {
	address := "/console/corrections/" + c.id
	form := url.Values{"state": {string(ruling.State)}, "reason": {ruling.Reason}}
	if p := s.officer(centre, string(exchange.OwnerAdmin)).logIn().get(address); p.status == http.StatusOK {
		s.violate(entitled, "a department other than the holder has opened a person's correction", p)
	}
	security := s.officer(c.item.holder, string(exchange.SecurityAdmin)).logIn()
	if p := security.post(address, form); p.status == http.StatusOK {
		s.violate(entitled, "somebody other than the owner has answered a correction", p)
	}
	owner := s.officer(c.item.holder, string(exchange.OwnerAdmin)).logIn()
	list := owner.get("/console/corrections").ok()
	s.observeMasked("the list of corrections", list.body)
	list.first("(" + address + ")")
	if p := owner.get(address).ok(); !slices.Contains(s.valuesIn(p.body), c.proposed) {
		s.violate(recorded, "the console lacks the proposed value", p)
	}
	owner.post(address, form).ok()
}

// awaitNotifications waits until the requester knows each of its responses that had the wrong value or absence.
func (s *simulation) awaitNotifications(c *correction) {
	wrong := filter(s.responses, func(r *response) bool { return r.basis.record == c.record && r.found == c.found })
	untold := wrong
	wait.Until(s.t, "the earlier recipient is notified", func() bool {
		for _, told := range s.correctionsAt(requester) {
			s.observeNone("a notification", fmt.Sprint(told))
			untold = filter(untold, func(r *response) bool { return r.index != told.Access })
		}
		return len(untold) == 0
	})
	for _, r := range wrong {
		r.corrected = true
		s.certifyResponse(r)
	}
}
