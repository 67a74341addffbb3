package view

import (
	"slices"
	"testing"

	"xinqiao/exchange/internal/core/audit"
)

func TestMeasures(t *testing.T) {
	activity := func(accesses, subjects, cases, days int) audit.Activity {
		return audit.Activity{Counts: audit.Counts{Allowed: accesses}, Subjects: subjects, Cases: cases, Days: days}
	}
	colleagues := []audit.Activity{activity(50, 20, 20, 5), activity(70, 30, 20, 5), activity(900, 400, 400, 5)}
	got := measures(activity(40, 40, 1, 1), activity(400, 200, 100, 40), colleagues)
	want := []Measure{{"per_day", "40.0", "10.0", "14.0", true}, {"subjects_per_day", "40.0", "5.0", "6.0", true},
		{"subjects_per_case", "40.0", "2.0", "1.0", true}, {"no_record", "0%", "0%", "0%", false},
		{"denied", "0%", "0%", "0%", false}, {"off_hours", "0%", "0%", "0%", false},
		{"no_case", "0%", "0%", "0%", false}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if alone := measures(activity(40, 40, 1, 1), audit.Activity{},
		nil)[0]; alone != (Measure{Key: "per_day", Recent: "40.0"}) {
		t.Errorf("without comparisons: %v", alone)
	}
}
