package profile

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// periodName matches groups that sort by time, such as 2025, 2025-03 and FY2025Q1.
var periodName = regexp.MustCompile(`^[A-Za-z]{0,2}(?:19|20)\d\d`)

func countDigits(s string) (n int) {
	for n < len(s) && s[n] >= '0' && s[n] <= '9' {
		n++
	}
	return n
}

// groupName returns the group of a cell: YYYY-MM for a month or a date in its usual spellings, or else the cell.
func groupName(cell string) string {
	if !strings.HasPrefix(cell, "19") && !strings.HasPrefix(cell, "20") {
		return cell
	}
	if len(cell) >= len(time.DateOnly) && cell[4] == '-' && cell[7] == '-' {
		return cell[:7]
	}
	var month string
	switch digits := countDigits(cell); {
	case digits == len("200601"), digits == len("20060102"):
		month = cell[4:6]
	case digits == len("2006"):
		rest := strings.TrimLeft(strings.TrimPrefix(cell[4:], "年"), "-/.")
		month = rest[:countDigits(rest)]
	}
	if len(month) == 1 {
		month = "0" + month
	}
	if len(month) != 2 || month < "01" || month > "12" {
		return cell
	}
	return cell[:4] + "-" + month
}

// periods returns the groups in order if most of them are periods.
func (c *Column) periods() []string {
	periods := slices.DeleteFunc(slices.Sorted(maps.Keys(c.Groups)), func(name string) bool {
		return !periodName.MatchString(name)
	})
	if 2*len(periods) <= len(c.Groups) {
		return nil
	}
	return periods
}

// MissingGroup returns one of the named groups, or of the months up to the latest, that has no rows.
func (c *Column) MissingGroup(names []string, months int) (name string, missing bool) {
	var latest time.Time
	present := map[string]bool{}
	for group := range c.Groups {
		present[Fold(group)] = true
		if month, err := time.Parse("2006-01", group); err == nil && month.After(latest) {
			latest = month
		}
	}
	if months > 0 && latest.IsZero() {
		return "YYYY-MM", true
	}
	for i := range months {
		names = append(slices.Clip(names), latest.AddDate(0, -i, 0).Format("2006-01"))
	}
	for _, name := range names {
		if !present[Fold(groupName(name))] {
			return name, true
		}
	}
	return "", false
}
