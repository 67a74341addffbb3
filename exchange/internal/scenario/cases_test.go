package scenario_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

const (
	handler     = exchange.Operator("op-0417")
	supervisor  = exchange.Operator("op-0601")
	canaryPhone = "19900417-canary"
)

// must unwraps a result: must(f(x))(t).
func must[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func wantError(t *testing.T, err error, code exchange.Code, pointer string) {
	t.Helper()
	if e := exchange.AsError(err); err == nil || e.Code != code || e.Pointer != pointer {
		t.Errorf("got the error %v, want %s at %q", err, code, pointer)
	}
}

func needOf(t testing.TB, c cases.Case, party, id string) cases.Need {
	t.Helper()
	i := slices.IndexFunc(c.Needs, func(n cases.Need) bool { return n.Party == party && n.Need == id })
	if i < 0 {
		t.Fatalf("the case has no need %s/%s: %+v", party, id, c.Needs)
	}
	return c.Needs[i]
}

func wantNeed(t *testing.T, c cases.Case, party, id string, status cases.Status, cause string) {
	t.Helper()
	n := needOf(t, c, party, id)
	if n.Status != status || n.Cause != cause || (n.Remedy == "") != (cause == "") {
		t.Errorf("%s/%s is %s (%s: %s), want %s (%s)", party, id, n.Status, n.Cause, n.Remedy, status, cause)
	}
}

func fieldOf(t *testing.T, c cases.Case, party, id string) cases.FormField {
	t.Helper()
	i := slices.IndexFunc(c.Form, func(f cases.FormField) bool { return f.Party == party && f.Field == id })
	if i < 0 {
		t.Fatalf("the form has no field %s/%s: %+v", party, id, c.Form)
	}
	return c.Form[i]
}

func lineOf(t *testing.T, p cases.Party, kind cases.LineKind, provider, recipient exchange.Dept) cases.Line {
	t.Helper()
	i := slices.IndexFunc(p.Sheet.Lines, func(l cases.Line) bool {
		return l.Kind == kind && l.Provider == provider && l.Recipient == recipient
	})
	if i < 0 {
		t.Fatalf("no %s line from %s to %s in %+v", kind, provider, recipient, p.Sheet.Lines)
	}
	return p.Sheet.Lines[i]
}

func untick(sheet *cases.SignedSheet, l cases.Line) {
	sheet.Agreed = slices.DeleteFunc(sheet.Agreed, func(n int) bool { return n == l.Number })
}

// countEvents counts the events of a type about ref in the whole journal.
func countEvents(t *testing.T, system *client.Client, typ exchange.EventType, ref string) (n int) {
	t.Helper()
	for p := (exchange.Page{Limit: 200}); ; {
		page := must(system.Events(t.Context(), p))(t)
		for _, e := range page.Events {
			if e.Type == typ && e.Ref == ref {
				n++
			}
		}
		if len(page.Events) == 0 {
			return n
		}
		p.Cursor = page.Next
	}
}

func accessesIn(t *testing.T, c *nodetest.Cluster, dept exchange.Dept, number exchange.Case) []exchange.LedgerRow {
	t.Helper()
	c.Sync(t, dept)
	rows, _, err := c.Clients[dept].Search(t.Context(), exchange.LedgerQuery{Case: number, Kind: "access"})
	return must(rows, err)(t)
}

// counter is the housing department's system.
type counter struct {
	*nodetest.Cluster
	*client.Client
}

// alone plans a case of the wife alone, which takes half the accesses of the couple's.
func (c counter) alone(t *testing.T, number exchange.Case, edit func(*cases.Plan)) cases.Case {
	t.Helper()
	p := demo.HousingPlan(number)
	p.Parties, p.Materials = p.Parties[:1], p.Materials[:1]
	if edit != nil {
		edit(&p)
	}
	return must(c.PlanCase(t.Context(), p))(t)
}

// onPaper takes paper for the applicant's needs, to keep a scenario to the holders that it is about.
func onPaper(needs ...string) func(*cases.Plan) {
	return func(p *cases.Plan) {
		for _, id := range needs {
			p.Materials = append(p.Materials,
				cases.Material{Ref: cases.Ref{Party: "applicant", Need: id}, Reason: "own-choice"})
		}
	}
}

func (c counter) await(t *testing.T, id, what string, ok func(cases.Case) bool) (got cases.Case) {
	t.Helper()
	wait.For(t, what, func() (err error) {
		if got, err = c.Case(t.Context(), id); err == nil && !ok(got) {
			err = fmt.Errorf("needs %+v, steps %+v", got.Needs, got.Steps)
		}
		return err
	})
	return got
}

func TestPrivacyCases(t *testing.T) {
	t.Parallel()
	cluster := nodetest.NewWorkday(t)
	cluster.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	cluster.Ready(t)
	cluster.PublishMatters(t, demodata.Zhujian)
	c := counter{cluster, cluster.Clients[demodata.Zhujian].In("en")}
	t.Run("two calls", c.twoCalls)
	t.Run("bad input", c.badInput)
	t.Run("declined lines", c.declinedLines)
	t.Run("digital signature and withdrawal", c.digitalSignature)
	t.Run("wrong name", c.wrongName)
	t.Run("rare character and reused scan", c.rareCharacter)
	t.Run("scan of a waiting case", c.scanOfWaitingCase)
	t.Run("scan that an extension has replaced", c.replacedScan)
	t.Run("one login for two", c.sharedLogin)
	t.Run("own key", c.ownKey)
	t.Run("mistyped number", c.mistypedNumber)
	t.Run("confirmation in advance, and logins", c.vouchedFor)
	t.Run("correction", c.correction)
	t.Run("recall", c.recall)
	t.Run("denial and another operator", c.denial)
	t.Run("holder down", c.holderDown)
	t.Run("holder behind", c.holderBehind)
	t.Run("restored", c.restored)
	t.Run("outdated orders", c.outdatedOrders)
	e2etest.Run(t, "curl", c.withCurl, "curl")
	t.Run("AT-2 and AT-5", c.reuseAndRevocation)
	t.Run("passport", c.passport)
	t.Run("duty, declaration and sensitive line", c.dutyAndSensitiveLine)
	t.Run("optional needs", c.optionalNeeds)
	t.Run("confirmation", c.confirmation)
	t.Run("name quota and missing record", c.nameQuota)
	t.Run("denied check and late mismatch", c.lateMismatch)
	t.Run("extension", c.extension)
	t.Run("clerks leave", c.clerksLeave)
	t.Run("the holder leaves", c.holderLeaves)
	findCanaries(t, cluster, demo.Wife().ID, demo.Husband().ID, demo.WifeName, canaryPhone, "ZJ-CASE-")
}

// findCanaries fails for each canary in the logs, metrics, events and data directories of the running nodes.
func findCanaries(t *testing.T, c *nodetest.Cluster, canaries ...string) {
	t.Helper()
	places := map[string][]byte{"log": c.Log.Bytes()}
	for _, dept := range c.Running() {
		for _, path := range []string{"/metrics", "/api/v1/events?limit=200"} {
			status, body := c.Call(t, dept, http.MethodGet, path, "", nil)
			if places[string(dept)+path] = body; status != http.StatusOK {
				t.Errorf("GET %s: %d", path, status)
			}
		}
		maps.Copy(places, nodetest.Files(t, c.Config(t, dept).Data))
	}
	for place, content := range places {
		for _, canary := range canaries {
			if bytes.Contains(content, []byte(canary)) {
				t.Errorf("%s has %q", place, canary)
			}
		}
	}
}

func (c counter) twoCalls(t *testing.T) {
	const number = "ZJ-CASE-1"
	plan := demo.HousingPlan(number)
	plan.Parties[1].Name = "<b>" + demo.HusbandName
	marked := must(c.PlanCase(t.Context(), plan))(t)
	draft := must(c.PlanCase(t.Context(), demo.HousingPlan(number)))(t)
	for _, p := range draft.Parties {
		if err := p.Sheet.Verify(gm.Emmansun()); err != nil || !strings.Contains(p.Sheet.Text, p.Name) ||
			strings.Count(p.Sheet.Text, "□") != len(p.Sheet.Lines) || !strings.HasSuffix(p.Sheet.Text, p.Sheet.Root) {
			t.Errorf("%v in the sheet\n%s", err, p.Sheet.Text)
		}
		for _, words := range []string{"仅年龄是否不低于18周岁", "仅是否不超过120000", "纳税年度："} {
			if !strings.Contains(p.Sheet.Text, words) {
				t.Errorf("the sheet lacks %q", words)
			}
		}
	}
	if page := string(must(c.PrintableSheet(t.Context(), marked.ID, "spouse"))(t)); !strings.Contains(page,
		"&lt;b&gt;") ||
		!strings.Contains(page, marked.Parties[1].Sheet.Root) {
		t.Errorf("the printable sheet is\n%s", page)
	}
	if len(draft.Bring) != 1 || draft.Bring[0].Need != "lease" || draft.Ready || len(accessesIn(t, c.Cluster,
		demodata.Zhujian, number)) > 0 {
		t.Errorf("the draft is ready, has accessed data, or lists %+v to bring", draft.Bring)
	}

	application := demo.SignOnPaper(draft)
	application.Form = []cases.FormValue{{Party: "applicant", Field: "phone", Value: " " + canaryPhone + "\u3000"}}
	got := must(c.SubmitCase(t.Context(), application))(t)
	if !got.Ready || got.Spared != 10 || got.State != cases.Open ||
		!got.Expires.In(exchange.Zone()).Equal(midnight(got.Expires)) {
		t.Fatalf("after two calls: %+v", got)
	}
	if f := fieldOf(t, got, "spouse", "spouse-name"); f.Value != demo.HusbandName || f.Origin != "exchange" ||
		f.Source.Holder != demodata.Gongan || f.Source.Index != needOf(t, got, "spouse",
		"household").Answer.Receipt.Index {
		t.Errorf("the spouse's name is %+v", f)
	}
	if f := fieldOf(t, got, "applicant", "phone"); f.Value != canaryPhone || f.Origin != "declared" || f.Correctable {
		t.Errorf("the telephone is %+v", f)
	}
	for _, p := range got.Parties {
		if strings.Count(p.Receipt, "台账第") != 4 {
			t.Errorf("the receipt lacks a consent:\n%s", p.Receipt)
		}
	}
	must(c.SubmitCase(t.Context(), application))(t)
	rows := accessesIn(t, c.Cluster, demodata.Zhujian, number)
	if len(rows) != 8 || countEvents(t, c.Client, exchange.EventCaseReady, got.ID) != 1 {
		t.Errorf("submitting twice made %d accesses, or not one event", len(rows))
	}
	c.checkUnlinkable(t, rows)
	c.checkCertificate(t, got)
	c.checkOneNoticeEach(t, number)
	c.checkClosing(t, got)
}

func midnight(t time.Time) time.Time {
	year, month, day := t.In(exchange.Zone()).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, exchange.Zone())
}

