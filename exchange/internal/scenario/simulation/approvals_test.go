//go:build long && !race

package simulation

import (
	"bytes"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/policy/rule"
)

const matterForm = "/console/matters/edit?id=" + string(demo.StoryMatter)

func changePage(kind rule.Kind) string { return "/console/approvals/changes/" + string(kind) }

// submitAs has an administrator open a form, change some of its fields, submit it and sign.
func (s *simulation) submitAs(dept string, role exchange.AdminRole, address string, typed url.Values) {
	b := s.officer(dept, string(role)).logIn()
	form := b.get(address).ok().form()
	maps.Copy(form, typed)
	if typed.Get("step") == "sign" { // the files may have a change with one signature, which returns to earlier roles
		form.Set("revived", "yes")
	}
	result, done := b.collect(b.post(address, form))
	if !done {
		check(result)
	}
	result.ok()
}

// renameNeed returns the input that gives the matter's first need a title of this step.
func (st step) renameNeed() (title string, typed url.Values) {
	title = fmt.Sprintf("Job (edition %d)", st.number)
	return title, url.Values{"step": {"sign"}, "need-1-title-en": {title}}
}

// editMatter edits the matter in the console. An edit with one signature stays in the directory.
func (s *simulation) editMatter(st step) {
	s.repair(requester)
	list := s.officer(requester, string(exchange.OwnerAdmin)).logIn().get("/console/matters").ok()
	if strings.Contains(list.body, "roster-removed") {
		s.violate(local, "the host lacks the matter's file", list)
	}
	title, typed := st.renameNeed()
	s.submitAs(requester, exchange.OwnerAdmin, matterForm, typed)
	s.planCase(st.caseNumber()+"-1", st.person)
	address := changePage(rule.KindMatters)
	if st.slip == "one officer" { // the second begins to sign, and cancels
		second := s.officer(requester, string(exchange.SecurityAdmin)).logIn()
		request := second.post(address, second.get(address).ok().form()).ok()
		second.post(request.path+"/cancel", nil).ok()
	} else {
		s.submitAs(requester, exchange.SecurityAdmin, address, url.Values{"step": {"sign"}})
		s.needTitle = title
	}
	s.planCase(st.caseNumber()+"-2", st.person)
}

// A proposal is an edit in one of the console's forms.
type proposal struct {
	dept    string
	kind    rule.Kind
	address string
	typed   url.Values
}

// nextProposal takes the proposals and the interruptions in turn, so that a short run meets most combinations.
func (s *simulation) nextProposal(st step) (p proposal, loseDisk bool) {
	_, rename := st.renameNeed()
	remove := url.Values{"step": {"sign"}, "action": {"remove"}}
	serving := oneOf(s.rand, filter(clerks(), func(name string) bool { return !s.operators[name].suspended })...)
	all := []proposal{
		{police, rule.KindRules, "/console/rules/edit/home", remove},
		{requester, rule.KindMatters, matterForm, rename},
		{requester, rule.KindRoster, "/console/roster/edit?id=" + serving, remove},
		{civil, rule.KindRules, "/console/rules/edit/job", remove},
	}
	n := s.proposals
	s.proposals++
	return all[n%len(all)], (n+n/len(all))%2 == 1
}

// returnChange has a change returned, signed once more after an interruption, and discarded. The model's rights and
// matter stay as they are, so later steps also fail if the change has taken effect.
func (s *simulation) returnChange(st step) {
	p, loseDisk := s.nextProposal(st)
	s.repair(p.dept)
	address := changePage(p.kind)
	halfFile := func() string { return filepath.Join(s.config(p.dept).Rules, string(p.kind)+".half") }
	reason := fmt.Sprint("objection of step ", st.number)
	giveBack := url.Values{"step": {"return"}, "reason": {reason}}
	inForce := s.standing(p.dept).Rules.Bundles[p.kind]

	s.submitAs(p.dept, exchange.OwnerAdmin, p.address, p.typed)
	signersCopy := must(os.ReadFile(halfFile()))
	s.submitAs(p.dept, exchange.SecurityAdmin, address, giveBack)
	texts := s.textsOnFile(p)
	s.interrupt(st, p.dept, loseDisk)
	if !maps.EqualFunc(texts, s.textsOnFile(p), bytes.Equal) {
		s.violate(local, "the texts of a returned change are lost", p)
	}
	s.officer(p.dept, string(exchange.OwnerAdmin)).logIn().get(address).first("(" + reason + ")")

	writeFile(halfFile(), signersCopy)
	s.submitAs(p.dept, exchange.SecurityAdmin, address, url.Values{"step": {"sign"}})
	if !reflect.DeepEqual(inForce, s.standing(p.dept).Rules.Bundles[p.kind]) {
		s.violate(twoSign, "one further signature has published a returned change", p)
		return
	}
	s.submitAs(p.dept, exchange.OwnerAdmin, address, giveBack) // that signature was a new first one
	s.submitAs(p.dept, exchange.SecurityAdmin, address, url.Values{"step": {"revert"}})
	if !s.filesMatch(p, inForce.Content) {
		s.violate(truthful, "after a discard, the files differ from what is in force", p)
	}
}

// textsOnFile returns the matters for a proposal about them, and otherwise the rules.
func (s *simulation) textsOnFile(p proposal) map[string][]byte {
	dir := s.config(p.dept).Rules
	if p.kind == rule.KindMatters {
		return must(governance.ReadMatters(dir))
	}
	texts, _, err := governance.ReadRules(dir)
	check(err)
	return texts
}

// filesMatch compares rules and matters with their published bundle, and the configured operators with the model.
func (s *simulation) filesMatch(p proposal, published []byte) bool {
	if p.kind != rule.KindRoster {
		bundle, _, err := rule.DecodeSigned(published)
		check(err)
		return maps.EqualFunc(bundle.Files, s.textsOnFile(p), bytes.Equal)
	}
	listed := map[string]operator{}
	for _, o := range s.config(p.dept).Operators {
		listed[string(o.ID)] = operator{role: string(o.Role), unit: string(o.Unit)}
	}
	for name, o := range s.operators {
		if !o.suspended && listed[name] != *o {
			return false
		}
	}
	return true
}
