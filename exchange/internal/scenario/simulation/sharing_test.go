//go:build long && !race

package simulation

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo/demodata"
)

// sharingActions change what a department may get. Most use the items of the joint cases, and put back what they found.
func sharingActions() []action {
	type s = simulation
	return []action{
		{"share in the console", 1, (*s).shareInConsole, nil},
		{"write a rule in the console", 1, (*s).writeRuleInConsole, nil},
		{"revise an item", 1, (*s).reviseItem, nil},
		{"correct a material", 1, (*s).correctOpenMaterial, []string{"restored"}},
		{"recall responses", 1, (*s).recallResponses, nil},
		{"review in the console", 1, (*s).reviewEmergencyInConsole, nil},
	}
}

// A probe requests one record again and again, under a consent outside any case.
type probe struct {
	s *simulation
	use
	record   record
	form     exchange.ConsentForm
	question exchange.Question
	response string // the last one with a value
}

func (s *simulation) newProbe(st step, u use) *probe {
	s.repairVoters()
	b := &basis{record: record{u.item, st.person}, number: st.caseNumber(), expires: s.hour + shortLife}
	p := &probe{s: s, use: u, record: b.record, form: s.consentForm(b, witnesses())}
	p.form.Matter = exchange.Matter(jointMatters()[0].code)
	b.id = must(s.system(u.dept).Register(s.ctx, client.NewKey(), p.form)).ID
	p.question = s.question(b, b.record, "witness")
	p.question.Matter = p.form.Matter
	p.requireOpen()
	return p
}

func (p *probe) requireOpen() {
	p.s.sync()
	a := must(p.s.system(p.dept).Ask(p.s.ctx, client.NewKey(), p.question))
	if a.Outcome != exchange.Allowed {
		check(fmt.Errorf("denied: %+v", a.Reasons))
	}
	p.s.checkTrue(p.record, fmt.Sprint(a))
	p.response = a.ID
}

// requireDenied checks that a new request gets nothing.
func (p *probe) requireDenied(inv invariant, reason string) {
	p.s.prohibited++
	a, _ := p.s.system(p.dept).Once().Ask(p.s.ctx, client.NewKey(), p.question)
	p.s.observe(fmt.Sprint(a), func(*value) *prohibition { return &prohibition{inv, reason} })
}

// requireClosed also checks that the stored response cannot be read.
func (p *probe) requireClosed(inv invariant, reason string) {
	p.requireDenied(inv, reason)
	a, _ := p.s.system(p.dept).Once().Answer(p.s.ctx, p.response)
	p.s.observe(fmt.Sprint(a), func(*value) *prohibition { return &prohibition{inv, reason + ": a stored response"} })
}

// answerShare has an administrator take a step in a share request or a grant.
func (s *simulation) answerShare(dept, address, answer string) {
	s.sync()
	typed := url.Values{"answer": {answer}}
	for _, name := range map[string][]string{"approve": {"document"}, "resume": {"reason"},
		"end": {"reason", "filing"}, "refuse": {"reason", "article"}, "suspend": {"reason", "article"}}[answer] {
		typed.Set(name, "no. 1")
	}
	s.submitAs(dept, approver(s.rand.IntN(2)), address, typed)
}

// applyInConsole returns the ID of a new share request.
func (s *simulation) applyInConsole(u use) string {
	b := s.officer(u.dept, string(exchange.OwnerAdmin)).logIn()
	address := "/console/catalogue/" + u.item.holder + "/" + u.item.name + "/apply"
	form := b.get(address).ok().form()
	maps.Copy(form, url.Values{"view": u.item.views(u.item.fields(), ":"), "purpose": {string(demodata.StoryPurpose)},
		"scenario": {"资格核定"}, "basis": {"政务数据共享条例 第二十条"}, "document": {"1"}})
	result, done := b.collect(b.post(address, form))
	if !done {
		check(result)
	}
	return path.Base(result.ok().path)
}

// shareInConsole ends a grant, and takes a new request through a refusal, an approval and a suspension.
func (s *simulation) shareInConsole(st step) {
	p := s.newProbe(st, oneOf(s.rand, jointUses()...))
	holder := p.item.holder
	s.epoch++
	s.answerShare(oneOf(s.rand, holder, p.dept), "/console/grants/"+s.jointGrants[p.use], "end")
	p.requireClosed(revoked, "the grant has ended")
	if s.rand.IntN(2) == 0 {
		s.answerShare(holder, "/console/approvals/shares/"+s.applyInConsole(p.use), "refuse")
		p.requireClosed(entitled, "the share request is refused")
	}

	id := s.applyInConsole(p.use)
	s.jointGrants[p.use] = id
	s.sync()
	form := s.officer(holder, string(exchange.OwnerAdmin)).logIn().get("/console/approvals/shares/" + id).ok().form()
	maps.Copy(form, url.Values{"answer": {"approve"}, "document": {"1"}})
	for _, b := range []*browser{s.officer(holder, string(exchange.AuditAdmin)),
		s.officer(p.dept, string(exchange.OwnerAdmin))} {
		b.collect(b.logIn().post("/console/approvals/shares/"+id, form))
	}
	p.requireClosed(entitled, "no approver of the holder has answered the share request")
	s.answerShare(holder, "/console/approvals/shares/"+id, "approve")
	p.requireOpen()

	if s.rand.IntN(2) == 0 {
		s.answerShare(holder, "/console/grants/"+id, "suspend")
		p.requireClosed(revoked, "the grant is suspended")
		s.answerShare(holder, "/console/grants/"+id, "resume")
		p.requireOpen()
	}
}

