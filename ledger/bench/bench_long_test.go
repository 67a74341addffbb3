//go:build long

package bench

import (
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"xinqiao/exchange"
)

// TestFaults takes the leader away once in each way: writing goes on, and it
// comes back.
func TestFaults(t *testing.T) {
	c, err := openCluster(t.Context(), filepath.Join(t.TempDir(), "ledger-"))
	if err != nil {
		t.Fatal(err)
	}
	for name, stop := range map[string]func(exchange.Dept) error{
		"planned": func(d exchange.Dept) error { return c.stop(t.Context(), d) }, "crash": c.abandon} {
		gap, err := c.without(t.Context(), stop)
		if err != nil || gap <= 0 {
			t.Errorf("%s: gap %v, %v", name, gap, err)
		}
		t.Logf("%s: %v", name, gap)
	}
	if err := c.close(); err != nil {
		t.Error(err)
	}
}

// TestRun holds that a short run measures everything; how fast is no matter of
// a test.
func TestRun(t *testing.T) {
	r, err := Run(t.Context(), Options{Dir: t.TempDir(), For: 3 * time.Second, Appenders: 16, Progress: t.Logf})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", r)
	if r.Faults != nil {
		t.Error("a short run takes no leader away")
	}
	positive(t, "Report", reflect.ValueOf(r))
	if r.Limit != "raft" && r.Limit != "crypto" {
		t.Errorf("the limit is %q", r.Limit)
	}
	if r.EntryBytes != entrySize || r.Appenders != 16 || len(r.Rounds) != rounds {
		t.Errorf("report of another run: %+v", r)
	}
	// Every node verifies every frame, and a quorum every checkpoint.
	if r.Checked.Verifications < 3*r.Checked.Frames || r.Checked.Cosignatures < 2 {
		t.Errorf("checks are missing: %+v", r.Checked)
	}
}
