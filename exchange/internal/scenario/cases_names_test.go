package scenario_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

func wantName(t *testing.T, c cases.Case, want cases.NameState) {
	t.Helper()
	if got := c.Parties[0].NameCheck; got.State != want || c.Ready && !want.Cleared() {
		t.Fatalf("the name is %+v and ready is %t, want %s; needs: %+v", got, c.Ready, want, c.Needs)
	}
}

// confirmName is the confirmation of officers who have read the number of who on the applicant's document.
func confirmName(who exchange.Subject, reason cases.NameReason, officers ...exchange.Operator) cases.Update {
	return cases.Update{Names: []cases.NameConfirmation{
		{Party: "applicant", Reason: reason, Officers: officers, Number: who.ID}}}
}

// underName plans a case with the husband's number, and takes paper for some needs.
func (c counter) underName(t *testing.T, number exchange.Case, name string, paper ...string) cases.Application {
	t.Helper()
	return demo.SignOnPaper(c.alone(t, number, func(p *cases.Plan) {
		p.Parties[0] = cases.Person{Role: "applicant", Name: name, Subject: demo.Husband()}
		onPaper(paper...)(p)
	}))
}

func (c counter) wrongName(t *testing.T) {
	got := must(c.SubmitCase(t.Context(), c.underName(t, "ZJ-CASE-70", "张三")))(t)
	wantName(t, got, cases.NameDiffers)
	household := needOf(t, got, "applicant", "household").Ref
	for _, u := range []cases.Update{{Retry: []cases.Ref{household}}, {Materials: []cases.Material{{Ref: household}}}} {
		got = must(c.UpdateCase(t.Context(), got.ID, u))(t)
		wantName(t, got, cases.NameDiffers)
		wantNeed(t, got, "applicant", "marriage", cases.Waiting, "name-check")
	}
	for pointer, u := range map[string]cases.Update{
		"/names/0/officers":   confirmName(demo.Husband(), cases.ChangedName, handler),
		"/names/0/officers/1": confirmName(demo.Husband(), cases.ChangedName, handler, handler),
		"/names/0/reason":     confirmName(demo.Husband(), cases.QuotaSpent, handler, supervisor),
	} {
		_, err := c.UpdateCase(t.Context(), got.ID, u)
		wantError(t, err, exchange.CodeField, pointer)
	}
	_, refused := c.DecideCase(t.Context(), got.ID, cases.Closing{Operator: handler, Result: cases.Approved})
	wantError(t, refused, exchange.CodeCaseState, "")
	must(c.DecideCase(t.Context(), got.ID, cases.Closing{Operator: handler, Result: cases.Withdrawn}))(t)
	stranger := cases.Lookup{Case: got.Case, Subject: got.Parties[0].Subject}
	if d := must(c.CaseProgress(t.Context(), stranger))(t).Decision; d != nil {
		t.Errorf("the number's owner sees %+v", d)
	}
	rows := accessesIn(t, c.Cluster, demodata.Zhujian, got.Case)
	if len(rows) != 2 || rows[0].Outcome != exchange.Refused || rows[1].Outcome != exchange.Refused {
		t.Errorf("want only two denials, got %+v", rows)
	}
	marriage := lineOf(t, got.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Zhujian)
	if _, err := c.Authority(t.Context(), marriage.Authority); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("a consent was registered under the stranger's number: %v", err)
	}
}

func (c counter) rareCharacter(t *testing.T) {
	scan := []string{strings.Repeat("d8", 32)}
	confirmation := confirmName(demo.Husband(), cases.RareCharacter, handler, supervisor)
	a := c.underName(t, "ZJ-CASE-71", "李浩\ue863", "contributions", "income")
	a.Sheets[0].Evidence = scan
	got := must(c.SubmitCase(t.Context(), a))(t)
	wantName(t, got, cases.NameIncomparable)
	must(c.UpdateCase(t.Context(), got.ID, confirmation))(t)
	got = must(c.UpdateCase(t.Context(), got.ID, confirmation))(t)
	wantName(t, got, cases.NameConfirmed)
	if !got.Ready || got.Parties[0].Sheet.EvidenceReused ||
		len(accessesIn(t, c.Cluster, demodata.Zhujian, got.Case)) != 3 {
		t.Errorf("after confirming twice: %+v", got)
	}
	rows, _, err := c.Search(t.Context(), exchange.LedgerQuery{Kind: "view", Operator: supervisor})
	if err != nil || len(rows) != 1 {
		t.Errorf("%v; the second officer is on the ledger with %+v", err, rows)
	}

	a = c.underName(t, "ZJ-CASE-72", demo.HusbandName, "household", "contributions", "income")
	a.Sheets[0].Evidence = scan
	got = must(c.SubmitCase(t.Context(), a))(t)
	wantName(t, got, cases.NameConfirmed)
	wantNeed(t, got, "applicant", "marriage", cases.Fetched, "")
	if !got.Parties[0].Sheet.EvidenceReused {
		t.Error("the reused scan is not marked")
	}
	_, err = c.UpdateCase(t.Context(), got.ID, confirmation)
	wantError(t, err, exchange.CodeField, "/names/0/party")
}

