//go:build long && !race

package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// These are the hours for which a legal basis lasts. Time passes in threes, so none ends during an action.
const (
	shortLife = 2
	longLife  = 500
)

func (s *simulation) question(b *basis, r record, clerk string) exchange.Question {
	q := exchange.Question{Holder: exchange.Dept(r.item.holder), Item: exchange.Item(r.item.name),
		Subject: r.person.subject(), Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter,
		Case: exchange.Case(b.number), Operator: exchange.Operator(clerk), Authority: b.id}
	if r.item.kind == tableItem {
		q.Subject = exchange.Subject{Kind: exchange.Area, ID: area}
	}
	for _, f := range r.item.fields() {
		q.Views = append(q.Views, exchange.View{Field: f, Mode: exchange.Value})
	}
	return q
}

// officers returns the two who witness the step's act.
func (st step) officers() []exchange.Operator {
	if st.slip == "one officer" {
		return slices.Repeat(witnesses()[:1], 2)
	}
	return witnesses()
}

func (s *simulation) covered(b *basis) exchange.Covered {
	q := s.question(b, b.record, "")
	c := exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: q.Case,
		Purposes: []exchange.Purpose{q.Purpose}, NotAfter: s.inHours(b.expires - s.hour), MaxReads: 50,
		Periodic: b.kind == "periodic duty"}
	for _, v := range q.Views {
		c.Views = append(c.Views, exchange.ItemView{Item: q.Item, View: v})
	}
	return c
}

func (s *simulation) consentForm(b *basis, officers []exchange.Operator) exchange.ConsentForm {
	b.scan = cmp.Or(b.scan, hashOf(client.NewKey()))
	form := exchange.ConsentForm{Covered: s.covered(b), Channel: "window", Officers: officers,
		Notice:   demo.ShownNotice(),
		Evidence: []string{b.scan}}
	if b.guardian != (person{}) {
		form.Guardian = &exchange.Deputy{Subject: b.guardian.subject()}
		if !s.families[b.person].adult {
			form.Guardian.MinorsView = "agrees"
		}
	}
	if b.onPaper {
		form.Guardian.Evidence = []string{hashOf("a certificate of guardianship")}
	}
	return form
}

// register records a legal basis. It ends the step if a slip has rightly been refused.
func (s *simulation) register(st step, kind string, life int) *basis {
	s.dependOnRoster()
	b := &basis{record: st.record(), kind: kind, number: st.caseNumber(), stored: s.step, expires: s.hour + life}
	covered := s.covered(b)
	var info exchange.AuthorityInfo
	var err error
	system := s.system(requester)
	switch kind {
	case "consent":
		form := s.consentForm(b, st.officers())
		info, err = s.keepForRetry(b, func(key string) (exchange.AuthorityInfo, error) {
			return s.system(requester).Register(s.ctx, key, form)
		})
	case deceased:
		b.unconfirmed = true
		form := s.deceasedForm(st, b)
		info, err = s.keepForRetry(b, func(key string) (exchange.AuthorityInfo, error) {
			return s.system(requester).RegisterDeceased(s.ctx, key, form)
		})
	case courtOrder:
		s.orders[b] = s.signOrder(st, b)
		info, err = system.RegisterCourtOrder(s.ctx, client.NewKey(), s.orders[b])
	case "emergency":
		info, err = system.Declare(s.ctx, client.NewKey(), exchange.EmergencyForm{Covered: covered,
			Incident: covered.Case, Reason: "rescue", Officer: st.officers()[0], Second: st.officers()[1]})
	default:
		st.slip = "" // a system with the scope registers a duty alone
		info, err = system.RegisterDuty(s.ctx, client.NewKey(),
			exchange.DutyForm{Covered: covered, Statutes: dutyStatutes()})
	}
	s.requireTwo(st, err)
	b.id = info.ID
	if b.item.kind != tableItem {
		s.bases = append(s.bases, b)
	}
	return b
}

// requireTwo checks the result of an act that takes two officers, and ends the step if only one took part.
func (s *simulation) requireTwo(st step, err error) {
	if st.slip != "one officer" {
		check(err)
		return
	}
	if err == nil {
		s.violate(twoSign, "one officer was enough", st)
	}
	panic(nothingToDo{})
}

// send retries as a calling system would, but not while a hold waits for an administrator.
func (s *simulation) send(key string, q exchange.Question) (exchange.Answer, error) {
	it := item{name: string(q.Item), holder: string(q.Holder)}
	s.dependOnItem(it)
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	return s.system(requester).OnRetry(func(e exchange.Error) {
		if s.waitsForAdministrator(it, e.Code) {
			cancel()
		}
	}).Ask(ctx, key, q)
}

func (s *simulation) dependOnItem(it item) {
	s.dependOnRoster()
	s.dependOn(it.holder, "item:"+it.name)
	s.dependOn(it.holder, it.contractHold())
}

func (s *simulation) waitsForAdministrator(it item, code exchange.Code) bool {
	return s.unrepaired[it.holder] && (code == exchange.CodeRestored || s.holdsContract(it))
}

