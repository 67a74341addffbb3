//go:build long && !race

package simulation

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger/verify"
)

// This file has the two ways in which a holder takes back what it has signed.

func (s *simulation) correctOpenMaterial(st step) {
	c, p := s.openPart(st)
	s.spoil(st, c, p, func() { s.correctMaterial(c, p) })
}

// correctMaterial has a department dispute its material, and the holder correct it.
func (s *simulation) correctMaterial(c *jointCase, p *part) {
	holder := p.item.holder
	filed := must(s.system(p.dept).FileCorrection(s.ctx, exchange.CorrectionForm{Exchange: p.response, Field: "value",
		Value: "another", Evidence: []string{hashOf(c.number)}, Wish: "This is wrong."}))
	check(s.soon(func() error { // the holder takes what its source has at the request's arrival for the wrong value
		arrived := func(c exchange.Correction) bool { return c.ID == filed.ID && c.Item != "" }
		if !slices.ContainsFunc(must(call(s.town, holder, admin.ListCorrections, admin.None{})), arrived) {
			return errors.New("the holder lacks the request's detail")
		}
		return nil
	}))
	s.deliverChange(record{p.item, c.person})
	s.corrected[record{p.item, c.person}] = true
	done := admin.CorrectionAct{ID: filed.ID, Answer: &exchange.CorrectionRuling{State: exchange.CorrectionDone}}
	if _, err := call(s.town, p.dept, admin.Correct, done); err == nil {
		s.violate(entitled, "a requester has answered its own correction", filed)
	}
	must(call(s.town, holder, admin.Correct, done))
	s.requireInvalid(c, p, "its correction")
	s.requireRetracted(c, p, verify.Corrected)
	s.observeNone("the list of corrections", fmt.Sprint(filter(
		must(call(s.town, holder, admin.ListCorrections, admin.None{})),
		func(listed exchange.Correction) bool { return listed.FiledBy == "" }))) // people propose values of the model
}

// requireInvalid allows no delay: the holder has acknowledged the cause.
func (s *simulation) requireInvalid(c *jointCase, p *part, cause string) {
	if n := must(s.system(p.dept).Case(s.ctx, p.id)).Needs[0]; n.Status != cases.Invalid {
		s.violate(truthful, "a material stays in use after "+cause, n)
	}
	p.invalid[p.response] = cause
}

// recallResponses recalls what an item has answered during the step, and has the recipient confirm that.
func (s *simulation) recallResponses(st step) {
	from := s.Now()
	c, p := s.openPart(st)
	recalled := p.response
	holder := p.item.holder
	signed := must(governance.NewRecall(gm.Emmansun(), s.standing(holder).Origin, exchange.Dept(holder),
		exchange.RecallForm{Item: exchange.Item(p.item.name), From: from, To: s.Now(), Reason: "wrong export"},
		s.Now())).Bundle
	check(signed.Sign(s.keysOf(holder, string(exchange.OwnerAdmin))))
	if _, err := call(s.town, holder, admin.PublishRecall, must(signed.Encode())); err == nil {
		s.violate(twoSign, "one administrator has recalled responses", st)
	}
	check(signed.Sign(s.keysOf(holder, string(exchange.SecurityAdmin))))
	s.sync()
	id := must(call(s.town, holder, admin.PublishRecall, must(signed.Encode()))).ID
	s.sync()
	s.spoil(st, c, p, func() {
		s.requireInvalid(c, p, "its recall")
		s.requireRetracted(c, p, verify.Recalled)
	})
	s.checkRecall(id, p.use, recalled)
}

// checkRecall requires that the recipient finds its response, and that only its own confirmation counts.
func (s *simulation) checkRecall(id string, p use, response string) {
	holder := p.item.holder
	recipient := s.system(p.dept)
	for _, detail := range []exchange.RecallDetail{must(recipient.Recall(s.ctx, id, exchange.Page{})),
		must(call(s.town, p.dept, admin.ShowRecall, admin.RecallQuery{ID: id}))} {
		s.observeNone("a recall", fmt.Sprint(detail))
		if !slices.ContainsFunc(detail.Exchanges,
			func(e exchange.RecalledExchange) bool { return e.Exchange == response }) {
			s.violate(recorded, "a recall does not list a response", detail)
		}
	}
	confirmed := func(list []exchange.Recall) bool {
		return slices.ContainsFunc(list, func(r exchange.Recall) bool {
			return r.ID == id && slices.ContainsFunc(r.Recipients, func(to exchange.RecallRecipient) bool {
				return string(to.Department) == p.dept && !to.Confirmed.IsZero()
			})
		})
	}
	address := "/console/recalls/" + id
	auditor := s.officer(p.dept, string(exchange.AuditAdmin)).logIn()
	s.observeNone("a recall's page", auditor.get(address).ok().body)
	_, err := s.system(holder).Once().ConfirmRecall(s.ctx, id)
	if auditor.post(address, nil).status == http.StatusOK || err == nil || confirmed(must(recipient.Recalls(s.ctx))) {
		s.violate(entitled, "an auditor or the holder has confirmed a recall", id)
	}
	ways := []func(){
		func() { must(recipient.ConfirmRecall(s.ctx, id)) },
		func() { must(call(s.town, p.dept, admin.ConfirmRecall, id)) },
		func() { s.officer(p.dept, string(exchange.OwnerAdmin)).logIn().post(address, nil).ok() },
	}
	for _, i := range s.rand.Perm(len(ways)) { // the later ones are repetitions
		ways[i]()
		s.sync()
		if list := must(call(s.town, holder, admin.ListRecalls, admin.None{})); !confirmed(list.Recalls) {
			s.violate(recorded, "the holder does not see the confirmation of a recall", list)
		}
	}
}
