package command

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
)

// TestInitRefuses holds what init must never do, and that it can be repeated.
func TestInitRefuses(t *testing.T) {
	t.Setenv(keystore.EnvPassphrase, "a passphrase for this test")
	dir := filepath.Join(t.TempDir(), "n")
	args := func(change ...string) []string {
		all := []string{"init", "--dir", dir, "--dept", "renshe", "--name", "人社局", "--name-en", "HR", "--uscc", "11330100MB1234567X",
			"--raft", "10.1.0.7:7443", "--peer", "10.1.0.7:7444", "--web", "10.1.0.7:8443"}
		for i := 0; i+1 < len(change); i += 2 {
			for at := range all {
				if all[at] == change[i] {
					all[at+1] = change[i+1]
				}
			}
		}
		return all
	}
	code := func(args ...string) int { return Run(context.Background(), args) }
	for _, c := range [][]string{{"--dept", "authority"}, {"--dept", "../x"}, {"--raft", "10.1.0.7"}, {"--raft", "0.0.0.0:7443"}, {"--raft", "[::]:7443"},
		{"--peer", "10.1.0.7:7443"}, {"--web", "10.1.0.7:0"}, {"--web", "10.1.0.7:99999"}, {"--name", ""}, {"--name", "a\nvoter: true"}, {"--uscc", " "}} {
		if got := code(args(c...)...); got != cli.ExitUsage {
			t.Errorf("%q: exit code %d", c, got)
		}
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Fatalf("something was made: %v", err)
	}
	if got := code(args("--name", `"人社": {voter: true}`)...); got != 0 {
		t.Fatalf("init: exit code %d", got)
	}
	cfg, err := host.Load(filepath.Join(dir, pki.ConfigFile))
	if err != nil || cfg.Department != demodata.Renshe || cfg.Listen.Raft != "10.1.0.7:7443" {
		t.Fatalf("its configuration reads as %+v, %v", cfg, err)
	}
	if len(cfg.Systems)+len(cfg.Operators) > 0 {
		t.Errorf("outside a trial somebody may ask whom nobody has named: %+v %+v", cfg.Systems, cfg.Operators)
	}
	before := contents(t, dir)
	for name, info := range before {
		if info.mode&0o077 != 0 && !strings.HasSuffix(name, ".csr") && name != pki.AdmissionFile &&
			name != pki.RequestWebKey {
			t.Errorf("%s may be read by others: %o", name, info.mode)
		}
	}
	for what, again := range map[string][]string{"alone": {"init", "--dir", dir}, "in full": args()} {
		if got := code(again...); got != 0 {
			t.Errorf("%s again: exit code %d", what, got)
		}
	}
	if got := code(args("--dept", "gongan")...); got != cli.ExitUsage {
		t.Errorf("as another department: exit code %d", got)
	}
	if got := code(args("--raft", "10.1.0.8:7443")...); got != cli.ExitUsage {
		t.Errorf("with another address: exit code %d", got)
	}
	if err := os.Remove(filepath.Join(dir, pki.SignCSRFile)); err != nil {
		t.Fatal(err)
	}
	if got := code("init", "--dir", dir); got != 0 {
		t.Errorf("without a request: exit code %d", got)
	}
	for name, was := range before {
		if now := contents(t, dir)[name]; now != was && name != pki.SignCSRFile {
			t.Errorf("%s was changed", name)
		}
	}
	t.Setenv(keystore.EnvPassphrase, "another")
	if got := code("init", "--dir", dir); got == 0 {
		t.Error("a keyring is used that does not open")
	}
	if contents(t, dir)[ca.KeyringFile] != before[ca.KeyringFile] {
		t.Error("and was replaced")
	}
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if got := code("init", "--dir", dir); got == 0 {
		t.Error("a directory is used that others may open")
	}
}

type content struct {
	mode os.FileMode
	text string
}

func contents(t *testing.T, dir string) map[string]content {
	t.Helper()
	found := map[string]content{}
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		c := content{mode: info.Mode().Perm()}
		if d.Type().IsRegular() {
			b, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			c.text = string(b)
		}
		rel, err := filepath.Rel(dir, path)
		found[rel] = c
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}
