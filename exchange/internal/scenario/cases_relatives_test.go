package scenario_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/heirtest"
)

func proof() []string { return []string{strings.Repeat("c7", 32)} }

func (c counter) block(t *testing.T, subject, actor exchange.Subject) {
	t.Helper()
	must(c.Clients[demodata.Weijian].Block(t.Context(), client.NewKey(),
		exchange.BlockForm{Reason: exchange.BlockCustody,
			Subject: []exchange.Subject{subject}, Actor: []exchange.Subject{actor}, Document: proof()[0],
			Officer: handler}))(t)
}

func (c counter) awaitStatus(t *testing.T, id, party, need string, want cases.Status) cases.Case {
	t.Helper()
	return c.await(t, id, string(want), func(got cases.Case) bool { return needOf(t, got, party, need).Status == want })
}

func (c counter) blockedOnTheWay(t *testing.T) {
	c.Stop(t, demodata.Shuiwu)
	b, _ := c.apply(t, "WJ-CASE-BLOCKED", func(_ cases.Case, a *cases.Application) {
		a.Sheets[1].Guardian.Subject = demo.Elder()
	})
	c.block(t, demo.Newborn(), demo.Elder())
	c.Start(t, demodata.Shuiwu)
	c.Ready(t)
	c.await(t, b.id, "the referral arrives", func(c cases.Case) bool { return !stepOf(c, "deduction").Undelivered })
	tax := must(c.Clients[demodata.Shuiwu].Case(t.Context(), b.at(t, demodata.Shuiwu)))(t)
	wantNeed(t, tax, "child", tax.Needs[0].Need, cases.MustBring, string(exchange.DenyRelationship))
	must(c.CloseCase(t.Context(), b.id, handler))(t)
}

func (c counter) registeredSigner(t *testing.T) {
	ctx := t.Context()
	c.WriteMatter(t, demodata.Zhujian, heirtest.File, oneApplicant("000725001000", "zhujian", "housing-eligibility")+`
  - {id: early, title: {zh: 户籍, en: Household}, parties: [applicant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, views: {name: value}, basis: consent, step: first}
  - {id: later, title: {zh: 户籍, en: Household}, parties: [applicant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, views: {name: value}, basis: consent, step: second}
steps:
  - {id: first, title: {zh: 初审, en: First}, department: zhujian, working_days: 2}
  - {id: second, title: {zh: 复审, en: Second}, department: zhujian, working_days: 2, after: [first]}
`)
	c.PublishMatters(t, demodata.Zhujian)
	signed := func(number exchange.Case, who exchange.Subject) cases.Application {
		a := demo.SignOnPaper(must(c.PlanCase(ctx, cases.Plan{Matter: demo.StoryMatter, Case: number,
			Parties: []cases.Person{{Role: "applicant", Name: demo.ChildName, Subject: who}}}))(t))
		a.Sheets[0].Guardian = &exchange.Deputy{Subject: demo.Wife(), MinorsView: "agrees"}
		return a
	}
	adult := signed("ZJ-WARD", demo.Elder())
	adult.Sheets[0].Guardian.Evidence = proof()
	_, err := c.SubmitCase(ctx, adult)
	wantError(t, err, exchange.CodeField, "/sheets/0/guardian/minorsView")

	a, spare := signed("ZJ-SIGNER-1", demo.Child()), signed("ZJ-SIGNER-2", demo.Child())
	for _, unsupervised := range []cases.Application{a, a, spare} {
		_, err = c.SubmitCase(ctx, unsupervised)
		wantError(t, err, exchange.CodeField, "/supervisor")
	}
	a.Supervisor = supervisor
	must(c.SubmitCase(ctx, a))(t)
	must(c.SubmitCase(ctx, a))(t)
	c.Sync(t, demodata.Zhujian)
	rows, _, err := c.Search(ctx, exchange.LedgerQuery{Kind: "access", Item: "health/birth-certificate"})
	if len(must(rows, err)(t)) != 2 {
		t.Errorf("%d requests to the register for two sheets", len(rows))
	}
	must(c.ReportStep(ctx, a.Plan,
		cases.Report{Step: "first", State: cases.Decided, Result: cases.Approved, Staff: a.Staff}))(t)

	c.block(t, demo.Child(), demo.Wife())
	_, err = c.SubmitCase(ctx, spare) // its confirmation holds no longer
	wantError(t, err, exchange.DenyRelationship, "/sheets/0/guardian")
	spare.Sheets[0].Guardian.Evidence = proof()
	_, err = c.SubmitCase(ctx, spare)
	wantError(t, err, exchange.DenyRelationship, "/sheets/0/guardian")

	onPaper := signed("ZJ-SIGNER-3", demo.Child())
	onPaper.Supervisor = supervisor
	onPaper.Sheets[0].Guardian = &exchange.Deputy{Subject: demo.Elder(), Evidence: proof(), MinorsView: "agrees"}
	_, err = c.SubmitCase(ctx, onPaper) // the child has a block, and no register lists this guardian
	wantError(t, err, exchange.DenyRelationship, "/sheets/0/guardian")
	onPaper.Sheets[0].Guardian.Subject = demo.Husband()
	must(c.SubmitCase(ctx, onPaper))(t)
	c.awaitStatus(t, onPaper.Plan, "applicant", "early", cases.Fetched)

	c.Stop(t, demodata.Weijian)
	status, reply := c.Call(t, demodata.Zhujian, http.MethodPost, "/api/v1/cases", "", fmt.Appendf(nil,
		`{"plan": %q, "operator": "op-0417", "sheets": [{"party": "applicant", "root": %q, "agreed": [1],
		"channel": "window", "evidence": %q, "officers": ["op-0417", "op-0502"],
		"guardian": {"subject": {"kind": "person", "id": %q}}}]}`,
		spare.Plan, spare.Sheets[0].Root, proof(), demo.Husband().ID))
	if status != http.StatusServiceUnavailable || !strings.Contains(string(reply), "/sheets/0/guardian") {
		t.Errorf("while the register is down: %d %s", status, reply)
	}
	got := must(c.ReportStep(ctx, a.Plan, cases.Report{Step: "second", State: cases.Accepted, Staff: a.Staff}))(t)
	wantNeed(t, got, "applicant", "later", cases.Waiting, "register-unavailable")
	c.Start(t, demodata.Weijian)
	c.Ready(t)
	got = c.awaitStatus(t, a.Plan, "applicant", "later", cases.Denied)
	wantNeed(t, got, "applicant", "later", cases.Denied, string(exchange.DenyRelationship))
	wantNeed(t, got, "applicant", "early", cases.Fetched, "")
	must(c.CloseCase(ctx, a.Plan, handler))(t)
}

