//go:build long && !race

package simulation

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen/complaint"
)

// This file has what people tell the service centre: complaints, ratings and requests for disclosure.

// listedAccess returns the address of an access on a person's list. Nobody else may open it.
func (s *simulation) listedAccess(st step, index uint64) string {
	type listed struct {
		ID    string
		Index uint64
	}
	var list struct{ Data struct{ Accesses []listed } }
	portal := s.portalOf(st.person)
	portal.get("/api/v1/accesses").decode(&list)
	i := slices.IndexFunc(list.Data.Accesses, func(a listed) bool { return a.Index == index })
	if i < 0 {
		check(fmt.Errorf("the list lacks the access %d", index))
	}
	address := "/api/v1/accesses/" + list.Data.Accesses[i].ID
	s.observeNone("the portal", portal.get(address).ok().body)
	s.requireNotFound(s.portalOf(st.other).get(address), "a stranger can open an access")
	return address
}

func (s *simulation) requireNotFound(p page, reason string) {
	s.prohibited++
	if p.status == http.StatusOK {
		s.violate(entitled, reason, p)
	} else if p.status != http.StatusNotFound {
		check(p)
	}
}

// checkStatement requires that a person's printable list has nobody else's number, and no access that is hidden.
func (s *simulation) checkStatement(p person) {
	statement := s.portalOf(p).get("/api/v1/my-accesses.html").ok()
	s.observeMasked("a printable list", strings.ReplaceAll(statement.body, p.id, ""))
	shown := statement.find(`\b(SIM-\d+)\b`)
	for a := range s.accesses {
		if a.person == p && !s.erased[a.index] && s.hour >= s.deferred[a.index] {
			shown = filter(shown, func(number string) bool { return number != a.number })
		}
	}
	for a := range s.accesses {
		if a.person == p && s.hour < s.deferred[a.index] && slices.Contains(shown, a.number) {
			s.violate(entitled, "a printable list has a deferred access", a)
		}
	}
}

// complain has a person complain about the requester or, every second time, about the centre itself.
func (s *simulation) complain(st step) {
	s.search(centre, exchange.LedgerQuery{Subject: st.person.id}) // waits for any recovery
	text := "complaint " + st.caseNumber() + "."
	answer := "answer " + st.caseNumber() + "."
	if s.turn(st)%2 == 0 {
		r := s.newAccess(st)
		s.checkStatement(st.person)
		s.followEvents(func() string { return s.complainOfRequester(st, r, text, answer) })
	} else {
		s.complainOfCentre(st, text, answer)
	}
	s.portalOf(st.person).get("/api/v1/complaints").ok().first("(" + answer + ")")
	if got := s.portalOf(st.other).get("/api/v1/complaints").ok(); strings.Contains(got.body, answer) {
		s.violate(entitled, "a stranger can read a complaint", got)
	}
}

func (s *simulation) fileComplaint(st step, index uint64, text string) string {
	address := s.listedAccess(st, index) + "/complaint"
	form := map[string]string{"text": text}
	s.requireNotFound(s.portalOf(st.other).postJSON(address, form), "a stranger can complain of an access")
	var filed struct{ Data struct{ ID string } }
	s.portalOf(st.person).postJSON(address, form).decode(&filed)
	return filed.Data.ID
}

func (s *simulation) complainOfRequester(st step, r *response, text, answer string) (id string) {
	id = s.fileComplaint(st, r.index, text)
	if told := must(s.system(centre).Feedback(s.ctx, id)); told.Subject != st.person.subject() {
		s.violate(entitled, "the gateway would write to another person", told)
	}
	_, err := s.system(requester).Feedback(s.ctx, id)
	s.requireError(err, exchange.CodeNotFound, prohibition{entitled, "the accused learns who has complained"})
	officer := s.officer(centre, string(exchange.AuditAdmin)).logIn()
	shown := officer.get("/console/complaints/" + id).ok()
	shown.first("(" + text + ")")
	s.observeMasked("a complaint", shown.body+officer.get("/console/complaints").ok().body)
	officer.post(shown.path, url.Values{"upheld": {"no"}, "text": {answer}}).ok()
	return id
}

func (s *simulation) complainOfCentre(st step, text, answer string) {
	st = s.aboutRegister(st, 0)
	got := s.checkFetched(st.record(), s.fetch(s.portalOf(st.person), st.person, st.item.recordForm()))
	s.sync()
	id := s.fileComplaint(st, got.Access, text)
	officer := s.officer(centre, string(exchange.AuditAdmin)).logIn()
	address := "/console/complaints/" + id
	exported := must(call(s.town, centre, admin.ExportComplaints, admin.None{}))
	shown := officer.get(address).ok().body + fmt.Sprintf("%s", exported)
	s.observeMasked("a sealed complaint", shown)
	if strings.Contains(shown, text) {
		s.violate(entitled, "the centre can read a complaint about itself", id)
	}
	if p := officer.post(address, url.Values{"upheld": {"no"}, "text": {"unfounded"}}); p.status == http.StatusOK {
		s.violate(entitled, "the centre has answered a complaint about itself", p)
	}
	forged := must(complaint.SignAnswer(s.keysOf(centre, ""), id, false, "unfounded"))
	if _, err := call(s.town, centre, admin.SubmitComplaintAnswer, forged); err == nil {
		s.violate(entitled, "the centre has signed for the sharing authority", id)
	}
	signed := must(complaint.SignAnswer(s.keysOf("authority", ""), id, true, answer))
	must(call(s.town, centre, admin.SubmitComplaintAnswer, signed))
}

