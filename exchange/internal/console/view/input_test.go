package view

import (
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/policy"
)

func TestLookUp(t *testing.T) {
	terms := []policy.Term{{Code: "minzheng", ZH: "民政局", EN: "Civil Affairs"},
		{Code: "zhujian", ZH: "住房和城乡建设局", EN: "Housing"}, {Code: "gongan", ZH: "公安", EN: "Public Security"},
		{Code: "renshe", ZH: "人力资源和社会保障局", EN: "Social Security"}}
	for text, want := range map[string]string{
		"minzheng": "minzheng", "民政": "minzheng", "民政局": "minzheng", "CIVIL": "minzheng", "ｈｏｕｓｉｎｇ": "zhujian",
		"住建": "zhujian", "住建局": "zhujian", "人社局": "renshe", "公安局": "gongan", "security": "gongan renshe", "税务": "",
	} {
		found, _ := LookUp(terms, text)
		var codes []string
		for _, term := range found {
			codes = append(codes, term.Code)
		}
		if got := strings.Join(codes, " "); got != want {
			t.Errorf("lookUp(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestNarrowingKeepsTheOuterBounds(t *testing.T) {
	day := time.Date(2026, 12, 1, 0, 0, 0, 0, exchange.Zone())
	for _, c := range []struct {
		outer    Filter
		length   time.Duration
		from, to string
	}{
		{Filter{}, audit.Day, "2026-12-01", "2026-12-01"},
		{Filter{}, time.Hour, "2026-12-01T00:00", "2026-12-01T01:00"},
		{Filter{"from": "2026-12-03", "to": "2026-12-04"}, 7 * audit.Day, "2026-12-03", "2026-12-04"},
		{Filter{"from": "2026-12-01T09:30"}, audit.Day, "2026-12-01T09:30", "2026-12-02T00:00"},
	} {
		if got := c.outer.During(day, day.Add(c.length)); got["from"] != c.from || got["to"] != c.to {
			t.Errorf("%v during %v = %v, want %s to %s", c.outer, c.length, got, c.from, c.to)
		}
	}
}

func TestAxisTop(t *testing.T) {
	t.Parallel()
	for n, want := range map[int]int{0: 2, 3: 4, 20: 20, 21: 40, 199: 200, 1_234: 1_400} {
		if got := axisTop(n); got != want {
			t.Errorf("axisTop(%d) = %d, want %d", n, got, want)
		}
	}
}
