//go:build long

package node_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/node"
)

// TestBackupWithMissingFile: the failure names the file and precedes any output.
func TestBackupWithMissingFile(t *testing.T) {
	t.Parallel()
	n := found(t)
	giveKeys(t, n)
	n.Start(t, n.All()...)
	n.Ready(t)
	if err := os.Remove(filepath.Join(n.NodeDir(demo.Zhujian), "archive.pem")); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	_, running := n.Nodes[demo.Zhujian].Backup(t.Context(), node.BackupRequest{}, &out)
	n.Stop(t, demo.Zhujian)
	_, stopped := node.Backup(t.Context(), n.Config(t, demo.Zhujian), node.BackupRequest{}, &out, n.Options(demo.Zhujian))
	for state, err := range map[string]error{"running": running, "stopped": stopped} {
		if err == nil || !strings.Contains(err.Error(), "systems.archive") || out.Len() > 0 {
			t.Errorf("%s: %d bytes written, %v", state, out.Len(), err)
		}
	}
}
