// Package e2etest adds steps that need outside programs to tests that otherwise need only Go, so that both share a
// cluster. The steps exist under the build tag e2e only.
package e2etest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/ledger/verify"
)

// Run runs step as a subtest under the build tag e2e. The subtest is skipped if one of the programs is missing.
func Run(t *testing.T, name string, step func(*testing.T), programs ...string) {
	t.Helper()
	if !enabled {
		return
	}
	t.Run(name, func(t *testing.T) {
		for _, program := range programs {
			if _, err := exec.LookPath(program); err != nil {
				t.Skipf("%s is not installed", program)
			}
		}
		step(t)
	})
}

// VerifyInPython adds a step in which verify.py, the second verifier, must prove the evidence.
func VerifyInPython(t *testing.T, evidence []byte, trustFile string) {
	t.Helper()
	wantFromPython(t, evidence, trustFile, "proven")
}

// RefuseInPython adds a step in which verify.py must refuse the evidence for a reason.
func RefuseInPython(t *testing.T, evidence []byte, trustFile string, reason verify.Reason) {
	t.Helper()
	wantFromPython(t, evidence, trustFile, "not proven: "+string(reason)+":")
}

func wantFromPython(t *testing.T, evidence []byte, trustFile, verdict string) {
	t.Helper()
	Run(t, "verify.py", func(t *testing.T) {
		goMod, err := exec.Command("go", "env", "GOMOD").Output()
		if err != nil {
			t.Fatal(err)
		}
		script := filepath.Join(filepath.Dir(strings.TrimSpace(string(goMod))), "ledger/verify/testdata/verify.py")
		file := filepath.Join(t.TempDir(), "evidence.zip")
		if err := os.WriteFile(file, evidence, 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command("python3", "-B", script, file, "--trust", trustFile).CombinedOutput()
		if !strings.HasPrefix(string(out), verdict) || (err == nil) != (verdict == "proven") {
			t.Errorf("want %s, got %v\n%s", verdict, err, out)
		}
	}, "python3")
}
