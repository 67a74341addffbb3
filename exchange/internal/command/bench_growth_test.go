//go:build long

package command

import (
	"encoding/json"
	"os"
	"testing"
)

// TestBenchGrowth checks the JSON fields that other programs read. The history is too short for a meaningful slope.
func TestBenchGrowth(t *testing.T) {
	dir, err := os.MkdirTemp("", "xq") // t.TempDir can be too long for the path of the admin socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.Remove(dir); err != nil {
			t.Errorf("the command left files behind: %v", err)
		}
	})
	out, code := runBench(t, "growth", "-o", "json", "--exchanges", "200", "--dir", dir,
		"--program", bin(t, "xinqiao"))
	var fields map[string]any
	if err := json.Unmarshal(out, &fields); err != nil || code != 0 {
		t.Fatalf("exit %d, %v: %s", code, err, out)
	}
	if fields["exchanges"] != 200.0 {
		t.Errorf("exchanges is %v, want 200", fields["exchanges"])
	}
	if _, ok := fields["heap_bytes_per_exchange"].(float64); !ok {
		t.Errorf("heap_bytes_per_exchange is %v, want a number", fields["heap_bytes_per_exchange"])
	}
	for _, name := range []string{"start_cpu_seconds", "disk_bytes_per_exchange"} {
		if v, _ := fields[name].(float64); v <= 0 {
			t.Errorf("%s is %v, want a positive number", name, fields[name])
		}
	}
}