func withHeir(draft cases.Case) cases.Application {
	a := demo.SignOnPaper(draft)
	a.Heirs = []cases.Heir{{Deceased: "tenant", Relative: "applicant", Kinship: "child", Interest: "inheritance",
		Evidence: proof(), KinshipEvidence: proof(), Officers: a.Sheets[0].Officers}}
	return a
}

// verifyKinship has the police reply about the one application that waits, and returns its legal basis.
func (c counter) verifyKinship(t *testing.T, given bool) string {
	t.Helper()
	police := c.Clients[demodata.Gongan]
	list, _, err := police.Inquiries(t.Context(), exchange.Page{})
	list = slices.DeleteFunc(must(list, err)(t), func(q exchange.Inquiry) bool { return q.Assurance != "D" })
	if len(list) != 1 || *list[0].Deputy != demo.Husband() {
		t.Fatalf("the holder has to confirm %+v", list)
	}
	must(police.Confirm(t.Context(), list[0].ID, exchange.Reply{Given: given, Channel: "sms"}))(t)
	return list[0].ID
}

func (c counter) badHeirs(t *testing.T, draft cases.Case) {
	for pointer, edit := range map[string]func(*cases.Application){
		"":                   func(a *cases.Application) { a.Heirs = nil },
		"/1/deceased":        func(a *cases.Application) { a.Heirs = append(a.Heirs, a.Heirs...) },
		"/0/deceased":        func(a *cases.Application) { a.Heirs[0].Deceased = "applicant" },
		"/0/relative":        func(a *cases.Application) { a.Heirs[0].Relative = "tenant" },
		"/0/kinship":         func(a *cases.Application) { a.Heirs[0].Kinship = "cousin" },
		"/0/kinshipEvidence": func(a *cases.Application) { a.Heirs[0].KinshipEvidence = []string{} },
		"/0/officers/1":      func(a *cases.Application) { a.Heirs[0].Officers = []exchange.Operator{handler, "x"} },
	} {
		a := withHeir(draft)
		edit(&a)
		_, err := c.SubmitCase(t.Context(), a)
		wantError(t, err, exchange.CodeField, "/heirs"+pointer)
	}
}

func (c counter) heir(t *testing.T) {
	ctx := t.Context()
	heirtest.Publish(t, c.Cluster, "../demo/rules/baseline.yaml")
	_, listed := c.Call(t, demodata.Zhujian, http.MethodGet, "/api/v1/matters/000725001000", "", nil)
	if strings.Count(string(listed), `"basis"`) != 1 ||
		must(c.Matter(ctx, demo.StoryMatter))(t).Needs[1].Basis != exchange.BasisDeceased {
		t.Errorf("the definition is %s", listed)
	}
	plan := func(number exchange.Case) cases.Case {
		return must(c.PlanCase(ctx, cases.Plan{Matter: demo.StoryMatter, Case: number, Parties: []cases.Person{
			{Role: "applicant", Name: demo.HusbandName, Subject: demo.Husband()},
			{Role: "tenant", Name: demo.ElderName, Subject: demo.Elder()}}}))(t)
	}
	submit := func(draft cases.Case) string {
		got := must(c.SubmitCase(ctx, withHeir(draft)))(t)
		wantNeed(t, got, "tenant", "record", cases.Waiting, "kinship-pending")
		return got.ID
	}
	draft := plan("ZJ-HEIR-1")
	if p := draft.Parties[1]; p.Sheet != nil || !p.Deceased {
		t.Errorf("the dead party is %+v", p)
	}
	c.badHeirs(t, draft)
	id := submit(draft)
	submit(draft)
	c.Stop(t, demodata.Zhujian)
	c.Start(t, demodata.Zhujian)
	c.Ready(t)
	first := c.verifyKinship(t, true)
	c.await(t, id, "the request follows", func(got cases.Case) bool { return got.Ready })

	submit(must(c.PlanCase(ctx, cases.Plan{Extends: id}))(t))
	second := c.verifyKinship(t, true)
	c.awaitStatus(t, id, "tenant", "record", cases.Fetched)
	must(c.CloseCase(ctx, id, handler))(t)
	for _, basis := range []string{first, second} {
		if info := must(c.Authority(ctx, basis))(t); info.State != "withdrawn" || info.Basis != "deceased" {
			t.Errorf("after closing: %+v", info)
		}
	}

	id = submit(plan("ZJ-HEIR-2"))
	c.verifyKinship(t, false)
	c.awaitStatus(t, id, "tenant", "record", cases.Declined)
}
