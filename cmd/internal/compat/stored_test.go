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

	"xinqiao/exchange/demo"
	"xinqiao/exchange/nodetest/wait"
)

// TestStoredData upgrades each release's demo, and restores the release's backups.
func TestStoredData(t *testing.T) {
	t.Parallel()
	releases, current := trees(t)
	for i, release := range releases {
		t.Run(release.version, func(t *testing.T) {
			t.Parallel()
			if c := runDemo(t, release, current); i == 0 {
				upgradeFirstRelease(c)
			} else {
				upgradeLaterRelease(c)
			}
		})
	}
}

// upgradeFirstRelease also has one upgraded department review a snooper and an emergency among nodes that run 0.1.0.
func upgradeFirstRelease(c demoCluster) {
	requireConsent := c.registerConsent()
	officers := snoopOnRelease(c.cluster, c.release, c.current)
	requireAccesses := c.recordAccesses()
	c.stopAndCompareFiles()

	others := without(demoDepts, []string{"zhujian"})
	c.start(c.release, others...)
	c.start(c.current, "zhujian")
	officers.inMixedCluster(others)
	c.shell(c.release).run("xinqiao backup --config minzheng/node.yaml --out minzheng.xqb")
	c.stop(others...)
	c.start(c.current, others...)
	requireAccesses()
	officers.commitVerdict()

	c.restoreBackup(c.current, "minzheng")
	requireAccesses()
	officers.requireFirstFlag("minzheng", c.officer("minzheng", "security"))
	officers.requireRestored()
	requireConsent()
}

// upgradeLaterRelease has the release write every kind of record. They must read the same when their nodes are upgraded
// among nodes of the release, and again when all are upgraded and those nodes are restored.
func upgradeLaterRelease(c demoCluster) {
	owners := []string{"minzheng", "zhujian", "renshe"}
	others := without(demoDepts, owners)
	requireConsent := c.registerConsent()
	r := writeRecords(c)
	requireAccesses, requireRoutes := c.recordAccesses(), c.recordRoutes(c.release, centre)
	for _, dept := range owners {
		c.shell(c.release).run("xinqiao backup --config %s/node.yaml --out %[1]s.xqb", dept)
	}
	metrics := c.metrics()
	c.stopAndCompareFiles(r.offline...)
	index := c.searchIndex("zhujian")

	for _, dept := range others {
		c.launch(c.release, dept)
	}
	c.start(c.current, owners...)
	c.awaitReady(others...)
	requireRoutes()
	r.requireSame("the upgrade")
	requireAccesses()
	c.stop(demoDepts...)
	c.requireIndexContinued("zhujian", index)

	c.start(c.current, demoDepts...)
	c.restoreBackup(c.current, "minzheng")
	c.restoreBackup(c.current, centre) // it has no vote, so it need not wait for minzheng's
	c.awaitVote("minzheng")
	c.restoreBackup(c.current, "zhujian")
	enable := func() { enableNewFeatures(c.shell(c.current), "--passphrase-file authority/passphrase") }
	hasBlocks := c.release.since("0.4.0") // the feature subject-blocks changes what they do, so it comes last
	if !hasBlocks {
		enable()
	}
	r.requireSame("the restore")
	requireAccesses()
	requireConsent()
	for _, resume := range r.unfinished {
		resume()
	}
	if hasBlocks {
		enable()
		wait.Until(c.t, "zhujian knows the feature", func() bool {
			report := c.shell(c.current).run("xinqiao feature list --config zhujian/node.yaml -o json")
			return slices.Contains(decode[struct{ Enabled []string }](c.t, report).Enabled, "subject-blocks")
		})
		r.requireBlocked(demo.Elder(), true)
	}
	c.awaitVote("zhujian")
	c.requireMetrics(metrics)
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
