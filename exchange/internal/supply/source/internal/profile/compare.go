package profile

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/table"
)

// remedy ends the format of every difference. Comparison.differs adds its arguments.
const remedy = ": repair the data, or run xinqiao source accept %s --rows %d"

// roundLimit matches the row limits of export tools.
var roundLimit = regexp.MustCompile(`^[1-9]0{3,}$`)

// A Comparison finds how a load differs from its item's reference. Its methods return the first difference, or nil.
type Comparison struct {
	Load      *Profile
	Reference *Profile // the zero Profile for a first load
	Tolerance float64  // the share of its rows that a source may lose
	// For the remedy:
	Item exchange.Item
	Rows int
}

func (c Comparison) differs(format string, args ...any) *exchange.Message {
	return &exchange.Message{Key: format, Args: append(args, c.Item, c.Rows)}
}

// Shrunk reports whether a loss is beyond the tolerance.
func Shrunk(before, now int, tolerance float64) bool {
	lost := before - now
	return (lost > FewRows || tolerance == 0) && float64(lost) > tolerance*float64(before)+1e-6
}

// Partial returns what the load itself shows of being a part of the register, unless the reference shows the same.
func (c Comparison) Partial() *exchange.Message {
	now, was := c.Load, c.Reference
	if was.Rows != now.Rows {
		was = &Profile{}
	}
	switch {
	case now.statedPart() != nil && was.statedPart() == nil:
		return c.differs("%v"+remedy, now.statedPart())
	case now.AtRowLimit && !was.AtRowLimit:
		return c.differs("the file ends exactly at a spreadsheet's row limit" + remedy)
	}
	return nil
}

// statedPart returns what a file says about its missing pages or rows. Unlike Completeness, these fields are also in
// the references that earlier releases have stored.
func (l Layout) statedPart() *exchange.Message {
	return table.Completeness{Pages: l.Pages, StatedPages: l.StatedPages, Truncated: l.Truncated}.Missing()
}

// Loss returns a sign that rows are missing. The rows that are present can still be trusted.
func (c Comparison) Loss() *exchange.Message {
	now, was := c.Load, c.Reference
	if was.Rows == 0 {
		return nil
	}
	for _, sheet := range now.OtherSheets {
		if !slices.Contains(was.OtherSheets, sheet) {
			return c.differs("the new sheet %s has rows that are not read"+remedy, sheet)
		}
	}
	switch {
	case c.cutOff():
		return c.differs("the file no longer ends with a line end, and seems to be cut off" + remedy)
	case now.Filter != "" && now.Filter == was.Filter && Shrunk(was.InForce, now.InForce, c.Tolerance):
		return c.differs("the rows in force have fallen from %d to %d"+remedy, was.InForce, now.InForce)
	case was.Rows < minRows || c.Tolerance == 1:
		return nil
	case Shrunk(was.Rows, now.Rows, 0.005) && roundLimit.MatchString(strconv.Itoa(now.Rows)):
		return c.differs("the rows have fallen from %d to exactly %d, as at an export's limit"+remedy, was.Rows,
			now.Rows)
	case rose(was.Duplicates, was.Rows, now.Duplicates, now.Rows, 0.1):
		return c.differs("%d rows repeat another row's subject and key"+remedy, now.Duplicates)
	}
	return cmp.Or(c.eachColumn(c.lostGroup), c.lostSubjects())
}

// cutOff tells an interrupted transfer from an editor that drops the final line end.
func (c Comparison) cutOff() bool {
	switch now, was := c.Load, c.Reference; {
	case !now.Unterminated || was.Unterminated || now.Last.Cells == was.Last.Cells:
		return false
	case now.Last.Short || 100*(was.Rows-now.Rows) > was.Rows:
		return true
	default:
		return !now.Last.Whole && (now.Rows < was.Rows || now.Last.Subject == was.Last.Subject)
	}
}

// lostSubjects finds a loss that other rows make up for, as when another register's file is delivered.
func (c Comparison) lostSubjects() *exchange.Message {
	const samplingError = 0.1
	kept, of := c.Reference.Subjects.keptIn(c.Load.Subjects, subjectSample)
	if of >= minRows && Shrunk(of, kept, c.Tolerance+samplingError) {
		return c.differs("%d of %d sampled subjects are gone"+remedy, of-kept, of)
	}
	return nil
}

// Meaning returns a sign that the values no longer mean what they did. No row can then be trusted.
func (c Comparison) Meaning() *exchange.Message {
	return cmp.Or(c.newUnit(), c.eachColumn(c.changedMagnitude), c.eachColumn(c.changedShape),
		c.eachColumn(c.changedCodes), c.misaligned())
}

