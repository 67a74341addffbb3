//go:build compat

package compat

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/testkit/wait"
)

const allTogether = "stop all nodes and upgrade them together"

// TestUpgradeModeWithLostVoter runs the operator's commands on a ledger of 0.1.0 in upgrade mode. One of the three
// voters is then lost for good, and the other two must get back to business without a restart.
//
// TestUpgradeAfterTenYears in cmd/xinqiao covers expired certificates, with a moved clock. Here that would take ten
// minutes, because 0.1.0 records no certificate that expires sooner.
func TestUpgradeModeWithLostVoter(t *testing.T) {
	t.Parallel()
	releases, current := trees(t)
	release := releases[0]
	c := bootstrap(t, release)
	c.start(release, voters...)
	c.requireUpgradeCheck(release, current, "zhujian", allTogether, "zhujian/record: after the upgrade", "masked")
	work := newLoad(c, current)
	work.once()
	c.stop(voters...)

	c.startInUpgradeMode(current, voters...)
	for _, w := range work.workers {
		for _, a := range w.accesses {
			c.requireUnavailable(w.requester, "/api/v1/exchanges/"+a.ID)
		}
	}
	c.operateInUpgradeMode(current)

	c.kill("gongan")
	delete(c.processes, "gongan")
	c.awaitUpgradeMode("minzheng", "zhujian")
	sh := c.shell(current)
	if err := enableFeatures(sh); !strings.Contains(fmt.Sprint(err), "gongan is unreachable") {
		t.Fatalf("enabling the features without gongan: %v", err)
	}
	check(t, submitChange(sh, "member withdraw gongan --certificates"))
	check(t, enableFeatures(sh))
	c.awaitReady("minzheng", "zhujian")
	work.once()
	work.once() // the third round withdraws the consents of the release
	work.audit()
}

// operateInUpgradeMode runs commands that the manual lists for upgrade mode, and one that it does not.
func (c *cluster) operateInUpgradeMode(current tree) {
	sh := c.shell(current)
	const config = " --lang en --config minzheng/node.yaml"
	for _, command := range []string{"member list", "feature list", "system list", "system reload", "source reload",
		"policy publish", "roster publish", "renew", "ledger archive --out archive", "backup --out minzheng.xqb"} {
		sh.run("xinqiao %s"+config, command)
	}
	sh.run("xinqiao ledger archive --verify archive --trust trust.json")
	for command, want := range map[string]string{
		"status":            "upgrade mode",
		"doctor":            "xinqiao feature enable",
		"catalogue publish": string(exchange.CodeUpgrade),
	} {
		out, err := sh.try("xinqiao %s"+config, command)
		if !strings.Contains(fmt.Sprint(out, err), want) {
			c.t.Errorf("%s in upgrade mode lacks %q: %s%v", command, want, out, err)
		}
	}

	c.restoreFiles(current, "minzheng")
	c.startInUpgradeMode(current, "minzheng")
	c.awaitVote("minzheng")
	c.stop("zhujian")
	sh.run("xinqiao rejoin --config zhujian/node.yaml")
	c.startInUpgradeMode(current, "zhujian")
	c.awaitVote("zhujian")
}

