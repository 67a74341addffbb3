package scenario_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/testkit/wait"
)

// backUp is the function of that name, for a department that confirms its holds after the restore.
func (c counter) backUp(t *testing.T, dept exchange.Dept) (restore func()) {
	restoreNode := backUp(t, c.Cluster, dept)
	return func() {
		restoreNode()
		for _, h := range must(admin.ListRestoreHolds().Call(t.Context(), c.Admin(t, dept), admin.None{}))(t) {
			must(admin.ConfirmRestoreHold().Call(t.Context(), c.Admin(t, dept), h.Name))(t)
		}
	}
}

// registered submits a birth, and approves the steps that come before those of the insurance and the tax office.
func (c counter) registered(t *testing.T, number exchange.Case) (b birth, taxLine cases.Line) {
	b, got := c.apply(t, number, nil)
	b.register(t)
	return b, lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu)
}

func (b birth) register(t *testing.T) {
	b.approve(t, demodata.Weijian, "certificate")
	b.accept(t, demodata.Gongan, "registration")
	b.approve(t, demodata.Gongan, "registration")
}

func (b birth) withdraw(t *testing.T, party string, l cases.Line) (cases.Case, error) {
	return b.Once().WithdrawLine(t.Context(), b.id, cases.Withdrawal{Party: party, Line: l.Number, Officer: handler})
}

func (b birth) wantConsent(t *testing.T, l cases.Line, state string) {
	t.Helper()
	b.Sync(t, l.Provider)
	if info := must(b.Clients[l.Provider].Authority(t.Context(), l.Authority))(t); info.State != state {
		t.Errorf("%s: the consent is %s, want %s", b.number, info.State, state)
	}
}

func (b birth) awaitStep(t *testing.T, id string, state cases.StepState, result string) {
	t.Helper()
	b.await(t, b.id, "the lead shows the step as "+string(state), func(c cases.Case) bool {
		return stepOf(c, id).State == state && stepOf(c, id).Result == result
	})
}

// otherRestored has the tax office lose one case, and the progress of another, and go down in between.
func (c counter) otherRestored(t *testing.T) {
	older, _ := c.apply(t, "WJ-CASE-70", nil)
	restore := c.backUp(t, demodata.Shuiwu)
	older.register(t)
	older.accept(t, demodata.Shuiwu, "deduction")
	older.approve(t, demodata.Shuiwu, "deduction")
	lost, got := c.apply(t, "WJ-CASE-71", nil)
	unused := lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu)
	withdrawn, withdrawnLine := c.registered(t, "WJ-CASE-72")
	closed, got := c.apply(t, "WJ-CASE-73", nil)

	c.Stop(t, demodata.Shuiwu)
	shown := must(withdrawn.withdraw(t, "child", withdrawnLine))(t)
	if l := shown.Parties[1].Sheet.Lines[withdrawnLine.Number-1]; l.State != "withdrawn" || l.WithdrawalPending {
		t.Errorf("the line that the holder has withdrawn: %+v", l)
	}
	withdrawn.wantConsent(t, withdrawnLine, "withdrawn")
	must(c.Once().DecideCase(t.Context(), closed.id, cases.Closing{Operator: handler}))(t)
	closed.wantConsent(t, lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu), "withdrawn")
	older.accept(t, demodata.Renshe, "insurance")
	older.approve(t, demodata.Renshe, "insurance")
	approval := cases.Closing{Operator: handler, Result: cases.Approved}
	_, err := c.Once().DecideCase(t.Context(), older.id, approval)
	wantError(t, err, exchange.CodePeerDown, "")

	c.Start(t, demodata.Shuiwu)
	c.Ready(t)
	restore()
	_, err = c.DecideCase(t.Context(), older.id, approval)
	wantError(t, err, exchange.CodeCaseState, "")
	older.accept(t, demodata.Shuiwu, "deduction")
	must(older.report(t, demodata.Shuiwu,
		cases.Report{Step: "deduction", State: cases.Decided, Result: cases.Rejected, Reason: "材料不全"}))(t)
	older.awaitStep(t, "deduction", cases.Decided, cases.Rejected)

	wait.Until(t, "the lead has sent the lost case again", func() bool { return lost.at(t, demodata.Shuiwu) != "" })
	lost.register(t)
	wantNeed(t, lost.accept(t, demodata.Shuiwu, "deduction"), "child", "birth-for-deduction", cases.Fetched, "")
	must(lost.withdraw(t, "child", unused))(t)
	lost.wantConsent(t, unused, "withdrawn")

	// Its required material is missing now.
	_, err = lost.report(t, demodata.Shuiwu, cases.Report{Step: "deduction", State: cases.Decided,
		Result: cases.Approved})
	if !exchange.Is(err, exchange.Conflict) || !strings.Contains(err.Error(), "child/birth-for-deduction") {
		t.Errorf("approving the step: %v", err)
	}
}

