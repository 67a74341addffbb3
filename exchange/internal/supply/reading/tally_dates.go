package reading

import "strings"

const (
	// maxDateCells bounds the remembered cells of a column, such as its months.
	maxDateCells = 2048
	// After maxMisses cells in a row that the patterns could not read, only one in missStep is tried, until one is a
	// date. Such cells are serial numbers that begin with a year.
	maxMisses, missStep = 4096, 256
)

// A dateCount counts the dates in a column whose title does not say what they mean.
type dateCount struct {
	all, ahead int

	matched map[string]Force // of the cells that needed the patterns
	misses  int
}

func (t *Tally) addDate(cell string) {
	if !startsLikeDate(cell) {
		return
	}
	force := t.deadline.plainForce(cell, t.day)
	if force == UnknownForce {
		force = t.matchDate(cell)
	}
	if force != UnknownForce {
		t.dates.all++
	}
	if force == InForce {
		t.dates.ahead++
	}
}

func (t *Tally) matchDate(cell string) Force {
	c := &t.dates
	if force, known := c.matched[cell]; known {
		return force
	}
	c.misses++
	// Under a date's title one date decides, so none may be passed over. Elsewhere only their majority does.
	if t.class != datesTitle && c.misses > maxMisses && c.misses%missStep != 0 {
		return UnknownForce
	}
	force := t.deadline.matchedForce(cell, t.day)
	if force != UnknownForce {
		c.misses = 0
	}
	if len(c.matched) < maxDateCells && len(cell) <= longestCell {
		c.matched[strings.Clone(cell)] = force
	}
	return force
}

// startsLikeDate is fast enough for every cell of a load.
func startsLikeDate(cell string) bool {
	return len(cell) >= len("200601") && (strings.HasPrefix(cell, "19") || strings.HasPrefix(cell, "20"))
}

// HasDates reports whether the column has dates, although its title does not say what they mean.
func (t *Tally) HasDates() bool { return 2*t.dates.all > t.filled() }

// PassedDates counts those of these dates that have passed.
func (t *Tally) PassedDates() int { return t.dates.all - t.dates.ahead }
