package profile

import (
	"regexp"

	"xinqiao/exchange"
)

const (
	pairSample = 24
	// alignedColumns is how many leading columns have an alignment although the item does not use them.
	alignedColumns = 6
)

// positionTitle matches columns that are renumbered when a row is deleted.
var positionTitle = regexp.MustCompile(`(?i)序号|行号|排名|名次|顺序|^_?(?:编号|no|id|rn|seq|index|rownum|row_?no)\.?$`)

// alignment samples a column's values, and who has them.
type alignment struct {
	Values, Pairs sample
	Sum           uint32 // of all values' hashes, which no order changes
}

func (a *alignment) add(cell string, subject uint32) {
	h := hash(cell)
	a.Sum += h
	a.Values.add(h, pairSample)
	a.Pairs.add(mix(uint64(h)<<32|uint64(subject)), pairSample)
}

// mostlyIn reports whether a later sample has over half of this one, or cannot tell.
func (s sample) mostlyIn(later sample) bool {
	kept, of := s.keptIn(later, pairSample)
	return 2*kept > of || of < pairSample/3
}

// misaligned finds values that are still present, but beside other subjects or in another column, as when one column
// was sorted or shifted alone. Values that are new, such as adjusted amounts, are no sign of that.
func (c Comparison) misaligned() *exchange.Message {
	if len(c.Reference.Subjects) < minRows || c.lostSubjects() != nil || Shrunk(c.Reference.Rows, c.Load.Rows, 0.1) {
		return nil
	}
	var moved *exchange.Message
	balance := 0 // of the columns that have moved against those that have not
	found := c.eachColumn(func(was, now *Column) *exchange.Message {
		before, after := was.Alignment, now.Alignment
		if before == nil || after == nil || len(before.Values) < pairSample/3 {
			return nil
		}
		permuted := before.Sum == after.Sum && !after.Pairs.mostlyIn(before.Pairs)
		if !permuted && before.Pairs.mostlyIn(after.Pairs) {
			balance--
			return nil
		}
		for _, other := range c.Load.Columns {
			if now.Role != Unused && other.Alignment != nil &&
				2*before.Pairs.shared(other.Alignment.Pairs) > pairSample {
				return c.differs("the values of column %s are now in column %s"+remedy, now.Label(), other.Label())
			}
		}
		if 2*before.Values.shared(after.Values) <= len(before.Values) {
			return nil
		}
		balance++
		moved = c.differs("the values of column %s now belong to other subjects"+remedy, now.Label())
		if now.Role != Unused && (permuted || now.Role == Text && now.Groups == nil) {
			return moved
		}
		return nil // a counter that rises for everybody looks the same, so the other columns decide
	})
	if found == nil && balance > 0 {
		return moved
	}
	return found
}
