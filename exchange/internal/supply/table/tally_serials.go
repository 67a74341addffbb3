package table

import (
	"math"
	"regexp"
)

// The patterns apply to folded text.
var (
	serialTitle = regexp.MustCompile(`^(?:总?序号?|顺序号?|行号|#|no\.?|s/n|seq(?:_?no)?|serial(?:no\.?)?|xh|` +
		`row(?:_?num(?:ber)?|_?no)?|rn)(?:[._]?\d|\(.*\))?$`)
	// codeTitle matches the columns whose numbers are assigned once, and so may start anywhere and have gaps.
	codeTitle = regexp.MustCompile(`(?:[号码年度份期]|id|code|key|no\.?|num|number|year|bh|hm|dm)(?:\(.*\))?$`)
)

// serials has a table's serial numbers (序号). They may be in any order, repeat, and start again in each group.
type serials struct {
	titled bool
	// inFirstColumn is set if the first column has an unknown title. It counts the rows if it mostly rises by one.
	inFirstColumn bool

	seen                    []uint64 // a bit for each number
	numbers, distinct       int
	unread, steps           int
	lowest, highest, latest int
}

func (s *serials) add(value float64, isNumber bool) {
	const maxSerial = 1 << 26
	if !isNumber || value < 0 || value != math.Trunc(value) {
		s.unread++
		return
	}
	n := int(min(value, maxSerial))
	if s.numbers == 0 {
		s.lowest = n
	} else if n == s.latest+1 {
		s.steps++
	}
	s.numbers++
	s.latest = n
	s.lowest = min(s.lowest, n)
	s.highest = max(s.highest, n)
	for len(s.seen) <= n/64 {
		s.seen = append(s.seen, 0)
	}
	if bit := uint64(1) << (n % 64); s.seen[n/64]&bit == 0 {
		s.seen[n/64] |= bit
		s.distinct++
	}
}

// result returns the first number and how many are skipped after it, or zeros if the table has no serial numbers.
func (s *serials) result(rows int) (first, missing int) {
	const minSteps = 10
	if s.numbers <= s.unread || !s.titled && (s.steps < minSteps || 10*s.steps < 8*rows) {
		return 0, 0
	}
	if s.highest == rows { // some numbers were merely left blank or typed twice
		return 0, 0
	}
	if s.lowest-s.unread > 1 {
		first = s.lowest
	}
	return first, max(0, s.highest-s.lowest+1-s.distinct-s.unread)
}