// scanOfWaitingCase has a person withdraw one line while two cases with the same scan wait for her name. The line's own
// case goes on with its other lines.
func (c counter) scanOfWaitingCase(t *testing.T) {
	submit := func(number exchange.Case) cases.Case {
		a := c.underName(t, number, demo.HusbandName, "household", "contributions")
		a.Names = nil
		a.Sheets[0].Evidence = []string{strings.Repeat("d9", 32)}
		return must(c.SubmitCase(t.Context(), a))(t)
	}
	first, second := submit("ZJ-CASE-61"), submit("ZJ-CASE-62")
	income := lineOf(t, first.Parties[0], cases.MainLine, demodata.Shuiwu, demodata.Zhujian)
	must(c.WithdrawLine(t.Context(), first.ID,
		cases.Withdrawal{Party: "applicant", Line: income.Number, Officer: handler}))(t)
	confirmation := confirmName(demo.Husband(), cases.NotCompared, handler, supervisor)
	first = must(c.UpdateCase(t.Context(), first.ID, confirmation))(t)
	wantNeed(t, first, "applicant", "marriage", cases.Fetched, "")
	second = must(c.UpdateCase(t.Context(), second.ID, confirmation))(t)
	for _, need := range []string{"marriage", "income"} {
		wantNeed(t, second, "applicant", need, cases.MustBring, "withdrawn")
	}
	if rows := accessesIn(t, c.Cluster, demodata.Zhujian, second.Case); len(rows) > 0 {
		t.Errorf("data was fetched on a withdrawn scan: %+v", rows)
	}
	must(c.CloseCase(t.Context(), second.ID, handler))(t)
}

// replacedScan has a person extend her case with a new sheet, and then withdraw one of its consents at the holder.
func (c counter) replacedScan(t *testing.T) {
	submit := func(number exchange.Case) (cases.Case, error) {
		a := c.underName(t, number, demo.HusbandName, "contributions", "income")
		a.Sheets[0].Evidence = []string{strings.Repeat("da", 32)}
		return c.SubmitCase(t.Context(), a)
	}
	got := must(submit("ZJ-CASE-64"))(t)
	extension := must(c.PlanCase(t.Context(), cases.Plan{Extends: got.ID}))(t)
	got = must(c.SubmitCase(t.Context(), demo.SignOnPaper(extension)))(t)
	must(submit("ZJ-CASE-65"))(t) // an extension is no withdrawal
	marriage := lineOf(t, got.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Zhujian)
	must(c.Clients[demodata.Minzheng].Withdraw(t.Context(), marriage.Authority, handler, "requested"))(t)
	_, err := submit("ZJ-CASE-66")
	wantError(t, err, exchange.CodeField, "/sheets/0/evidence")
}

// sharedLogin has a couple's sheets come with the proof of one login, and no line on which a holder compares names.
func (c counter) sharedLogin(t *testing.T) {
	draft := must(c.PlanCase(t.Context(), demo.HousingPlan("ZJ-CASE-67")))(t)
	a := demo.SignOnPaper(draft)
	a.Names = nil
	proof := demo.NewScan()
	for i := range a.Sheets {
		a.Sheets[i].Channel = "authenticated"
		a.Sheets[i].Officers = nil
		a.Sheets[i].Evidence = proof
		a.Sheets[i].Agreed = []int{lineOf(t, draft.Parties[i], cases.MainLine, demodata.Minzheng,
			demodata.Zhujian).Number}
	}
	got := must(c.SubmitCase(t.Context(), a))(t)
	c.wantNothingShown(t, got)
	if name := got.Parties[1].NameCheck; name.State != cases.NameUnchecked {
		t.Errorf("the spouse's name is %+v", name)
	}
}

