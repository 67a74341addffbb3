package metrics

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"xinqiao/exchange/internal/core/overview"
)

func TestDaySurvivesARestartAndForgetsOldCalls(t *testing.T) {
	path, began := filepath.Join(t.TempDir(), "calls"), time.Now()
	now := began
	clock := func() time.Time { return now }
	var before, after Day
	if err := before.Open(path, clock); err != nil {
		t.Fatal(err)
	}
	for _, succeeded := range []bool{false, true, false, false} {
		before.count(holderRole, succeeded)
	}
	if err := before.Save(); err != nil {
		t.Fatal(err)
	}
	now = began.Add(23 * time.Hour)
	if err := after.Open(path, clock); err != nil {
		t.Fatal(err)
	}
	c := after.Calls()
	if c.Answered != (overview.Tally{Total: 4, Failed: 3, InARow: 2}) || c.Asked.Total != 0 || !c.Since.Equal(began) {
		t.Errorf("after a restart: %+v", c)
	}
	now = began.Add(25 * time.Hour)
	c = after.Calls()
	if c.Answered != (overview.Tally{}) || now.Sub(c.Since) < 24*time.Hour || !c.Since.After(began) {
		t.Errorf("after a day: %+v", c)
	}

	if err := os.WriteFile(path, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := after.Open(path, clock); err == nil || !after.Calls().Since.Equal(now) {
		t.Errorf("with a damaged file: %v, %+v", err, after.Calls())
	}
}

func TestDayCountsDenialsInARow(t *testing.T) {
	now := time.Now()
	var d Day
	if err := d.Open(filepath.Join(t.TempDir(), "calls"), func() time.Time { return now }); err != nil {
		t.Fatal(err)
	}
	for range 2 { // a start delivers entries again
		for index, denied := range []bool{true, false, true, true} {
			d.NoteDecision(uint64(index), now, denied)
		}
	}
	if got := d.Calls().DeniedInARow; got != 2 {
		t.Errorf("got %d denials in a row, want 2", got)
	}
	now = now.Add(25 * time.Hour)
	if got := d.Calls().DeniedInARow; got != 0 {
		t.Errorf("got %d denials after a quiet day", got)
	}
}
