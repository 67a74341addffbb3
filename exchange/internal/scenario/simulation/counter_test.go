//go:build long && !race

package simulation

import (
	"image"
	"image/png"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

func (c *caseFile) address() string { return "/console/counter/cases/" + c.id }

// clerk logs an operator in at the counter. It ends the step if they are suspended.
func (s *simulation) clerk(name string) *browser {
	b := s.officer(requester, name)
	if !s.operators[name].suspended {
		return b.logIn()
	}
	if b.tryLogIn().status == http.StatusOK {
		s.violate(revoked, "a suspended operator has logged in", name)
	}
	panic(nothingToDo{})
}

// chooseScan returns the file that the clerk attaches, and notes in the case if it is the wrong one.
func (s *simulation) chooseScan(st step, c *caseFile) string {
	switch {
	case c.declined:
		return ""
	case st.slip == "no document":
		c.flaw = &prohibition{entitled, "the sheet's scan is no document"}
		return "to do: scan " + c.number
	case st.slip == "old scan":
		c.flaw = &prohibition{entitled, "the sheet's scan is another case's"}
		return recent(s.rand, filter(s.cases, func(c *caseFile) bool {
			return c.scan != "" && c.flaw == nil && !c.lost
		})).scan
	}
	sheet := image.NewGray(image.Rect(0, 0, 600, 800))
	copy(sheet.Pix, c.number)
	var file strings.Builder
	check(png.Encode(&file, sheet))
	return file.String()
}

func (s *simulation) counterCase(st step) {
	deeds := filter(s.values, func(v *value) bool { return v.item == caseItems()[2] && v.state == "valid" })
	if len(deeds) > 0 && st.slip == "" && s.turn(st)%2 == 0 { // so that some cases have a file
		st.person = deeds[len(deeds)-1].person
	}
	c, name := s.newCase(st)
	c.atCounter = true
	c.scan = s.chooseScan(st, c)
	clerk := s.clerk(c.clerk)
	form := url.Values{"case": {c.number}, "applicant-1-name": {name}, "applicant-1-number": {c.person.id}}
	if s.usesDeposit() {
		form.Set("applicant-1-deposit-deed", police)
	}
	draft := clerk.post("/console/counter/new/"+string(demo.StoryMatter), form).ok()
	c.id = path.Base(draft.path)

	witness := c.unit + "witness"
	form = url.Values{"witness": {witness}, "applicant-nothing": {"on"}}
	if !c.declined {
		form = url.Values{"witness": {witness}, "applicant-agreed": {"1", "2"}}
	}
	form.Set("applicant-again", c.person.id)
	present := []*browser{s.officer(requester, witness)}
	if st.slip == "no witness" {
		c.flaw = &prohibition{twoSign, "no witness has signed"}
		form.Set("witness", oneOf(s.rand, witness, c.clerk, ""))
		present = nil
	}
	shown, submitted := clerk.collect(clerk.upload(c.address(), form, "applicant-scan", c.scan), present...)
	if !submitted && c.flaw == nil {
		check(shown)
	}
	s.cases = append(s.cases, c)
	wait.For(s.t, "the case has its responses", func() error {
		shown = clerk.get(c.address()).ok()
		if !settled(shown.find(`data-status="(\w+)"`)) {
			return shown
		}
		return nil
	})
	if submitted {
		s.checkDefinition(shown.text())
	}
	c.files = shown.find(`href="(/console/counter/files/[^"]+)"`)
	s.checkNewCase(c, shown.body+download(clerk, c))
}

// download returns those of a case's files that a clerk can get.
func download(clerk *browser, c *caseFile) (files string) {
	for _, address := range c.files {
		if p := clerk.get(address); p.status == http.StatusOK {
			files += original(p.body)
		} else if p.status == http.StatusInternalServerError {
			check(p)
		}
	}
	return files
}

// viewAtCounter has a clerk open a case or follow a link to its files, whether or not it is their own.
func (s *simulation) viewAtCounter(c *caseFile, viewer string) {
	clerk := s.clerk(viewer)
	s.observeNone("the list of cases", clerk.post("/console/counter", url.Values{"search": {c.person.id}}).ok().body)
	var shown string
	if len(c.files) > 0 && s.rand.IntN(2) == 0 {
		shown = download(clerk, c)
	} else {
		shown = clerk.get(c.address()).body + clerk.get(c.address()+"/print/applicant").body
	}
	if len(s.observeCase(c, viewer, shown)) == 0 {
		return
	}
	s.sync()
	reads := s.search(requester,
		exchange.LedgerQuery{Kind: "view", Dept: requester, Operator: exchange.Operator(viewer)})
	if !slices.ContainsFunc(reads, func(r exchange.LedgerRow) bool { return r.Viewing.For["case"] == c.number }) {
		s.violate(recorded, "a clerk has seen a case's material without an audited read", c.number)
	}
}

// inquiry opens a person's portal at the service centre's counter. An act in their name takes both clerks.
func (s *simulation) inquiry(st step) {
	clerk := s.officer(centre, "op-a").logIn()
	present := []*browser{s.officer(centre, "witness")}
	if st.slip == "no witness" {
		present = nil
	} else { // so that there is something to withdraw
		s.register(st, "consent", longLife)
		s.sync()
	}
	form := url.Values{"number": {st.person.id}, "witness": {"witness"}}
	signed, done := clerk.collect(clerk.post("/console/inquiry", form), present...)
	if present == nil {
		if done {
			s.violate(twoSign, "no witness has signed", signed)
		}
		return
	}
	portal := s.citizen(map[string]string{"code": signed.first(`/login/counter\?code=([^"&]+)`)})
	consent := oneOf(s.rand, s.activeConsents(portal)...)
	for _, signer := range []*browser{clerk, present[0]} {
		if s.withdraw(portal, consent) == nil {
			s.violate(twoSign, "a clerk alone has withdrawn a person's consent", consent)
		}
		signer.sign()
	}
	check(s.withdraw(portal, consent))
	if s.rand.IntN(2) == 0 {
		clerk.post("/console/logout", nil).ok()
	} else {
		clerk.get("/console/inquiry").ok() // the next citizen
	}
	if p := portal.get("/api/v1/consents"); p.status == http.StatusOK {
		s.violate(entitled, "the clerk is still logged in as a person who has left", p.path)
	}
}