// checkUnlinkable checks that no two accesses share a case key, and that an outsider can re-evaluate them.
func (c counter) checkUnlinkable(t *testing.T, rows []exchange.LedgerRow) {
	keys := map[string]bool{}
	var indexes []uint64
	for _, row := range rows {
		_, entry, err := ledger.DecodeLeaf(must(c.Proof(t.Context(), row.Index))(t).Leaf)
		keys[must(entry, err)(t).Access.Basis.At(ledger.SlotCase).Key] = true
		indexes = append(indexes, row.Index)
	}
	if len(keys) != len(rows) {
		t.Errorf("%d accesses have %d case keys", len(rows), len(keys))
	}
	trust := must(verify.ParseTrust(must(os.ReadFile(filepath.Join(c.Dir, "trust.json")))(t)))(t)
	report := must(verify.Run(must(c.Evidence(t.Context(), indexes[0]))(t), trust, rejudge.New()))(t)
	if !report.Proven || !strings.Contains(report.Text("en"), "re-evaluated, same result") {
		t.Errorf("the evidence is not proven:\n%s", report.Text("en"))
	}
}

func (c counter) checkOneNoticeEach(t *testing.T, number exchange.Case) {
	notices, _, err := c.DueNotices(t.Context(), exchange.Page{})
	if err != nil || len(notices) != 2 || notices[0].Subject == notices[1].Subject {
		t.Fatalf("%v; want one notice for each adult, got %+v", err, notices)
	}
	for _, n := range notices {
		if len(n.Exchanges) != 4 || n.Case != number || strings.Count(n.TextEN, "Ledger entry") != 4 {
			t.Errorf("the notice covers %v:\n%s", n.Exchanges, n.TextEN)
		}
		wait.Until(t, "the notice is announced",
			func() bool { return countEvents(t, c.Client, exchange.EventNoticeDue, n.ID) == 1 })
		if countEvents(t, c.Client, exchange.EventNoticeDue, n.Exchanges[0]) > 0 {
			t.Error("a part of the notice was announced by itself")
		}
		must(c.DeliverNotice(t.Context(), n.ID, exchange.Delivery{Channel: "counter", At: nodetest.Now()}))(t)
	}
	if notices, _, err = c.DueNotices(t.Context(), exchange.Page{}); err != nil || len(notices) > 0 {
		t.Errorf("%v; still due: %+v", err, notices)
	}
}

