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

	"xinqiao/exchange/testkit/loopback"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// TestRollingUpgrade upgrades three voters from the last release one at a time while two of them exchange data in both
// directions. Their clients stay on the release throughout. Consents and a licence span the steps, and the release's
// trust file must still prove every receipt.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	c := bootstrap(t, release)
	c.start(release, voters...)
	c.requireUpgradeCheck(release, current, "zhujian", "upgrade one node at a time")
	flows := []*flow{
		{requester: c.system(release, "zhujian"), holder: c.system(release, "minzheng"), holderName: "minzheng"},
		{requester: c.system(release, "minzheng"), holder: c.system(release, "zhujian"), holderName: "zhujian"},
	}
	work := newLoad(c, current)
	work.once()
	underLoad(t, flows, func() {})
	c.shell(current).run("xinqiao status --config minzheng/node.yaml")
	c.shell(current).run("xinqiao backup --config gongan/node.yaml --dir backups")

	for i, dept := range voters {
		underLoad(t, flows, func() {
			if dept == "gongan" {
				c.kill(dept) // the new version must also recover from the release's crash
			} else {
				c.stop(dept)
			}
			c.start(current, dept)
		})
		work.once()
		flows[0].requireCertificates(c.system(current, "zhujian")) // its holder is upgraded last
		if outdated := voters[i+1:]; len(outdated) > 0 {
			c.requireFeatureRefused(release, current, outdated)
		}
	}
	c.shell(release).run("xinqiao member list --config minzheng/node.yaml")

	underLoad(t, flows, func() {
		sh := c.shell(current)
		sh.run("xinqiao authority fetch --config zhujian/node.yaml --out inbox.json")
		sh.run("xinqiao authority sign inbox.json --accept features --keyring authority/keys.xq --out outbox.json")
		sh.run("xinqiao authority submit outbox.json --config zhujian/node.yaml")
	})
	c.requireTooOld(release, current, "gongan")
	for _, f := range flows {
		f.requireEvidence(c.shell(release))
		f.requireEvidence(c.shell(current))
		stored := f.requester.run("xinqiao call GET /api/v1/exchanges/%s", parseAsk(t, f.responses[0]).ID)
		decode[response](t, stored).requireValue(t, f.holderName)
		t.Logf("%s served %d exchanges", f.holderName, len(f.responses))
	}
	work.once()
	work.audit()
}

// requireFeatureRefused checks that status shows the members that still run the release, and that they keep the new
// feature from being enabled.
func (c *cluster) requireFeatureRefused(release, current tree, outdated []string) {
	c.t.Helper()
	sh := c.shell(current)
	wait.For(c.t, "status shows the peers of the release", func() error {
		out := sh.run("xinqiao status --config zhujian/node.yaml")
		if strings.Count(out, " "+release.version) != len(outdated) {
			return fmt.Errorf("status:\n%s", out)
		}
		return nil
	})
	wait.For(c.t, "the overview shows them as unknown", func() error {
		out, err := sh.try("xinqiao overview --config zhujian/node.yaml -o json")
		if strings.Count(out+fmt.Sprint(err), `"reason": "old-release"`) < len(outdated) {
			return fmt.Errorf("%v\n%s", err, out)
		}
		return nil
	})
	err := enableFeatures(sh)
	for _, name := range outdated {
		if want := name + " runs version " + release.version; !strings.Contains(fmt.Sprint(err), want) {
			c.t.Fatalf("enabling the feature: got %v, want an error with %q", err, want)
		}
	}
}

// requireTooOld starts the release on a ledger that has the new feature. It must say that it is too old, and damage
// nothing.
func (c *cluster) requireTooOld(release, current tree, dept string) {
	c.t.Helper()
	const tooOld = "this program is too old for feature release-0-6"
	wait.Until(c.t, dept+" has the feature", func() bool {
		report := c.shell(current).run("xinqiao feature list --config %s/node.yaml -o json", dept)
		return len(decode[struct{ Enabled []string }](c.t, report).Enabled) == len(ledger.Features())
	})
	c.stop(dept)
	c.launch(release, dept)
	c.awaitLog(dept, tooOld)
	if err := c.processes[dept].Wait(); err == nil {
		c.t.Errorf("%s exited with code 0, although it is too old", dept)
	}
	_, err := c.shell(release).try("xinqiao doctor --lang en --config %s/node.yaml", dept)
	if !strings.Contains(fmt.Sprint(err), tooOld) {
		c.t.Errorf("the release's doctor does not say %q: %v", tooOld, err)
	}
	c.start(current, dept)
}

const passphrase = "a passphrase for this test"

// voters are the departments that bootstrap creates.
var voters = []string{"zhujian", "gongan", "minzheng"}

func bootstrap(t *testing.T, release tree) *cluster {
	t.Helper()
	ports, err := loopback.Claim(9)
	check(t, err)
	t.Cleanup(func() { check(t, ports.Close()) })
	c := &cluster{t: t, dir: t.TempDir(), caFile: "ca/web-ca.pem", tokenFile: "trial.token",
		env: []string{"XINQIAO_PASSPHRASE=" + passphrase}}
	cmd := exec.CommandContext(t.Context(), "bash", append([]string{"testdata/bootstrap.sh", c.dir}, ports.Addrs...)...)
	cmd.Env = append(append(os.Environ(), c.env...), "PATH="+release.bin+":"+os.Getenv("PATH"))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("bootstrap: %v\n%s", err, out)
	}
	return c
}

func enableFeatures(sh shell, flags ...string) error {
	sh.t.Helper()
	return submitChange(sh, "feature enable "+strings.Join(flags, " "))
}

// submitChange has the sharing authority sign a change, and returns the error of submitting it.
func submitChange(sh shell, command string) error {
	sh.t.Helper()
	sh.write("standing.json", sh.run("xinqiao member list --config zhujian/node.yaml -o json"))
	sh.write("order.xq", "") // a change that was refused is discarded
	sh.run("xinqiao %s --standing standing.json --keyring authority/keys.xq --out order.xq", command)
	_, err := sh.try("xinqiao member submit --config zhujian/node.yaml order.xq")
	return err
}

type response struct {
	ID      string
	Outcome string
	Fields  []struct{ Value string }
}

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

// requireCertificates checks that an upgraded requester can certify its last response, and its first, which the release
// received.
func (f *flow) requireCertificates(sh shell) {
	sh.t.Helper()
	for _, r := range []response{parseAsk(sh.t, f.responses[0]), f.last()} {
		sh.run("xinqiao ledger export --certificate %s --out %[1]s.html", r.ID)
		if out := sh.run("xqverify %s.html --trust trust.json", r.ID); !strings.Contains(out, ": "+f.holderName+"\n") {
			sh.t.Errorf("the certificate lacks the value:\n%s", out)
		}
	}
}