// rejectLater submits a case under a wrong name that officers have confirmed. reject has a holder compare it after all.
func (c counter) rejectLater(t *testing.T) (got cases.Case, reject func()) {
	a := c.underName(t, "ZJ-CASE-68", "张三", "contributions", "income")
	draft := must(c.Case(t.Context(), a.Plan))(t)
	untick(&a.Sheets[0], lineOf(t, draft.Parties[0], cases.MainLine, demodata.Gongan, demodata.Zhujian))
	a.Names = confirmName(demo.Husband(), cases.NotCompared, handler, supervisor).Names
	got = must(c.SubmitCase(t.Context(), a))(t)
	wantNeed(t, got, "applicant", "marriage", cases.Fetched, "")
	q := exchange.Question{Holder: demodata.Renshe, Item: demodata.InsuranceRecord, Subject: demo.Husband(),
		Views: []exchange.View{{Field: "status", Mode: exchange.Value}}, Purpose: demodata.StoryPurpose,
		Matter: got.Matter, Case: got.Case, Operator: handler}
	form := subjectsConsent(q)
	form.Periodic = true
	form.Channel = "authenticated"
	form.Officers = nil
	notice, _, err := c.Notice(t.Context(), form.Covered, "")
	form.Notice = must(notice, err)(t)
	q.Authority = must(c.Register(t.Context(), client.NewKey(), form))(t).ID
	separate := must(c.Ask(t.Context(), client.NewKey(), q))(t)
	watch := must(c.CreateWatch(t.Context(), client.NewKey(), q))(t)
	return got, func() {
		extension := must(c.PlanCase(t.Context(), cases.Plan{Extends: got.ID}))(t)
		a := demo.SignOnPaper(extension)
		a.Names = nil
		a.Sheets[0].Agreed = []int{lineOf(t, extension.Parties[0], cases.MainLine, demodata.Gongan,
			demodata.Zhujian).Number}
		wantName(t, must(c.SubmitCase(t.Context(), a))(t), cases.NameDiffers)
		if now := must(c.Watch(t.Context(), watch.ID))(t); now.State != exchange.WatchCancelled {
			t.Errorf("the watch on the stranger is %s", now.State)
		}
		_, err := c.Answer(t.Context(), separate.ID)
		wantError(t, err, exchange.CodeCaseState, "")
		_, err = c.FileCorrection(t.Context(), exchange.CorrectionForm{Exchange: separate.ID, Field: "status",
			Value: "x", Evidence: demo.NewScan(), Wish: "请更正"})
		wantError(t, err, exchange.CodeCaseState, "")
	}
}

// ownKey has the wife prove her number with her key, in a case in which no holder compares her name.
func (c counter) ownKey(t *testing.T) {
	draft := c.alone(t, "ZJ-CASE-63", onPaper("household", "contributions", "income"))
	sheet := draft.Parties[0].Sheet
	own := must(c.SignOwn("", sheet.ToSign(sheet.Numbers())))(t)
	signed := cases.SignedSheet{Party: "applicant", Root: sheet.Root, Agreed: sheet.Numbers(), Channel: "subject_key",
		Certificate: own.Certificate, Signature: own.Value}
	a := cases.Application{Plan: draft.ID, Staff: cases.Staff{Operator: handler}, Sheets: []cases.SignedSheet{signed}}
	got := must(c.SubmitCase(t.Context(), a))(t)
	wantNeed(t, got, "applicant", "marriage", cases.Fetched, "")
	if name := got.Parties[0].NameCheck; name.State != cases.NameConfirmed || name.Reason != cases.ByOwnKey {
		t.Errorf("the name is %+v", name)
	}
}

func (c counter) submitFor(t *testing.T, m exchange.Matter, number, name string, who exchange.Subject) cases.Case {
	t.Helper()
	draft := must(c.PlanCase(t.Context(), cases.Plan{Matter: m, Case: exchange.Case(number),
		Parties: []cases.Person{{Role: "applicant", Name: name, Subject: who}}}))(t)
	return must(c.SubmitCase(t.Context(), demo.SignOnPaper(draft)))(t)
}