// checkDecision closes a case as rejected.
func (c counter) checkDecision(t *testing.T, open cases.Case) cases.Case {
	const reason = "家庭收入超过准入标准"
	decide := func(result, reason string) (cases.Case, error) {
		return c.DecideCase(t.Context(), open.ID, cases.Closing{Operator: handler, Result: result, Reason: reason})
	}
	for _, bad := range []struct{ result, reason, pointer string }{
		{"", reason, "/result"}, {"maybe", "", "/result"}, {cases.Rejected, " ", "/reason"},
		{cases.Withdrawn, demo.Wife().ID, "/reason"}, {cases.Approved, strings.Repeat("长", 501), "/reason"},
	} {
		_, err := decide(bad.result, bad.reason)
		wantError(t, err, exchange.CodeField, bad.pointer)
	}
	must(decide(cases.Rejected, reason))(t)
	must(decide(cases.Rejected, reason))(t)
	_, err := decide(cases.Approved, "")
	wantError(t, err, exchange.CodeCaseState, "")
	closed := must(c.CloseCase(t.Context(), open.ID, handler))(t)
	if d := closed.Decision; d == nil || d.Result != cases.Rejected || d.Reason != reason {
		t.Errorf("the decision is %+v", d)
	}
	return closed
}

func (c counter) checkClosing(t *testing.T, open cases.Case) {
	listed := func() bool {
		list, _, err := c.OpenCases(t.Context(), exchange.Page{})
		return slices.ContainsFunc(must(list, err)(t), func(s cases.Summary) bool { return s.ID == open.ID })
	}
	if !listed() {
		t.Error("the open case is not listed")
	}
	closed := c.checkDecision(t, open)
	n := needOf(t, closed, "applicant", "household")
	if closed.State != cases.Closed || n.Answer != nil || fieldOf(t, closed, "applicant",
		"phone").Value != "" || listed() {
		t.Errorf("the closed case is listed, or still has values: %+v", closed)
	}
	if _, err := c.Answer(t.Context(), n.Exchange); !exchange.Is(err, exchange.Denied) {
		t.Errorf("a response of the closed case: %v", err)
	}
	_, refused := c.CaseCertificate(t.Context(), open.ID, "")
	wantError(t, refused, exchange.CodeCaseState, "")
	if info := must(c.Authority(t.Context(), open.Parties[0].Sheet.Lines[0].Authority))(t); info.State != "withdrawn" {
		t.Errorf("a consent of the closed case is %s", info.State)
	}
	_, err := c.UpdateCase(t.Context(), open.ID, cases.Update{})
	wantError(t, err, exchange.CodeCaseState, "")
	_, err = c.PlanCase(t.Context(), demo.HousingPlan(open.Case))
	wantError(t, err, exchange.CodeCaseState, "")
}

