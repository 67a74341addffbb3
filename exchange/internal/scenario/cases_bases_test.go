package scenario_test

import (
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// passport checks that nobody is asked to agree to a request that the holder could only deny.
func (c counter) passport(t *testing.T) {
	draft := c.alone(t, "ZJ-CASE-9", func(p *cases.Plan) {
		p.Parties[0].Subject = exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, Country: "FRA",
			ID: "TEST34567", BirthDate: "1990-01-31"}
	})
	wantNeed(t, draft, "applicant", "household", cases.MustBring, "document-not-held")
	if draft.Parties[0].Sheet != nil || len(draft.Bring) != 5 {
		t.Errorf("there is a sheet, or the person is told to bring only %+v", draft.Bring)
	}
	got := must(c.SubmitCase(t.Context(), cases.Application{Plan: draft.ID, Staff: cases.Staff{Operator: handler}}))(t)
	if got.State != cases.Open || len(accessesIn(t, c.Cluster, demodata.Zhujian, got.Case)) > 0 {
		t.Errorf("the case is %s, or has made requests", got.State)
	}
}

// oneApplicant is the start of a definition, up to its needs.
func oneApplicant(matter, lead, purpose string) string {
	return "matter: " + matter + "\nlead: " + lead + "\npurpose: " + purpose + `
title: {zh: 测试事项, en: Test}
parties: [{role: applicant, title: {zh: 申请人, en: Applicant}}]
needs:`
}

func (c counter) planForWife(t *testing.T, matter exchange.Matter, number exchange.Case) cases.Case {
	t.Helper()
	return must(c.PlanCase(t.Context(), cases.Plan{Matter: matter, Case: number,
		Parties: []cases.Person{{Role: "applicant", Name: demo.WifeName, Subject: demo.Wife()}}}))(t)
}

func (c counter) dutyAndSensitiveLine(t *testing.T) {
	c.WriteMatter(t, demodata.Zhujian,
		"public-rental-housing.yaml", oneApplicant("000725001000", "zhujian", "housing-eligibility")+`
  - {id: household, title: {zh: 户籍, en: Household}, parties: [applicant], type: household-register, origin: exchange,
     holder: gongan, item: population/household-record, views: {name: value}, basis: statutory_duty,
     statute: [{act: 公共租赁住房管理办法, article: 第七条, duty: 审核申请}]}
  - {id: year, title: {zh: 年度, en: Year}, parties: [applicant], type: income-certificate, origin: exchange,
     holder: shuiwu, item: tax/income-certificate, views: {year: value}, basis: consent}
  - {id: income, title: {zh: 收入, en: Income}, parties: [applicant], type: income-certificate, origin: exchange,
     holder: shuiwu, item: tax/annual-income, views: {taxable_income: {predicate: ["taxable_income<=120000"]}},
     params: {year: last-year}, basis: consent}
  - {id: homes, title: {zh: 住房, en: Homes}, parties: [applicant], type: property-certificate, origin: declared}
`)
	c.PublishMatters(t, demodata.Zhujian)
	got := must(c.SubmitCase(t.Context(), demo.SignOnPaper(c.planForWife(t, demo.StoryMatter, "ZJ-CASE-10"))))(t)
	wantNeed(t, got, "applicant", "household", cases.Fetched, "")
	wantNeed(t, got, "applicant", "homes", cases.MustBring, "to-declare")
	declared := cases.Update{Materials: []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "homes"}}}}
	if got = must(c.UpdateCase(t.Context(), got.ID, declared))(t); !got.Ready || len(got.Parties[0].Sheet.Lines) != 2 {
		t.Fatalf("the case is not ready, or the duty has a line: %+v", got)
	}

	line := lineOf(t, got.Parties[0], cases.SensitiveLine, demodata.Shuiwu, demodata.Zhujian)
	_, err := c.WithdrawLine(t.Context(), got.ID, cases.Withdrawal{Party: "wife", Line: line.Number, Officer: handler})
	wantError(t, err, exchange.CodeField, "/party")
	income := needOf(t, got, "applicant", "income").Exchange
	restore := c.backUp(t, demodata.Zhujian)
	got = must(c.WithdrawLine(t.Context(), got.ID,
		cases.Withdrawal{Party: "applicant", Line: line.Number, Officer: handler}))(t)
	wantNeed(t, got, "applicant", "income", cases.Declined, "withdrawn")
	wantNeed(t, got, "applicant", "year", cases.Fetched, "")
	if _, err := c.Answer(t.Context(),
		income); err == nil || must(c.Authority(t.Context(), line.Authority))(t).State != "active" {
		t.Error("the sensitive response can still be read, or the main line has ended too")
	}

	restore()
	got = must(c.Case(t.Context(), got.ID))(t)
	wantNeed(t, got, "applicant", "income", cases.Declined, "withdrawn")
	if shown := got.Parties[0].Sheet.Lines; shown[0].State != "agreed" || shown[1].State != "withdrawn" {
		t.Errorf("the lines after a restore: %+v", shown)
	}
	c.await(t, got.ID, "the main line's material is fetched again", func(got cases.Case) bool {
		return needOf(t, got, "applicant", "year").Status == cases.Fetched
	})

	c.closeWithStrangers(t, got)
	if _, err := c.Answer(t.Context(), needOf(t, got, "applicant",
		"household").Exchange); !exchange.Is(err, exchange.Denied) {
		t.Errorf("the response on the duty, after closing: %v", err)
	}
}

