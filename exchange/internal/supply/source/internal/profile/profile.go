// Package profile measures a load of a source, compares it with a reference, and has the patterns from which a data
// contract is proposed. The patterns raise questions and holds; they never decide what a signed response says.
package profile

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/table"
)

const (
	// FewRows is how many rows a small source may lose, whatever their share.
	FewRows = 3
	// minRows is the smallest load whose distributions are compared.
	minRows = 30
	// minSubjects is how many subjects must share a value before it is shown.
	minSubjects = 5
)

// A Profile describes one load. It is immutable. A reference is stored as JSON under these field names.
type Profile struct {
	Rows       int
	Duplicates int
	InForce    int    // the rows that the contract does not leave out; in a reference, the most so far
	Filter     string // identifies the contract's row filter, without which InForce cannot be compared
	Columns    []Column
	Subjects   sample
	Last       lastRow
	// Content is a hash of the subjects with their fields and statuses, whatever their order and the file's format.
	Content uint64 `json:",omitempty"`
	Layout
}

// Layout is what a file says outside its rows; see table.Layout.
type Layout struct {
	Units, OtherSheets      []string
	Pages, StatedPages      int
	Unterminated, Truncated bool
	AtRowLimit              bool // a sheet ends where a spreadsheet program must
	Completeness            table.Completeness
	Notes                   []string `json:"-"`          // the titles and notes, which may name people
	Leavers                 string   `json:"-"`          // the text of sheets such as 停发名单 that have no identifiers
	UnreadSheets            []string `json:",omitempty"` // with identifiers, under another header
}

// lastRow describes the row that an interrupted transfer would have cut.
type lastRow struct {
	Subject, Cells uint32 // hashes
	Short          bool   // its last cell is shorter than any above
	Whole          bool   // its last cell is as long as any above, a common value, or unused
}

// A Role says what an item does with a column.
type Role int

// The roles.
const (
	Unused Role = iota
	Subject
	Text
	Date
	Amount
)

// A Spec is what the mapping and the contract say about a column.
type Spec struct {
	Title    string // the catalogue's, for a field
	Role     Role
	Labels   bool     // it is in a list's key, or a parameter selects by it
	Status   bool     // its values may say whether a row counts
	Grouped  bool     // the contract names its groups
	Varies   bool     // it is not compared
	Declared []string // the values whose meaning the contract gives
}

// A Column is the profile of one column.
type Column struct {
	Name      string
	Spec      `json:"-"`
	Shape     Shape
	Alignment *alignment `json:",omitempty"`
	// LastBlank and LastZero are, in a reference, the counts of the last load.
	LastBlank, LastZero int `json:",omitempty"`
	// Groups has the rows by value, and those of a date by month. It is nil if there are too many.
	Groups   map[string]*Group `json:",omitempty"`
	Periods  int               `json:",omitempty"` // in a reference, the most groups so far if they are periods
	StandIns map[string]int    `json:",omitempty"` // values that often mean "no value"
	Dominant string            `json:"-"`          // the value of most rows, unless it is rare
}

// Shape is the distribution of a column's values. A reference keeps that of the accepted load.
type Shape struct {
	Rows, Blank, Zero, Negative int
	Commonest                   int         // rows with the most frequent value; a lower bound
	Numbers                     int         // other than zero
	Magnitude                   float64     // their mean decimal logarithm
	Decades                     map[int]int `json:",omitempty"` // their counts by power of ten
}

// A Group is the rows that have one value.
type Group struct {
	Rows     int
	Peak     int  // in a reference, the most rows so far
	Rare     bool `json:",omitempty"` // in a reference: it has never been common, so no message names it
	Subjects sample
}

// Common reports whether enough subjects have the value to show it.
func (g *Group) Common() bool { return len(g.Subjects) >= minSubjects }

// Label returns the name by which the owner knows the column. A drafted query prefixes unmapped columns with "_".
func (c *Column) Label() string { return cmp.Or(c.Title, strings.TrimPrefix(c.Name, "_")) }

// quantity reports whether the column is an amount, or a field that was taken for a code and has too many numbers.
func (c *Column) quantity() bool {
	const maxCodes = 20
	numeric := 10*(c.Shape.Numbers+c.Shape.Zero) > 9*(c.Shape.Rows-c.Shape.Blank)
	return c.Role == Amount || c.Role == Text && numeric && !c.Labels && (c.Groups == nil || len(c.Groups) > maxCodes)
}

// Coded reports whether a few common values fill most of the column.
func (c *Column) Coded() bool {
	covered := 0
	for _, g := range c.Groups {
		if g.Common() {
			covered += g.Rows
		}
	}
	return c.Role != Amount && covered > 0 && 2*covered >= c.Shape.Rows-c.Shape.Blank
}

// Typical returns the geometric mean of a column of numbers to one digit, or 0.
func (p *Profile) Typical(c *Column) float64 {
	if s := c.Shape; min(s.Numbers, len(p.Subjects)) < minSubjects ||
		2*(s.Numbers+s.Zero) < min(c.measuredRows(), s.Rows-s.Blank) {
		return 0
	}
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(math.Pow(10, c.Shape.Magnitude), 'e', 0, 64), 64)
	return rounded
}

// Column returns the column with a name, or nil.
func (p *Profile) Column(name string) *Column {
	key := Fold(name)
	i := slices.IndexFunc(p.Columns, func(c Column) bool { return Fold(c.Name) == key })
	if i < 0 {
		return nil
	}
	return &p.Columns[i]
}

// columnsByName returns the columns by their folded names. A blank or repeated name has nil.
func (p *Profile) columnsByName() map[string]*Column {
	columns := map[string]*Column{"": nil}
	for i := range p.Columns {
		key := Fold(p.Columns[i].Name)
		if _, taken := columns[key]; taken {
			columns[key] = nil
		} else {
			columns[key] = &p.Columns[i]
		}
	}
	return columns
}

// Fold removes differences of white space, width and letter case.
func Fold(s string) string {
	return strings.ToLower(width.Fold.String(strings.Join(strings.Fields(normalize.Text(s)), "")))
}
