//go:build long && !race

package simulation

import (
	"net/url"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
)

// approver returns the owner or the security administrator.
func approver(n int) exchange.AdminRole {
	return []exchange.AdminRole{exchange.OwnerAdmin, exchange.SecurityAdmin}[n%2]
}

// withdrawItem has one administrator withdraw a register, which then stays withdrawn until its entry is put back.
func (s *simulation) withdrawItem(st step) {
	n := s.turn(st)
	st = s.aboutRegister(st, n)
	holder := st.item.holder
	b := s.register(st, "duty", shortLife)
	s.epoch++
	s.submitAs(holder, approver(n/2), "/console/items/withdraw/"+st.item.name, nil)
	s.unlisted = st.item
	defer func() { s.unlisted = item{} }()
	switch n % 3 {
	case 0:
		must(call(s.town, holder, admin.PublishCatalogue, admin.None{}))
	case 1:
		s.interrupt(st, holder, false)
	}
	a, err := s.send(client.NewKey(), s.question(b, b.record, st.clerk))
	if err == nil && a.Outcome != exchange.Refused {
		s.violate(revoked, "a withdrawn item is answered", a)
	}
	s.writeExport(st.item, s.exports[st.item]) // if it was uploaded, the node has deleted its copy
	s.publishEntry(st.item.catalogueEntry())
	s.Sync(s.t, s.Running()...)
	s.askNow(st)
}

// withStatus adds a column to a register, in which only one person's rows are cancelled.
func withStatus(register string, cancelled person) string {
	lines := strings.Split(strings.TrimSpace(register), "\n")
	lines[0] = "名册" // a stated unit would enter the entry with a revision, and the model's entries are fixed
	lines[1] += ",状态"
	for i := 2; i < len(lines); i++ {
		if strings.HasPrefix(lines[i], cancelled.id) {
			lines[i] += ",已注销"
		} else {
			lines[i] += ",有效"
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// answerQuestion has the administrators declare that a person's cancelled row does not count. It gets no answer until
// both have signed.
func (s *simulation) answerQuestion(st step) {
	n := s.turn(st)
	st = s.aboutRegister(st, n)
	holder := st.item.holder
	must(call(s.town, holder, admin.PublishCatalogue, admin.None{})) // after a restore, the file may differ
	s.deliverChange(st.record())
	defer func() {
		if s.ctx.Err() != nil { // its own failure would hide the cause
			return
		}
		s.writeConfig(holder)
		must(call(s.town, holder, admin.ReloadSources, admin.None{}))
		s.confirmReturn(holder, st.item.contractHold())
		s.deliverChange(st.record())
	}()
	s.deliver(st.item, withStatus(s.exports[st.item], st.person))
	s.requireUndecided(st)
	first := s.officer(holder, string(approver(n))).logIn()
	address := "/console/items/view/" + st.item.name
	question := first.get(address).ok().first(`name="(meaning-\d+)"`)
	waiting, done := first.collect(first.post(address, url.Values{"answer": {""}, question: {"no"}}))
	if !done {
		check(waiting)
	}
	if _, done := first.collect(first.post(waiting.path, url.Values{"step": {"sign"}})); done {
		s.violate(twoSign, "one administrator has signed an answer twice", st)
	}
	if n%3 == 1 {
		s.interrupt(st, holder, false)
	}
	s.requireUndecided(st)
	s.submitAs(holder, approver(n+1), waiting.path, url.Values{"step": {"sign"}})
	s.valuesOf(st.record(), "valid")[0].state = "replaced"
	if entry := s.checkLastEntry(st.item, exchange.LoadContract); len(entry.By) != 2 {
		s.violate(twoSign, "the contract's entry does not name two people", entry)
	}
	s.askNow(st)
	s.reverseAnswer(st, n)
}

// requireUndecided requires that a request gets neither the record nor "no record".
func (s *simulation) requireUndecided(st step) {
	b := s.register(st, "duty", shortLife)
	a, err := s.system(requester).Once().Ask(s.ctx, client.NewKey(), s.question(b, b.record, st.clerk))
	if err == nil && a.Outcome != exchange.Refused {
		s.violate(truthful, "a row is answered before both administrators have said whether it counts", a)
	}
}

// countEveryStatus answers the wizard's questions on a page. It leaves all but that about the status for later.
func countEveryStatus(shown page) url.Values {
	form := shown.form()
	for _, question := range strings.Split(shown.body, `id="question-`)[1:] {
		number, _, _ := strings.Cut(question, `"`)
		answer := "later"
		if strings.Contains(question, "Look at column 状态") {
			answer = "none"
		}
		form.Set("meaning-"+number, answer)
	}
	if strings.Contains(shown.body, `name="next"`) {
		form.Set("next", "")
	}
	return form
}

// reverseAnswer changes the contract in the wizard, so that the cancelled row counts again once both have signed.
func (s *simulation) reverseAnswer(st step, n int) {
	first := s.officer(st.item.holder, string(approver(n))).logIn()
	shown := first.post("/console/items/view/"+st.item.name, url.Values{"revise": {""}}).ok()
	draft := shown.path
	for range 4 { // the columns, the opening question, the control total and the summary
		if !strings.HasSuffix(shown.path, "/sign") {
			shown = first.post(draft, countEveryStatus(shown)).ok()
		}
	}
	declarations := shown.form()
	declarations.Set("noStateSecret", "yes")
	waiting, done := first.collect(first.post(draft+"/sign", declarations))
	if !done {
		check(waiting)
	}
	s.askNow(st)
	s.submitAs(st.item.holder, approver(n+1), waiting.path, url.Values{"step": {"sign"}})
	cancelled := s.valuesOf(st.record(), "replaced")
	cancelled[len(cancelled)-1].state = "valid"
	s.askNow(st)
}
