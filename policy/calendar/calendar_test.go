package calendar

import (
	"errors"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func day(t testing.TB, s string) time.Time {
	t.Helper()
	d, err := parse(s)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// TestDeadlines holds periods of shipped years that cross a holiday or end on a
// worked weekend, counted by hand from the notices.
func TestDeadlines(t *testing.T) {
	t.Parallel()
	c := Shipped()
	for _, x := range []struct {
		from string
		days int
		last string
	}{
		{"2025-09-26", 1, "2025-09-28"}, // a Sunday
		{"2025-09-26", 10, "2025-10-16"},
		{"2025-09-30", 1, "2025-10-09"},
		{"2026-02-13", 10, "2026-03-05"},
		{"2026-02-12", 20, "2026-03-18"},
		{"2026-09-30", 1, "2026-10-08"},
		{"2026-09-24", 20, "2026-10-29"},
		{"2026-10-05", 1, "2026-10-08"}, // begun on a day off
	} {
		want := day(t, x.last).AddDate(0, 0, 1)
		for _, hour := range []time.Duration{0, 23*time.Hour + 59*time.Minute} {
			if got := c.After(day(t, x.from).Add(hour), x.days); !got.End.Equal(want) || got.Provisional {
				t.Errorf("%s + %d: %+v, want the end of %s", x.from, x.days, got, x.last)
			}
		}
	}
}

// TestUnknownYear: next year's notice comes in November, and moves what was counted
// before it.
func TestUnknownYear(t *testing.T) {
	t.Parallel()
	c := Shipped()
	from := day(t, "2027-12-30")
	before := c.After(from, 3)
	if want := day(t, "2028-01-05"); !before.Provisional || !before.End.Equal(want) {
		t.Errorf("before the notice: %+v, want %v", before, want)
	}
	next, err := c.With(Year{Year: 2028, Notice: "test", Off: []Span{{"2028-01-01", "2028-01-03"}}, Work: []string{"2028-01-09"}})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := next.After(from, 3), day(t, "2028-01-06"); got.Provisional || !got.End.Equal(want) {
		t.Errorf("with the notice: %+v, want %v", got, want)
	}
	if was, is := c.KnownUntil(from), next.KnownUntil(from); !was.Equal(day(t, "2028-01-01")) || !is.Equal(day(t, "2029-01-01")) {
		t.Errorf("known until %v, and with the notice until %v", was, is)
	}
	if _, known := c.Workday(day(t, "2028-01-01")); known {
		t.Error("With changed the calendar that it was asked of")
	}
}

func TestLate(t *testing.T) {
	t.Parallel()
	c := Shipped()
	d := c.After(day(t, "2026-09-28"), 2) // to the end of 30 September
	for at, want := range map[string]int{"2026-09-30": 0, "2026-10-01": 0, "2026-10-07": 0, "2026-10-08": 1, "2026-10-12": 4} {
		if got := c.Late(d, day(t, at).Add(9*time.Hour)); got != want {
			t.Errorf("on %s: %d working days late, want %d", at, got, want)
		}
	}
}

func TestLeft(t *testing.T) {
	t.Parallel()
	c := Shipped()
	d := c.After(day(t, "2026-09-24"), 5) // to the end of 9 October: Mid-Autumn and the National Day lie between
	for at, want := range map[string]int{"2026-09-24": 5, "2026-09-27": 5, "2026-09-30": 2, "2026-10-07": 2, "2026-10-09": 0, "2026-10-12": 0} {
		if got := c.Left(d, day(t, at).Add(9*time.Hour)); got != want {
			t.Errorf("on %s: %d working days left, want %d", at, got, want)
		}
	}
}

func TestRefusedYears(t *testing.T) {
	t.Parallel()
	off := []Span{{"2027-01-01", "2027-01-01"}}
	for name, y := range map[string]Year{
		"no notice":        {Year: 2027, Off: off},
		"no day off":       {Year: 2027, Notice: "n"},
		"another year":     {Year: 2028, Notice: "n", Off: off},
		"backwards":        {Year: 2027, Notice: "n", Off: []Span{{"2027-01-03", "2027-01-01"}}},
		"twice":            {Year: 2027, Notice: "n", Off: off, Work: []string{"2027-01-01"}},
		"worked anyway":    {Year: 2027, Notice: "n", Off: off, Work: []string{"2027-01-05"}},
		"no date":          {Year: 2027, Notice: "n", Off: off, Work: []string{"tomorrow"}},
		"half a year long": {Year: 2027, Notice: "n", Off: []Span{{"2027-01-01", "2027-06-01"}}},
	} {
		if _, err := Shipped().With(y); !errors.Is(err, errYear) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestPeriods: a period is as long as it says, and a longer one ends later.
func TestPeriods(t *testing.T) {
	t.Parallel()
	c := Shipped()
	rapid.Check(t, func(t *rapid.T) {
		from := time.Unix(rapid.Int64Range(1735660800, 1798000000).Draw(t, "from"), 0)
		days := rapid.IntRange(1, 45).Draw(t, "days")
		end := c.After(from, days)
		worked := 0
		for d := midnight(from).AddDate(0, 0, 1); d.Before(end.End); d = d.AddDate(0, 0, 1) {
			if work, _ := c.Workday(d); work {
				worked++
			}
		}
		if worked != days || !c.After(from, days+1).End.After(end.End) || c.Late(end, end.End.Add(-time.Second)) != 0 {
			t.Fatalf("%d working days until %v", worked, end.End)
		}
	})
}
