//go:build e2e

package repository

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestDeployBackupUnits(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("systemd-analyze is not installed (Debian: systemd)")
	}
	files, dir := repository(t), t.TempDir()
	program := regexp.MustCompile(`(?m)^ExecStart=\S+`)
	nodeProgram := program.FindString(string(files["deploy/systemd/xinqiao.service"]))
	if got := program.FindString(string(files["deploy/systemd/xinqiao-backup.service"])); got != nodeProgram {
		t.Errorf("the backup has %q, the node %q", got, nodeProgram)
	}
	for _, name := range []string{"xinqiao-backup.service", "xinqiao-backup.timer"} {
		// verify wants the program to be installed.
		unit := program.ReplaceAll(files["deploy/systemd/"+name], []byte("ExecStart=/bin/true"))
		if err := os.WriteFile(filepath.Join(dir, name), unit, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	// An unknown setting is only a warning, which names the unit.
	out, code := output(t, dir, nil, "systemd-analyze", "verify", "./xinqiao-backup.service", "./xinqiao-backup.timer")
	if code != 0 || strings.Contains(out, "xinqiao-backup") {
		t.Errorf("systemd-analyze verify exits with %d:\n%s", code, out)
	}
	out, code = output(t, dir, nil, "systemd-analyze", "security", "--offline=true", "--threshold=20", "--no-pager",
		"./xinqiao-backup.service")
	if code != 0 {
		t.Errorf("systemd-analyze security exits with %d:\n%s", code, out)
	}
}