// TestUpgradeModeWithStandbys upgrades two pairs of 0.4.0. One standby runs while the features are enabled. The other
// is stopped then, so it starts below that entry. Both must pair again, and serve the release's consents.
func TestUpgradeModeWithStandbys(t *testing.T) {
	t.Parallel()
	last, current := lastRelease(t)
	release := releaseTree("0.4.0")
	c := bootstrap(t, release)
	c.start(release, voters...)
	pairs := []string{"minzheng", "zhujian"}
	for _, dept := range pairs {
		c.addStandby(release, dept)
	}
	for _, dept := range pairs {
		c.awaitPaired(dept)
	}
	work := newLoad(c, current)
	work.once()

	// The last release could enable the features itself, so doctor offers that path too.
	c.stop("gongan")
	c.start(last, "gongan")
	sh := c.shell(current)
	out := sh.run("xinqiao doctor --lang en --config gongan/node.yaml")
	if !strings.Contains(out, allTogether) || !strings.Contains(out, "first enable the features with the running") {
		t.Errorf("doctor beside %s does not name both paths:\n%s", last.version, out)
	}

	late := secondHost("zhujian")
	standbys := []string{secondHost("minzheng"), late}
	c.stop(slices.Concat(standbys, voters)...)
	for _, host := range standbys {
		c.launch(current, host)
	}
	c.startInUpgradeMode(current, voters...)
	for _, host := range standbys {
		wait.Until(t, host+" runs, and is not paired in upgrade mode", func() bool {
			_, err := sh.try("xinqiao standby status --lang en --config %s/node.yaml", host)
			return strings.Contains(fmt.Sprint(err), "NOT PAIRED")
		})
	}
	c.stop(late)
	check(t, enableFeatures(sh))
	c.awaitReady(voters...)
	c.launch(current, late)
	for _, dept := range pairs {
		c.awaitPaired(dept)
		sh.run("xinqiao standby switch --config %s/node.yaml", dept)
		c.awaitPaired(secondHost(dept))
		c.awaitReady(secondHost(dept))
	}
	for _, w := range work.workers[:2] { // the third changes its licence through the first host's socket
		w.round()
	}
}

// TestTrial has trial start resume a trial of 0.4.0, which enables the features by itself.
func TestTrial(t *testing.T) {
	t.Parallel()
	_, current := trees(t)
	release := releaseTree("0.4.0")
	sh := shell{t: t, version: release, dir: t.TempDir()}
	const ask = "xinqiao trial ask civil/marriage 990102198808080037"
	sh.write("marriages.csv", "身份证号,姓名,婚姻状况\n990102198808080037,测一,已婚\n")
	sh.run("xinqiao trial start --synthetic")
	defer func() { sh.run("xinqiao trial stop") }()
	sh.run("xinqiao item add civil/marriage --config xinqiao-trial/holder/node.yaml --file marriages.csv")
	sh.run("xinqiao trial share civil/marriage")
	sh.run(ask)
	sh.run("xinqiao trial stop")

	sh.version = current
	sh.run("xinqiao trial start")
	if out := sh.run(ask); !strings.Contains(out, married) {
		t.Errorf("the upgraded trial's response lacks the value:\n%s", out)
	}
	sh.run("xqverify xinqiao-trial/evidence.zip --trust xinqiao-trial/trust.json")
}

func (c *cluster) startInUpgradeMode(current tree, depts ...string) {
	c.t.Helper()
	for _, dept := range depts {
		c.launch(current, dept)
	}
	c.awaitUpgradeMode(depts...)
}

// awaitUpgradeMode waits until only upgrade mode keeps the nodes from being ready.
func (c *cluster) awaitUpgradeMode(depts ...string) {
	c.t.Helper()
	type readiness struct {
		Name string
		OK   bool
	}
	for _, dept := range depts {
		wait.For(c.t, dept+" fails only the check upgrade", func() error {
			_, body, err := c.request(dept, "/readyz", "")
			if err != nil {
				return err
			}
			failing := slices.DeleteFunc(decode[[]readiness](c.t, body), func(r readiness) bool { return r.OK })
			if len(failing) != 1 || failing[0].Name != "upgrade" {
				return fmt.Errorf("checks: %s", body)
			}
			return nil
		})
	}
}

// requireUnavailable checks that a calling system gets upgrade mode's error with the remedy.
func (c *cluster) requireUnavailable(dept, path string) {
	c.t.Helper()
	status, body, err := c.request(dept, path, c.token(dept))
	check(c.t, err)
	p := decode[api.Problem](c.t, body)
	if status != http.StatusServiceUnavailable || p.Code != exchange.CodeUpgrade || !p.Retryable ||
		!strings.Contains(p.Hint, "xinqiao feature enable") {
		c.t.Errorf("GET %s in upgrade mode: status %d: %s", path, status, body)
	}
}
