package profile

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"

	"xinqiao/exchange"
)

// partitionTitle matches columns by which registers are kept and exported in parts. Rows seldom move between those.
var partitionTitle = regexp.MustCompile(`(?i)[区县市镇乡村]|街道|机构|机关|部门|网点|来源|险种|种类|类别|` +
	`district|region|county|city|town|office|branch|kind|xzqh|qx`)

func (c *Column) group(name string) *Group { return cmp.Or(c.Groups[name], &Group{}) }

func (c *Column) partitions() bool {
	return c.Labels || c.Grouped || partitionTitle.MatchString(c.Title+c.Name)
}

// lostGroup finds a district, a month or another group that has lost all or much of its rows.
func (c Comparison) lostGroup(was, now *Column) *exchange.Message {
	if now.Groups == nil || now.Role == Amount {
		return nil
	}
	expired := now.expiredUpTo(was)
	partition := now.partitions()
	for _, name := range slices.Sorted(maps.Keys(was.Groups)) {
		before := was.Groups[name]
		left := now.group(name).Rows
		lost := before.Rows - left
		// In any other column, rows change their value in the ordinary course of work. They are missing only if the
		// total has fallen with the group.
		missing := 100*lost >= c.Reference.Rows && 2*(c.Reference.Rows-c.Load.Rows) >= lost && lost >= minSubjects
		drained := 2*left < before.Peak && float64(before.Peak-left) > 4*math.Sqrt(float64(before.Peak))
		switch {
		case name <= expired:
		case left == 0 && (missing || partition && !now.renamed(was, before)):
			if before.Rare {
				return c.differs("a group of %d rows is gone (column %s)"+remedy, before.Peak, now.Label())
			}
			return c.differs("%s had %d rows, and now has none (column %s)"+remedy, name, before.Peak, now.Label())
		case before.Rare:
		case left > 0 && missing && Shrunk(before.Rows, left, 3*max(c.Tolerance, 0.1)),
			left > 0 && partition && drained && Shrunk(before.Peak, left, c.Tolerance):
			return c.differs("%s had %d rows, and now has %d (column %s)"+remedy, name, before.Peak, left, now.Label())
		}
	}
	return nil
}

// expiredUpTo returns the last period that a rolling window may have dropped, wholly or in part, or "". A window may
// drop its oldest period before it gains the next, but must not get any shorter.
func (c *Column) expiredUpTo(was *Column) string {
	periods := c.periods()
	if len(periods) == 0 || len(periods) < was.Periods-1 {
		return ""
	}
	return periods[0]
}

// renamed reports whether a group's subjects are found under a new name. A list's subjects are in many groups.
func (c *Column) renamed(was *Column, g *Group) bool {
	for name, other := range c.Groups {
		if was.Groups[name] == nil && 2*g.Subjects.shared(other.Subjects) > minSubjects && was.Periods == 0 {
			return true
		}
	}
	return false
}

// changedCodes finds a shared code that many rows have left for another at once, as when codes are renumbered.
func (c Comparison) changedCodes(was, now *Column) *exchange.Message {
	rows := c.Reference.Rows
	if now.Role != Text || was.Periods > 0 || min(rows, c.Load.Rows) < minRows {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(was.Groups)) {
		before, after := was.Groups[name], now.group(name)
		if before.Rare {
			continue
		}
		moved := before.Rows - after.Rows - max(rows-c.Load.Rows, 0)
		if now.Groups != nil && rose(after.Rows, rows, after.Rows+moved, rows, 0.2) {
			return c.differs("%s had %d rows, and now has %d (column %s)"+remedy,
				name, before.Rows, after.Rows, now.Label())
		}
		if 5*before.Rows < rows || before.Subjects.shared(after.Subjects) > 0 || now.Labels {
			continue
		}
		for _, other := range now.Groups { // two codes of equal frequency have changed places
			if before.Subjects.shared(other.Subjects) >= minSubjects-1 {
				return c.differs("the subjects who had %s now have another value (column %s)"+remedy, name, now.Label())
			}
		}
	}
	return nil
}
