package roworder

import "slices"

// A block is consecutive rows with one key, as a list that is sorted by month has for each month.
type block struct {
	key  Row
	day  day
	rows []Row
}

// lastBlocks returns the last two blocks of a record whose first date column is its key.
func lastBlocks(r Record) (previous, last block, err error) {
	s := r.scan()
	for s.next() {
		if key := s.row.key(); key != last.key || last.rows == nil {
			previous, last = last, block{key: key, day: s.days[0], rows: previous.rows[:0]}
		}
		last.rows = append(last.rows, s.row)
	}
	return previous, last, s.err
}

// unfinishedPeriod returns the rows that Now lacks if it breaks off within a new period. Those rows have never been
// loaded. But if the period repeats the subjects of the one before up to some place, the others are to follow.
func (c Comparison) unfinishedPeriod() (missing Missing, err error) {
	_, known, err := lastBlocks(c.Before)
	if err != nil {
		return nil, err
	}
	previous, last, err := lastBlocks(c.Now)
	if err != nil || previous.day == 0 || last.day <= max(previous.day, known.day) {
		return nil, err
	}
	present := map[Row]bool{}
	for _, r := range last.rows {
		present[r.subject()] = true
	}
	final := last.rows[len(last.rows)-1].subject()
	end := slices.IndexFunc(previous.rows, func(r Row) bool { return r.subject() == final }) + 1
	repeated := 0
	for i, r := range previous.rows {
		switch {
		case present[r.subject()] && i >= end:
			return nil, nil // the order differs
		case present[r.subject()]:
			repeated++
		case i >= end && r&ended == 0:
			missing = append(missing, r.subject()<<(keyBits+flagBits)|last.key)
		}
	}
	if len(missing) < minSubjects || 2*repeated <= max(end, len(last.rows)) {
		return nil, nil
	}
	return missing, nil
}
