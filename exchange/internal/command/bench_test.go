package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/ledger/verify"
)

// runBench runs xinqiao bench as a process, which the race detector does not slow down.
func runBench(t *testing.T, args ...string) (stdout []byte, code int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), append([]string{"bench"}, args...)...)
	cmd.Stderr = t.Output()
	stdout, err := cmd.Output()
	t.Logf("bench %v: %v", args, err)
	return stdout, cmd.ProcessState.ExitCode()
}

// TestBenchEvidence holds that what is written to be measured can be checked, and nothing else is
// left.
func TestBenchEvidence(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "many")
	if _, code := runBench(t, "evidence", "--entries", "60", "--out", dir); code != 0 {
		t.Fatalf("exit %d", code)
	}
	trust, err := fileio.ReadTrust(filepath.Join(dir, "trust.json"))
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(filepath.Join(dir, "evidence.zip"))
	if err != nil {
		t.Fatal(err)
	}
	if r, err := verify.Run(b, trust, nil); err != nil || r.Range.Kinds["access"] != 60 {
		t.Errorf("%+v, %v", r.Range, err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 3 {
		t.Errorf("%v, %v", left, err)
	}
	if _, code := runBench(t, "evidence", "--entries", "60", "--out", dir); code != cli.ExitFailed {
		t.Errorf("into a directory that is there: exit %d", code)
	}
}

func TestBenchUsage(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"--seconds", "0"}, {"-o", "xml"}, {"--clients", "0"}, {"--file", "513"}, {"more"}} {
		if _, code := runBench(t, append([]string{"exchange"}, args...)...); code != cli.ExitUsage {
			t.Errorf("exchange %v: exit %d", args, code)
		}
	}
	for _, args := range [][]string{{"--seconds", "0"}, {"-o", "xml"}, {"--appenders", "0"}, {"more"}} {
		if _, code := runBench(t, append([]string{"ledger"}, args...)...); code != cli.ExitUsage {
			t.Errorf("%v: exit %d", args, code)
		}
	}
}
