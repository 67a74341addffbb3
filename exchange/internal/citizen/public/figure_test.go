package public

import (
	"context"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
)

// A small count or complement must give the same figure as every other small one, and the figure must be true.
func TestSuppressionHidesSmallCountsAndComplements(t *testing.T) {
	for total := range 60 {
		for count := range total + 1 {
			f, want := suppress(count, total), suppress(0, total)
			switch {
			case count >= 10 && total-count >= 10:
				want = Figure{Total: total, Min: count, Max: count}
			case count >= 10:
				want = suppress(total, total)
			}
			hidden := f == Figure{Suppressed: true}
			if f != want || !hidden && (count < f.Min || count > f.Max || f.Total != total) ||
				min(count, total-count) < 10 && !hidden && f.Max-f.Min < 9 {
				t.Errorf("%d of %d is published as %+v", count, total, f)
			}
		}
	}
}

type fixedRatings map[exchange.Dept]citizen.Totals

func (r fixedRatings) Totals(time.Time) (map[exchange.Dept]citizen.Totals, error) { return r, nil }

func TestDeclarationsAreSuppressed(t *testing.T) {
	d := Declarer{member: &local.Member{Config: local.Config{Self: "renshe"}},
		ratings: fixedRatings{"gongan": {5, 6, 7, 8, 9}, "renshe": {1, 0, 0, 0, 40}, "shuiwu": {0, 0, 0, 0, 3}},
		spared:  func(context.Context, time.Time, time.Time) (int, int, int, error) { return 9, 90, 45, nil }}
	got, err := d.totals(t.Context(), time.Date(2027, 2, 1, 0, 0, 0, 0, exchange.Zone()))
	want := []declaration{
		{cell{MaterialsSpared, "renshe", "2027-02"}, Figure{Suppressed: true}}, // many materials, but of few people
		{cell{Satisfaction, "gongan", "2027-02"}, Figure{Total: 35, Min: 24, Max: 24}},
		{cell{Satisfaction, "renshe", "2027-02"}, Figure{Total: 41, Min: 32, Max: 41}},
		{cell{Satisfaction, "shuiwu", "2027-02"}, Figure{Suppressed: true}},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}
