package scenario_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/merkle"
)

// birth is one joint case that the health department leads.
type birth struct {
	counter
	id     string
	number exchange.Case
}

func TestPrivacyJointCases(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWorkday(t)
	c.Start(t, c.All()...)
	c.Ready(t)
	c.PublishMatters(t, demodata.Weijian)
	lead := counter{c, c.Clients[demodata.Weijian].In("en")}
	t.Run("AT-3 four departments and one form", lead.fourDepartments)
	t.Run("AT-3 an optional recipient is refused", lead.refusedRecipient)
	t.Run("withdrawal and rejection", lead.withdrawalAndRejection)
	t.Run("a referral is withdrawn before it arrives", lead.withdrawnOnTheWay)
	t.Run("a referral is withdrawn after its step", lead.withdrawnAfterStep)
	t.Run("the father is listed first", lead.fatherFirst)
	t.Run("a guardian is blocked before a referral arrives", lead.blockedOnTheWay)
	housing := counter{c, c.Clients[demodata.Zhujian].In("en")}
	t.Run("a register confirms the signer once, fails, and blocks her", housing.registeredSigner)
	t.Run("an heir", housing.heir)
	t.Run("a wrong name holds every department", lead.jointName)
	t.Run("an unchecked name holds every department", lead.uncheckedJoint)
	t.Run("another department is down, and restored", lead.otherRestored)
	t.Run("a restore keeps the rest of a narrowed consent", lead.narrowedAndRestored)
	t.Run("the lead is restored", lead.leadRestored)
	draft := must(lead.PlanCase(t.Context(), birthPlan("WJ-CASE-9")))(t)
	t.Run("a cancelled step and an ended consent", lead.cancelledStep)
	t.Run("AT-9 progress", lead.progress)
	_, err := lead.SubmitCase(t.Context(), demo.SignOnPaper(draft)) // the draft has expired meanwhile
	wantError(t, err, exchange.CodeNotFound, "")
	t.Run("extension", lead.jointExtension)
	t.Run("a mismatch reaches the lead", lead.mismatchElsewhere)
	t.Run("a restored department keeps the lead's mismatch", lead.mismatchAtLead)
	findCanaries(t, c, demo.Wife().ID, demo.Newborn().ID, demo.NewbornName, canaryPhone, "WJ-CASE-")
}

func birthPlan(number exchange.Case) cases.Plan {
	return cases.Plan{Matter: demo.BirthMatter, Case: number, Parties: []cases.Person{
		{Role: "mother", Name: demo.WifeName, Subject: demo.Wife()},
		{Role: "child", Name: demo.NewbornName, Subject: demo.Newborn()}}}
}

// apply submits the parents' application. edit can change what they have signed.
func (c counter) apply(t *testing.T, number exchange.Case, edit func(cases.Case, *cases.Application)) (birth,
	cases.Case) {
	t.Helper()
	draft := must(c.PlanCase(t.Context(), birthPlan(number)))(t)
	a := demo.SignOnPaper(draft)
	a.Form = []cases.FormValue{{Party: "mother", Field: "phone", Value: canaryPhone}}
	_, err := c.SubmitCase(t.Context(), a)
	wantError(t, err, exchange.CodeField, "/sheets/1/guardian")
	a.Sheets[1].Guardian = &exchange.Deputy{Subject: demo.Wife(), Evidence: []string{strings.Repeat("c7", 32)}}
	if edit != nil {
		edit(draft, &a)
	}
	got := must(c.SubmitCase(t.Context(), a))(t)
	return birth{c, got.ID, number}, got
}

// at returns a department's own case for the referral, or "" if it has none that is open.
func (b birth) at(t *testing.T, dept exchange.Dept) string {
	t.Helper()
	list, _, err := b.Clients[dept].OpenCases(t.Context(), exchange.Page{})
	for _, s := range must(list, err)(t) {
		if s.Case == b.number {
			return s.ID
		}
	}
	return ""
}

func stepOf(c cases.Case, id string) cases.Step {
	return c.Steps[slices.IndexFunc(c.Steps, func(s cases.Step) bool { return s.ID == id })]
}