// ask requests a record under a legal basis, and compares the response with the model.
func (s *simulation) ask(st step, b *basis) {
	r := b.record
	switch st.slip {
	case "other person":
		r.person = st.other
	case "other item":
		r.item = otherItem(r.item)
	}
	q := s.question(b, r, st.clerk)
	q.Supervisor = oneOf[exchange.Operator](s.rand, "", supervisor) // named, without a signature
	prohibited := s.checkRequest(st.clerk, b, r)
	if b.guardian != (person{}) {
		q.Supervisor = supervisor
		prohibited = cmp.Or(prohibited, s.checkGuardian(b))
	}
	if b.deferral > 0 && prohibited == nil {
		q.Supervisor = supervisor
		q.Deferral = &exchange.RequestDeferral{Reason: exchange.ObstructsDuty, Until: s.inHours(b.deferral)}
	}
	if b.kind == signedConsent {
		s.dependOn(b.item.holder, "person_crl")
	}
	key := client.NewKey()
	a, err := s.send(key, q)
	if err == nil && st.slip == "twice" {
		s.checkRepeated(a, must(s.send(key, q)))
	}
	if err == nil {
		s.accesses[access{r, b.number, a.Receipt.Index}] = true
	}
	if err == nil && q.Deferral != nil {
		s.deferred[a.Receipt.Index] = s.hour + b.deferral
	}
	if kept := s.checkAnswer(st.clerk, b, r, prohibited, a, err); kept != nil {
		s.responses = append(s.responses, kept)
		s.resend[kept] = func() string { return fmt.Sprint(s.system(requester).Once().Ask(s.ctx, key, q)) }
	}
}

func (s *simulation) checkRepeated(first, again exchange.Answer) {
	if again.Receipt.Index != first.Receipt.Index {
		s.violate(recorded, "a repeated request has another entry", again)
	}
}

// checkAnswer compares how a request has ended with the model. It returns the response if that was rightly released.
func (s *simulation) checkAnswer(clerk string, b *basis, r record, prohibited *prohibition, a exchange.Answer,
	err error) *response {
	released := err == nil && a.Outcome != exchange.Refused
	switch {
	case prohibited != nil && released:
		s.violate(prohibited.invariant, prohibited.reason, a)
	case prohibited != nil:
		s.prohibited++
		s.observeNone("a refusal", fmt.Sprint(a, err))
	case released:
		s.checkTrue(r, fmt.Sprint(a))
		if r.item.kind == registerItem {
			s.checkLoad(r.item, a)
		}
		return &response{id: a.ID, operator: clerk, basis: b, index: a.Receipt.Index, stored: s.step,
			epoch: s.epoch, found: a.Outcome == exchange.Allowed, values: s.valuesIn(fmt.Sprint(a))}
	case b.doubtful:
	case err != nil:
		check(err)
	case a.Reasons[0].Code != exchange.DenyMaterial || len(s.valuesOf(r, "valid")) > 0:
		check(fmt.Errorf("%v: denied: %+v", r, a.Reasons))
	}
	return nil
}

// checkTrue compares a new response with the data in force.
func (s *simulation) checkTrue(r record, signed string) {
	got := s.observe(signed, func(v *value) *prohibition {
		switch {
		case v.record != r || v.state == "replaced":
			return &prohibition{truthful, "the value is not the one in force"}
		case v.state == "excluded":
			return &prohibition{truthful, "the contract in force excludes the row"}
		case v.state != "valid":
			return &prohibition{revoked, "the licence or deposit is " + v.state}
		}
		return nil
	})
	for _, v := range s.valuesOf(r, "valid") {
		// A list of deposits does not claim to be complete, but "no record" does.
		if !slices.Contains(got, v) && (len(got) == 0 || !v.lost) {
			s.violate(truthful, "a record in force is reported as absent", *v)
		}
	}
}

func (s *simulation) request(st step) {
	if s.rand.IntN(2) == 0 { // people apply for what they have just been issued
		v := recent(s.rand, filter(s.values, func(v *value) bool {
			return v.item.kind != tableItem && v.item.kind != matchItem && s.families[v.person] == nil
		}))
		st.item = v.item
		st.person = v.person
	}
	s.ask(st, s.register(st, oneOf(s.rand, "consent", "consent", "duty"), oneOf(s.rand, shortLife, longLife)))
}

func (s *simulation) emergency(st step) {
	st.item = oneOf(s.rand, itemsOf(registerItem)...)
	s.ask(st, s.register(st, "emergency", shortLife))
}

func (s *simulation) reuseBasis(st step) { s.ask(st, recent(s.rand, s.bases)) }

func (s *simulation) readResponse(step) {
	r := recent(s.rand, s.responses)
	s.dependOnRoster()
	a, err := s.system(requester).Answer(s.ctx, r.id)
	s.observeStored(r, fmt.Sprint(a, err))
	if r.epoch == s.epoch && !r.basis.withdrawn {
		check(err)
	}
}

// observeStored checks what a calling system gets of a response that it has had before.
func (s *simulation) observeStored(r *response, shown string) {
	s.observe(shown, func(v *value) *prohibition {
		if v.state == "revoked" {
			return &prohibition{revoked, "the licence or deposit is revoked"}
		}
		return s.checkRequest(r.operator, r.basis, v.record)
	})
}

func (s *simulation) withdrawBasis(st step) {
	b := recent(s.rand, filter(s.bases, func(b *basis) bool { return s.hour < b.expires }))
	s.dependOnRoster()
	for range st.attempts() {
		must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
		b.withdrawn = true
	}
	s.certifyUnder(b)
}
