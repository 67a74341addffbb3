package roworder

import (
	"errors"
	"slices"
)

// maxUnmatched rows in a balance show that two records differ in order. Sorting is then faster than a large map.
const maxUnmatched = 1 << 14

// balance has, for each row, how many more times Before has it than Now. It has no zeros.
type balance map[Row]int32

func (b balance) add(r Row, n int32) {
	if n += b[r]; n == 0 {
		delete(b, r)
	} else {
		b[r] = n
	}
}

// balance reads both records in step, so that it stays small and is seldom used while their orders are similar.
func (c Comparison) balance(inPart func(Row) bool) (balance, error) {
	rows := balance{}
	before := c.Before.scan()
	now := c.Now.scan()
	was, is := before.nextOf(inPart), now.nextOf(inPart)
	for was != endOfRecord || is != endOfRecord {
		if len(rows) > maxUnmatched {
			rows.addUnordered(before.rest(was, inPart), now.rest(is, inPart))
			break
		}
		if was == is {
			was, is = before.nextOf(inPart), now.nextOf(inPart)
			continue
		}
		// A reader whose row the other has passed is behind, and goes on alone.
		beforeBehind := rows[was] < 0 || is == endOfRecord
		nowBehind := rows[is] > 0 || was == endOfRecord
		if beforeBehind || !nowBehind {
			rows.add(was, 1)
			was = before.nextOf(inPart)
		}
		if nowBehind || !beforeBehind {
			rows.add(is, -1)
			is = now.nextOf(inPart)
		}
	}
	return rows, errors.Join(before.err, now.err)
}

// addUnordered adds the rows that only one of two lists has. It sorts both.
func (b balance) addUnordered(before, now []Row) {
	slices.Sort(before)
	slices.Sort(now)
	for len(before) > 0 || len(now) > 0 {
		switch {
		case len(now) == 0 || len(before) > 0 && before[0] < now[0]:
			b.add(before[0], 1)
			before = before[1:]
		case len(before) == 0 || now[0] < before[0]:
			b.add(now[0], -1)
			now = now[1:]
		default:
			before = before[1:]
			now = now[1:]
		}
	}
}

// endOfRecord is no row's identity.
const endOfRecord = continues

// nextOf returns the identity of the next row of a part.
func (s *scanner) nextOf(inPart func(Row) bool) Row {
	for s.next() {
		if inPart(s.row) {
			return s.row.identity()
		}
	}
	return endOfRecord
}

// rest returns the last result of nextOf, and all further ones.
func (s *scanner) rest(last Row, inPart func(Row) bool) (rows []Row) {
	for r := last; r != endOfRecord; r = s.nextOf(inPart) {
		rows = append(rows, r)
	}
	return rows
}