// writeRuleInConsole deletes an item's rule, and has both administrators write a new one.
func (s *simulation) writeRuleInConsole(st step) {
	p := s.newProbe(st, leadUse())
	holder := p.item.holder
	defer func() {
		for _, file := range must(filepath.Glob(filepath.Join(s.config(holder).Rules, "*-"+p.item.fileName()+"-*"))) {
			check(os.Remove(file))
		}
		s.setUnruled(holder, item{})
	}()
	s.setUnruled(holder, p.item)
	p.requireClosed(revoked, "the rule is deleted")
	s.submitAs(holder, exchange.OwnerAdmin, "/console/rules/new?item="+p.item.name, url.Values{"step": {"sign"},
		"dept-0": {p.dept}, "matters-0": {string(p.form.Matter)}, "roles-0": {handler},
		"purposes": {string(demodata.StoryPurpose)}, "field-value": {"value"}, "per_case": {""}})
	p.requireDenied(twoSign, "one administrator has signed the new rule")
	s.submitAs(holder, exchange.SecurityAdmin, changePage("rules"), url.Values{"step": {"sign"}})
	p.requireOpen()
}

// fieldsOffered returns an item's fields. A narrowed item has lost one, and says of the other only whether it exists.
func (s *simulation) fieldsOffered(it item) []exchange.CatalogueField {
	fields := it.catalogueEntry().Fields
	if it == s.narrowed {
		fields = fields[:1]
		fields[0].Modes = []exchange.Mode{exchange.Exists}
	}
	return fields
}

func (s *simulation) offerFields(it, narrowed item) {
	s.narrowed = narrowed
	s.writeConfig(it.holder)
	s.reviseEntry(it, func(e *exchange.CatalogueItem) { e.Fields = s.fieldsOffered(it) })
	s.confirmReturn(it.holder, it.contractHold())
}

// reviseItem has the holder offer less of a field, and then all of it again together with another field.
func (s *simulation) reviseItem(st step) {
	p := s.newProbe(st, oneOf(s.rand, jointUses()...))
	s.epoch++
	owner := s.officer(p.item.holder, string(exchange.OwnerAdmin)).logIn()
	s.observeNone("the form for an item", owner.get("/console/items/new?replaces="+p.item.name).ok().body)
	func() {
		defer s.offerFields(p.item, item{})
		s.offerFields(p.item, p.item)
		p.requireClosed(revoked, "the catalogue no longer offers the value")
	}()
	p.requireOpen()

	added := exchange.View{Field: "income", Mode: exchange.Value}
	p.form.Views = append(slices.Clone(p.form.Views), exchange.ItemView{Item: p.question.Item, View: added})
	p.question.Views = append(p.question.Views, added)
	p.question.Authority = must(s.system(p.dept).Register(s.ctx, client.NewKey(), p.form)).ID
	p.requireDenied(entitled, "no rule or grant has the added field")
}

// reviewEmergencyInConsole has both parties try to review an emergency that has ended, and then a third department.
func (s *simulation) reviewEmergencyInConsole(st step) {
	s.repairVoters()
	st.item = oneOf(s.rand, itemsOf(registerItem)...)
	b := s.register(st, "emergency", shortLife)
	b.reviewed = true // by this action, and not by catchUp
	s.ask(st, b)
	s.advance(3)
	address := "/console/emergencies/" + b.id
	for _, dept := range []string{requester, st.item.holder, centre} {
		officer := s.officer(dept, string(exchange.SecurityAdmin)).logIn()
		s.observeNone("an emergency's page", officer.get(address).ok().body)
		result, done := officer.collect(officer.post(address,
			url.Values{"verdict": {"justified"}, "text": {"file seen"}}))
		switch reviewed := done && result.status == http.StatusOK; {
		case dept == centre && !reviewed:
			check(result)
		case dept != centre && reviewed:
			s.violate(twoSign, "a party has reviewed its own emergency", dept)
		}
	}
}
