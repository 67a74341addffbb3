package scenario_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// threeHolders is a housing matter whose first need checks the name.
func threeHolders() string {
	return oneApplicant("000725001000", "zhujian", "housing-eligibility") + householdNeed + `views: {name: value}}
  - {id: marriage, title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-history, views: {event: value}, basis: consent}
  - {id: income, title: {zh: 收入, en: Income}, parties: [applicant], type: income-certificate, origin: exchange,
     holder: shuiwu, item: tax/income-certificate, views: {year: value}, basis: consent}
form: [{id: name, title: {zh: 姓名, en: Name}, party: applicant, required: true, from: household.name}]
`
}

func (c counter) planExtension(t *testing.T, id string) cases.Case {
	t.Helper()
	return must(c.PlanCase(t.Context(), cases.Plan{Extends: id}))(t)
}

func (c counter) wantConsent(t *testing.T, id, state string) {
	t.Helper()
	if got := must(c.Authority(t.Context(), id))(t).State; got != state {
		t.Errorf("the consent is %s, want %s", got, state)
	}
}

func (c counter) extension(t *testing.T) {
	c.WriteMatter(t, demodata.Zhujian, "public-rental-housing.yaml", threeHolders())
	c.PublishMatters(t, demodata.Zhujian)
	end := midnight(c.Now().Add(25 * time.Hour))
	open := func(number exchange.Case) cases.Case {
		draft := must(c.PlanCase(t.Context(), cases.Plan{Matter: demo.StoryMatter, Case: number, NotAfter: end,
			Parties: []cases.Person{{Role: "applicant", Name: demo.WifeName, Subject: demo.Wife()}}}))(t)
		return must(c.SubmitCase(t.Context(), demo.SignOnPaper(draft)))(t)
	}
	early, late := open("ZJ-CASE-80"), open("ZJ-CASE-81")
	if !early.Ready || !early.Ending || !early.Ends.Equal(end) || !early.Needs[0].Ends.Equal(end) ||
		countEvents(t, c.Client, exchange.EventCaseEnding, early.ID) != 1 {
		t.Fatalf("want one warning of the end at %v: %+v", end, early.Summary)
	}
	c.extendAfterWithdrawal(t, early)

	c.Skew.Add(int64(end.Sub(c.Now()) + time.Minute))
	c.Ready(t)
	wait.Until(t, "the case that was not extended stops", func() bool {
		return countEvents(t, c.Client, exchange.EventCaseStopped, late.ID) == 1
	})
	wantNeed(t, must(c.Case(t.Context(), early.ID))(t), "applicant", "household", cases.Fetched, "")
	got := must(c.SubmitCase(t.Context(), demo.SignOnPaper(c.planExtension(t, late.ID))))(t)
	if !got.Ready || got.Ending || got.ID != late.ID || !got.Expires.After(end.AddDate(0, 0, 28)) {
		t.Fatalf("after its end, the extended case is %+v", got)
	}
	_, body := c.Call(t, demodata.Zhujian, http.MethodGet, "/api/v1/cases/"+got.ID, "", nil)
	checkSchema(t, "CaseReport", body)

	draft := c.planExtension(t, late.ID)
	must(c.CloseCase(t.Context(), late.ID, handler))(t)
	c.wantConsent(t, got.Parties[0].Sheet.Lines[0].Authority, "withdrawn")
	_, err := c.SubmitCase(t.Context(), demo.SignOnPaper(draft))
	wantError(t, err, exchange.CodeCaseState, "")
}

