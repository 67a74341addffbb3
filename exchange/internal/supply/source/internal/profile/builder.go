package profile

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
)

const (
	subjectSample = 128
	maxValueBytes = 96 // a longer value is no code
	maxGroups     = 256
	fewGroups     = 8
	// shownRows bounds the rows for an unused column's dominant value and magnitude, which are shown but not compared.
	shownRows = 100_000
	// After those rows, a minor column is measured for one subject in sampleRate.
	sampleRate = 8
	// MaxDeclaredGroups bounds the values of a column whose groups the contract names.
	MaxDeclaredGroups = 10_000
	// maxAllGroups is shared by the columns, so that a wide table takes no more memory than a narrow one.
	maxAllGroups = 65_536
)

// personalTitle matches columns whose values are never shown, even if a household shares one.
var personalTitle = regexp.MustCompile(`(?i)姓名|住址|地址|电话|手机|账号|卡号|^[_/]?(?:name|xm)$|address|phone|mail`)

// A Builder measures a load in one pass and in bounded memory.
type Builder struct {
	profile           Profile
	counters          []counter
	last              []string
	shortest, longest int // the lengths of the last cells above the last row
}

// counter measures one column.
type counter struct {
	*Column
	unread    int // cells whose format hides their value
	frequent  frequent
	maxGroups int
	personal  bool
	minor     bool         // only groups with 1 % of all rows are compared
	decades   [32]int      // from 1e-16
	few       []namedGroup // all groups while there are at most fewGroups, which are faster to search than Groups
}

type namedGroup struct {
	name string
	*Group
}

// NewBuilder takes columns that have only a name and a Spec.
func NewBuilder(columns []Column) *Builder {
	b := &Builder{profile: Profile{Columns: columns}, shortest: math.MaxInt}
	for i := range columns {
		c := counter{Column: &columns[i], maxGroups: min(maxGroups, maxAllGroups/len(columns))}
		if c.Grouped {
			c.maxGroups = MaxDeclaredGroups
		}
		c.personal = personalTitle.MatchString(c.Name) || personalTitle.MatchString(c.Title)
		if c.Role != Subject && (!c.personal || c.Grouped) {
			c.Groups = map[string]*Group{}
		}
		if (c.Role != Unused || i < alignedColumns) && !positionTitle.MatchString(c.Label()) {
			c.Alignment = &alignment{}
		}
		c.minor = c.Role == Unused && c.Alignment == nil && !c.partitions() && !c.Status &&
			!unitTitle.MatchString(Fold(c.Name))
		c.StandIns = map[string]int{}
		b.counters = append(b.counters, c)
	}
	return b
}

// Add measures a row of trimmed cells, one per column. subject is the same for all spellings of an identifier, and
// empty if the row has none.
func (b *Builder) Add(subject string, cells []string) {
	p := &b.profile
	p.Rows++
	p.Last.Subject = uint32(p.Rows)
	if subject != "" {
		p.Last.Subject = hash(subject)
		p.Subjects.add(p.Last.Subject, subjectSample)
	}
	row := uint64(p.Last.Subject)
	for i := range b.counters {
		c := &b.counters[i]
		c.add(cells[i], p.Last.Subject)
		if c.Role > Subject || c.Status || c.Varies { // a column that ends rows varies
			row += uint64(hash(cells[i])) << 16
		}
	}
	p.Content += row * (row ^ row>>29 | 1)
	if n := len(b.last); n > 0 {
		b.shortest = min(b.shortest, len(b.last[n-1]))
		b.longest = max(b.longest, len(b.last[n-1]))
	}
	b.last = append(b.last[:0], cells...)
}

func (c *counter) add(cell string, subject uint32) {
	c.Shape.Rows++
	switch {
	case cell == "":
		c.Shape.Blank++
	case c.Role == Subject || len(cell) > maxValueBytes:
	case cell == normalize.UnknownFormat || cell == normalize.OtherUnit:
		c.unread++
	case c.minor && c.Shape.Rows > shownRows:
		if subject%sampleRate == 0 {
			c.addGroup(cell, subject, sampleRate)
		}
	default:
		if c.Role != Unused || c.Shape.Rows <= shownRows {
			c.frequent.add(cell, subject)
			c.addNumber(cell)
		}
		if c.Alignment != nil {
			c.Alignment.add(cell, subject)
		}
		c.addGroup(cell, subject, 1)
		if value := standIn(c.Role, cell); value != "" && len(c.StandIns) < maxGroups {
			c.StandIns[strings.Clone(value)]++
		}
	}
}

