package scenario_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/policy"
)

// onDuty registers a duty under a case number, and returns a function that reads a marriage record under it.
func (c counter) onDuty(t *testing.T, by exchange.Dept, who exchange.Subject,
	number exchange.Case) func() exchange.Answer {
	view := exchange.View{Field: "marital_status", Mode: exchange.Value}
	duty := must(c.Clients[by].RegisterDuty(t.Context(), client.NewKey(), exchange.DutyForm{
		Covered: exchange.Covered{Provider: demodata.Minzheng, Subject: who, Matter: demo.StoryMatter, Case: number,
			Purposes: []exchange.Purpose{demodata.StoryPurpose}, NotAfter: c.Now().Add(72 * time.Hour), MaxReads: 5,
			Views: []exchange.ItemView{{Item: demodata.MarriageRecord, View: view}}},
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请"}}}))(t)
	return func() exchange.Answer {
		return must(c.Clients[by].Ask(t.Context(), client.NewKey(), exchange.Question{Holder: demodata.Minzheng,
			Item: demodata.MarriageRecord, Subject: who, Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter,
			Case:     number,
			Operator: handler, Authority: duty.ID, Views: []exchange.View{view}}))(t)
	}
}

func wantClosed(t *testing.T, name string, a exchange.Answer) {
	t.Helper()
	if !slices.Contains(policy.Codes(a.Reasons), exchange.DenyCase) {
		t.Errorf("%s under the number of a closed case: %s, %v", name, a.Outcome, a.Reasons)
	}
}

// closeWithStrangers closes the case ZJ-CASE-10, whose number an insider uses before and afterwards.
func (c counter) closeWithStrangers(t *testing.T, open cases.Case) {
	people := must(demo.People())(t).Subjects()[200:]
	used, unused := c.onDuty(t, demodata.Zhujian, people[0], open.Case), c.onDuty(t, demodata.Zhujian, people[1],
		open.Case)
	stranger, party := used(), c.onDuty(t, demodata.Zhujian, demo.Wife(), open.Case)()
	if stranger.Outcome == exchange.Refused || party.Outcome == exchange.Refused {
		t.Fatalf("in the open case: %v, %v", stranger.Reasons, party.Reasons)
	}
	must(c.CloseCase(t.Context(), open.ID, handler))(t)
	for _, a := range []exchange.Answer{stranger, party} {
		if _, err := c.Answer(t.Context(), a.ID); !exchange.Is(err, exchange.Denied) {
			t.Errorf("an earlier response, after closing: %v", err)
		}
	}
	want := []uint64{stranger.Receipt.Index}
	for name, read := range map[string]func() exchange.Answer{"a used duty": used, "an earlier duty": unused,
		"a new duty":       c.onDuty(t, demodata.Zhujian, people[2], open.Case),
		"another spelling": c.onDuty(t, demodata.Zhujian, people[2], "zj_case(010).")} {
		a := read()
		wantClosed(t, name, a)
		want = append(want, a.Receipt.Index)
	}
	if a := c.onDuty(t, demodata.Zhujian, people[2], "ZJ-CASE-1-0")(); a.Outcome == exchange.Refused {
		t.Errorf("another number: %v", a.Reasons)
	}
	socket := c.Admin(t, demodata.Zhujian)
	wait.For(t, "the strangers are flagged", func() error {
		page, err := admin.ListFlags().Call(t.Context(), socket, exchange.FlagQuery{Rule: "non-party"})
		if len(page.Flags) != 1 ||
			slices.ContainsFunc(want, func(e uint64) bool { return !slices.Contains(page.Flags[0].Entries, e) }) {
			return fmt.Errorf("got %+v and error %v, want the entries %v", page.Flags, err, want)
		}
		return nil
	})
}
