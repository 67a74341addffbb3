package command

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestDemoOnce is the promise of the README's first command.
func TestDemoOnce(t *testing.T) {
	t.Parallel()
	dir := demoOnce(t, "auto")
	t.Run("ledger scrub", func(t *testing.T) { scrubsLedger(t, dir) })
}

// demoOnce runs the demo, checks its evidence and returns its directory.
func demoOnce(t *testing.T, engine string) string {
	dir := filepath.Join(t.TempDir(), "d")
	out, err := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "demo", "--once", "--dir", dir, "--engine", engine).CombinedOutput()
	if err != nil {
		t.Fatalf("demo --once: %v\n%s", err, out)
	}
	evidence, trust := filepath.Join(dir, "evidence.zip"), filepath.Join(dir, "trust.json")
	if code, text := verified(t, evidence, trust); code != 0 {
		t.Fatalf("xqverify exits with %d on the demo's evidence:\n%s", code, text)
	}
	if _, text := exits(t, "xqverify", evidence, "--trust", trust, "-o", "json"); strings.Count(text, `"judged": true`) != 2 {
		t.Errorf("the demo's two decisions were not made again:\n%s", text)
	}
	if code, text := verified(t, filepath.Join(dir, "my-accesses.zip"), trust); code != 0 {
		t.Errorf("xqverify exits with %d on the wife's list of accesses:\n%s", code, text)
	}
	code, text := verified(t, filepath.Join(dir, "evidence-tampered.zip"), trust)
	if code != 3 || !strings.Contains(text, ": inclusion\n") || !strings.Contains(text, "root hash mismatch") {
		t.Errorf("xqverify exits with %d on the forgery, want 3 and a failed Merkle proof:\n%s", code, text)
	}
	if want := "8 份由其他 4 个部门提供"; !bytes.Contains(out, []byte(want)) {
		t.Errorf("the demo does not print %q:\n%s", want, out)
	}
	raw, err := os.ReadFile(evidence)
	if err != nil {
		t.Fatal(err)
	}
	for at := 40; at < len(raw); at += max(1, len(raw)/12) {
		bad := bytes.Clone(raw)
		bad[at] ^= 0x20
		path := filepath.Join(t.TempDir(), "bad.zip")
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		if code, text := verified(t, path, trust); code != 3 {
			t.Errorf("byte %d changed: xqverify exits with %d, want 3:\n%s", at, code, text)
		}
	}
	return dir
}
