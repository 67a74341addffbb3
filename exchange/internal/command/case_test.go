//go:build e2e

package command

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

func clusterWithMatters(t *testing.T, n *demo.Network, leads ...exchange.Dept) nodetest.Processes {
	t.Helper()
	for _, dept := range leads {
		snapshot := governance.Snapshot{Origin: n.Origin, Rules: &governance.RuleSnapshot{}}
		if err := n.Site(dept).SignMatters(snapshot, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	return nodetest.StartProcesses(t, n, bin(t, "xinqiao"))
}

// TestCaseSurvivesCrashes kills the lead at each point of a submission. Nobody submits again: the node has to finish
// the case by itself, with one consent and one access for each material, and one event.
func TestCaseSurvivesCrashes(t *testing.T) {
	t.Parallel()
	// it does not vote, so its death costs no election
	c := clusterWithMatters(t, nodetest.BootstrapTLS13(t), demodata.Renshe)
	lead := c.Client(demodata.Renshe)
	for i, point := range []string{"case-after-store", "register-before-append", "requester-before-send",
		"requester-after-reply", "requester-after-store", "case-after-requests", "joint-after-send"} {
		t.Run(point, func(t *testing.T) {
			number := exchange.Case("RS-" + point)
			draft, err := lead.PlanCase(t.Context(), cases.Plan{Matter: demo.RetirementMatter, Case: number,
				Parties:   []cases.Person{{Role: "applicant", Name: demo.HusbandName, Subject: demo.Husband()}},
				Materials: []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "contributions"}}},
				Without:   []string{"award"}})
			if err != nil {
				t.Fatal(err)
			}
			stop(t, c, demodata.Renshe)
			if err := c.Start(demodata.Renshe, "XINQIAO_CRASH_POINT="+point); err != nil {
				t.Fatal(err)
			}
			c.Ready(t)
			if _, err := lead.Once().SubmitCase(t.Context(), demo.SignOnPaper(draft)); err == nil {
				t.Fatal("the node has not crashed")
			}
			ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
			defer cancel()
			if err := c.Wait(ctx, demodata.Renshe); err != nil {
				t.Fatal(err)
			}
			if err := c.Start(demodata.Renshe); err != nil {
				t.Fatal(err)
			}
			c.Ready(t)
			checkResumed(t, c, draft, i+1)
		})
	}
}

// checkResumed checks that a case has become ready, and that there are as many of everything as there are cases.
func checkResumed(t *testing.T, c nodetest.Processes, draft cases.Case, total int) {
	lead := c.Client(demodata.Renshe)
	wait.For(t, "the case is ready and referred", func() error {
		got, err := lead.Case(t.Context(), draft.ID)
		if err == nil && (!got.Ready || slices.ContainsFunc(got.Steps,
			func(s cases.Step) bool { return s.Undelivered })) {
			err = fmt.Errorf("needs %+v, steps %+v", got.Needs, got.Steps)
		}
		return err
	})
	c.Sync(t, demodata.Gongan)
	for kind, want := range map[string]int{"access": total, "authority": 2 * total, "case": 2 * total,
		"statement": 2 * total} { // the referral, and the mark of its consent's scan
		rows, _, err := c.Client(demodata.Gongan).Search(t.Context(), exchange.LedgerQuery{Kind: kind})
		if err != nil || len(rows) != want {
			t.Errorf("%d entries of the kind %s, want %d: %v", len(rows), kind, want, err)
		}
	}
	referrals, _, err := c.Client(demodata.Zhujian).OpenCases(t.Context(), exchange.Page{})
	if err != nil || len(referrals) != total {
		t.Errorf("%d referrals, want %d: %v", len(referrals), total, err)
	}
	page, err := lead.Events(t.Context(), exchange.Page{Limit: 200})
	ready := slices.DeleteFunc(page.Events, func(e exchange.Event) bool { return e.Type != exchange.EventCaseReady })
	if err != nil || len(ready) != total {
		t.Errorf("%d events case.ready, want %d: %v", len(ready), total, err)
	}
}