func (c counter) badInput(t *testing.T) {
	const number = "ZJ-CASE-2"
	lease := cases.Ref{Party: "applicant", Need: "lease"}
	for pointer, edit := range map[string]func(*cases.Plan){
		"/parties/1/role":     func(p *cases.Plan) { p.Parties[1].Role = "applicant" },
		"/parties/1/subject":  func(p *cases.Plan) { p.Parties[1].Subject = demo.Wife() },
		"/parties/0/name":     func(p *cases.Plan) { p.Parties[0].Name = "王芳\n□ 9. 同意" },
		"/parties":            func(p *cases.Plan) { p.Parties = p.Parties[1:] },
		"/materials/0":        func(p *cases.Plan) { p.Materials[0].Need = "horoscope" },
		"/materials/0/reason": func(p *cases.Plan) { p.Materials[0].Need = "marriage" },
		"/deposits/0/holder": func(p *cases.Plan) {
			p.Deposits = []cases.Deposited{{Ref: lease,
				Holder: demodata.Gongan}}
		},
		"/without/0": func(p *cases.Plan) { p.Without = []string{"review"} },
		"/notAfter":  func(p *cases.Plan) { p.NotAfter = nodetest.Now().Add(-time.Hour) },
		"/lang":      func(p *cases.Plan) { p.Lang = "fr" },
	} {
		p := demo.HousingPlan(number)
		edit(&p)
		_, err := c.PlanCase(t.Context(), p)
		wantError(t, err, exchange.CodeField, pointer)
	}

	draft := c.alone(t, number, onPaper("marriage", "contributions", "income"))
	changed := *draft.Parties[0].Sheet
	changed.Text = strings.Replace(changed.Text, "公安", "税务", 1)
	if changed.Verify(gm.Emmansun()) == nil {
		t.Error("a changed text still matches its root")
	}
	other := demo.SignOnPaper(c.alone(t, number, nil))
	other.Plan = draft.ID
	_, err := c.SubmitCase(t.Context(), other)
	wantError(t, err, exchange.CodeSheet, "/sheets/0/root")
	for pointer, edit := range map[string]func(*cases.Application){
		"/sheets":              func(a *cases.Application) { a.Sheets = nil },
		"/sheets/1/party":      func(a *cases.Application) { a.Sheets = append(a.Sheets, a.Sheets[0]) },
		"/sheets/0/agreed/0":   func(a *cases.Application) { a.Sheets[0].Agreed[0] = 99 },
		"/sheets/0/evidence":   func(a *cases.Application) { a.Sheets[0].Evidence = nil },
		"/sheets/0/officers/1": func(a *cases.Application) { a.Sheets[0].Officers[1] = handler },
		"/operator":            func(a *cases.Application) { a.Operator = "op-9999" },
		"/supervisor":          func(a *cases.Application) { a.Supervisor = "op-0502" },
		"/form/0": func(a *cases.Application) {
			a.Form = []cases.FormValue{{Party: "spouse",
				Field: "phone"}}
		},
	} {
		a := demo.SignOnPaper(draft)
		edit(&a)
		_, err := c.SubmitCase(t.Context(), a)
		wantError(t, err, exchange.CodeField, pointer)
	}
	application := demo.SignOnPaper(draft)
	got := must(c.SubmitCase(t.Context(), application))(t)
	if !got.Ready || needOf(t, got, "applicant",
		"income").Reason != "own-choice" || len(accessesIn(t, c.Cluster, demodata.Zhujian, number)) != 1 {
		t.Errorf("after the refused applications: %+v", got)
	}
	application.Supervisor = supervisor
	_, err = c.SubmitCase(t.Context(), application)
	wantError(t, err, exchange.CodeCaseState, "")
}

