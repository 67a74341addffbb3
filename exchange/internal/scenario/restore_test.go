package scenario_test

import (
	"bytes"
	"os"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/node"
	"xinqiao/exchange/nodetest"
)

// backUp backs up a running node. The result loses its data and vault, restores the backup and starts the node.
func backUp(t *testing.T, c *nodetest.Cluster, dept exchange.Dept) (restore func()) {
	var file bytes.Buffer
	must(c.Nodes[dept].Backup(t.Context(), node.BackupRequest{}, &file))(t)
	return func() {
		t.Helper()
		cfg := c.Config(t, dept)
		c.Stop(t, dept)
		for _, dir := range []string{cfg.Data, cfg.Vault} {
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
		}
		request := node.RestoreRequest{Config: c.Site(dept).Config, From: bytes.NewReader(file.Bytes())}
		must(node.Restore(t.Context(), request, c.Options(dept)))(t)
		c.Log.Expect("its data directory is an older copy", "has cosigned a head and had forgotten it")
		c.Start(t, dept)
		c.Ready(t)
	}
}
