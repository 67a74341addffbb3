//go:build compat

package compat

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/nodetest/wait"
)

// TestStoredData opens what the release's demo tour leaves behind, the widest range of records that it can write.
// On the way, one upgraded department reviews a snooper and an emergency among nodes that run the release.
func TestStoredData(t *testing.T) {
	release, current := trees(t)
	c := &cluster{t: t, dir: filepath.Join(t.TempDir(), "demo"), caFile: "web-ca.pem", tokenFile: "token"}
	shell{t: t, version: release}.run("xinqiao demo --tour --once --dir %s", c.dir)
	depts := []string{"gongan", "minzheng", "zhujian", "renshe", "weijian", "shuiwu"}
	before, after := c.shell(release), c.shell(current)

	c.start(release, depts...)
	before.write("subject.txt", "990102199208250017")
	consent := c.system(release, "zhujian").run(`xinqiao consent register --provider minzheng --case STORED-1
		--view civil/marriage-record:marital_status --subject-file subject.txt --matter 000725001000
		--purpose housing-eligibility --officer op-0417 --officer op-0502 --evidence subject.txt --get id`)
	before.write("request.json", fmt.Sprintf(`{"holder": "minzheng", "item": "civil/marriage-record",
		"subject": {"kind": "person", "id": "990102199208250017"}, "case": "STORED-1", "authority": %q,
		"fields": [{"field": "marital_status", "mode": "value"}],
		"purpose": "housing-eligibility", "matter": "000725001000", "operator": "op-0417"}`, consent))
	officers := snoopOnRelease(c, release, current)
	until := time.Now()
	released := map[string]string{}
	for _, dept := range []string{"minzheng", "zhujian"} {
		released[dept] = c.accesses(release, dept, until)
	}
	before.run("xinqiao ledger export --config minzheng/node.yaml --details --out range.zip")
	before.run("xinqiao ledger archive --config minzheng/node.yaml --out archive")
	for _, dept := range depts {
		c.stop(dept)
	}

	offline := []string{
		"xqverify evidence.zip --trust trust.json",
		"xqverify range.zip --trust trust.json",
		"xinqiao ledger archive --verify archive --trust trust.json",
	}
	for _, dept := range depts {
		const scrub = "xinqiao ledger scrub --config %s/node.yaml"
		count := regexp.MustCompile(`\d+`).FindString
		if got, want := after.run(scrub, dept), before.run(scrub, dept); count(got) != count(want) {
			t.Errorf("scrub of %s: got %q, want the count in %q", dept, got, want)
		}
	}
	for _, owner := range append(depts, "authority", "ca") {
		offline = append(offline,
			fmt.Sprintf("xinqiao keyring show --keyring %s/keys.xq --passphrase-file %[1]s/passphrase", owner))
	}
	for _, command := range offline {
		requireSameJSON(t, command, before.run("%s -o json", command), after.run("%s -o json", command))
	}

	requireUsable := func() {
		t.Helper()
		for dept, want := range released {
			requireSameJSON(t, "access at "+dept, want, c.accesses(current, dept, until))
		}
	}
	others := slices.DeleteFunc(slices.Clone(depts), func(dept string) bool { return dept == "zhujian" })
	c.start(release, others...)
	c.start(current, "zhujian")
	officers.inMixedCluster(others)
	before.run("xinqiao backup --config minzheng/node.yaml --out minzheng.xqb")
	for _, dept := range others {
		c.stop(dept)
	}
	c.start(current, others...)
	requireUsable()
	officers.commitVerdict()

	c.restoreBackup(current, "minzheng")
	requireUsable()
	officers.requireFirstFlag("minzheng", c.officer("minzheng", "security"))
	officers.requireRestored()

	// The release registered the consent, and the value comes from the restored vault.
	parseAsk(t, c.system(current, "zhujian").run("xinqiao ask request.json")).requireValue(t, "已婚")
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