func (c counter) declinedLines(t *testing.T) {
	draft := c.alone(t, "ZJ-CASE-3", onPaper("contributions"))
	application := demo.SignOnPaper(draft)
	untick(&application.Sheets[0], lineOf(t, draft.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Zhujian))
	untick(&application.Sheets[0], lineOf(t, draft.Parties[0], cases.SensitiveLine, demodata.Shuiwu, demodata.Zhujian))
	got := must(c.SubmitCase(t.Context(), application))(t)
	wantNeed(t, got, "applicant", "household", cases.Fetched, "")
	wantNeed(t, got, "applicant", "marriage", cases.Declined, "not-agreed")
	wantNeed(t, got, "applicant", "income", cases.Declined, "not-agreed")
	if got.Ready || len(got.Bring) != 3 || len(accessesIn(t, c.Cluster, demodata.Zhujian, got.Case)) != 1 {
		t.Errorf("ready %t, to bring %+v", got.Ready, got.Bring)
	}
	_, err := c.UpdateCase(t.Context(), got.ID, cases.Update{Retry: []cases.Ref{got.Bring[0].Ref}})
	wantError(t, err, exchange.CodeField, "/retry/0")
	got = must(c.UpdateCase(t.Context(), got.ID,
		cases.Update{Materials: []cases.Material{{Ref: got.Bring[0].Ref}, {Ref: got.Bring[1].Ref}}}))(t)
	if !got.Ready || needOf(t, got, "applicant", "income").Reason != "not-agreed" || got.Spared != 2 {
		t.Errorf("with the papers: %+v", got)
	}
}

