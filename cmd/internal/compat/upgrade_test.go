//go:build compat

package compat

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange/loopback"
	"xinqiao/exchange/nodetest/wait"
	"xinqiao/ledger"
)

// TestRollingUpgrade upgrades three voters from 0.1.0 one at a time while two of them exchange data in both directions.
// Their clients stay on the release throughout. Consents and a licence span the steps, and the release's trust file
// must still prove every receipt after a change of members.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	releases, current := trees(t)
	release := releases[0]
	c := bootstrap(t, release)
	depts := []string{"minzheng", "gongan", "zhujian"}
	c.start(release, depts...)
	c.requireUpgradeCheck(release, current, "zhujian")
	flows := []*flow{
		{requester: c.system(release, "zhujian"), holder: c.system(release, "minzheng"), holderName: "minzheng"},
		{requester: c.system(release, "minzheng"), holder: c.system(release, "zhujian"), holderName: "zhujian"},
	}
	work := newLoad(c, current)
	work.once()
	underLoad(t, flows, func() {})
	metrics, requireRoutes := c.metrics(), c.recordRoutes(release, "minzheng")
	c.shell(current).run("xinqiao member list --config minzheng/node.yaml")
	c.shell(current).run("xinqiao backup --config gongan/node.yaml --dir backups")
	_, err := c.shell(current).try("xinqiao status --config minzheng/node.yaml")
	if err == nil || !strings.Contains(err.Error(), "runs an older version") {
		t.Errorf("status of the release's node: %v", err)
	}

	c.draftNewFormats()
	for i, dept := range depts {
		underLoad(t, flows, func() {
			if dept == "gongan" {
				c.kill(dept) // the new version must also recover from the release's crash
			} else {
				c.stop(dept)
			}
			c.start(current, dept)
		})
		work.once()
		flows[1].requireCertificate(c.system(current, "minzheng")) // its holder is upgraded last
		if outdated := depts[i+1:]; len(outdated) > 0 {
			t.Log(c.shell(current).run("xinqiao feature list --config minzheng/node.yaml"))
			wait.For(t, "status shows the peers of the release", func() error {
				out := c.shell(current).run("xinqiao status --config minzheng/node.yaml")
				if strings.Count(out, " 0.1.0 ") != len(outdated) {
					return fmt.Errorf("status:\n%s", out)
				}
				return nil
			})
			err := enableFeatures(c.shell(current))
			for _, name := range outdated {
				if want := name + " runs version 0.1.0"; err == nil || !strings.Contains(err.Error(), want) {
					t.Fatalf("enabling features: got %v, want an error with %q", err, want)
				}
			}
		}
	}
	c.requireMetrics(metrics)
	requireRoutes()
	c.shell(release).run("xinqiao member list --config minzheng/node.yaml")

	for _, f := range flows {
		f.requireEvidence(c.shell(release))
		if f.last().hasDataTime() {
			t.Errorf("%s sent the data time before the feature was enabled", f.holderName)
		}
	}
	c.requireNewFormats(current, false)
	check(t, enableFeatures(c.shell(current)))
	underLoad(t, flows, func() { c.requireNewFormats(current, true) })
	for _, f := range flows {
		f.requireEvidence(c.shell(current))
		if !f.last().hasDataTime() {
			t.Errorf("%s sent no data time after the feature was enabled", f.holderName)
		}
		first := f.responses[0]
		stored := f.requester.run("xinqiao call GET /api/v1/exchanges/%s", parseAsk(t, first).ID)
		decode[response](t, stored).requireValue(t, f.holderName)
		t.Logf("%s served %d exchanges", f.holderName, len(f.responses))
	}

	members := &chaos{cluster: c, current: current}
	members.move("gongan").run()
	members.join("renshe").run()
	work.once()
	work.audit()
}

func bootstrap(t *testing.T, release tree) *cluster {
	t.Helper()
	ports, err := loopback.Claim(9)
	check(t, err)
	t.Cleanup(func() { check(t, ports.Close()) })
	c := &cluster{t: t, dir: t.TempDir(), caFile: "ca/web-ca.pem", tokenFile: "trial.token",
		env: []string{"XINQIAO_PASSPHRASE=a passphrase for this test"}}
	cmd := exec.CommandContext(t.Context(), "bash", append([]string{"testdata/bootstrap.sh", c.dir}, ports.Addrs...)...)
	cmd.Env = append(append(os.Environ(), c.env...), "PATH="+release.bin()+":"+os.Getenv("PATH"))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("bootstrap: %v\n%s", err, out)
	}
	return c
}

func enableFeatures(sh shell, flags ...string) error {
	sh.t.Helper()
	sh.write("standing.json", sh.run("xinqiao member list --config minzheng/node.yaml -o json"))
	sh.run("xinqiao feature enable --standing standing.json --keyring authority/keys.xq --out order.xq %s",
		strings.Join(flags, " "))
	_, err := sh.try("xinqiao member submit --config minzheng/node.yaml order.xq")
	return err
}

