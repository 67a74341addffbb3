package scenario_test

import (
	"bytes"
	"context"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// backUp backs up a running node. The result loses its data and vault, restores the backup and starts the node.
func backUp(t *testing.T, c *nodetest.Cluster, dept exchange.Dept) (restore func()) {
	reporting := backUpReporting(t, c, dept)
	return func() {
		t.Helper()
		reporting()
	}
}

// backUpReporting is backUp for a test that reads the restore's report.
func backUpReporting(t *testing.T, c *nodetest.Cluster, dept exchange.Dept) (restore func() maintain.Restored) {
	var file bytes.Buffer
	must(c.Nodes[dept].Backup(t.Context(), admin.BackupRequest{}, &file))(t)
	return func() maintain.Restored {
		t.Helper()
		cfg := c.Config(t, dept)
		c.Stop(t, dept)
		for _, dir := range []string{cfg.Data, cfg.Vault} {
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
		}
		request := maintain.RestoreRequest{Config: c.Site(dept).Config, From: bytes.NewReader(file.Bytes())}
		report := must(maintain.Restore(t.Context(), request, c.Options(dept)))(t)
		c.Log.Expect("its data directory is an older copy", "has cosigned a head and had forgotten it")
		c.Start(t, dept)
		c.Ready(t)
		return report
	}
}

// holdRecovery keeps a restored node from asking others for its access details, until the result is called.
func holdRecovery(t *testing.T, c *nodetest.Cluster) (release func()) {
	released := make(chan struct{})
	hold := func(_ exchange.Dept, point string) {
		if point == "recovery-before-scan" {
			<-released
		}
	}
	c.OnCrashPoint.Store(&hold)
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(release)
	return release
}

// checkSearchAwaitsRecovery searches a restored node for an access to the wife's data that its backup lacks.
func checkSearchAwaitsRecovery(t *testing.T, restored *client.Client, access uint64, release func()) {
	byPerson := exchange.LedgerQuery{Subject: demo.Wife().ID}
	impatient, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if rows, _, err := restored.Once().Search(impatient, byPerson); err == nil {
		t.Errorf("before the recovery, a search by person gives %d rows as if they were all", len(rows))
	}
	if _, _, err := restored.Search(t.Context(), exchange.LedgerQuery{Kind: "access"}); err != nil {
		t.Errorf("a search that needs no details: %v", err)
	}
	release()
	rows, _, err := restored.Search(t.Context(), byPerson)
	if !slices.ContainsFunc(rows, func(r exchange.LedgerRow) bool { return r.Index == access }) {
		t.Errorf("entry %d is not among the %d rows: %v", access, len(rows), err)
	}
}