// narrowedAndRestored has the police lose the withdrawal of a sensitive line, and in another case the whole consent.
func (c counter) narrowedAndRestored(t *testing.T) {
	const file = "birth.yaml"
	original := string(must(os.ReadFile("../demo/matters/weijian/" + file))(t))
	c.WriteMatter(t, demodata.Weijian, file, strings.Replace(original, "form:\n", `
  - {id: remarks, title: {zh: 备注, en: Remarks}, parties: [mother], type: marriage-certificate, origin: exchange,
     step: registration, holder: minzheng, item: civil/marriage-record, views: {remarks: value}, basis: consent}
form:
`, 1))
	c.PublishMatters(t, demodata.Weijian)
	older, _ := c.apply(t, "WJ-CASE-77", nil)
	restore := c.backUp(t, demodata.Gongan)
	lost, _ := c.apply(t, "WJ-CASE-78", nil)
	c.WriteMatter(t, demodata.Weijian, file, original)
	c.PublishMatters(t, demodata.Weijian)
	remarks := func(b birth) cases.Line {
		return lineOf(t, must(c.Case(t.Context(), b.id))(t).Parties[0], cases.SensitiveLine, demodata.Minzheng,
			demodata.Gongan)
	}
	for _, b := range []birth{older, lost} {
		must(b.withdraw(t, "mother", remarks(b)))(t)
	}

	restore()
	wait.Until(t, "the lead has sent the lost case again", func() bool { return lost.at(t, demodata.Gongan) != "" })
	for _, b := range []birth{older, lost} {
		b.approve(t, demodata.Weijian, "certificate")
		got := b.accept(t, demodata.Gongan, "registration")
		wantNeed(t, got, "mother", "marriage", cases.Fetched, "")
		wantNeed(t, got, "mother", "remarks", cases.Declined, "withdrawn")
		b.wantConsent(t, remarks(b), "active")
	}
}

// leadRestored has the lead lose one case, and a report and a pending withdrawal of others.
func (c counter) leadRestored(t *testing.T) {
	reported, _ := c.registered(t, "WJ-CASE-74")
	c.Stop(t, demodata.Shuiwu)
	pending, got := c.apply(t, "WJ-CASE-75", nil)
	restore := c.backUp(t, demodata.Weijian)
	reported.accept(t, demodata.Renshe, "insurance")
	reported.approve(t, demodata.Renshe, "insurance")
	lost, other := c.apply(t, "WJ-CASE-76", nil)

	// No holder can withdraw a consent that its department has yet to register.
	line := lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu)
	_, err := pending.withdraw(t, "child", line)
	wantError(t, err, exchange.CodePeerDown, "")
	restore()
	got = must(c.Case(t.Context(), pending.id))(t)
	if l := got.Parties[1].Sheet.Lines[line.Number-1]; l.State != "agreed" || !l.WithdrawalPending ||
		!pending.wantStep(t, "deduction", cases.Pending).WithdrawalPending {
		t.Errorf("the pending withdrawal: %+v", l)
	}
	reported.awaitStep(t, "insurance", cases.Decided, cases.Approved)
	wait.Until(t, "the police close their part of the lost case",
		func() bool { return lost.at(t, demodata.Gongan) == "" })
	marriage := lineOf(t, other.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Gongan)
	wait.Until(t, "its consent is withdrawn", func() bool {
		return must(c.Clients[demodata.Minzheng].Authority(t.Context(), marriage.Authority))(t).State == "withdrawn"
	})

	waits := func() (found bool) {
		for _, f := range maintain.Doctor(t.Context(), c.Site(demodata.Weijian).Config, c.Options(demodata.Weijian)) {
			found = found || f.Reason == maintain.ReasonWithdrawalPending && f.Check == "member shuiwu"
		}
		return found
	}
	c.Skew.Add(int64(11 * time.Minute))
	if !waits() {
		t.Error("doctor does not report the long wait")
	}
	c.Start(t, demodata.Shuiwu)
	c.Ready(t)
	c.await(t, pending.id, "the withdrawal takes effect", func(c cases.Case) bool {
		return !stepOf(c, "deduction").WithdrawalPending
	})
	pending.wantConsent(t, line, "withdrawn")
	if waits() {
		t.Error("doctor still reports the wait")
	}
}