const householdNeed = `
  - {id: household, title: {zh: 户籍, en: Household}, parties: [applicant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, basis: consent, `

func (c counter) nameQuota(t *testing.T) {
	c.WriteMatter(t, demodata.Zhujian, "public-rental-housing.yaml",
		oneApplicant("000725001000", "zhujian", "housing-eligibility")+householdNeed+
			`must_exist: true, views: {birth_date: {predicate: ["age>=18"]}}}`)
	c.PublishMatters(t, demodata.Zhujian)
	submit := func(n int, name string) cases.Case {
		return c.submitFor(t, demo.StoryMatter, fmt.Sprint("ZJ-CASE-", 40+n), name, demo.Elder())
	}
	wantName(t, submit(0, "欧阳 德顺"), cases.NameMatched) // neither the name nor the predicate uses the quota
	wrong := submit(1, "张三")
	wantName(t, wrong, cases.NameDiffers)
	for n := 2; n <= 12; n++ {
		wantName(t, submit(n, "张三"), cases.NameDiffers)
	}
	wantName(t, submit(13, "张三"), cases.NameRefused)
	wrong = must(c.UpdateCase(t.Context(), wrong.ID, cases.Update{Retry: []cases.Ref{wrong.Needs[0].Ref}}))(t)
	wantNeed(t, wrong, "applicant", "household", cases.Denied, string(exchange.DenyProbes))
	wantName(t, wrong, cases.NameDiffers)
	got := submit(14, demo.ElderName)
	wantName(t, got, cases.NameRefused)
	got = must(c.UpdateCase(t.Context(), got.ID, confirmName(demo.Elder(), cases.QuotaSpent, handler, supervisor)))(t)
	wantNeed(t, got, "applicant", "household", cases.Fetched, "")

	nobody := exchange.Subject{Kind: exchange.Person, ID: "990102197506120017"}
	got = c.submitFor(t, demo.StoryMatter, "ZJ-CASE-60", "张三", nobody)
	c.wantNothingShown(t, got)
	got = must(c.UpdateCase(t.Context(), got.ID, confirmName(nobody, cases.NotCompared, handler, supervisor)))(t)
	wantNeed(t, got, "applicant", "household", cases.MustBring, "record-missing")
}

// jointName has another department's step start at once, while the lead's only check belongs to a later step.
func (c counter) jointName(t *testing.T) {
	c.WriteMatter(t, demodata.Renshe, "retirement.yaml",
		oneApplicant(string(demo.RetirementMatter), "renshe", "retirement")+householdNeed+
			`views: {name: value}, step: last}
  - {id: insurance, title: {zh: 参保, en: Insurance}, parties: [applicant], type: insurance-record, origin: exchange,
     holder: renshe, item: social/insurance-record, views: {status: value}, basis: consent, step: fund}
steps:
  - {id: fund, title: {zh: 提取, en: Fund}, department: zhujian, working_days: 3}
  - {id: last, title: {zh: 核定, en: Pension}, department: renshe, working_days: 3, after: [fund]}
`)
	c.PublishMatters(t, demodata.Renshe)
	lead := counter{c.Cluster, c.Clients[demodata.Renshe]}
	got := lead.submitFor(t, demo.RetirementMatter, "RS-CASE-1", "张三", demo.Husband())
	wantName(t, got, cases.NameDiffers)
	joint := birth{lead, got.ID, got.Case}
	referral := joint.accept(t, demodata.Zhujian, "fund")
	wantName(t, referral, cases.NameDiffers)
	wantNeed(t, referral, "applicant", "insurance", cases.Waiting, "name-check")
	_, err := joint.report(t, demodata.Zhujian, cases.Report{Step: "fund", State: cases.Decided,
		Result: cases.Approved})
	wantError(t, err, exchange.CodeCaseState, "")

	must(lead.UpdateCase(t.Context(), got.ID, confirmName(demo.Husband(), cases.ChangedName, handler, supervisor)))(t)
	other := counter{c.Cluster, c.Clients[demodata.Zhujian]}
	referral = other.await(t, referral.ID, "the confirmation arrives", func(c cases.Case) bool { return c.Ready })
	wantName(t, referral, cases.NameConfirmed)
	must(lead.CloseCase(t.Context(), got.ID, handler))(t)
}

