//go:build compat

package compat

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestStoredData upgrades each release's demo by its path, and restores the release's backups. Those are from before
// the features were enabled, so each restored node has to catch up before it does business.
func TestStoredData(t *testing.T) {
	t.Parallel()
	releases, current := trees(t)
	for i, release := range slices.Backward(releases) { // the longest first
		t.Run(release.version, func(t *testing.T) {
			t.Parallel()
			c := runDemo(t, release, current)
			if i == 0 {
				upgradeFirstRelease(c)
			} else {
				upgradeLaterRelease(c, i == len(releases)-1)
			}
			sh := c.shell(current)
			sh.run("xinqiao ledger export --config gongan/node.yaml --first 0 --out upgraded.zip")
			sh.run("xqverify upgraded.zip --trust trust.json")
		})
	}
}

// upgradeFirstRelease also has the officers work with the accesses of 0.1.0, which had no console for them.
func upgradeFirstRelease(c demoCluster) {
	work := writeExchanges(c)
	officers := snoopOnRelease(c.cluster)
	requireAccesses := c.recordAccesses()
	c.shell(c.release).run("xinqiao backup --config minzheng/node.yaml --out minzheng.xqb")
	c.stopAndCompareFiles(work)

	c.upgradeTogether(work)
	work.requireFinished()
	work.requireKept()
	requireAccesses()
	officers.reviewHistory()
	officers.reviewEmergency(c.shell(c.current))

	c.restoreBackup(c.current, "minzheng")
	requireAccesses()
	officers.requireNoOldFlag("minzheng")
	work.requireKept()
	c.awaitVote("minzheng")
}

// upgradeLaterRelease has the release write every kind of record. They must read the same after the upgrade, and again
// when their nodes are restored.
func upgradeLaterRelease(c demoCluster, isLast bool) {
	work := writeExchanges(c)
	r := writeRecords(c)
	requireAccesses := c.recordAccesses()
	for _, dept := range recordOwners {
		c.shell(c.release).run("xinqiao backup --config %s/node.yaml --out %[1]s.xqb", dept)
	}
	var requireRoutes func()
	var metrics map[string]bool
	if isLast {
		requireRoutes = c.recordRoutes(c.release, centre)
		metrics = c.metrics()
	}
	c.stopAndCompareFiles(work, r.offline...)
	index := c.searchIndex("zhujian")

	requireSame := func(after string) {
		r.requireSame(after)
		requireAccesses()
		work.requireKept()
	}
	if isLast {
		c.upgradeInTurn(func() { requireSame("the upgrade of some nodes") })
		requireRoutes()
	} else {
		c.upgradeTogether(work)
		requireSame("the upgrade")
	}
	work.requireFinished()
	work.requireScanRefused()
	c.stop("zhujian")
	c.requireIndexContinued("zhujian", index)
	c.start(c.current, "zhujian")

	c.restoreBackup(c.current, "minzheng")
	c.restoreBackup(c.current, centre) // it has no vote, so it need not wait for minzheng's
	c.awaitVote("minzheng")
	c.restoreBackup(c.current, "zhujian")
	requireSame("the restore")
	work.requireScanRefused()
	for _, resume := range r.unfinished {
		resume()
	}
	c.awaitVote("zhujian")
	if isLast {
		c.requireMetrics(metrics)
	}
}

// recordOwners keep most of the records that writeRecords causes.
var recordOwners = []string{"zhujian", "minzheng", centre}

const authorityPassphrase = "--passphrase-file authority/passphrase"

// upgradeTogether starts the stopped nodes in upgrade mode, and enables the features.
func (c demoCluster) upgradeTogether(work *exchanges) {
	c.install(c.current)
	c.startInUpgradeMode(c.current, demoDepts...)
	work.requireRefused()
	check(c.t, enableFeatures(c.shell(c.current), authorityPassphrase))
	c.awaitReady(demoDepts...)
}

// upgradeInTurn upgrades one node at a time, and enables the new feature. It calls halfway when only the owners of the
// records are upgraded. zhujian is first and does not run the release again, because that would finish its work.
func (c demoCluster) upgradeInTurn(halfway func()) {
	c.install(c.current)
	order := slices.Concat(recordOwners, without(demoDepts, recordOwners))
	c.start(c.release, order[1:]...)
	c.start(c.current, order[0])
	for _, dept := range order[1:] {
		c.stop(dept)
		c.start(c.current, dept)
		c.awaitReady(demoDepts...)
		if dept == centre {
			halfway()
		}
	}
	check(c.t, enableFeatures(c.shell(c.current), authorityPassphrase))
}

// searchIndex returns the contents of a stopped node's index files, by name.
func (c *cluster) searchIndex(dept string) map[string]string {
	dir, contents := filepath.Join(c.dir, dept, "data", "index"), map[string]string{}
	check(c.t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			contents[name] = readFile(c.t, filepath.Join(dir, name))
		}
		return err
	}))
	if len(contents) == 0 {
		c.t.Fatalf("%s has stored no search index", dept)
	}
	return contents
}

// requireIndexContinued checks that a stopped node has added to the release's search index. Searches alone would not
// show that it could not read the index, because it then builds a new one, which takes hours for a large ledger.
func (c *cluster) requireIndexContinued(dept string, released map[string]string) {
	for line := range strings.Lines(readFile(c.t, c.logFile(dept))) {
		if strings.Contains(line, "rebuilding") {
			c.t.Errorf("%s discarded the release's search index: %s", dept, line)
		}
	}
	if maps.Equal(released, c.searchIndex(dept)) {
		c.t.Errorf("%s ignored the release's search index", dept)
	}
}