func (b birth) report(t *testing.T, dept exchange.Dept, r cases.Report) (cases.Case, error) {
	t.Helper()
	r.Staff = cases.Staff{Operator: handler, Supervisor: supervisor}
	return b.Clients[dept].In("en").ReportStep(t.Context(), b.at(t, dept), r)
}

// accept takes on a step as soon as it is referred.
func (b birth) accept(t *testing.T, dept exchange.Dept, step string) cases.Case {
	t.Helper()
	counter{b.Cluster, b.Clients[dept]}.await(t, b.at(t, dept), step+" is referred", func(c cases.Case) bool {
		return stepOf(c, step).State == cases.Referred
	})
	return must(b.report(t, dept, cases.Report{Step: step, State: cases.Accepted}))(t)
}

// approve decides a step. The lead has the decision when the call returns.
func (b birth) approve(t *testing.T, dept exchange.Dept, step string) {
	t.Helper()
	must(b.report(t, dept, cases.Report{Step: step, State: cases.Decided, Result: cases.Approved}))(t)
	b.wantStep(t, step, cases.Decided)
}

func (b birth) wantStep(t *testing.T, id string, want cases.StepState) cases.Step {
	t.Helper()
	progress := must(b.CaseProgress(t.Context(), cases.Lookup{Case: b.number, Subject: demo.Wife()}))(t)
	step := stepOf(cases.Case{Steps: progress.Steps}, id)
	if step.State != want {
		t.Errorf("the applicant sees %+v, want %s", step, want)
	}
	return step
}

func (c counter) fourDepartments(t *testing.T) {
	// The lead keeps the birth register itself, and needs no paper to see that she is the mother.
	b, got := c.apply(t, "WJ-CASE-1", func(_ cases.Case, a *cases.Application) {
		a.Sheets[1].Guardian = &exchange.Deputy{Subject: demo.Unmarried()}
		_, err := c.SubmitCase(t.Context(), *a)
		wantError(t, err, exchange.DenyRelationship, "/sheets/1/guardian")
		a.Sheets[1].Guardian.Subject = demo.Wife()
	})
	if !got.Ready || stepOf(got, "certificate").State != cases.Accepted || stepOf(got,
		"insurance").State != cases.Pending {
		t.Fatalf("at the lead: %+v", got)
	}
	c.Sync(t, c.Running()...)
	for _, dept := range []exchange.Dept{demodata.Gongan, demodata.Renshe, demodata.Shuiwu} {
		id := lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, dept).Authority
		if info := must(c.Clients[dept].Authority(t.Context(),
			id))(t); info.Grantee != dept || info.State != "active" ||
			info.Receipt.Author != dept || info.Reads != 0 {
			t.Errorf("the consent for %s is %+v", dept, info)
		}
	}
	_, err := b.report(t, demodata.Gongan, cases.Report{Step: "registration", State: cases.Accepted})
	wantError(t, err, exchange.CodeCaseState, "")
	b.approve(t, demodata.Weijian, "certificate")

	police := b.accept(t, demodata.Gongan, "registration")
	if !police.Ready || len(police.Needs) != 2 || len(police.Steps) != 1 || fieldOf(t, police, "mother",
		"phone").Value != canaryPhone ||
		countEvents(t, c.Clients[demodata.Gongan], exchange.EventCaseReferred, police.ID) != 1 {
		t.Errorf("at the police: %+v", police)
	}
	counter{c.Cluster, c.Clients[demodata.Gongan]}.wantCertified(t, police, 0, police.Needs[0].Item,
		police.Needs[1].Item)
	must(c.UpdateCase(t.Context(), b.id,
		cases.Update{Form: []cases.FormValue{{Party: "child", Field: "address", Value: "示例路1号"}}}))(t)
	if f := fieldOf(t, must(c.Clients[demodata.Gongan].Case(t.Context(), police.ID))(t), "child",
		"address"); f.Value != "示例路1号" {
		t.Errorf("the police has the address %+v", f)
	}
	b.approve(t, demodata.Gongan, "registration")
	if tax := b.accept(t, demodata.Shuiwu, "deduction"); !tax.Ready || len(tax.Form) != 0 {
		t.Errorf("the tax office is not ready, or has fields of other departments: %+v", tax)
	}
	b.accept(t, demodata.Renshe, "insurance")
	approval := cases.Closing{Operator: handler, Result: cases.Approved}
	_, early := c.DecideCase(t.Context(), b.id, approval)
	wantError(t, early, exchange.CodeCaseState, "")
	b.approve(t, demodata.Shuiwu, "deduction")
	b.approve(t, demodata.Renshe, "insurance")
	rows := accessesIn(t, c.Cluster, demodata.Weijian, b.number)
	if own := slices.DeleteFunc(rows,
		func(r exchange.LedgerRow) bool { return r.Requester != demodata.Weijian }); len(own) != 1 {
		t.Errorf("the lead has made %d requests, want only its own", len(own))
	}

	closed := must(c.DecideCase(t.Context(), b.id, approval))(t)
	if b.at(t, demodata.Gongan) != "" || b.at(t, demodata.Renshe) != "" {
		t.Error("a department's case is open after the lead has closed")
	}
	wantClosed(t, "a referred department", c.onDuty(t, demodata.Renshe, demo.Husband(), b.number)())
	_, body := c.Call(t, demodata.Weijian, http.MethodGet, "/api/v1/cases/"+b.id, "", nil)
	checkSchema(t, "CaseReport", body)
	for i, l := range closed.History[1:] {
		previous := gm.Emmansun().Sum(closed.History[i].Signed)
		if !bytes.Contains(l.Signed, previous[:]) {
			t.Errorf("link %d does not name the one before it", i+1)
		}
	}
}