// lateMismatch replaces a denied optional check with paper and a confirmation, so that a material arrives before the
// name fails.
func (c counter) lateMismatch(t *testing.T) {
	c.WriteMatter(t, demodata.Zhujian, "public-rental-housing.yaml",
		oneApplicant("000725001000", "zhujian", "housing-eligibility")+
			householdNeed+"views: {name: value}, optional: true, step: first}"+
			strings.Replace(householdNeed, "household", "again", 1)+`views: {name: value}, step: last}
  - {id: marriage, title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-history, views: {spouse_name: value}, basis: consent, step: first}
form: [{id: spouse, title: {zh: 配偶, en: Spouse}, party: applicant, from: marriage.spouse_name}]
steps:
  - {id: first, title: {zh: 初审, en: First}, department: zhujian, working_days: 3}
  - {id: last, title: {zh: 复审, en: Last}, department: zhujian, working_days: 3, after: [first]}
`)
	c.PublishMatters(t, demodata.Zhujian)
	a := demo.SignOnPaper(must(c.PlanCase(t.Context(), cases.Plan{Matter: demo.StoryMatter, Case: "ZJ-CASE-73",
		Parties: []cases.Person{{Role: "applicant", Name: "张三", Subject: demo.Husband()}}}))(t))
	a.Operator = "op-0502" // a reviewer, whom no rule lets ask
	got := must(c.SubmitCase(t.Context(), a))(t)
	wantName(t, got, cases.NamePending)
	staff := cases.Staff{Operator: handler, Supervisor: supervisor}
	approval := cases.Report{Step: "first", State: cases.Decided, Result: cases.Approved, Staff: staff}
	_, err := c.ReportStep(t.Context(), got.ID, approval)
	wantError(t, err, exchange.CodeCaseState, "")

	update := func(u cases.Update) cases.Case { return must(c.UpdateCase(t.Context(), got.ID, u))(t) }
	retry := cases.Update{Retry: []cases.Ref{got.Needs[2].Ref}, Operator: handler, Supervisor: supervisor}
	wantNeed(t, update(retry), "applicant", "marriage", cases.Waiting, "name-check")
	update(cases.Update{Materials: []cases.Material{{Ref: got.Needs[0].Ref}}})
	wantNeed(t, update(retry), "applicant", "marriage", cases.Waiting, "name-check")
	got = update(confirmName(demo.Husband(), cases.NotCompared, handler, supervisor))
	wantNeed(t, got, "applicant", "marriage", cases.Fetched, "")
	fetched := got.Needs[2].Exchange
	must(c.ReportStep(t.Context(), got.ID, approval))(t)
	got = must(c.ReportStep(t.Context(), got.ID, cases.Report{Step: "last", State: cases.Accepted, Staff: staff}))(t)
	wantNeed(t, got, "applicant", "marriage", cases.Waiting, "name-check")
	if got.Needs[2].Answer != nil || got.Form[0].Value != "" {
		t.Errorf("a stranger's material is shown: %+v", got)
	}
	_, err = c.Answer(t.Context(), fetched)
	wantError(t, err, exchange.CodeCaseState, "")
	_, err = c.ResponseCertificate(t.Context(), fetched, "en")
	wantError(t, err, exchange.CodeCaseState, "")
	for _, path := range []string{"/receipt", "/files/scan.1", "/files/scan.1/readable"} {
		status, body := c.Call(t, demodata.Zhujian, "GET", "/api/v1/exchanges/"+fetched+path, "", nil)
		if !bytes.Contains(body, []byte(exchange.CodeCaseState)) {
			t.Errorf("%s: status %d: %s", path, status, body)
		}
	}
	got = update(confirmName(demo.Husband(), cases.ChangedName, handler, supervisor))
	if got.Form[0].Value != demo.WifeName {
		t.Errorf("after the confirmation: %+v", got.Form)
	}
}

