package roworder

const (
	// fewRows are no run, unless they are the last and are known not to be one household.
	fewRows = 3
	// A run has at least this many households. Where the file does not show households, each subject counts as one, and
	// a run must be longer than a family.
	minHouseholds, minSubjects = 3, 7
	// At the end, where an interrupted export loses its rows, this many are enough.
	minAtEnd = 2
	// falseRuns is the accepted chance that scattered departures form a run in one export.
	falseRuns = 0.001
	// maxGap is how many remaining rows may stand between a run and further lost rows that count as part of it.
	maxGap = 2
)

// A span is the entries from first to last.
type span struct{ first, last int }

// A stretch is lost rows that follow each other directly.
type stretch struct {
	span
	rows, households int
	atEnd            bool
	divides          bool // it begins within a household
}

// layout is where the lost rows stood.
type layout struct {
	stretches     []stretch
	rows          int
	hasHouseholds bool
}

func readLayout(before Record, lost losses) (l layout, err error) {
	var previous Row
	open := false    // the last stretch may go on
	counted := false // it has a row of the current household
	s := before.scan()
	for s.next() {
		l.rows++
		sameHousehold := s.row&continues != 0
		l.hasHouseholds = l.hasHouseholds || sameHousehold && s.row.subject() != previous.subject()
		previous = s.row
		counted = counted && sameHousehold
		if !lost.gone.has(s.position) {
			open = open && lost.absent.has(s.position) // a lost row that did not count is no gap
			continue
		}
		if !open {
			l.stretches = append(l.stretches, stretch{span: span{first: s.position}, divides: sameHousehold})
			open = true
			counted = false
		}
		current := &l.stretches[len(l.stretches)-1]
		current.last = s.position
		current.rows++
		if !counted {
			current.households++
			counted = true
		}
	}
	if open {
		last := &l.stretches[len(l.stretches)-1]
		last.atEnd = true
		if last.divides { // a household leaves together, but a file is cut off anywhere
			last.households = max(last.households, minAtEnd)
		}
	}
	return l, s.err
}

// shortestRuns returns how many households make a run, within the file and at its end. The more scattered departures
// there are, the more of them follow each other by chance.
func (l layout) shortestRuns() (within, atEnd int) {
	least := minSubjects
	if l.hasHouseholds {
		least = minHouseholds
	}
	scattered, longest := 0, 0
	for _, s := range l.stretches {
		if s.households < least && !s.atEnd {
			scattered += s.rows
			longest = max(longest, s.households)
		}
	}
	share := float64(scattered) / float64(l.rows+1)
	byChance := func(places int) (households int) {
		for chance := float64(places) * share; chance > falseRuns && households < l.rows; chance *= share {
			households += longest
		}
		return households
	}
	return max(least, byChance(l.rows)+1), max(minAtEnd, byChance(1)+1)
}

// findRuns returns the places, in order, at which too many consecutive rows are lost.
func findRuns(before Record, lost losses) (runs []span, err error) {
	l, err := readLayout(before, lost)
	within, atEnd := l.shortestRuns()
	var place span
	isRun := false
	for i, s := range l.stretches {
		if i == 0 || s.first-place.last > maxGap+1 {
			place.first = s.first
			isRun = false
		}
		place.last = s.last
		long := s.rows > fewRows && s.households >= within
		if s.atEnd && s.households >= atEnd {
			long = s.rows > fewRows || s.rows >= minAtEnd && (l.hasHouseholds || s.divides)
		}
		if isRun {
			runs[len(runs)-1] = place
		} else if long {
			runs = append(runs, place)
			isRun = true
		}
	}
	return runs, err
}
