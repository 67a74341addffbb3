package scenario_test

import (
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// employ publishes the housing department's configured roster with further operators.
func (c counter) employ(t *testing.T, more ...host.Operator) {
	t.Helper()
	snapshot := must(c.Nodes[demodata.Zhujian].Components().Publisher.RuleSnapshot(t.Context()))(t)
	must(0, c.Site(demodata.Zhujian).SignRoster(slices.Concat(c.Config(t, demodata.Zhujian).Operators, more), snapshot,
		c.Now()))(t)
	must(admin.PublishRoster().Call(t.Context(), c.Admin(t, demodata.Zhujian), admin.None{}))(t)
	c.Sync(t, c.Running()...)
}

func (c counter) submitBy(t *testing.T, clerk exchange.Operator, number exchange.Case) cases.Case {
	t.Helper()
	a := demo.SignOnPaper(c.planForWife(t, demo.StoryMatter, number))
	a.Operator = clerk
	return must(c.SubmitCase(t.Context(), a))(t)
}

// clerksLeave has one clerk leave, one change roles, and one be suspended, while a holder is down.
func (c counter) clerksLeave(t *testing.T) {
	const leaver, mover, suspect = "op-leaver", "op-mover", "op-suspect"
	clerk := func(id exchange.Operator) host.Operator { return host.Operator{ID: id, Role: "case_handler"} }
	c.employ(t, clerk(leaver), clerk(mover), clerk(suspect))
	left, suspended := c.submitBy(t, leaver, "ZJ-CASE-85"), c.submitBy(t, suspect, "ZJ-CASE-86")
	c.Stop(t, demodata.Shuiwu)
	moved := c.submitBy(t, mover, "ZJ-CASE-87")
	c.employ(t, host.Operator{ID: mover, Role: "reviewer"}, clerk(suspect))
	must(c.Nodes[demodata.Zhujian].Components().Publisher.Suspend(t.Context(),
		admin.Suspension{Operators: []exchange.Operator{suspect}}))(t)
	c.Start(t, demodata.Shuiwu)
	c.Ready(t)

	got := must(c.Case(t.Context(), left.ID))(t)
	if _, err := c.Answer(t.Context(), got.Needs[0].Exchange); err != nil || !got.Ready {
		t.Errorf("the leaver's case: %v, %+v", err, got.Needs)
	}
	wait.Until(t, "the mover's case asks for a colleague", func() bool {
		return countEvents(t, c.Client, exchange.EventCaseChanged, moved.ID) > 1
	})
	got = must(c.Case(t.Context(), moved.ID))(t)
	wantNeed(t, got, "applicant", "household", cases.Fetched, "")
	wantNeed(t, got, "applicant", "income", cases.Waiting, "no-clerk")

	wantNeed(t, must(c.Case(t.Context(), suspended.ID))(t), "applicant", "household", cases.Waiting, "no-clerk")
	c.employ(t, host.Operator{ID: mover, Role: "reviewer"}) // leaving the roster does not end a suspension
	got = must(c.Case(t.Context(), suspended.ID))(t)
	wantNeed(t, got, "applicant", "household", cases.Waiting, "no-clerk")
	_, err := c.Answer(t.Context(), suspended.Needs[0].Exchange)
	if !exchange.Is(err, exchange.Denied) || got.Ready || got.Form[0].Value != "" || len(got.Bring) > 0 {
		t.Errorf("the suspended clerk's case: %v, %+v", err, got)
	}
	_, err = c.DecideCase(t.Context(), got.ID, cases.Closing{Operator: handler, Result: cases.Approved})
	wantError(t, err, exchange.CodeCaseState, "")

	for _, old := range []cases.Case{moved, suspended} {
		for _, gone := range []exchange.Operator{leaver, suspect} {
			_, err := c.UpdateCase(t.Context(), old.ID, cases.Update{Operator: gone})
			wantError(t, err, exchange.CodeField, "/operator")
		}
		must(c.UpdateCase(t.Context(), old.ID, cases.Update{Operator: handler}))(t)
		got = must(c.UpdateCase(t.Context(), old.ID, cases.Update{Operator: handler}))(t)
		if rows := accessesIn(t, c.Cluster, demodata.Zhujian, old.Case); !got.Ready || len(rows) != 3 {
			t.Errorf("after the takeover there are %d accesses: %+v", len(rows), got.Needs)
		}
	}
	income := needOf(t, must(c.Case(t.Context(), moved.ID))(t), "applicant", "income").Answer
	if row := must(c.Row(t.Context(), income.Receipt.Index))(t); row.Operator != handler {
		t.Errorf("the income was requested by %s", row.Operator)
	}
}

// holderLeaves withdraws the tax office, and then names another holder in the matter.
func (c counter) holderLeaves(t *testing.T) {
	delivered := c.submitBy(t, handler, "ZJ-CASE-88")
	c.Stop(t, demodata.Shuiwu)
	pending := c.submitBy(t, handler, "ZJ-CASE-89")
	snapshot := must(c.Nodes[demodata.Zhujian].Components().Cluster.Snapshot(t.Context()))(t)
	withdrawal := ledger.FactChange{Type: ledger.FactMember, Key: string(demodata.Shuiwu), Action: ledger.Withdraw}
	order := must(snapshot.Order(gm.Emmansun(), openKeyring(t, c.Cluster, "authority"), c.Now(), withdrawal))(t)
	must(c.Nodes[demodata.Zhujian].Components().Cluster.Submit(t.Context(), order))(t)
	c.Sync(t, c.Running()...)

	if got := must(c.Case(t.Context(), delivered.ID))(t); !got.Ready || got.Needs[2].Answer == nil {
		t.Errorf("the delivered material: %+v", got.Needs[2])
	}
	wantNeed(t, must(c.Case(t.Context(), pending.ID))(t), "applicant", "income", cases.MustBring, "no-longer-provided")
	kept := must(c.SubmitCase(t.Context(), demo.SignOnPaper(c.planExtension(t, delivered.ID))))(t)
	if !kept.Ready || kept.Needs[2].Exchange != delivered.Needs[2].Exchange {
		t.Errorf("an extension has lost what nobody provides any more: %+v", kept.Needs[2])
	}

	c.WriteMatter(t, demodata.Zhujian, "public-rental-housing.yaml", strings.NewReplacer(
		"type: income-certificate", "type: insurance-record",
		"holder: shuiwu, item: tax/income-certificate, views: {year: value}",
		"holder: renshe, item: social/contributions, views: {employer_name: value}, params: {months: last-24-months}",
	).Replace(threeHolders()))
	c.PublishMatters(t, demodata.Zhujian)
	if n := must(c.UpdateCase(t.Context(), pending.ID, cases.Update{}))(t).Needs[2]; n.Holder != demodata.Shuiwu {
		t.Errorf("the need has moved without a signature: %+v", n)
	}
	got := must(c.SubmitCase(t.Context(), demo.SignOnPaper(c.planExtension(t, pending.ID))))(t)
	if !got.Ready || got.Needs[2].Answer.Holder != demodata.Renshe {
		t.Errorf("after the extension: %+v", got.Needs[2])
	}
	for _, id := range []string{delivered.ID, pending.ID} {
		must(c.DecideCase(t.Context(), id, cases.Closing{Operator: handler, Result: cases.Approved}))(t)
	}
}
