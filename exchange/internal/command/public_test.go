//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

// buildsPublicSite runs on a cluster that another test has started.
func buildsPublicSite(t *testing.T, h *handmade) {
	build := []string{"public", "build", "--config", "minzheng/node.yaml"}
	var site admin.Site
	if err := json.Unmarshal([]byte(h.run(append(build, "--out", "site", "-o", "json")...)), &site); err != nil {
		t.Fatal(err)
	}
	h.run(append(build, "--out", "site", "--checkpoint", fmt.Sprint(site.Checkpoint))...)
	if files, err := os.ReadDir(filepath.Join(h.dir, "site")); err != nil || len(files) != site.Files+1 {
		t.Errorf("%d files were reported, and the directory has %v: %v", site.Files, files, err)
	}
	h.refused(cli.ExitUsage, build...)
	h.refused(cli.ExitFailed, append(build, "--out", "minzheng")...)
}
