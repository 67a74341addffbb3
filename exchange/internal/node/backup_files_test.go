//go:build long

package node_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
)

// TestBackupWithMissingFile: the failure names the file and precedes any output.
func TestBackupWithMissingFile(t *testing.T) {
	t.Parallel()
	n := found(t)
	giveKeys(t, n)
	n.Start(t, n.All()...)
	n.Ready(t)
	if err := os.Remove(filepath.Join(n.NodeDir(demodata.Zhujian), "archive.pem")); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	_, running := n.Nodes[demodata.Zhujian].Backup(t.Context(), admin.BackupRequest{}, &out)
	n.Stop(t, demodata.Zhujian)
	_, stopped := maintain.Backup(t.Context(), n.Config(t, demodata.Zhujian), admin.BackupRequest{}, &out, n.Options(demodata.Zhujian))
	for state, err := range map[string]error{"running": running, "stopped": stopped} {
		if err == nil || !strings.Contains(err.Error(), "systems.archive") || out.Len() > 0 {
			t.Errorf("%s: %d bytes written, %v", state, out.Len(), err)
		}
	}
}
