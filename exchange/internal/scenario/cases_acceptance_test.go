package scenario_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// checkSchema fails unless body is what the API contract says.
func checkSchema(t *testing.T, schema string, body []byte) {
	t.Helper()
	contract := must(openapi3.NewLoader().LoadFromFile("../../api/openapi.yaml"))(t)
	var value any
	must(0, json.Unmarshal(body, &value))(t)
	if err := contract.Components.Schemas[schema].Value.VisitJSON(value); err != nil {
		t.Errorf("not a %s: %v", schema, err)
	}
}

// withCurl makes the two calls of the manual.
func (c counter) withCurl(t *testing.T) {
	site := c.Site(demodata.Zhujian)
	post := func(path, schema, body string) (got api.Case) {
		checkSchema(t, schema, []byte(body))
		curl := exec.CommandContext(t.Context(), "curl", "-sS", "--noproxy", "*", "--fail-with-body",
			"--cacert", filepath.Join(c.Dir, "web-ca.pem"), "-H", "Authorization: Bearer "+site.Token,
			"-H", "Content-Type: application/json", "-d", "@-", site.URL+path)
		curl.Stdin, curl.Stderr = strings.NewReader(body), os.Stderr
		out, err := curl.Output()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		checkSchema(t, "CaseReport", out)
		must(0, json.Unmarshal(out, &got))(t)
		return got
	}
	draft := post("/api/v1/cases/plan", "CasePlan", string(must(json.Marshal(demo.HousingPlan("ZJ-CASE-7")))(t)))
	var sheets []string
	for _, p := range draft.Parties {
		sheets = append(sheets, fmt.Sprintf(`{"party": %q, "root": %q, "agreed": %s, "channel": "window",
			"evidence": [%q], "officers": ["op-0417", "op-0502"]}`,
			p.Party, p.Sheet.Root, must(json.Marshal(p.Sheet.Numbers()))(t), strings.Repeat("a5", 32)))
	}
	got := post("/api/v1/cases", "CaseApplication",
		fmt.Sprintf(`{"plan": %q, "operator": "op-0417", "sheets": [%s]}`, draft.ID, strings.Join(sheets, ",")))
	if !got.Ready || len(got.Needs) < 8 {
		t.Errorf("after two calls: %+v", got.Needs)
	}
}

// sixMaterials is the housing matter for one person, with a photograph that nobody holds in place of the homes.
func sixMaterials(t *testing.T, uploadType string) string {
	text := string(must(os.ReadFile("../demo/matters/zhujian/public-rental-housing.yaml"))(t))
	own := "type: property-certificate\n    origin: own"
	if !strings.Contains(text, own) {
		t.Fatal("the demo's housing matter has changed")
	}
	return strings.Replace(text, own, "type: "+uploadType+"\n    origin: upload", 1)
}

// reuseAndRevocation is AT-2 and then AT-5: four materials are fetched, one is reused and one is handed in. The reused
// one is then revoked while the housing department's node is down.
func (c counter) reuseAndRevocation(t *testing.T) {
	c.WriteMatter(t, demodata.Zhujian, "public-rental-housing.yaml", sixMaterials(t, "marriage-certificate"))
	c.SignMatters(t, demodata.Zhujian)
	_, err := admin.PublishMatters().Call(t.Context(), c.Admin(t, demodata.Zhujian), admin.None{})
	if err == nil || !strings.Contains(err.Error(), "civil/marriage") {
		t.Errorf("publishing a form that asks for a shared material: %v", err)
	}
	c.WriteMatter(t, demodata.Zhujian, "public-rental-housing.yaml", sixMaterials(t, "only-child-certificate"))
	c.PublishMatters(t, demodata.Zhujian)

	labour := c.Clients[demodata.Renshe]
	deposit := must(labour.Deposit(t.Context(), "deposit-1", depositsLease(t, labour, demo.Husband(), depositsScan)))(t)
	lease := cases.Ref{Party: "applicant", Need: "lease"}
	draft := must(c.PlanCase(t.Context(), cases.Plan{Matter: demo.StoryMatter, Case: "ZJ-CASE-8",
		Parties:  []cases.Person{{Role: "applicant", Name: demo.HusbandName, Subject: demo.Husband()}},
		Deposits: []cases.Deposited{{Ref: lease, Holder: demodata.Renshe}}}))(t)
	if len(draft.Bring) != 1 {
		t.Fatalf("to bring: %+v", draft.Bring)
	}
	application := demo.SignOnPaper(draft)
	application.Materials = []cases.Material{{Ref: draft.Bring[0].Ref}}
	got := must(c.SubmitCase(t.Context(), application))(t)
	count := map[cases.Status]int{}
	for _, n := range got.Needs {
		count[n.Status]++
	}
	if address := fieldOf(t, got, "applicant", "address"); !got.Ready || got.Spared != 5 || len(got.Needs) != 6 ||
		count[cases.Fetched] != 4 || count[cases.Reused] != 1 || address.Value != depositsAddress ||
		address.Origin != "deposit" {
		t.Fatalf("%d spared of %v, with the address %+v", got.Spared, count, address)
	}

	c.Stop(t, demodata.Zhujian)
	wait.For(t, "the deposit is withdrawn", func() error { // the stopped node may have been the leader
		_, err := labour.WithdrawDeposit(t.Context(), deposit.ID)
		return err
	})
	for range 2 {
		c.Start(t, demodata.Zhujian)
		c.Ready(t)
		wait.Until(t, "the case is stopped",
			func() bool { return countEvents(t, c.Client, exchange.EventCaseStopped, got.ID) > 0 })
		stopped := must(c.UpdateCase(t.Context(), got.ID, cases.Update{}))(t)
		wantNeed(t, stopped, "applicant", "lease", cases.Invalid, "revoked")
		if n := countEvents(t, c.Client, exchange.EventCaseStopped, got.ID); n != 1 || stopped.Ready ||
			fieldOf(t, stopped, "applicant", "address").Value != "" {
			t.Errorf("%d events; the case is ready, or still shows the address: %+v", n, stopped.Form)
		}
		c.Stop(t, demodata.Zhujian)
	}
	c.Start(t, demodata.Zhujian)
	c.Ready(t)
	again := must(c.UpdateCase(t.Context(), got.ID, cases.Update{Retry: []cases.Ref{lease}}))(t)
	wantNeed(t, again, "applicant", "lease", cases.MustBring, "no-suitable-deposit")
}