func (c counter) mismatchElsewhere(t *testing.T) {
	c.WriteMatter(t, demodata.Weijian, "birth.yaml",
		oneApplicant(string(demo.BirthMatter), "weijian", "birth-registration")+`
  - {id: marriage, title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-record, views: {marital_status: value}, basis: consent, step: register}
steps:
  - {id: own, title: {zh: 初审, en: Review}, department: weijian, working_days: 3}
  - {id: register, title: {zh: 登记, en: Register}, department: gongan, working_days: 3}
`)
	c.PublishMatters(t, demodata.Weijian)
	got := c.submitFor(t, demo.BirthMatter, "WJ-CASE-20", "张三", demo.Wife())
	wantName(t, got, cases.NameConfirmed) // in advance, which must not keep the other department from comparing it
	restore := c.backUp(t, demodata.Weijian)
	referral := birth{c, got.ID, got.Case}.accept(t, demodata.Gongan, "register")
	wantName(t, must(c.Case(t.Context(), got.ID))(t), cases.NameDiffers)
	restore()
	wantName(t, must(c.Case(t.Context(), got.ID))(t), cases.NameDiffers)
	must(c.UpdateCase(t.Context(), got.ID, confirmName(demo.Wife(), cases.ChangedName, handler, supervisor)))(t)
	other := counter{c.Cluster, c.Clients[demodata.Gongan]}
	other.await(t, referral.ID, "the confirmation arrives", func(c cases.Case) bool { return c.Ready })

	unconfirmed := demo.SignOnPaper(c.planForWife(t, demo.BirthMatter, "WJ-CASE-21"))
	unconfirmed.Names = nil
	got = must(c.SubmitCase(t.Context(), unconfirmed))(t)
	wantName(t, got, cases.NameUnchecked)
	referral = birth{c, got.ID, got.Case}.accept(t, demodata.Gongan, "register")
	wantNeed(t, referral, "applicant", "marriage", cases.Fetched, "")
	wantName(t, must(c.Case(t.Context(), got.ID))(t), cases.NameMatched)
}

// mismatchAtLead has another department lose the lead's mismatch in a restore, while the lead cannot repeat it.
func (c counter) mismatchAtLead(t *testing.T) {
	c.WriteMatter(t, demodata.Renshe, "retirement.yaml",
		oneApplicant(string(demo.RetirementMatter), "renshe", "retirement")+householdNeed+
			`views: {name: value}, step: own}
  - {id: marriage, title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-history, views: {spouse_name: value}, basis: consent, step: fund}
steps:
  - {id: own, title: {zh: 核定, en: Pension}, department: renshe, working_days: 3}
  - {id: fund, title: {zh: 提取, en: Fund}, department: zhujian, working_days: 3, purpose: housing-eligibility}
`)
	c.PublishMatters(t, demodata.Renshe)
	lead, other := counter{c.Cluster, c.Clients[demodata.Renshe]}, counter{c.Cluster, c.Clients[demodata.Zhujian]}
	draft := must(lead.PlanCase(t.Context(), cases.Plan{Matter: demo.RetirementMatter, Case: "RS-CASE-3",
		Parties: []cases.Person{{Role: "applicant", Name: "张三", Subject: demo.Husband()}}}))(t)
	a := demo.SignOnPaper(draft)
	untick(&a.Sheets[0], lineOf(t, draft.Parties[0], cases.MainLine, demodata.Gongan, demodata.Renshe))
	a.Names = confirmName(demo.Husband(), cases.NotCompared, handler, supervisor).Names
	got := must(lead.SubmitCase(t.Context(), a))(t)
	referral := birth{lead, got.ID, got.Case}.accept(t, demodata.Zhujian, "fund")
	wantName(t, referral, cases.NameConfirmed)
	awaitName := func(want cases.NameState) {
		other.await(t, referral.ID, "the lead's result arrives", func(c cases.Case) bool {
			return c.Parties[0].NameCheck.State == want
		})
	}

	restore := c.backUp(t, demodata.Zhujian)
	extension := demo.SignOnPaper(lead.planExtension(t, got.ID))
	wantName(t, must(lead.SubmitCase(t.Context(), extension))(t), cases.NameDiffers)
	awaitName(cases.NameDiffers)
	c.Stop(t, demodata.Renshe)
	restore()
	wantName(t, must(other.Case(t.Context(), referral.ID))(t), cases.NameDiffers)

	c.Start(t, demodata.Renshe)
	c.Ready(t)
	must(lead.UpdateCase(t.Context(), got.ID, confirmName(demo.Husband(), cases.ChangedName, handler, supervisor)))(t)
	awaitName(cases.NameConfirmed)
}