func (c counter) digitalSignature(t *testing.T) {
	draft := c.alone(t, "ZJ-CASE-4", onPaper("contributions", "income"))
	sheet := draft.Parties[0].Sheet
	sign := func(signed []int) cases.Application {
		own := must(c.SignOwn("", sheet.ToSign(signed)))(t)
		return cases.Application{Plan: draft.ID, Staff: cases.Staff{Operator: handler}, Sheets: []cases.SignedSheet{{
			Party: "applicant", Root: sheet.Root, Agreed: sheet.Numbers(), Channel: "subject_key",
			Certificate: own.Certificate, Signature: own.Value}}}
	}
	_, err := c.SubmitCase(t.Context(), sign([]int{1})) // the system claims more lines than she has signed
	wantError(t, err, exchange.CodeField, "/sheets/0/signature")
	got := must(c.SubmitCase(t.Context(), sign(sheet.Numbers())))(t)
	if !got.Ready {
		t.Fatalf("with a digital signature: %+v", got.Needs)
	}

	marriage := lineOf(t, got.Parties[0], cases.MainLine, demodata.Minzheng, demodata.Zhujian)
	got = must(c.WithdrawLine(t.Context(), got.ID,
		cases.Withdrawal{Party: "applicant", Line: marriage.Number, Officer: handler}))(t)
	wantNeed(t, got, "applicant", "marriage", cases.Declined, "withdrawn")
	wantNeed(t, got, "applicant", "household", cases.Fetched, "")
	if got.Ready || must(c.Authority(t.Context(), marriage.Authority))(t).State != "withdrawn" {
		t.Error("the case is ready, or the consent is active, after its line was withdrawn")
	}
	c.wantCertified(t, got, 1, demodata.HouseholdRecord)

	household := lineOf(t, draft.Parties[0], cases.MainLine, demodata.Gongan, demodata.Zhujian)
	statement := gm.Preimage(exchange.DomainWithdrawal, exchange.Withdrawal(sheet.Ledger, household.Nonce))
	id := got.Parties[0].Sheet.Lines[household.Number-1].Authority
	must(c.Clients[demodata.Gongan].TakeBack(t.Context(), id, must(c.SignOwn(household.Nonce, statement))(t)))(t)
	c.await(t, got.ID, "a withdrawal at the holder reaches the case", func(got cases.Case) bool {
		return needOf(t, got, "applicant", "household").Status == cases.Declined
	})
}