func (c counter) refusedRecipient(t *testing.T) {
	b, got := c.apply(t, "WJ-CASE-2", func(draft cases.Case, a *cases.Application) {
		all := slices.Clone(a.Sheets[0].Agreed)
		untick(&a.Sheets[0], lineOf(t, draft.Parties[0], cases.ReferralLine, demodata.Weijian, demodata.Gongan))
		_, err := c.SubmitCase(t.Context(), *a)
		wantError(t, err, exchange.CodeField, "/sheets")
		a.Sheets[0].Agreed = all
		untick(&a.Sheets[0], lineOf(t, draft.Parties[0], cases.ReferralLine, demodata.Weijian, demodata.Shuiwu))
	})
	if l := lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu); b.at(t,
		demodata.Shuiwu) != "" || l.Authority != "" {
		t.Errorf("the refused department has a referral or a consent: %+v", l)
	}
	b.approve(t, demodata.Weijian, "certificate")
	b.accept(t, demodata.Gongan, "registration")
	b.approve(t, demodata.Gongan, "registration")
	b.accept(t, demodata.Renshe, "insurance")
	b.approve(t, demodata.Renshe, "insurance")
	b.wantStep(t, "deduction", cases.Skipped)
}

func (c counter) withdrawalAndRejection(t *testing.T) {
	b, got := c.apply(t, "WJ-CASE-3", nil)
	withdraw := func(party int, l cases.Line) {
		must(c.WithdrawLine(t.Context(), b.id,
			cases.Withdrawal{Party: got.Parties[party].Party, Line: l.Number, Officer: handler}))(t)
	}
	wantState := func(dept exchange.Dept, l cases.Line) {
		if info := must(c.Clients[dept].Authority(t.Context(), l.Authority))(t); info.State != "withdrawn" {
			t.Errorf("the consent for %s is %s", dept, info.State)
		}
	}
	marriage := lineOf(t, got.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Gongan)
	withdraw(0, marriage)
	wantState(demodata.Gongan, marriage)
	withdraw(0, lineOf(t, got.Parties[0], cases.ReferralLine, demodata.Weijian, demodata.Shuiwu))
	wantState(demodata.Shuiwu, lineOf(t, got.Parties[1], cases.MainLine, demodata.Weijian, demodata.Shuiwu))
	b.wantStep(t, "deduction", cases.Cancelled)

	b.approve(t, demodata.Weijian, "certificate")
	police := b.accept(t, demodata.Gongan, "registration")
	wantNeed(t, police, "mother", "marriage", cases.Declined, "withdrawn")
	wantNeed(t, police, "child", "birth", cases.Fetched, "")
	rejection := cases.Report{Step: "registration", State: cases.Decided, Result: cases.Rejected,
		Reason: demo.Wife().ID + " 不符"}
	_, err := b.report(t, demodata.Gongan, rejection)
	wantError(t, err, exchange.CodeField, "/reason")
	rejection.Reason = "材料不全"
	must(b.report(t, demodata.Gongan, rejection))(t)
	b.wantStep(t, "insurance", cases.Cancelled)
	wait.Until(t,
		"the department of the cancelled step closes its case", func() bool { return b.at(t, demodata.Renshe) == "" })
}