// uncheckedJoint has no department that can compare the name.
func (c counter) uncheckedJoint(t *testing.T) {
	c.WriteMatter(t, demodata.Renshe, "retirement.yaml",
		oneApplicant(string(demo.RetirementMatter), "renshe", "retirement")+`
  - {id: marriage, title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-history, views: {spouse_name: value}, basis: consent, step: fund}
steps:
  - {id: fund, title: {zh: 提取, en: Fund}, department: zhujian, working_days: 3, purpose: housing-eligibility}
`)
	c.PublishMatters(t, demodata.Renshe)
	lead, other := counter{c.Cluster, c.Clients[demodata.Renshe]}, counter{c.Cluster, c.Clients[demodata.Zhujian]}
	a := demo.SignOnPaper(lead.planForWife(t, demo.RetirementMatter, "RS-CASE-2"))
	names := a.Names
	a.Names = nil
	got := must(lead.SubmitCase(t.Context(), a))(t)
	joint := birth{lead, got.ID, got.Case}
	referral := joint.accept(t, demodata.Zhujian, "fund")
	wantName(t, referral, cases.NameUnchecked)
	wantNeed(t, referral, "applicant", "marriage", cases.Waiting, "name-check")
	_, err := joint.report(t, demodata.Zhujian, cases.Report{Step: "fund", State: cases.Decided,
		Result: cases.Approved})
	wantError(t, err, exchange.CodeCaseState, "")

	must(lead.UpdateCase(t.Context(), got.ID, cases.Update{Names: names}))(t)
	other.awaitStatus(t, referral.ID, "applicant", "marriage", cases.Denied) // no rule names this matter
	paper := cases.Update{Materials: []cases.Material{{Ref: referral.Needs[0].Ref}}}
	must(other.UpdateCase(t.Context(), referral.ID, paper))(t)
	joint.approve(t, demodata.Zhujian, "fund")
	must(lead.DecideCase(t.Context(), got.ID, cases.Closing{Operator: handler, Result: cases.Approved}))(t)
}

// wantNothingShown requires that an unchecked name keeps every response from the applicant, and stops the approval.
func (c counter) wantNothingShown(t *testing.T, got cases.Case) {
	t.Helper()
	wantName(t, got, cases.NameUnchecked)
	for _, n := range got.Needs {
		if n.Answer != nil || n.Exchange != "" || n.Cause == "record-missing" {
			t.Errorf("a response is shown: %+v", n)
		}
		listed := slices.ContainsFunc(got.Bring, func(b cases.Bring) bool { return b.Ref == n.Ref })
		if n.Cause == "name-check" && listed {
			t.Errorf("the list of what to bring tells the response for %s", n.Need)
		}
	}
	_, err := c.DecideCase(t.Context(), got.ID, cases.Closing{Operator: handler, Result: cases.Approved})
	wantError(t, err, exchange.CodeCaseState, "")
}

// wantNoWayAround has the calling system itself request the marriage record on a case's consent.
func (c counter) wantNoWayAround(t *testing.T, got cases.Case) {
	t.Helper()
	p := got.Parties[0]
	_, err := c.Ask(t.Context(), client.NewKey(), exchange.Question{Holder: demodata.Minzheng,
		Item: "civil/marriage-history", Subject: p.Subject,
		Views:   []exchange.View{{Field: "spouse_name", Mode: exchange.Value}},
		Purpose: "housing-eligibility", Matter: got.Matter, Case: got.Case, Operator: handler,
		Authority: lineOf(t, p, cases.MainLine, demodata.Minzheng, demodata.Zhujian).Authority})
	wantError(t, err, exchange.CodeCaseState, "")
}

