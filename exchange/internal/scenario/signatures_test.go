package scenario_test

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
)

// signingCounter is the housing department's system, with its officers' keys.
type signingCounter struct {
	counter
	keys map[exchange.Operator]httpsig.Key
}

func bothOfficers() cases.Staff { return cases.Staff{Operator: handler, Supervisor: supervisor} }

func TestSignedCases(t *testing.T) {
	t.Parallel()
	cluster := nodetest.NewWorkday(t)
	c := signingCounter{counter{cluster, cluster.Clients[demodata.Zhujian].In("en")},
		map[exchange.Operator]httpsig.Key{}}
	snapshot := must(governance.GenesisSnapshot(c.Config(t, demodata.Zhujian).Genesis))(t)
	operators := c.Config(t, demodata.Zhujian).Operators
	for i, o := range operators {
		if o.ID == handler || o.ID == supervisor {
			key := must(gm.GenerateKey(rand.Reader))(t)
			c.keys[o.ID], operators[i].Key = httpsig.NewKey(gm.Emmansun(), key), filepath.Join(t.TempDir(), "key.pem")
			must(0, os.WriteFile(operators[i].Key, gm.MarshalPublicPEM(key.Public()), 0o600))(t)
		}
	}
	must(0, c.Site(demodata.Zhujian).SignRoster(operators, snapshot, nodetest.Now()))(t)
	for dept, name := range map[exchange.Dept]string{demodata.Gongan: "population-household-record.yaml",
		demodata.Shuiwu: "annual-income.yaml", demodata.Renshe: "insurance-for-retirement.yaml"} {
		file := filepath.Join(c.Config(t, dept).Rules, name)
		rule := bytes.Replace(must(os.ReadFile(file))(t), []byte("dept: zhujian,"),
			[]byte("dept: zhujian, signed: true,"), 1)
		must(0, os.WriteFile(file, rule, 0o600))(t)
		must(0, c.Site(dept).SignRules(snapshot, nodetest.Now()))(t)
	}
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	c.Ready(t)
	c.PublishMatters(t, demodata.Zhujian, demodata.Renshe)
	t.Run("two calls", c.signedApplication)
	t.Run("retry", c.signedRetry)
	t.Run("step", c.signedStep)
	t.Run("extension", c.signedExtension)
}

func (c signingCounter) signedExtension(t *testing.T) {
	draft := c.alone(t, "ZJ-SIGNED-3", onPaper("marriage", "contributions"))
	for range 2 {
		a := demo.SignOnPaper(draft)
		a.Signatures = c.sign(t, draft, cases.ForApplication, "", a.Staff, nodetest.Now())
		got := must(c.SubmitCase(t.Context(), a))(t)
		if !got.Ready {
			t.Fatalf("with signatures: %+v", got.Needs)
		}
		draft = c.planExtension(t, got.ID)
	}
}

func (c signingCounter) sign(t *testing.T, of cases.Case, call cases.Call, step string, staff cases.Staff,
	at time.Time) (list []cases.Signature) {
	t.Helper()
	batch, ok := of.Batch(call, step)
	if !ok {
		t.Fatalf("no batch for the %s in %+v", call, of.ToSign)
	}
	for _, by := range []exchange.Operator{staff.Operator, staff.Supervisor} {
		if by != "" {
			list = append(list, must(client.SignBatch(batch, staff, by, c.keys[by], at))(t))
		}
	}
	return list
}

func (c signingCounter) signedApplication(t *testing.T) {
	const number = "ZJ-SIGNED-1"
	draft := must(c.PlanCase(t.Context(), demo.HousingPlan(number)))(t)
	sign := func(of cases.Case, at time.Time) []cases.Signature {
		return c.sign(t, of, cases.ForApplication, "", bothOfficers(), at)
	}
	application := demo.SignOnPaper(draft)
	application.Staff, application.Signatures = bothOfficers(), sign(draft, nodetest.Now())
	other := must(c.PlanCase(t.Context(), demo.HousingPlan(number)))(t)
	for _, bad := range []struct {
		pointer string
		edit    func(*cases.Application)
	}{
		{"/signatures/0", func(a *cases.Application) { a.Signatures = sign(other, nodetest.Now()) }},
		{"/signatures/0", func(a *cases.Application) { a.Signatures = sign(draft, nodetest.Now().Add(-time.Hour)) }},
		{"/signatures/0", func(a *cases.Application) { a.Supervisor, a.Signatures = "", a.Signatures[:1] }},
		{"/signatures/0", func(a *cases.Application) { a.Operator, a.Signatures[0].By = "op-0502", "op-0502" }},
		{"/signatures/1", func(a *cases.Application) { a.Signatures[1].Value = a.Signatures[0].Value }},
		{"/signatures/1/by", func(a *cases.Application) { a.Signatures[1] = a.Signatures[0] }},
		{"/signatures/1/value", func(a *cases.Application) { a.Signatures[1].Value = []byte("signed") }},
	} {
		a := application
		a.Signatures = slices.Clone(a.Signatures)
		bad.edit(&a)
		_, err := c.SubmitCase(t.Context(), a)
		wantError(t, err, exchange.CodeField, bad.pointer)
	}
	hiding := draft.ToSign[0]
	hiding.Requests = hiding.Requests[1:]
	if _, err := client.SignBatch(hiding, bothOfficers(), handler, c.keys[handler], nodetest.Now()); err == nil {
		t.Error("signed a root that covers a request which is not listed")
	}

	if got := must(c.SubmitCase(t.Context(), application))(t); !got.Ready || len(got.ToSign) > 0 {
		t.Fatalf("after two calls: %+v, to sign %+v", got.Needs, got.ToSign)
	}
	application.Signatures = sign(draft, nodetest.Now().Add(time.Second))
	must(c.SubmitCase(t.Context(), application))(t)
	rows := accessesIn(t, c.Cluster, demodata.Zhujian, number)
	if len(rows) != 8 {
		t.Fatalf("%d accesses, want 8", len(rows))
	}
	var indexes []uint64
	for _, row := range rows {
		indexes = append(indexes, row.Index)
	}
	c.checkWhoSigned(t, indexes)
}