// enableNewFeatures enables the features that were added since the ledger's release, if there are any.
func enableNewFeatures(sh shell, flags ...string) {
	sh.t.Helper()
	report := sh.run("xinqiao feature list --config minzheng/node.yaml -o json")
	if len(decode[struct{ Enabled []string }](sh.t, report).Enabled) < len(ledger.Features()) {
		check(sh.t, enableFeatures(sh, flags...))
	}
}

type response struct {
	ID      string
	Outcome string
	AsOf    time.Time
	Fields  []struct{ Value string }
}

// hasDataTime reports whether the response is dated by the export, which bootstrap.sh backdates by an hour.
func (r response) hasDataTime() bool { return time.Since(r.AsOf) > time.Hour }

func (r response) requireValue(t *testing.T, want string) {
	t.Helper()
	if r.Outcome != "allowed" || len(r.Fields) != 1 || r.Fields[0].Value != want {
		t.Fatalf("got %+v, want the value %q", r, want)
	}
}

// parseAsk returns the response in the output of xinqiao ask.
func parseAsk(t *testing.T, output string) response {
	t.Helper()
	return decode[struct{ Answer response }](t, output).Answer
}

// A flow is the exchanges in one direction.
type flow struct {
	requester, holder shell
	holderName        string
	responses         []string
}

func (f *flow) last() response {
	return parseAsk(f.requester.t, f.responses[len(f.responses)-1])
}

// underLoad runs action while every flow sends requests, the last of them after action has returned.
// Every request must succeed. The client retries with the same idempotency key while a node restarts.
func underLoad(t *testing.T, flows []*flow, action func()) {
	t.Helper()
	for _, f := range flows {
		f.openCase()
	}
	var done atomic.Bool
	var wg sync.WaitGroup
	defer wg.Wait()
	defer done.Store(true)
	for _, f := range flows {
		wg.Go(func() {
			for range time.Tick(100 * time.Millisecond) {
				last := done.Load()
				out, err := f.requester.try("xinqiao ask request-%s.json", f.holderName)
				if err != nil {
					t.Error(err)
					return
				}
				if f.responses = append(f.responses, out); last {
					return
				}
			}
		})
	}
	action()
}

// openCase registers a consent for a new case and writes the request that uses it.
func (f *flow) openCase() {
	number := fmt.Sprint("CASE-", len(f.responses))
	consent := f.requester.run(`xinqiao consent register --provider %s --view %[1]s/record:origin --case %s --reads 1000
		--subject-file subject.txt --matter 000725001000 --purpose eligibility
		--officer op-1 --officer op-2 --evidence subject.txt --get id`, f.holderName, number)
	wait.For(f.holder.t, "the holder has the consent", func() error {
		_, err := f.holder.try("xinqiao call GET /api/v1/authorities/%s", consent)
		return err
	})
	f.requester.write("request-"+f.holderName+".json", fmt.Sprintf(`{"holder": %q, "item": "%[1]s/record",
		"subject": {"kind": "person", "id": "990102198808080037"}, "fields": [{"field": "origin", "mode": "value"}],
		"purpose": "eligibility", "matter": "000725001000", "case": %q, "operator": "op-1", "authority": %q}`,
		f.holderName, number, consent))
}

// requireEvidence checks every response so far, and has a verifier prove its ledger entry.
func (f *flow) requireEvidence(verifier shell) {
	verifier.t.Helper()
	for _, text := range f.responses {
		parseAsk(verifier.t, text).requireValue(verifier.t, f.holderName) // each export holds its holder's name
	}
	file := fmt.Sprintf("%s-%d.zip", f.holderName, len(f.responses))
	f.requester.write("responses.json", strings.Join(f.responses, "\n"))
	f.requester.run("xinqiao ledger export --of responses.json --out %s", file)
	verifier.run("xqverify %s --trust trust.json", file)
}

// requireCertificate checks that an upgraded requester can certify its last response, and says why not its first.
func (f *flow) requireCertificate(sh shell) {
	sh.t.Helper()
	const download = "xinqiao ledger export --certificate %s --out certificate.html"
	sh.run(download, f.last().ID)
	if out := sh.run("xqverify certificate.html --trust trust.json"); !strings.Contains(out, ": "+f.holderName+"\n") {
		sh.t.Errorf("the certificate lacks the value:\n%s", out)
	}
	_, err := sh.try(download, parseAsk(sh.t, f.responses[0]).ID)
	if err == nil || !strings.Contains(err.Error(), "XQ-REQ-NO-CERTIFICATE") {
		sh.t.Errorf("a response that the release received: %v", err)
	}
}