// optionalNeeds has one holder for a required need between two optional ones, of which the person declines the first.
func (c counter) optionalNeeds(t *testing.T) {
	const need = `
  - {title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-history, basis: consent, `
	c.WriteMatter(t, demodata.Zhujian, "public-rental-housing.yaml",
		oneApplicant("000725001000", "zhujian", "housing-eligibility")+
			need+"id: spouse, optional: true, views: {spouse_name: value}}"+
			need+"id: event, views: {event: value}}"+
			need+"id: registry, optional: true, views: {registry: value}}\n")
	c.PublishMatters(t, demodata.Zhujian)
	draft := c.planForWife(t, demo.StoryMatter, "ZJ-CASE-OPTIONAL")
	sheet := draft.Parties[0].Sheet
	if len(sheet.Lines) != 3 {
		t.Fatalf("want three boxes:\n%s", sheet.Text)
	}
	for i, want := range []bool{true, false, true} {
		if text := sheet.Blocks[i+1].Text; sheet.Lines[i].Optional != want || strings.Contains(text, "可选材料") != want {
			t.Errorf("want optional = %t: %+v: %s", want, sheet.Lines[i], text)
		}
	}
	signed := demo.SignOnPaper(draft)
	untick(&signed.Sheets[0], sheet.Lines[0])
	got := must(c.SubmitCase(t.Context(), signed))(t)
	wantNeed(t, got, "applicant", "spouse", cases.Declined, "not-agreed")
	wantNeed(t, got, "applicant", "registry", cases.Fetched, "")
	_, err := c.UpdateCase(t.Context(), got.ID, cases.Update{Retry: []cases.Ref{{Party: "applicant", Need: "spouse"}}})
	wantError(t, err, exchange.CodeField, "/retry/0")
	got = must(c.WithdrawLine(t.Context(), got.ID, cases.Withdrawal{Party: "applicant", Line: 3, Officer: handler}))(t)
	wantNeed(t, got, "applicant", "event", cases.Fetched, "")
	if n := len(accessesIn(t, c.Cluster, demodata.Zhujian, got.Case)); n != 2 || !got.Ready {
		t.Errorf("%d accesses, ready = %t; want 2 and true", n, got.Ready)
	}
	const line = ". 住建向民政查询："
	wantReceipt(t, got, "1"+line+"未同意", "2"+line+"已同意", "3"+line+"已撤回")

	// The lines of one holder stay apart in an extension, also when one of them drops out.
	paper := cases.Material{Ref: cases.Ref{Party: "applicant", Need: "spouse"}}
	must(c.UpdateCase(t.Context(), got.ID, cases.Update{Materials: []cases.Material{paper}}))(t)
	extension := demo.SignOnPaper(c.planExtension(t, got.ID))
	if numbers := extension.Sheets[0].Agreed; !slices.Equal(numbers, []int{2, 3}) {
		t.Fatalf("the extension's sheet has the lines %v", numbers)
	}
	extension.Sheets[0].Agreed = []int{2}
	got = must(c.SubmitCase(t.Context(), extension))(t)
	wantNeed(t, got, "applicant", "registry", cases.Declined, "withdrawn")
	wantReceipt(t, got, "2"+line+"已同意", "3"+line+"未同意")
	must(c.CloseCase(t.Context(), got.ID, handler))(t)
}

// confirmation uses the housing department's rule for property, under which it first asks the person itself.
func (c counter) confirmation(t *testing.T) {
	c.WriteMatter(t, demodata.Minzheng, "subsidy.yaml", oneApplicant("000714003000", "minzheng", "social-subsidy")+`
  - {id: homes, title: {zh: 住房, en: Homes}, parties: [applicant], type: property-certificate, origin: exchange,
     holder: zhujian, item: housing/property-record, views: {status: value}, basis: consent}
`)
	c.PublishMatters(t, demodata.Minzheng)
	civil := counter{c.Cluster, c.Clients[demodata.Minzheng]}
	a := demo.SignOnPaper(civil.planForWife(t, "000714003000", "MZ-CASE-1"))
	a.Names = confirmName(demo.Wife(), cases.NotCompared, handler, supervisor).Names // she has no record
	got := must(civil.SubmitCase(t.Context(), a))(t)
	wantNeed(t, got, "applicant", "homes", cases.Waiting, "confirmation-pending")
	wait.For(t, "the person confirms", func() error {
		_, err := c.Confirm(t.Context(), got.Parties[0].Sheet.Lines[0].Authority,
			exchange.Reply{Given: true, Channel: "sms"})
		return err
	})
	civil.await(t, got.ID, "the request follows the reply", func(got cases.Case) bool { return got.Ready })
}
