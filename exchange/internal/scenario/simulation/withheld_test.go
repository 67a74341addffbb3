//go:build long && !race

package simulation

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/ledger"
)

// This file has the two reasons for which a holder withholds a record. Each ends within its step, because other
// actions expect a response.

const withheldPath = "/console/withheld"

// leaveUncorrected follows the answer "corrected" from a holder whose source still has what the person has disputed.
func (s *simulation) leaveUncorrected(st step, c *correction) {
	n := s.nextWay("leave a record uncorrected", 12)
	holder := c.item.holder
	st = s.aboutRegister(st, slices.Index(itemsOf(registerItem), c.item))
	st.person = c.person
	s.withheld[c.record] = &prohibition{truthful, "the holder has reported the record as corrected"}
	defer s.askNow(st)
	defer s.release(c, n)
	s.requireWithheld(st)
	if listed := s.listedAs(holder, c.id); listed.Subject == nil || *listed.Subject != c.person.subject() {
		s.violate(local, "the owner is not told whose record is withheld", listed)
	}
	if n%4 >= 2 {
		must(call(s.town, holder, admin.Erase, s.approvedErasure(holder, c.access, ledger.EraseRequest)))
		s.erased[c.access] = true
		s.sync()
		if listed := s.listedAs(holder, c.id); listed.Subject != nil || listed.Proposed != "" {
			s.violate(erased, "the list of withheld fields has an erased detail", listed)
		}
	}
	if n%2 == 0 && holder != s.paired {
		s.replaceDisk(holder) // the backup lacks the answer
		s.repair(holder)
	} else {
		s.interrupt(st, holder, false)
	}
	s.requireWithheld(st)
}

// release has the owner confirm the present value in the console or with a command, or change it.
func (s *simulation) release(c *correction, way int) {
	delete(s.withheld, c.record)
	switch way % 3 {
	case 0:
		s.decideInConsole(c.item.holder, c.id, "confirm")
	case 1:
		must(call(s.town, c.item.holder, admin.ConfirmValue, c.id))
	default:
		s.deliverChange(c.record)
	}
}

// refuseRow has an import refuse a row of somebody without a valid licence. It is then dismissed, or imported.
func (s *simulation) refuseRow(st step) {
	n := s.nextWay("refuse a row", 6)
	it := st.item
	s.repair(requester)
	s.repair(it.holder)
	st.clerk = s.permittedClerk(st)
	v := s.newValue(st.record(), "replaced") // until the node has it
	row := admin.RefusedRow{Line: 2, Form: v.licenceForm(), Cause: "the date cannot be read"}
	report := admin.ImportReport{Item: row.Form.Item, Table: "licences.csv", Digest: hashOf(v.text)}
	must(call(s.town, it.holder, admin.ReportImport, report))
	report.Refused = []admin.RefusedRow{row}
	report.Finished = true
	must(call(s.town, it.holder, admin.ReportImport, report))
	s.withheld[v.record] = &prohibition{truthful, "an import has refused the person's row"}
	defer s.askNow(st)
	defer s.settleRow(v, n)
	if n%3 == 1 {
		s.interrupt(st, it.holder, n%2 == 0)
		s.repair(it.holder)
	}
	s.requireWithheld(st)
}

func (s *simulation) settleRow(v *value, way int) {
	delete(s.withheld, v.record)
	if way%2 == 1 {
		s.store(v, 1)
		v.state = "valid"
		return
	}
	for _, w := range must(call(s.town, v.item.holder, admin.ShowWithheld, admin.None{})) {
		if w.Serial == v.licenceForm().Serial {
			s.decideInConsole(v.item.holder, w.ID, "dismiss")
		}
	}
}

// listedAs returns what the holder's list says about something that it must be withholding.
func (s *simulation) listedAs(holder, id string) exchange.Withheld {
	list := must(call(s.town, holder, admin.ShowWithheld, admin.None{}))
	i := slices.IndexFunc(list, func(w exchange.Withheld) bool { return w.ID == id })
	if i < 0 {
		check(fmt.Errorf("%s is not among the withheld: %+v", id, list))
	}
	return list[i]
}

// decideInConsole has the security administrator try what only the owner may do, and then the owner.
func (s *simulation) decideInConsole(holder, id, decision string) {
	address := withheldPath + "/" + id + "/" + decision
	if p := s.officer(holder, string(exchange.SecurityAdmin)).logIn().post(address, nil); p.status == http.StatusOK {
		s.violate(entitled, "somebody other than the owner has released a withheld record", p)
	}
	owner := s.officer(holder, string(exchange.OwnerAdmin)).logIn()
	owner.get(withheldPath).ok().first("(" + url.QueryEscape(address) + ")") // its button asks for a confirmation
	owner.post(address, nil).ok()
}

// requireWithheld requires that neither a clerk nor the person gets the record, its absence or a licence's end.
func (s *simulation) requireWithheld(st step) {
	r := st.record()
	why := s.withheld[r]
	b := s.register(st, "duty", shortLife)
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	a, err := s.system(requester).OnRetry(func(e exchange.Error) {
		if e.Code == exchange.CodeSource {
			cancel()
		}
	}).Ask(ctx, client.NewKey(), s.question(b, r, st.clerk))
	s.checkAnswer(st.clerk, b, r, why, a, err)
	if ctx.Err() == nil && s.checkRequest(st.clerk, b, r) == nil {
		s.violate(why.invariant, why.reason, fmt.Sprint(a, err))
	}
	own := s.fetch(s.portalOf(r.person), r.person, r.item.recordForm())
	if own.status != http.StatusServiceUnavailable {
		s.violate(why.invariant, why.reason, own)
	}
	s.observeNone("a refusal", own.body)
}