func (c *counter) addGroup(cell string, subject uint32, rows int) {
	if c.Groups == nil {
		return
	}
	g := c.find(groupName(cell))
	g.Rows += rows
	g.Subjects.add(subject, minSubjects)
}

// find returns or adds a group. It gives up the column's groups when there are too many.
func (c *counter) find(name string) *Group {
	for _, g := range c.few {
		if g.name[len(g.name)-1] == name[len(name)-1] && g.name == name {
			return g.Group
		}
	}
	if g := c.Groups[name]; g != nil {
		return g
	}
	added := namedGroup{strings.Clone(name), &Group{}}
	c.Groups[added.name] = added.Group
	c.few = append(c.few, added)
	if len(c.Groups) > fewGroups {
		c.few = nil
	}
	if len(c.Groups) > c.maxGroups {
		c.Groups = nil
	}
	return added.Group
}

// numberIn returns the value of a cell that is measured as a number.
func (c *counter) numberIn(cell string) (v float64, ok bool) {
	switch {
	case c.Role == Date:
		return 0, false
	case len(cell) < 10 && countDigits(cell) == len(cell): // most are, and ParseFloat is slow
		n, _ := strconv.Atoi(cell)
		return float64(n), true
	case c.Role == Amount:
		cell, _ = normalize.Number(cell) // a bad cell is empty, and is reported elsewhere
	case !isPlainNumber(cell):
		return 0, false
	}
	v, _ = strconv.ParseFloat(cell, 64)
	return v, true
}

func (c *counter) addNumber(cell string) {
	v, ok := c.numberIn(cell)
	if !ok {
		return
	}
	if v == 0 {
		c.Shape.Zero++
		return
	}
	if v < 0 {
		c.Shape.Negative++
	}
	log := math.Log10(math.Abs(v))
	c.Shape.Numbers++
	c.Shape.Magnitude += log
	c.decades[min(max(int(log+16), 0), len(c.decades)-1)]++
}

// isPlainNumber leaves out numbers as long as a telephone's.
func isPlainNumber(cell string) bool {
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(cell, "-"), ".")
	return len(whole) < 11 && countDigits(whole) == len(whole) && countDigits(fraction) == len(fraction)
}

// Finish returns the profile. The Builder cannot be used afterwards.
func (b *Builder) Finish(layout Layout) *Profile {
	p := b.profile
	p.Layout = layout
	for i := range b.counters {
		b.counters[i].finish()
		p.Units = append(p.Units, p.Columns[i].unitsInCells()...)
	}
	p.Units = slices.Compact(slices.Sorted(slices.Values(p.Units)))
	for _, cell := range b.last {
		p.Last.Cells += hash(cell) // a sum, because the order of the columns may change
	}
	if n := len(b.last); n > 0 && p.Rows > minSubjects {
		cell := b.last[n-1]
		column := &p.Columns[n-1]
		p.Last.Short = len(cell) < b.shortest
		p.Last.Whole = len(cell) >= b.longest || column.Role == Unused ||
			column.Role == Text && column.group(cell).Common()
	}
	return &p
}

func (c *counter) finish() {
	s := &c.Shape
	rows := c.measuredRows()
	// Those cells are errors of their own. They must not hold the item's other fields by seeming to have changed.
	c.Varies = c.Varies || 20*c.unread > s.Rows
	s.Magnitude /= float64(max(s.Numbers, 1))
	s.Decades = map[int]int{}
	for i, n := range c.decades {
		if n > 0 {
			s.Decades[i-16] = n
		}
	}
	for _, slot := range c.frequent {
		s.Commonest = max(s.Commonest, slot.Rows)
		if 2*slot.Rows > rows && slot.Common() && !c.personal {
			c.Dominant = string(slot.value)
		}
	}
	c.dropPlausibleStandIns()
}

func (c *Column) measuredRows() int {
	if c.Role == Unused {
		return min(c.Shape.Rows, shownRows)
	}
	return c.Shape.Rows
}