// mistypedNumber has the wife apply under her husband's number, and tick only the line that compares no name.
func (c counter) mistypedNumber(t *testing.T) {
	draft := c.alone(t, "ZJ-CASE-74", func(p *cases.Plan) {
		p.Parties[0].Subject = demo.Husband()
		onPaper("contributions", "income")(p)
	})
	a := demo.SignOnPaper(draft)
	untick(&a.Sheets[0], lineOf(t, draft.Parties[0], cases.MainLine, demodata.Gongan, demodata.Zhujian))
	byDocument := confirmName(demo.Wife(), cases.NotCompared, handler, supervisor)
	early := a
	early.Names = byDocument.Names
	_, err := c.SubmitCase(t.Context(), early)
	wantError(t, err, exchange.CodeField, "/names/0/number")

	got := must(c.SubmitCase(t.Context(), a))(t)
	c.wantNothingShown(t, got)
	for pointer, u := range map[string]cases.Update{
		"/names/0/number":     byDocument,
		"/names/0/reason":     confirmName(demo.Husband(), cases.ChangedName, handler, supervisor),
		"/names/0/officers/1": confirmName(demo.Husband(), cases.NotCompared, handler, handler),
	} {
		_, err := c.UpdateCase(t.Context(), got.ID, u)
		wantError(t, err, exchange.CodeField, pointer)
	}
	c.wantNoWayAround(t, got)
	q := exchange.Question{Holder: demodata.Minzheng, Item: "civil/marriage-history", Subject: demo.Husband(),
		Views: []exchange.View{{Field: "spouse_name", Mode: exchange.Value}}, Purpose: "housing-eligibility",
		Matter: got.Matter, Case: got.Case, Operator: handler}
	q.Authority = must(c.Register(t.Context(), client.NewKey(), subjectsConsent(q)))(t).ID
	_, err = c.Ask(t.Context(), client.NewKey(), q) // on a consent that the case does not have
	wantError(t, err, exchange.CodeCaseState, "")

	extension := must(c.PlanCase(t.Context(), cases.Plan{Extends: got.ID}))(t)
	a = demo.SignOnPaper(extension)
	a.Names = nil
	untick(&a.Sheets[0], lineOf(t, extension.Parties[0], cases.MainLine, demodata.Gongan, demodata.Zhujian))
	c.wantNothingShown(t, must(c.SubmitCase(t.Context(), a))(t))

	must(c.DecideCase(t.Context(), got.ID, cases.Closing{Operator: handler, Result: cases.Rejected, Reason: "no"}))(t)
	stranger := must(c.CaseProgress(t.Context(), cases.Lookup{Case: got.Case, Subject: demo.Husband()}))(t)
	if n := len(accessesIn(t, c.Cluster, demodata.Zhujian, got.Case)); n > 0 || stranger.Decision != nil {
		t.Errorf("%d accesses; the number's owner sees %+v", n, stranger.Decision)
	}
}

// vouchedFor confirms names in advance, and has people prove their numbers by a login.
func (c counter) vouchedFor(t *testing.T) {
	a := c.underName(t, "ZJ-CASE-75", "张三", "contributions", "income")
	a.Names = confirmName(demo.Husband(), cases.NotCompared, handler, supervisor).Names
	got := must(c.SubmitCase(t.Context(), a))(t)
	wantName(t, got, cases.NameDiffers)
	wantNeed(t, got, "applicant", "marriage", cases.Waiting, "name-check")

	loggedIn := func(number exchange.Case, name string, agent *exchange.Deputy, paper ...string) cases.Case {
		a := c.underName(t, number, name, append(paper, "contributions", "income")...)
		a.Names = nil
		a.Sheets[0].Channel = "authenticated"
		a.Sheets[0].Officers = nil
		a.Sheets[0].Agent = agent
		return must(c.SubmitCase(t.Context(), a))(t)
	}
	for _, got := range []cases.Case{loggedIn("ZJ-CASE-76", demo.HusbandName, nil, "household"),
		loggedIn("ZJ-CASE-77", "李浩\ue863", nil)} {
		wantNeed(t, got, "applicant", "marriage", cases.Fetched, "")
		name, household := got.Parties[0].NameCheck, needOf(t, got, "applicant", "household")
		if name.State != cases.NameConfirmed || name.Reason != cases.ByLogin || !household.Status.Satisfied() {
			t.Errorf("%s: the name is %+v, and the household %+v", got.Case, name, household)
		}
	}
	wantName(t, loggedIn("ZJ-CASE-78", "张三", nil), cases.NameDiffers)
	agent := &exchange.Deputy{Subject: demo.Wife(), Evidence: []string{strings.Repeat("e1", 32)},
		Mandate: &exchange.Mandate{Matter: demo.StoryMatter, Items: []exchange.Item{"civil/marriage-history"},
			NotBefore: c.Now().AddDate(0, 0, -1), NotAfter: c.Now().AddDate(0, 2, 0)}}
	c.wantNothingShown(t, loggedIn("ZJ-CASE-79", demo.HusbandName, agent, "household"))
}
