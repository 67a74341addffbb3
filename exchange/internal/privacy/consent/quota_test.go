package consent

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// A day registers legal bases, each with its case, against one day's quotas.
type day struct {
	t       *testing.T
	m       *Manager
	records ledger.Quota
}

func newDay(t *testing.T, limit int) *day {
	now := time.Now()
	m := &Manager{member: &local.Member{Config: local.Config{Clock: func() time.Time { return now }}}}
	return &day{t, m, ledger.Quota{Limit: limit}}
}

// exhaust registers a form until it is refused, and checks how many records that took and the quota that is named.
func (d *day) exhaust(form any, unit exchange.Unit, want int, quota string) {
	d.t.Helper()
	for before := d.records.Used; ; d.records.Used += 2 {
		if err := d.m.take("test", workOf(form), unit, d.records); err != nil {
			e := exchange.AsError(err)
			if got := d.records.Used - before; got != want || e.Code != exchange.CodeRecords ||
				e.Kind != exchange.Unavailable || !strings.Contains(e.Msg, quota) {
				d.t.Fatalf("%T: %d records, want %d until %s: %v", form, got, want, quota, err)
			}
			return
		}
	}
}

func TestBulkWorkLeavesRoom(t *testing.T) {
	t.Parallel()
	d := newDay(t, 2_097_152)
	d.exhaust(exchange.DutyForm{}, "hall", 262_144, "unit-bulk-bases (hall)")
	d.exhaust(exchange.DutyForm{}, "", 1_048_576-262_144, "bulk-records")
	// Twice 20,000 families with 24 records each are 960,000.
	d.exhaust(caseDuty{}, "hall", 983_040, "unit-case-bases (hall)")
	d.exhaust(exchange.ConsentForm{}, "town", 49_152, "case-records")
	d.exhaust(exchange.EmergencyForm{}, "hall", 16_284, "emergency-records")
}

// A case's duty that an earlier version registered is found again under its key.
func TestCaseDutyIsEncodedAsItsForm(t *testing.T) {
	t.Parallel()
	f := exchange.DutyForm{Covered: exchange.Covered{Provider: "gongan", Case: "A-1", NotAfter: time.Now()}}
	if !bytes.Equal(canon.MustMarshal(f), canon.MustMarshal(caseDuty(f))) {
		t.Error("the encodings differ")
	}
}
