package itemdraft

import (
	"fmt"
	"strings"
	"testing"
)

const listRegister = "身份证号,姓名,缴费月份,金额\n99010219900101001x,测一,202501,1.5\n99010219900101001x,测一,202502,1.5\n" +
	"990102880808003,测二,202501,7\n"

func listRequest(t *testing.T) Request {
	r := newRequest(t, listRegister)
	delete(r.Answers, "codes")
	r.Answers["field"], r.Answers["allow"] = []string{"姓名,month=缴费月份,金额"}, []string{"month"}
	r.Answers["sensitive"] = []string{"amount:financial"}
	return r
}

func TestAddProposesList(t *testing.T) {
	r := listRequest(t)
	if _, err := r.Add(t.Context()); err == nil || !strings.Contains(err.Error(),
		"1 of 2 subjects have several rows, at most 2; proposed: month:20") {
		t.Fatalf("got %v", err)
	}
	r.Answers["rows"] = []string{"none"}
	result, err := r.Add(t.Context())
	check(t, err)
	if result.Entry.Rows != nil || result.Report.Duplicates != 1 ||
		!strings.Contains(fmt.Sprint(result.Report.Findings), "--rows") || result.ProposedRows != "month:20" {
		t.Errorf("got %+v", result)
	}
}

func TestAddListWithParameterAndTotals(t *testing.T) {
	r := listRequest(t)
	r.Answers["rows"], r.Answers["param"] = []string{"month:24"}, []string{"months:month"}
	r.Answers["allow"] = []string{"month,count(month)>=12,sum(amount)>=6000"}
	result, err := r.Add(t.Context())
	check(t, err)
	e := result.Entry
	if got := fmt.Sprint(*e.Rows, e.Params[0].Field, e.Fields[2].Modes,
		e.NameField); got != "{month 24}month[predicate]" || !result.Report.Reliable() {
		t.Errorf("got %s, %+v", got, result.Report)
	}
	text := snapshot(t, r)["civil-marriage-01.yaml"]
	for _, want := range []string{`amount: {predicate: ["sum(amount)>=6000"]}`,
		"months:\n    max_months: 24\n    max_years_back: 3"} {
		if !strings.Contains(text, want) {
			t.Errorf("the rule lacks %s:\n%s", want, text)
		}
	}
}
