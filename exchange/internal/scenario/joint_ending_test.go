package scenario_test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

func (c counter) withdrawnOnTheWay(t *testing.T) {
	c.Stop(t, demodata.Shuiwu)
	b, got := c.apply(t, "WJ-CASE-5", nil)
	line := lineOf(t, got.Parties[0], cases.ReferralLine, demodata.Weijian, demodata.Shuiwu)
	// The client would repeat the call until it succeeds.
	_, reply := c.Call(t, demodata.Weijian, http.MethodPost, "/api/v1/cases/"+b.id+"/withdrawal", "",
		fmt.Appendf(nil, `{"party": "mother", "line": %d, "officer": %q}`, line.Number, handler))
	if !strings.Contains(string(reply), string(exchange.CodePeerDown)) {
		t.Errorf("withdrawing while the department is down: %s", reply)
	}
	c.Start(t, demodata.Shuiwu)
	c.Ready(t)
	c.await(t, b.id,
		"nothing is left to deliver", func(c cases.Case) bool { return !stepOf(c, "deduction").Undelivered })
	consent := lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu).Authority
	if _, err := c.Clients[demodata.Shuiwu].Authority(t.Context(), consent); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("the department has received the withdrawn referral: %v", err)
	}
}

// withdrawnAfterStep has the applicant withdraw a material's line and a referral after every step was approved.
func (c counter) withdrawnAfterStep(t *testing.T) {
	for i, tc := range []struct {
		dept              exchange.Dept
		line, paper, want bool
	}{
		{dept: demodata.Renshe},
		{dept: demodata.Renshe, line: true, paper: true, want: true},
		{dept: demodata.Shuiwu, line: true, want: true}, // its step is optional
	} {
		b, got := c.apply(t, exchange.Case(fmt.Sprint("WJ-CASE-8", i)), nil)
		b.register(t)
		for dept, step := range map[exchange.Dept]string{demodata.Renshe: "insurance", demodata.Shuiwu: "deduction"} {
			b.accept(t, dept, step)
			b.approve(t, dept, step)
		}
		if tc.line {
			must(b.withdraw(t, "child", lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, tc.dept)))(t)
		}
		if tc.paper {
			paper := []cases.Material{{Ref: cases.Ref{Party: "child", Need: "birth-for-insurance"}}}
			must(c.Clients[tc.dept].UpdateCase(t.Context(), b.at(t, tc.dept), cases.Update{Materials: paper}))(t)
		}
		must(b.withdraw(t, "mother", lineOf(t, got.Parties[0], cases.ReferralLine, demodata.Weijian, tc.dept)))(t)
		_, err := c.DecideCase(t.Context(), b.id, cases.Closing{Operator: handler, Result: cases.Approved})
		if tc.want && err != nil || !tc.want && !exchange.Is(err, exchange.Conflict) {
			t.Errorf("%+v: approving the case: %v", tc, err)
		}
	}
}

// fatherFirst checks that the order of the parties does not decide whom the other departments learn of.
func (c counter) fatherFirst(t *testing.T) {
	plan := birthPlan("WJ-CASE-6")
	plan.Parties = append(plan.Parties, cases.Person{Role: "father", Name: demo.HusbandName, Subject: demo.Husband()})
	slices.Reverse(plan.Parties)
	father := must(c.PlanCase(t.Context(), plan))(t).Parties[0]
	if slices.ContainsFunc(father.Sheet.Lines, func(l cases.Line) bool { return l.Kind == cases.ReferralLine }) {
		t.Errorf("the father is referred to departments that need nothing about him: %+v", father.Sheet.Lines)
	}
}

// cancelledStep adds a last step at the lead, with a consent of its own, and a sensitive field for the police.
func (c counter) cancelledStep(t *testing.T) {
	const file = "birth.yaml"
	original := string(must(os.ReadFile("../demo/matters/weijian/" + file))(t))
	c.WriteMatter(t, demodata.Weijian, file, strings.NewReplacer(
		"needs:\n", "  - {id: visit, title: {zh: 访视, en: Visit}, department: weijian, after: [registration], "+
			"working_days: 5}\nneeds:\n",
		"step: certificate", "step: visit",
		"{marital_status: value}", "{marital_status: value, remarks: value}").Replace(original))
	c.PublishMatters(t, demodata.Weijian)
	b, got := c.apply(t, "WJ-CASE-7", nil)
	c.WriteMatter(t, demodata.Weijian, file, original)
	c.PublishMatters(t, demodata.Weijian)

	remarks := lineOf(t, got.Parties[0], cases.SensitiveLine, demodata.Minzheng, demodata.Gongan)
	must(c.Clients[demodata.Minzheng].Withdraw(t.Context(), remarks.Authority, handler, "changed-mind"))(t)
	must(c.WithdrawLine(t.Context(), b.id,
		cases.Withdrawal{Party: "mother", Line: remarks.Number, Officer: handler}))(t)

	b.approve(t, demodata.Weijian, "certificate")
	b.accept(t, demodata.Gongan, "registration")
	must(b.report(t, demodata.Gongan,
		cases.Report{Step: "registration", State: cases.Decided, Result: cases.Rejected, Reason: "材料不全"}))(t)
	b.wantStep(t, "visit", cases.Cancelled)
	consent := lineOf(t, got.Parties[0], cases.MainLine, demodata.Gongan, demodata.Weijian).Authority
	wait.Until(t, "the cancelled step's consent is withdrawn", func() bool {
		return must(c.Authority(t.Context(), consent))(t).State == "withdrawn"
	})
}