// rateCase has an applicant rate a case that was just closed, and the centre follow that up.
func (s *simulation) rateCase(st step) {
	st = s.withClerk(st, 0)
	s.submitCase(st)
	c := oneOf(s.rand, filter(s.cases, func(c *caseFile) bool { return c.number == st.caseNumber() })...)
	s.closeCase(c)
	type listed struct{ ID, Number string }
	var list struct{ Data struct{ Cases []listed } }
	portal := s.portalOf(c.person)
	portal.get("/api/v1/cases").decode(&list)
	own := oneOf(s.rand, filter(list.Data.Cases, func(l listed) bool { return l.Number == c.number })...)
	address := "/api/v1/cases/" + own.ID + "/rating"
	form := map[string]string{"level": "1", "comment": "too slow"}
	s.requireNotFound(s.portalOf(st.other).postJSON(address, form), "a stranger can rate a case")
	s.observeMasked("a rating", portal.postJSON(address, form).ok().body)
	officer := s.officer(centre, string(exchange.AuditAdmin)).logIn()
	for _, open := range officer.get("/console/complaints").ok().find(`href="(/console/complaints/\w+)"`) {
		s.observeMasked("a follow-up", officer.get(open).ok().body)
		officer.post(open, url.Values{"upheld": {"yes"}, "text": {"we are sorry"}})
	}
}

// publishDisclosure has one of the centre's approvers write an item for the public register, and another approve it.
func (s *simulation) publishDisclosure(st step, author, approver *browser) (id string) {
	form := author.get("/console/disclosures/new").ok().form()
	for _, name := range []string{"title", "audience", "form", "content", "feedback"} {
		form.Set(name, name+" of "+st.caseNumber())
	}
	id = path.Base(author.post("/console/disclosures/new", form).ok().path)
	edit := author.get("/console/disclosures/edit/" + id).ok()
	form.Set("revision", edit.form().Get("revision"))
	draft := author.post(edit.path, form).ok()
	approval := url.Values{"action": {"approve"}, "review": {"no secrets"}, "revision": {draft.form().Get("revision")}}
	if p := author.post(draft.path, approval); p.status == http.StatusOK {
		s.violate(twoSign, "an author has approved their own disclosure", p)
	}
	approver.post(draft.path, approval).ok()
	return id
}

// askForDisclosure has a person propose a topic and comment on a disclosure. Nobody else learns who that was.
func (s *simulation) askForDisclosure(st step) {
	owner := s.officer(centre, string(exchange.OwnerAdmin)).logIn()
	id := s.publishDisclosure(st, owner, s.officer(centre, string(exchange.SecurityAdmin)).logIn())
	s.sync()
	portal := s.portalOf(st.person)
	text := "wish " + st.caseNumber() + "."
	var topics [2]struct{ Data struct{ ID string } }
	portal.postJSON("/api/v1/topics", map[string]string{"title": "Fees", "text": text}).decode(&topics[0])
	portal.postJSON("/api/v1/disclosures/"+id+"/feedback", map[string]string{"text": text}).decode(&topics[1])
	s.observeMasked("the topics", owner.get("/console/disclosures").ok().body+
		owner.get("/console/disclosures/topics").ok().body)
	for i, form := range []url.Values{
		{"action": {"accept"}, "title": {"Fees"}}, {"action": {"reply"}, "reply": {"thank you"}},
	} {
		s.observeMasked("a topic", owner.post("/console/disclosures/topics/"+topics[i].Data.ID, form).ok().body)
	}
	owner.post("/console/disclosures/topics/"+topics[0].Data.ID, url.Values{"action": {"answer"}, "answer": {id}}).ok()
	portal.get("/api/v1/topics").ok().first("(" + text + ")")

	anybody := s.browse(s.Portal)
	public := anybody.get("/api/v1/disclosures").ok().body + anybody.get("/api/v1/disclosures/"+id).ok().body +
		s.portalOf(st.other).get("/api/v1/topics").ok().body + must(save(s.town, centre, admin.BuildSite, 0))
	s.observeMasked("the public register", public)
	if strings.Contains(public, text) {
		s.violate(entitled, "a person's request is public", text)
	}
	owner.post("/console/disclosures/items/"+id, url.Values{"confirm": {"yes"}}).ok()
}
