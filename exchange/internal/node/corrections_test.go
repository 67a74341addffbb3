package node_test

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// corrections: 人社 finds that a value of 税务 is wrong, 税务 corrects it, and 住建, which has
// asked about the same person, learns which of its cases rests on it.
func corrections(t *testing.T, n *network) {
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	form, subsidy := people.Subsidy(7)
	housing := subsidy
	housing.Purpose, housing.Matter, housing.Case = demodata.StoryPurpose, demo.StoryMatter, "ZJ-INCOME"
	housing.Views = []exchange.View{value("year"), subsidy.Views[0]}
	asked := map[exchange.Dept]exchange.Answer{}
	for dept, q := range map[exchange.Dept]exchange.Question{demodata.Renshe: subsidy, demodata.Zhujian: housing} {
		f := form
		f.Case, f.Matter, f.Purposes, f.Views = q.Case, q.Matter, []exchange.Purpose{q.Purpose}, nil
		for _, v := range q.Views {
			f.Views = append(f.Views, exchange.ItemView{Item: q.Item, View: v})
		}
		consent, err := n.Clients[dept].Register(soon(t), client.NewKey(), f)
		if err != nil {
			t.Fatal(err)
		}
		q.Authority = consent.ID
		if asked[dept] = n.ask(t, dept, q); asked[dept].Outcome != exchange.Allowed {
			t.Fatalf("%s: %+v", dept, asked[dept].Reasons)
		}
	}
	wrong := exchange.CorrectionForm{Exchange: asked[demodata.Renshe].ID, Field: "taxable_income", Value: "58000.00", Evidence: []string{strings.Repeat("a5", 32)}, Wish: "更正为汇算清缴后的数额"}
	if _, err := n.Clients[demodata.Zhujian].FileCorrection(soon(t), wrong); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("filed about another department's exchange: %v", err)
	}
	filed, err := n.Clients[demodata.Renshe].FileCorrection(soon(t), wrong)
	if err != nil || filed.State != exchange.CorrectionAsked || filed.Due.Before(filed.Filed) {
		t.Fatalf("%+v: %v", filed, err)
	}
	find := func(dept exchange.Dept, is func(exchange.Correction) bool) (c exchange.Correction, found bool) {
		t.Helper()
		list, next, err := n.Clients[dept].Corrections(soon(t), exchange.Page{Limit: 200})
		if err != nil || next != "" {
			t.Fatalf("%v, and more behind %q", err, next)
		}
		for _, c := range list {
			if is(c) {
				return c, true
			}
		}
		return c, false
	}
	wait.Until(t, "the holder reads what is wrong", func() bool {
		c, found := find(demodata.Shuiwu, func(c exchange.Correction) bool { return c.ID == filed.ID })
		return found && c.Value == wrong.Value && c.Wish == wrong.Wish && c.Subject != nil && *c.Subject == subsidy.Subject && c.Access == asked[demodata.Renshe].Receipt.Index
	})
	if _, err := n.Clients[demodata.Shuiwu].AnswerCorrection(soon(t), filed.ID, exchange.CorrectionRuling{State: exchange.CorrectionDone}); err != nil {
		t.Fatal(err)
	}
	for dept, a := range asked {
		wait.Until(t, string(dept)+" learns which case rests on the value", func() bool {
			c, found := find(dept, func(c exchange.Correction) bool { return c.Exchange == a.ID })
			return found && c.State == exchange.CorrectionDone && c.Field == wrong.Field && c.Case != ""
		})
		n.certified(t, dept, a, "The holder has since corrected this material.")
	}
	if c, _ := find(demodata.Zhujian, func(c exchange.Correction) bool { return c.Exchange == asked[demodata.Zhujian].ID }); c.ID == filed.ID || c.Value != "" || !c.Filed.IsZero() {
		t.Errorf("住建 learns who has asked, or the value: %+v", c)
	}
	wait.Until(t, "the holder knows that everybody has heard it", func() bool {
		c, _ := find(demodata.Shuiwu, func(c exchange.Correction) bool { return c.ID == filed.ID })
		return c.Others == 1 && c.Untold == 0
	})
	wait.Until(t, "it reaches a department without a part in it", func() bool {
		all, _ := n.Nodes[demodata.Gongan].Components().Service.Corrections(soon(t))
		return len(all) > 0 && all[0].State == exchange.CorrectionDone
	})
	all, err := n.Nodes[demodata.Gongan].Components().Service.Corrections(soon(t))
	if err != nil || len(all) != 1 || all[0].State != exchange.CorrectionDone || all[0].Access != 0 || all[0].Field != "" {
		t.Errorf("a department without a part in it sees %+v, %v", all, err)
	}
}