func (c counter) correction(t *testing.T) {
	application := demo.SignOnPaper(c.alone(t, "ZJ-CASE-5", onPaper("marriage", "contributions", "income")))
	application.Form = []cases.FormValue{{Party: "applicant", Field: "name", Value: "王芳芳"}}
	got := must(c.SubmitCase(t.Context(), application))(t)
	name := fieldOf(t, got, "applicant", "name")
	if name.Origin != "declared" || !name.Correctable || name.Source.Value != demo.WifeName {
		t.Fatalf("the edited name is %+v", name)
	}
	other := must(c.SubmitCase(t.Context(),
		demo.SignOnPaper(c.alone(t, "ZJ-CASE-55", onPaper("marriage", "contributions", "income")))))(t)
	filed := must(c.FileCorrection(t.Context(),
		exchange.CorrectionForm{Exchange: name.Source.Exchange, Field: name.Source.Field,
			Value: name.Value, Evidence: []string{strings.Repeat("b6", 32)}, Wish: "请更正"}))(t)
	wait.For(t, "the holder corrects the value", func() error {
		_, err := c.Clients[demodata.Gongan].AnswerCorrection(t.Context(), filed.ID,
			exchange.CorrectionRuling{State: exchange.CorrectionDone})
		return err
	})
	for _, id := range []string{other.ID, got.ID} { // without waiting for the holder's notification
		_, err := c.Once().DecideCase(t.Context(), id, cases.Closing{Operator: handler, Result: cases.Approved})
		wantError(t, err, exchange.CodeCaseState, "")
		wantNeed(t, must(c.Case(t.Context(), id))(t), "applicant", "household", cases.Invalid, "corrected")
	}
	if m := c.wantCertified(t, other, 0, demodata.HouseholdRecord); m[0].Retraction != verify.Corrected {
		t.Errorf("the certificate hides the correction: %+v", m)
	}
	must(admin.ConfirmValue().Call(t.Context(), c.Admin(t, demodata.Gongan), filed.ID))(t)
	retry := cases.Update{Retry: []cases.Ref{{Party: "applicant", Need: "household"}}}
	must(c.UpdateCase(t.Context(), got.ID, retry))(t)
	if again := must(c.UpdateCase(t.Context(), got.ID, retry))(t); !again.Ready || len(accessesIn(t, c.Cluster,
		demodata.Zhujian, got.Case)) != 2 {
		t.Errorf("after retrying twice: %+v", again.Needs)
	}
}

func (c counter) denial(t *testing.T) {
	application := demo.SignOnPaper(c.alone(t, "ZJ-CASE-20", onPaper("marriage", "contributions", "income")))
	application.Operator = "op-0502" // a reviewer, whom no rule lets ask
	got := must(c.SubmitCase(t.Context(), application))(t)
	wantNeed(t, got, "applicant", "household", cases.Denied, string(exchange.DenyOperator))
	_, err := c.CaseCertificate(t.Context(), got.ID, "")
	wantError(t, err, exchange.CodeNoCertificate, "")
	if got.Ready || got.Bring[0].Need != "household" {
		t.Errorf("ready %t, to bring %+v", got.Ready, got.Bring)
	}
	got = must(c.UpdateCase(t.Context(), got.ID,
		cases.Update{Retry: []cases.Ref{got.Bring[0].Ref}, Operator: handler}))(t)
	if !got.Ready {
		t.Errorf("after a colleague's retry: %+v", got.Needs)
	}
}

func (c counter) holderDown(t *testing.T) {
	draft := c.alone(t, "ZJ-CASE-6", onPaper("marriage", "contributions"))
	c.Stop(t, demodata.Shuiwu)
	got := must(c.SubmitCase(t.Context(), demo.SignOnPaper(draft)))(t)
	wantNeed(t, got, "applicant", "household", cases.Fetched, "")
	wantNeed(t, got, "applicant", "income", cases.Waiting, "holder-unavailable")
	c.Start(t, demodata.Shuiwu)
	wait.For(t, "the case reports that it is ready", func() error {
		if countEvents(t, c.Client, exchange.EventCaseReady, got.ID) == 0 {
			return errors.New("no event")
		}
		return nil
	})
	wantNeed(t, must(c.Case(t.Context(), got.ID))(t), "applicant", "income", cases.Fetched, "")
	if rows := accessesIn(t, c.Cluster, demodata.Zhujian, got.Case); len(rows) != 2 {
		t.Errorf("%d accesses, want 2", len(rows))
	}
}
