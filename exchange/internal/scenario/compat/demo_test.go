//go:build compat

package compat

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/testkit/wait"
)

var demoDepts = []string{"gongan", "minzheng", "zhujian", "renshe", "weijian", "shuiwu"}

// A demoCluster runs on what a release's demo tour leaves behind, which is a wide range of records.
type demoCluster struct {
	*cluster
	release, current tree
	installed        tree // its programs are the release's until the upgrade, and then the current ones
}

// install replaces the installed programs.
func (c demoCluster) install(v tree) {
	check(c.t, os.RemoveAll(c.installed.bin))
	check(c.t, os.Symlink(v.bin, c.installed.bin))
}

// runDemo runs the tour and starts its nodes again with the release.
func runDemo(t *testing.T, release, current tree) demoCluster {
	c := &cluster{t: t, dir: filepath.Join(t.TempDir(), "demo"), caFile: "web-ca.pem", tokenFile: "token"}
	shell{t: t, version: release}.run("xinqiao demo --tour --once --dir %s", c.dir)

	// The demo's claim on its ports has ended with it. Renew the claim as package loopback does, by listening on the
	// first port of the block, or another test could take the ports of a stopped node.
	const blockSize = 32
	port := netip.MustParseAddrPort(c.config("gongan").Listen.Raft).Port()
	claim, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port-port%blockSize))
	check(t, err)
	t.Cleanup(func() { check(t, claim.Close()) })
	c.start(release, demoDepts...)
	d := demoCluster{c, release, current, tree{bin: filepath.Join(t.TempDir(), "bin")}}
	d.install(release)
	return d
}

// recordAccesses has the release list the accesses so far. The returned function compares the list again.
func (c demoCluster) recordAccesses() (requireSame func()) {
	until, released := time.Now(), map[string]string{}
	for _, dept := range []string{"minzheng", "zhujian"} {
		released[dept] = c.accesses(c.release, dept, until)
	}
	return func() {
		for dept, want := range released {
			requireSameJSON(c.t, "access at "+dept, want, c.accesses(c.current, dept, until))
		}
	}
}

// accesses returns dept's view of the accesses before a time, with the details that it decrypts from its own records.
func (c *cluster) accesses(v tree, dept string, until time.Time) (list string) {
	c.t.Helper()
	wait.For(c.t, dept+" has indexed its ledger", func() (err error) {
		list, err = c.system(v, dept).try("xinqiao ledger search --kind access --limit 200 --to %s -o json",
			until.Format(time.RFC3339Nano))
		if strings.Contains(list, `"cosigned": false`) {
			return errors.New("the index does not have the latest checkpoint")
		}
		return err
	})
	return list
}

// stopAndCompareFiles exports evidence with the release, has it leave work unfinished, and stops its nodes. Both
// versions must then give the same results for the evidence, ledgers and keyrings, and for further offline commands.
func (c demoCluster) stopAndCompareFiles(work *exchanges, offline ...string) {
	t, before, after := c.t, c.shell(c.release), c.shell(c.current)
	before.run("xinqiao ledger export --config minzheng/node.yaml --details --out range.zip")
	before.run("xinqiao ledger archive --config minzheng/node.yaml --out archive")
	c.stop("minzheng")
	work.leaveUnfinished()
	c.stop(without(demoDepts, []string{"minzheng"})...)

	offline = append(offline,
		"xqverify evidence.zip --trust trust.json",
		"xqverify range.zip --trust trust.json",
		"xinqiao ledger archive --verify archive --trust trust.json")
	for _, dept := range demoDepts {
		const scrub = "xinqiao ledger scrub --config %s/node.yaml"
		count := regexp.MustCompile(`\d+`).FindString
		if got, want := after.run(scrub, dept), before.run(scrub, dept); count(got) != count(want) {
			t.Errorf("scrub of %s: got %q, want the count in %q", dept, got, want)
		}
	}
	for _, owner := range slices.Concat(demoDepts, []string{"authority", "ca"}) {
		offline = append(offline,
			fmt.Sprintf("xinqiao keyring show --keyring %s/keys.xq --passphrase-file %[1]s/passphrase", owner))
	}
	for _, command := range offline {
		requireSameJSON(t, command, before.run("%s -o json", command), after.run("%s -o json", command))
	}
}