// checkWhoSigned has both verifiers check accesses that both officers have signed.
func (c signingCounter) checkWhoSigned(t *testing.T, indexes []uint64) {
	evidence, trust := must(c.Evidence(t.Context(), indexes...))(t), filepath.Join(c.Dir, "trust.json")
	report := must(rejudge.Check(bytes.NewReader(evidence), int64(len(evidence)), must(os.ReadFile(trust))(t), nil))(t)
	if text := rejudge.Text(report, "en"); !report.Proven || strings.Count(text,
		"decision: re-evaluated, same result") != len(indexes) ||
		strings.Count(text, "with their signature") != 2*len(indexes) {
		t.Errorf("the Go verifier:\n%s", text)
	}
	e2etest.VerifyInPython(t, evidence, trust)
}

func (c signingCounter) signedRetry(t *testing.T) {
	application := demo.SignOnPaper(c.alone(t, "ZJ-SIGNED-2", onPaper("contributions")))
	got := must(c.SubmitCase(t.Context(), application))(t)
	wantNeed(t, got, "applicant", "marriage", cases.Waiting, "name-check")
	wantNeed(t, got, "applicant", "household", cases.Denied, string(exchange.DenyUnsigned))
	household, income := needOf(t, got, "applicant", "household"), needOf(t, got, "applicant", "income")
	if !strings.Contains(household.Remedy, "xinqiao case sign") {
		t.Errorf("the remedy is %q", household.Remedy)
	}
	retry := cases.Update{Retry: []cases.Ref{household.Ref, income.Ref},
		Signatures: c.sign(t, got, cases.ForRetry, "", bothOfficers(), nodetest.Now())}
	for pointer, u := range map[string]cases.Update{
		"/operator":     retry,
		"/retry":        {Operator: handler, Signatures: retry.Signatures},
		"/signatures/0": {Retry: retry.Retry, Operator: handler, Signatures: retry.Signatures},
	} {
		_, err := c.UpdateCase(t.Context(), got.ID, u)
		wantError(t, err, exchange.CodeField, pointer)
	}
	retry.Operator, retry.Supervisor = handler, supervisor // the application named no supervisor
	must(c.UpdateCase(t.Context(), got.ID, retry))(t)
	got = must(c.UpdateCase(t.Context(), got.ID, retry))(t)
	if rows := accessesIn(t, c.Cluster, demodata.Zhujian, got.Case); !got.Ready || len(rows) != 4 {
		t.Errorf("after retrying twice there are %d accesses: %+v", len(rows), got.Needs)
	}
}

func (c signingCounter) signedStep(t *testing.T) {
	lead := counter{c.Cluster, c.Clients[demodata.Renshe]}
	draft := must(lead.PlanCase(t.Context(), cases.Plan{Matter: demo.RetirementMatter, Case: "RS-SIGNED-1",
		Parties: []cases.Person{{Role: "applicant", Name: demo.WifeName,
			Subject: demo.Wife()}}, Without: []string{"award"},
		Materials: []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "contributions"}}}}))(t)
	if requests := draft.ToSign[0].Requests; len(requests) != 1 || requests[0].Need != "household" {
		t.Errorf("the lead's officer is to sign %+v", requests)
	}
	must(lead.SubmitCase(t.Context(), demo.SignOnPaper(draft)))(t)
	staff := cases.Staff{Operator: handler}
	for _, r := range []cases.Report{{Step: "eligibility", State: cases.Decided, Result: cases.Approved, Staff: staff},
		{Step: "pension", State: cases.Accepted, Staff: staff},
		{Step: "pension", State: cases.Decided, Result: cases.Approved, Staff: staff}} {
		must(lead.ReportStep(t.Context(), draft.ID, r))(t)
	}
	id := birth{counter: lead, number: draft.Case}.at(t, demodata.Zhujian)
	referral := c.await(t, id, "the step is referred", func(got cases.Case) bool { return len(got.ToSign) > 0 })
	report := cases.Report{Step: "fund", State: cases.Accepted, Staff: bothOfficers(),
		Signatures: c.sign(t, referral, cases.ForAcceptance, "fund", staff, nodetest.Now())}
	_, err := c.ReportStep(t.Context(), id, report)
	wantError(t, err, exchange.CodeField, "/signatures/0")
	report.Staff = staff
	if n := needOf(t, must(c.ReportStep(t.Context(), id, report))(t), "applicant", "insurance"); !n.Status.Satisfied() {
		t.Errorf("after the signed acceptance: %+v", n)
	}
	report.State, report.Result = cases.Decided, cases.Approved
	_, err = c.ReportStep(t.Context(), id, report)
	wantError(t, err, exchange.CodeField, "/signatures")
}