func (c counter) progress(t *testing.T) {
	b, _ := c.apply(t, "WJ-CASE-4", nil)
	lookUp := func(number exchange.Case, who exchange.Subject) string {
		body := fmt.Sprintf(`{"case":%q,"subject":{"kind":"person","id":%q}}`, number, who.ID)
		status, reply := c.Call(t, demodata.Weijian, http.MethodPost, "/api/v1/cases/search", "", []byte(body),
			"Traceparent", "00-"+strings.Repeat("1", 32)+"-1111111111111111-01")
		if status == http.StatusOK {
			checkSchema(t, "CaseProgress", reply)
		}
		return fmt.Sprint(status, string(reply))
	}
	if other, none := lookUp(b.number, demo.Elder()), lookUp("WJ-CASE-0",
		demo.Elder()); other != none || !strings.HasPrefix(none, "404") {
		t.Errorf("another applicant's case: %s\nno case: %s", other, none)
	}
	if own := lookUp(b.number, demo.Wife()); strings.Contains(own, demo.NewbornName) || strings.Contains(own,
		demo.Newborn().ID) {
		t.Errorf("the applicant's view has another party's data: %s", own)
	}

	b.approve(t, demodata.Weijian, "certificate")
	b.accept(t, demodata.Gongan, "registration")
	b.approve(t, demodata.Gongan, "registration")
	b.accept(t, demodata.Renshe, "insurance")
	must(b.report(t, demodata.Renshe, cases.Report{Step: "insurance", State: cases.SupplementNeeded,
		Reason: "请补交照片"}))(t)
	paused := b.wantStep(t, "insurance", cases.SupplementNeeded)

	c.Skew.Add(int64(paused.Due.Sub(nodetest.Now()) + time.Hour))
	wait.Until(t, "the lead reports the late step", func() bool {
		return countEvents(t, c.Client, exchange.EventCaseOverdue, b.id) == 1
	})
	must(b.report(t, demodata.Shuiwu, cases.Report{Step: "deduction", State: cases.Overdue, Reason: "系统升级"}))(t)
	if late := b.wantStep(t,
		"deduction", cases.Referred); !late.Overdue || late.Department != demodata.Shuiwu ||
		late.OverdueReason != "系统升级" {
		t.Errorf("the late step is %+v", late)
	}
	must(b.report(t, demodata.Renshe, cases.Report{Step: "insurance", State: cases.Accepted}))(t)
	if resumed := b.wantStep(t,
		"insurance", cases.Accepted); resumed.Overdue || !resumed.Due.After(paused.Due) || paused.Reason != "请补交照片" {
		t.Errorf("the step that waited for the applicant was %+v, and is %+v", paused, resumed)
	}
	if countEvents(t, c.Clients[demodata.Renshe], exchange.EventCaseOverdue, b.at(t, demodata.Renshe)) > 0 {
		t.Error("the department was told that it is late, although the step was paused")
	}
	c.checkAnchor(t, c.await(t, b.id, "the history is anchored", func(c cases.Case) bool { return c.Anchor != nil }))
}

func (c counter) checkAnchor(t *testing.T, got cases.Case) {
	e, a := gm.Emmansun(), got.Anchor
	_, entry, err := ledger.DecodeLeaf(must(c.Proof(t.Context(), a.Index))(t).Leaf)
	var path []gm.Digest
	for _, node := range a.Path {
		path = append(path, gm.Digest(must(hex.DecodeString(node))(t)))
	}
	head := e.Sum(got.History[a.Links-1].Signed)
	if err := merkle.VerifyInclusion(e, merkle.LeafHash(e, head[:]), a.Position, a.Size, path,
		must(entry, err)(t).Statement.Commitment); err != nil {
		t.Errorf("the statement does not commit to the history: %v", err)
	}
}