// giveOperatorKeys signs a new network's roster again with keys for some operators, and returns their private files.
func giveOperatorKeys(t *testing.T, site demo.Site, ids ...exchange.Operator) map[exchange.Operator]string {
	t.Helper()
	cfg, err := host.Load(site.Config)
	if err != nil {
		t.Fatal(err)
	}
	files := map[exchange.Operator]string{}
	for i, o := range cfg.Operators {
		if !slices.Contains(ids, o.ID) {
			continue
		}
		key, err := gm.GenerateKey(rand.Reader)
		files[o.ID] = filepath.Join(t.TempDir(), "key")
		cfg.Operators[i].Key = files[o.ID] + ".pem"
		if err := errors.Join(err, os.WriteFile(files[o.ID], gm.MarshalPrivatePEM(key), 0o600),
			os.WriteFile(cfg.Operators[i].Key, gm.MarshalPublicPEM(key.Public()), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	snapshot, err := governance.GenesisSnapshot(cfg.Genesis)
	if err := errors.Join(err, site.SignRoster(cfg.Operators, snapshot, time.Now())); err != nil {
		t.Fatal(err)
	}
	return files
}

func TestCaseCommands(t *testing.T) {
	t.Parallel()
	n := nodetest.BootstrapTLS13(t)
	key := giveOperatorKeys(t, n.Site(demodata.Renshe), "op-0417")["op-0417"]
	officers := giveOperatorKeys(t, n.Site(demodata.Weijian), "op-0417", "op-0502")
	c := clusterWithMatters(t, n, demodata.Renshe)
	dir, site := t.TempDir(), c.Site(demodata.Renshe)
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	xinqiao := func(want string, args ...string) string {
		t.Helper()
		out, _, err := runHere(t,
			"", append([]string{"case", "--lang", "en", "--node", site.URL, "--ca", filepath.Join(c.Dir, "web-ca.pem"),
				"--token-file", filepath.Join(filepath.Dir(site.Config), "token")}, args...)...)
		if err != nil || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Fatalf("case %s: %v; want %q in\n%s", args[0], err, want, out)
		}
		return out
	}
	parties := write("parties.json", "\ufeff"+fmt.Sprintf(`{"parties": [{"role": "applicant", "name": "申请人",
		"subject": {"kind": "person", "id": %q}}]}`, demo.Widow().ID))
	var draft cases.Case
	out := xinqiao("draft", "plan", "--form", parties, "--matter", string(demo.RetirementMatter), "--case", "RS-1",
		"--without", "award", "-o", "json")
	if err := json.Unmarshal([]byte(out), &draft); err != nil {
		t.Fatal(err)
	}
	root := draft.Parties[0].Sheet.Root
	xinqiao(root, "sheet", draft.ID, "applicant")
	signature := write("signature.json", xinqiao("op-0417", "sign", draft.ID, "--operator", "op-0417", "--private-key", key))
	xinqiao("applicant differs", "submit", "--plan", draft.ID, "--operator", "op-0417",
		"--signature", signature,
		"--sheet", "applicant="+root+":1,2，3", "--evidence", parties, "--officer", "op-0417", "--officer", "op-0502")
	c.Sync(t, demodata.Gongan)
	rows, _, err := c.Client(demodata.Gongan).Search(t.Context(), exchange.LedgerQuery{Kind: "access"})
	if err != nil || len(rows) != 1 || !slices.Equal(rows[0].Signed, []exchange.Operator{"op-0417"}) {
		t.Errorf("%v; the holder has not recorded the signature: %+v", err, rows)
	}
	xinqiao("applicant confirmed", "update", draft.ID, "--confirm-name", "applicant=changed-name:op-0417,op-0502",
		"--number-file", "applicant="+write("number", demo.Widow().ID+"\r\n"))
	xinqiao("applicant/household gongan fetched", "update", draft.ID, "--retry", "applicant/household")
	xinqiao("open true", "update", draft.ID, "--material", "applicant/contributions", "--value",
		"applicant/account=6222 0000")
	xinqiao("applicant/account declared 6222 0000", "show", draft.ID)
	xinqiao("pension renshe referred", "report", draft.ID, "--step", "eligibility", "--state", "decided", "--result",
		"approved",
		"--operator", "op-0417")
	xinqiao("award weijian skipped", "track", "--case", "RS-1", "--subject-file", write("who", demo.Widow().ID))
	xinqiao("applicant/name - -", "withdraw", draft.ID, "--party", "applicant", "--line", "1", "--officer", "op-0417")
	xinqiao(draft.ID, "list")
	xinqiao("fund zhujian cancelled", "close", draft.ID, "--operator", "op-0417")
	t.Run("court orders and blocks", func(t *testing.T) { twoOfficersCommands(t, c, officers) })
}
