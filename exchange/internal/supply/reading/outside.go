package reading

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange/internal/core/normalize"
)

// A file can end a row without a word in its cells. Answers and questions name these ways as if they were columns.
const (
	MarkColumn    = "(mark)"    // its colour, font or sign; see table.Row
	SheetColumn   = "(sheet)"   // the name of its sheet
	HeadingColumn = "(heading)" // the last heading above it
)

// These marks come from a note of the table.
const (
	NamedMark  = "named in a note"
	UnseenMark = "colours not in the file" // a note explains them
)

const positionPrefix = "(column "

// ByPosition names a column whose title is missing or repeated. The first is at 0.
func ByPosition(at int) string { return positionPrefix + strconv.Itoa(at+1) + ")" }

// IsPseudoColumn reports whether a name is no title in the table: one of the names above, or a result of ByPosition.
func IsPseudoColumn(column string) bool {
	return column == MarkColumn || column == SheetColumn || column == HeadingColumn ||
		strings.HasPrefix(column, positionPrefix)
}

// Outside follows what a table says about its rows outside their cells.
type Outside struct {
	Names   []int  // the columns with people's names
	Section string // see Heading

	serials   []int // the columns with serial numbers
	formatted bool  // some row is marked by a colour or a font
}

// FindColumns takes the titles of the table's columns, and sets Names.
func (o *Outside) FindColumns(titles []string) {
	for at, title := range titles {
		if HasNames(title) {
			o.Names = append(o.Names, at)
		}
		if serialName.MatchString(headword(title)) {
			o.serials = append(o.serials, at)
		}
	}
}

// Notes is what the notes of a table mean for its rows. It is only known after the last row.
type Notes struct {
	Naming      []string // those that may end the rows of the people whom they name
	Serials     [][2]int // the ranges of serial numbers that they name
	UnseenMarks bool     // one explains colours that the file does not have
}

// Equal reports whether both mean the same.
func (n Notes) Equal(other Notes) bool {
	return slices.Equal(n.Naming, other.Naming) && slices.Equal(n.Serials, other.Serials) &&
		n.UnseenMarks == other.UnseenMarks
}

func (n Notes) numbers(cell string) bool {
	serial, err := strconv.Atoi(normalize.Text(cell))
	return err == nil && slices.ContainsFunc(n.Serials, func(r [2]int) bool { return r[0] <= serial && serial <= r[1] })
}

// serialsIn returns the ranges in a note such as 序号5、9至11已死亡.
func serialsIn(note string) (ranges [][2]int) {
	for _, list := range serialList.FindAllString(note, -1) {
		for _, m := range serialRange.FindAllStringSubmatch(list, -1) {
			first, _ := strconv.Atoi(m[1]) // the pattern admits only digits
			last, _ := strconv.Atoi(cmp.Or(m[2], m[1]))
			ranges = append(ranges, [2]int{first, last})
		}
	}
	return ranges
}

var longNumber = regexp.MustCompile(`\d{7}`)

// TakeHeading reports whether a row is a heading such as 已离职人员, and so nobody's row. A merged heading has its text
// in several cells. A plain text in a later column is none, because it may continue the row above.
func (o *Outside) TakeHeading(cells []string) bool {
	var text string
	for at, cell := range cells {
		switch cell = normalize.Trim(cell); {
		case cell == "":
		case text == "" && (at < 2 || announcement.MatchString(cell) || numbering.MatchString(cell)):
			text = cell
		case cell != text:
			return false
		}
	}
	if longNumber.MatchString(text) {
		return false
	}
	section, ok := Heading(text)
	o.Section = cmp.Or(strings.Clone(section), o.Section)
	return ok
}

// Mark returns a row's value in MarkColumn. mark is that of table.Row.
func (o *Outside) Mark(mark string, cells []string, n Notes) string {
	o.formatted = o.formatted || mark != "" && !strings.HasPrefix(mark, "sign ")
	for _, note := range n.Naming {
		for _, at := range o.Names {
			if name := normalize.Text(cells[at]); utf8.RuneCountInString(name) > 1 && strings.Contains(note, name) {
				return NamedMark
			}
		}
	}
	if n.Serials != nil && slices.ContainsFunc(o.serials, func(at int) bool { return n.numbers(cells[at]) }) {
		return NamedMark
	}
	if n.UnseenMarks {
		return cmp.Or(mark, UnseenMark)
	}
	return mark
}

var (
	colourWord = regexp.MustCompile(`标[红黄蓝绿灰色]|[红黄蓝绿灰橙紫粉]色?(?:字|底|背景|填充|标[注记示出识])|` +
		`[红黄蓝绿灰橙紫粉]色(?:部分|行[^动]|的|为|表示)|底[色纹]|颜色|删除线|加粗|斜体|下划线|加框`)
	signWord    = regexp.MustCompile(`[带标加打注]有?\PL{0,2}[*＊※★☆△▲●○◆◇■□#×]|[*＊※★☆△▲●○◆◇■□#×]\PL?(?:号|为|表示|者)|星号`)
	serialList  = regexp.MustCompile(`(?:序号为?|第)[\d\s、，,和及与至到~－-]+`)
	serialRange = regexp.MustCompile(`(\d+)(?:\s*[至到~－-]\s*(\d+))?`)
	notePrefix  = regexp.MustCompile(`^\s*(?:注|备注|说明|附注)`)
)

// ReadNotes takes the titles and notes of the table, after its last row.
func (o *Outside) ReadNotes(texts []string) (n Notes) {
	for _, text := range texts {
		n.UnseenMarks = n.UnseenMarks || !o.formatted && colourWord.MatchString(text)
		if notePrefix.MatchString(text) && mentionsEnd(text) {
			n.Naming = append(n.Naming, text)
			n.Serials = append(n.Serials, serialsIn(text)...)
		}
	}
	return n
}

// Legend returns those of a table's notes that explain a colour or a sign on its rows.
func Legend(notes []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(notes), func(note string) bool {
		return !colourWord.MatchString(note) && !signWord.MatchString(note)
	}), " ")
}

var oneColour = regexp.MustCompile(`^[a-z ]+ (?:fill|text)(?: in [^+]+)?$`)

// hasCommonColour reports whether all rows have the same colour, which then sets none of them apart.
func (t *Tally) hasCommonColour() bool {
	return t.title == MarkColumn && t.Rows > 1 && len(t.cells) == 1 &&
		slices.ContainsFunc(t.values(), oneColour.MatchString)
}