// newUnit returns a newly stated unit that replaces or contradicts another.
func (c Comparison) newUnit() *exchange.Message {
	for _, unit := range c.Load.Units {
		if slices.Contains(c.Reference.Units, unit) || c.Load.amounts() == 0 {
			continue
		}
		if other := rival(unit, c.Load.Units); other != "" {
			return c.differs("the data states both %s and %s as its unit"+remedy, other, unit)
		}
		if other := rival(unit, c.Reference.Units); other != "" {
			return c.differs("the stated unit was %s, and now is %s"+remedy, other, unit)
		}
	}
	return nil
}

func (c Comparison) eachColumn(compare func(was, now *Column) *exchange.Message) *exchange.Message {
	before, after := c.Reference.columnsByName(), c.Load.columnsByName()
	for _, column := range c.Load.Columns {
		name := Fold(column.Name)
		if before[name] == nil || after[name] == nil || column.Varies {
			continue
		}
		if difference := compare(before[name], after[name]); difference != nil {
			return difference
		}
	}
	return nil
}

func (c Comparison) changedMagnitude(was, now *Column) *exchange.Message {
	needed := minRows
	if !slices.Equal(c.Load.Units, c.Reference.Units) {
		needed = 1 // a unit has appeared or gone, which is evidence of its own
	}
	if !now.quantity() || min(was.Shape.Numbers, now.Shape.Numbers) < needed {
		return nil
	}
	const jump = 5 // below a factor of ten, and above any adjustment of rates
	switch factor := math.Pow(10, now.Shape.Magnitude-was.Shape.Magnitude); {
	case factor >= jump:
		return c.differs("the numbers in column %s are about %d times larger"+remedy, now.Label(), int(factor+0.5))
	case 1/factor >= jump:
		return c.differs("the numbers in column %s are about %d times smaller"+remedy, now.Label(), int(1/factor+0.5))
	}
	outliers := 0 // as when one district reports in another unit
	for decade, rows := range now.Shape.Decades {
		if known := was.Shape.Decades; 20*(known[decade-1]+known[decade]+known[decade+1])*now.Shape.Numbers <
			rows*was.Shape.Numbers {
			outliers += rows
		}
	}
	if outliers >= minSubjects && 50*outliers >= now.Shape.Numbers {
		return c.differs("%d numbers in column %s are far outside its usual range"+remedy, outliers, now.Label())
	}
	return nil
}

func (c Comparison) changedShape(was, now *Column) *exchange.Message {
	if now.Role == Unused {
		return nil
	}
	for _, value := range slices.Sorted(maps.Keys(now.StandIns)) {
		if was.StandIns[value] == 0 && !slices.Contains(now.Declared, value) &&
			20*now.StandIns[value] >= now.Shape.Rows {
			return c.differs("column %s now has %s in %d rows, which may stand for no value"+remedy,
				now.Label(), value, now.StandIns[value])
		}
	}
	switch a, b := was.Shape, now.Shape; {
	case min(a.Rows, b.Rows) < minRows:
	case rose(a.Blank, a.Rows, b.Blank, b.Rows, 0.15), c.doubled(was.LastBlank, b.Blank):
		return c.differs("column %s had %d blank cells, and now has %d"+remedy, now.Label(), a.Blank, b.Blank)
	case rose(a.Zero+a.Negative, a.Rows, b.Zero+b.Negative, b.Rows, 0.15) && now.quantity(),
		c.doubled(was.LastZero, b.Zero) && now.quantity():
		return c.differs("column %s had %d cells without a positive number, and now has %d"+remedy,
			now.Label(), a.Zero+a.Negative, b.Zero+b.Negative)
	case rose(a.Commonest, a.Rows, b.Commonest, b.Rows, 0.5) && (now.Role != Text || now.periods() == nil) &&
		len(now.Declared) == 0:
		return c.differs("column %s now has the same value in %d of %d rows"+remedy, now.Label(), b.Commonest, b.Rows)
	}
	return nil
}

// doubled reports whether a count has jumped since the last load, by more than new rows explain.
func (c Comparison) doubled(was, now int) bool {
	rise := now - was - max(c.Load.Rows-c.Reference.Rows, 0)
	return rise >= max(was, minSubjects) && 100*rise >= 3*c.Load.Rows
}

// rose reports whether a share has risen by at least step, and by three standard errors.
func rose(was, wasOf, now, nowOf int, step float64) bool {
	pooled := float64(was+now) / float64(wasOf+nowOf)
	standardError := math.Sqrt(pooled * (1 - pooled) * (1/float64(wasOf) + 1/float64(nowOf)))
	return float64(now)/float64(nowOf)-float64(was)/float64(wasOf) >= max(step, 3*standardError)
}