func (c counter) extendAfterWithdrawal(t *testing.T, got cases.Case) {
	id, first := got.ID, got.Parties[0]
	line := func(of cases.Case, holder exchange.Dept) cases.Line {
		return lineOf(t, of.Parties[0], cases.MainLine, holder, demodata.Zhujian)
	}
	withdraw := func(number int) cases.Case {
		return must(c.WithdrawLine(t.Context(), id,
			cases.Withdrawal{Party: "applicant", Line: number, Officer: handler}))(t)
	}
	_, err := c.PlanCase(t.Context(), cases.Plan{Extends: id, Case: "ZJ-CASE-82"})
	wantError(t, err, exchange.CodeField, "/extends")
	signedBefore := demo.SignOnPaper(c.planExtension(t, id))
	withdraw(line(got, demodata.Minzheng).Number)
	_, err = c.SubmitCase(t.Context(), signedBefore)
	wantError(t, err, exchange.CodeCaseState, "")

	draft := c.planExtension(t, id)
	for pointer, edit := range map[string]func(*cases.Application){
		"/sheets/0/officers/1": func(a *cases.Application) { a.Sheets[0].Officers[1] = handler },
		"/sheets/0/evidence":   func(a *cases.Application) { a.Sheets[0].Evidence = nil },
		"/operator":            func(a *cases.Application) { a.Operator = "op-9999" },
		"/plan":                func(a *cases.Application) { a.Sheets[0].Agreed = nil },
	} {
		a := demo.SignOnPaper(draft)
		edit(&a)
		_, err := c.SubmitCase(t.Context(), a)
		wantError(t, err, exchange.CodeField, pointer)
	}
	a := demo.SignOnPaper(draft)
	a.Sheets[0].Agreed = []int{line(draft, demodata.Gongan).Number}
	must(c.SubmitCase(t.Context(), a))(t)
	extended := must(c.SubmitCase(t.Context(), a))(t)
	wantNeed(t, extended, "applicant", "marriage", cases.Declined, "withdrawn")
	if income := needOf(t, extended, "applicant", "income"); income.Answer == nil || !income.Ends.Equal(got.Ends) ||
		len(accessesIn(t, c.Cluster, demodata.Zhujian, got.Case)) != 4 {
		t.Errorf("want one new access, and the income as it was: %+v", income)
	}
	c.wantConsent(t, lineOf(t, first, cases.MainLine, demodata.Gongan, demodata.Zhujian).Authority, "withdrawn")

	wantReceipt(t, extended, "1. 住建向公安查询：已同意", "2. 住建向民政查询：未同意", "3. 住建向税务查询：已同意")
	ownEnd := "未续期，有效期至" + got.Expires.In(exchange.Zone()).Format("2006年1月2日")
	if receipt := extended.Parties[0].Receipt; strings.Count(receipt, ownEnd) != 1 {
		t.Errorf("want one line with the first sheet's end:\n%s", receipt)
	}

	lines := extended.Parties[0].Sheet.Lines
	wantNeed(t, withdraw(lines[len(draft.Parties[0].Sheet.Lines)].Number), "applicant", "income", cases.Declined,
		"withdrawn")
	c.wantConsent(t, line(got, demodata.Shuiwu).Authority, "withdrawn")
	if again := must(c.SubmitCase(t.Context(), demo.SignOnPaper(c.planExtension(t, id))))(t); !again.Ready {
		t.Errorf("after signing for everything again: %+v", again.Needs)
	}

	// Paper takes a line off the next sheet. The lines below it keep their numbers.
	withdraw(2)
	paper := cases.Material{Ref: cases.Ref{Party: "applicant", Need: "marriage"}}
	must(c.UpdateCase(t.Context(), id, cases.Update{Materials: []cases.Material{paper}}))(t)
	draft = c.planExtension(t, id)
	if sheet := draft.Parties[0].Sheet; !slices.Equal(sheet.Numbers(), []int{1, 3}) ||
		!strings.Contains(sheet.Text, "□ 3. 同意住建向税务查询") {
		t.Fatalf("the sheet has the lines %v:\n%s", sheet.Numbers(), sheet.Text)
	}
	a = demo.SignOnPaper(draft)
	a.Sheets[0].Agreed = []int{1, 2}
	_, err = c.SubmitCase(t.Context(), a)
	wantError(t, err, exchange.CodeField, "/sheets/0/agreed/1")
	a.Sheets[0].Agreed = []int{1}
	must(c.SubmitCase(t.Context(), a))(t)
	wantReceipt(t, withdraw(3), "1. 住建向公安查询：已同意", "3. 住建向税务查询：已撤回")
}

// wantReceipt checks how the numbered lines of the first party's receipt begin.
func wantReceipt(t *testing.T, c cases.Case, want ...string) {
	t.Helper()
	receipt := c.Parties[0].Receipt
	if got := regexp.MustCompile(`(?m)^\d+\. [^（\n]+`).FindAllString(receipt, -1); !slices.Equal(got, want) {
		t.Errorf("want the lines %q on the receipt:\n%s", want, receipt)
	}
}

func (c counter) jointExtension(t *testing.T) {
	b, first := c.apply(t, "WJ-CASE-30", nil)
	b.approve(t, demodata.Weijian, "certificate")
	before := b.accept(t, demodata.Gongan, "registration")
	police := counter{c.Cluster, c.Clients[demodata.Gongan]}
	_, err := police.PlanCase(t.Context(), cases.Plan{Extends: before.ID})
	wantError(t, err, exchange.CodeCaseState, "")

	a := demo.SignOnPaper(c.planExtension(t, b.id))
	_, err = c.SubmitCase(t.Context(), a)
	wantError(t, err, exchange.CodeField, "/sheets/1/guardian")
	a.Sheets[1].Guardian = &exchange.Deputy{Subject: demo.Wife(), Evidence: []string{strings.Repeat("c7", 32)}}
	got := must(c.SubmitCase(t.Context(), a))(t)
	after := must(police.Case(t.Context(), before.ID))(t)
	if !after.Ready || after.Needs[0].Exchange == before.Needs[0].Exchange {
		t.Errorf("the police has not requested its materials again: %+v", after.Needs)
	}
	marriage := lineOf(t, got.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Gongan)
	police.wantConsent(t, marriage.Authority, "active")
	police.wantConsent(t, lineOf(t, first.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Gongan).Authority,
		"withdrawn")

	b.approve(t, demodata.Gongan, "registration")
	if later := b.accept(t, demodata.Renshe, "insurance"); !later.Ready {
		t.Errorf("a step that starts after the extension: %+v", later.Needs)
	}
	referral := lineOf(t, got.Parties[0], cases.ReferralLine, demodata.Weijian, demodata.Shuiwu)
	must(c.WithdrawLine(t.Context(), b.id,
		cases.Withdrawal{Party: "mother", Line: referral.Number, Officer: handler}))(t)
	counter{c.Cluster, c.Clients[demodata.Shuiwu]}.wantConsent(t,
		lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu).Authority, "withdrawn")

	must(police.Withdraw(t.Context(), marriage.Authority, handler, "requested"))(t)
	again := subjectsConsent(exchange.Question{Holder: demodata.Minzheng, Item: demodata.MarriageRecord,
		Subject: demo.Wife(),
		Views:   []exchange.View{{Field: "marital_status", Mode: exchange.Value}}, Matter: demo.BirthMatter,
		Purpose: "birth-registration", Case: "GA-30"})
	again.Evidence = []string{first.Parties[0].Sheet.Root} // the scan that the extension has replaced
	_, err = police.Register(t.Context(), client.NewKey(), again)
	wantError(t, err, exchange.CodeField, "/evidence")
}
