package command

import (
	"encoding/json"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// consoleOf logs a department's audit administrator in. It returns a function that submits a form and returns where
// the console redirects to.
func consoleOf(t *testing.T, c *nodetest.Cluster, dept exchange.Dept) func(string, url.Values) string {
	t.Helper()
	browser := *c.HTTP
	browser.Jar, _ = cookiejar.New(nil)
	post := func(address string, form url.Values) string {
		t.Helper()
		res, err := browser.PostForm(c.Site(dept).URL+address, form)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		if res.StatusCode != http.StatusSeeOther {
			t.Fatalf("POST %s: %s", address, res.Status)
		}
		return res.Header.Get("Location")
	}
	link, err := c.Site(dept).LogIn(t.Context(), c.HTTP, exchange.AuditAdmin)
	if err != nil {
		t.Fatal(err)
	}
	_, code, _ := strings.Cut(link, "code=")
	post("/console/login", url.Values{"code": {code}})
	return post
}

func TestFlagAndReviewCommands(t *testing.T) {
	t.Parallel()
	c := nodetest.NewTLS13(t)
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Renshe, demodata.Weijian)
	c.Ready(t)
	name := exchange.View{Field: "name", Mode: exchange.Value}
	covered := exchange.Covered{Provider: demodata.Gongan, Subject: demo.Husband(), Matter: "000723009000",
		Case:     "JJ-1",
		Purposes: []exchange.Purpose{"emergency-care"}, NotAfter: time.Now().Add(time.Hour), MaxReads: 1,
		Views: []exchange.ItemView{{Item: demodata.HouseholdRecord, View: name}}}
	info, err := c.Clients[demodata.Weijian].Declare(t.Context(), "urgent-0001",
		exchange.EmergencyForm{Covered: covered,
			Incident: "120-1", Reason: "unconscious", Officer: "op-0417", Second: "op-0601"})
	if err == nil {
		_, err = c.Clients[demodata.Weijian].Ask(t.Context(), "urgent-0002", exchange.Question{Holder: demodata.Gongan,
			Item: demodata.HouseholdRecord, Subject: covered.Subject, Purpose: "emergency-care", Matter: covered.Matter,
			Case: covered.Case, Operator: "op-0417", Authority: info.ID, Views: []exchange.View{name}})
	}
	if err != nil {
		t.Fatal(err)
	}
	run := func(command string) (string, error) {
		out, _, err := runHere(t, "", append(strings.Fields(command), "--config", c.Site(demodata.Gongan).Config)...)
		return out, err
	}
	prints := func(command string, texts ...string) {
		t.Helper()
		out, err := run(command)
		for _, text := range texts {
			if err != nil || !strings.Contains(out, text) {
				t.Errorf("%s: got %v, want %q in:\n%s", command, err, text, out)
			}
		}
	}
	var page admin.FlagPage
	wait.Until(t, "the emergency is flagged", func() bool {
		out, err := run("flag list --rule emergency --state open --since 2020-01-01 -o json")
		return err == nil && json.Unmarshal([]byte(out), &page) == nil && len(page.Flags) == 1
	})
	flag := page.Flags[0].ID
	prints("review list -o json", `"reviews": []`)

	post := consoleOf(t, c, demodata.Gongan)
	address := post("/console/reviews", url.Values{"flag": {flag}})
	post(address, url.Values{"action": {"justification_recorded"}, "seen": {"1"}, "text": {"病人\t昏迷\r\n已核实"}})
	id := path.Base(address)
	prints("flag list", flag, "in_review", "weijian/op-0417")
	prints("flag show "+flag, "Review: "+id)
	prints("review list --state open", id, "weijian/op-0417")
	prints("review show "+id, "病人 昏迷 已核实", "Flag: "+flag)
	for command, want := range map[string]string{
		"review show 7":             "read a review: XQ-",
		"review list --state done":  "unknown state",
		"review list --cursor x":    "cursor",
		"flag list --since someday": "not a date",
		"flag list --state bogus":   "list flags: ",
		"flag list --rule nothing":  "rule",
	} {
		if _, err := run(command); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", command, err, want)
		}
	}
	t.Run("complaints", func(t *testing.T) { checkComplaintCommands(t, c) })
}
