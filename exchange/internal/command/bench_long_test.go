//go:build long

package command

import (
	"bytes"
	"encoding/json"
	"math"
	"os"
	"os/exec"
	"testing"

	"xinqiao/ledger/bench"
)

// TestBenchLedger runs the command for a second and holds its contract: the
// fields that others read, with numbers that can be true, and nothing left on disk.
func TestBenchLedger(t *testing.T) {
	dir := t.TempDir()
	out, code := runBench(t, "ledger", "-o", "json", "--seconds", "1", "--appenders", "8", "--dir", dir)
	if code != 0 {
		t.Fatalf("exit %d", code)
	}
	var fields map[string]any
	if err := json.Unmarshal(out, &fields); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, name := range []string{"limit_ratio", "latency_ratio", "entries_per_second", "p50_ms", "p99_ms"} {
		if v, ok := fields[name].(float64); !ok || !(v > 0) || math.IsInf(v, 0) {
			t.Errorf("%s is %v", name, fields[name])
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

// TestBenchSearch holds the command's contract as TestBenchLedger does.
func TestBenchSearch(t *testing.T) {
	dir := t.TempDir()
	out, code := runBench(t, "search", "-o", "json", "--entries", "1000", "--dir", dir)
	var r bench.SearchReport
	if err := json.Unmarshal(out, &r); err != nil || code != 0 {
		t.Fatalf("exit %d, %v: %s", code, err, out)
	}
	for name, s := range map[string]bench.Spread{"subject": r.Subject, "operator": r.Operator, "authority": r.Authority, "department and hour": r.DeptHour, "facets": r.Facets} {
		if s.P99 <= 0 || s.P99 < s.P50 {
			t.Errorf("%s: %+v", name, s)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 || r.Entries != 1000 {
		t.Errorf("%d entries; left behind: %v, %v", r.Entries, left, err)
	}
}

// TestBenchExchange runs the command for two seconds, as a process since its nodes
// are of the same program.
func TestBenchExchange(t *testing.T) {
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "bench", "exchange", "-o", "json", "--seconds", "2", "--clients", "2", "--file", "3", "--dir", dir)
	var errs bytes.Buffer
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, errs.Bytes())
	}
	var r map[string]any
	if err := json.Unmarshal(out, &r); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, name := range []string{"exchanges_per_second", "p50_ms", "p99_ms", "cpu_over_crypto_ratio"} {
		if v, ok := r[name].(float64); !ok || !(v > 0) || math.IsInf(v, 0) {
			t.Errorf("%s is %v", name, r[name])
		}
	}
	if f, ok := r["file"].(map[string]any); !ok || f["mib"] != 3.0 || f["fetched_seconds"] == 0.0 {
		t.Errorf("the file: %v", r["file"])
	}
	if r["errors"] != 0.0 {
		t.Errorf("%v errors, the first: %v", r["errors"], r["first_error"])
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
