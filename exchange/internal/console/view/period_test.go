package view

import (
	"testing"
	"time"

	"xinqiao/exchange"
)

func TestNamedPeriods(t *testing.T) {
	sunday := time.Date(2027, 1, 31, 0, 30, 0, 0, exchange.Zone()).UTC() // still the 30th in UTC
	for name, want := range map[string]string{
		"today": "2027-01-31 2027-01-31", "yesterday": "2027-01-30 2027-01-30",
		"this-week": "2027-01-25 2027-01-31", "last-week": "2027-01-18 2027-01-24",
		"this-month": "2027-01-01 2027-01-31", "last-month": "2026-12-01 2026-12-31",
		"this-quarter": "2027-01-01 2027-03-31", "last-quarter": "2026-10-01 2026-12-31",
		"this-year": "2027-01-01 2027-12-31", "last-year": "2026-01-01 2026-12-31",
		"last-7-days": "2027-01-25 2027-01-31", "last-0-days": " ", "last-07-days": " ", "7": " ", "": " ",
	} {
		f := Filter{"period": name}.Fixed(sunday)
		if got := f["from"] + " " + f["to"]; got != want {
			t.Errorf("%q is %q, want %q", name, got, want)
		}
	}
}
