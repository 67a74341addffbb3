package roworder

import (
	"cmp"
	"slices"
)

// partRows bounds the memory of a comparison. Larger records are compared in parts, by subject.
const partRows = 1 << 20

// Missing is the rows that have disappeared in runs, in ascending order.
type Missing []Row

// Has reports whether a row of the subject is missing.
func (m Missing) Has(subject string) bool {
	if len(m) == 0 {
		return false
	}
	_, found := slices.BinarySearchFunc(m, subjectOf(subject),
		func(r, subject Row) int { return cmp.Compare(r.subject(), subject) })
	return found
}

// A Comparison compares the records of two exports.
type Comparison struct {
	Before, Now Record
	Rows        int     // roughly, of each
	IsList      bool    // a subject may have rows for several periods
	Missing     Missing // the rows that Before already lacks
}

// positions is a set of entries of Before.
type positions []uint64

func (p positions) has(i int) bool { return i/64 < len(p) && p[i/64]>>(i%64)&1 == 1 }

func (p *positions) add(i int) {
	for i/64 >= len(*p) {
		*p = append(*p, 0)
	}
	(*p)[i/64] |= 1 << (i % 64)
}

// losses is what Now lacks.
type losses struct {
	absent  positions // Now has no such row
	gone    positions // nor has the subject another row in its place
	missing Missing   // of Comparison.Missing
}

// Run returns the rows that Now lacks, and that have disappeared in a run, now or earlier.
func (c Comparison) Run() (Missing, error) {
	var lost losses
	parts := Row(c.Rows/partRows + 1)
	for part := range parts {
		if err := c.addLosses(&lost, func(r Row) bool { return parts == 1 || r.subject()%parts == part }); err != nil {
			return nil, err
		}
	}
	runs, err := findRuns(c.Before, lost)
	if err != nil {
		return nil, err
	}
	inRuns, err := c.rowsOf(runs, lost)
	var awaited Missing
	if err == nil && c.IsList {
		awaited, err = c.unfinishedPeriod()
	}
	missing := slices.Concat(lost.missing, inRuns, awaited)
	slices.Sort(missing)
	return missing, err
}

// addLosses compares the rows of some subjects.
func (c Comparison) addLosses(lost *losses, inPart func(Row) bool) error {
	rows, err := c.balance(inPart)
	if err != nil {
		return err
	}
	subjects := balance{}
	for r, n := range rows {
		subjects.add(r.subject(), n)
	}
	before := c.Before.scan()
	for before.next() {
		if r := before.row; inPart(r) && rows[r.identity()] > 0 {
			lost.absent.add(before.position)
			if subjects[r.subject()] > 0 && r&ended == 0 {
				lost.gone.add(before.position)
			}
		}
	}
	for _, r := range c.Missing {
		if inPart(r) && rows[r]+rows[r|ended] >= 0 {
			lost.missing = append(lost.missing, r)
		}
	}
	return before.err
}

// rowsOf returns the lost rows in the runs, except in those that are a period which has rolled off.
func (c Comparison) rowsOf(runs []span, lost losses) (missing Missing, err error) {
	if len(runs) == 0 {
		return nil, nil
	}
	rolled, err := c.rolledOff(lost.absent)
	if err != nil {
		return nil, err
	}
	before := c.Before.scan()
	for _, run := range runs {
		var rows Missing
		unexplained := 0
		for before.position < run.last && before.next() {
			if before.position < run.first || !lost.gone.has(before.position) {
				continue
			}
			rows = append(rows, before.row.identity())
			if !rolled.covers(before.days) {
				unexplained++
			}
		}
		if unexplained > fewRows || unexplained == len(rows) {
			missing = append(missing, rows...)
		}
	}
	return missing, before.err
}
