package table

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Layout is what a file says about its table outside the data rows.
type Layout struct {
	// Units are those in titles, notes, footers and a second header tier: sorted, distinct and spelled as by Unit.
	Units []string
	// Pages is the number of distinct page numbers, and StatedPages the total, as in 第1页/共5页. Either may be 0.
	Pages, StatedPages int
	// OtherSheets have data under a header with Options.Columns, continue the table without one, or are unreadable.
	OtherSheets []string
	// Unterminated is set for a text file whose last data row has no line ending.
	Unterminated bool
	// Truncated is set if a title or footer says that rows are left out, or a line is a program's error.
	Truncated bool
	// Notes has the text of the titles, notes and footers, with the cells joined by a space. They are distinct, and at
	// most 50 of at most 300 characters.
	Notes []string
}

// The patterns apply to the result of plainText.
var (
	pageNumber = regexp.MustCompile(`第 ?(\d+) ?页|(?:页[码次]|当前页|\bpage)[ :]*(\d+)|(\d+) ?/ ?\d+ ?页`)
	pageTotal  = regexp.MustCompile(`(?:[共总]计?:?|/) ?(\d+) ?页|(?:总页数|total pages)[ :]*(\d+)|` +
		`(?:页[码次数]|当前页|\bpage)[ :]*\d+ ?(?:/|of) ?(\d+)`)
	partShown = regexp.MustCompile(`(?:显示|展示|导出|列出|返回)了?(?:前|最[近新]) ?\d[\d, ]*万?[条行]|` +
		`[仅只](?:显示|展示|导出|列出)了?(?:部分(?:数据|记录|结果)|当前页|本页| ?\d[\d,]* ?万?[条行])|[已被]截断|\(节选\)|` +
		`\b(?:first|top|limited to) \d[\d, ]*(?:rows|records|results)|\b(?:results?|output) (?:\w+ )?truncated`)
	rangeShown = regexp.MustCompile(`(?:showing|displaying|rows|records) \d[\d,]*(?: ?(?:-|–|to) ?[\d,]+)? of ` +
		`(\d[\d,]*)|\d ?条? ?[-~到至] ?第? ?\d+ ?[条项行]?(?:记录|结果)?[ ,/]*总?共 ?(\d[\d,]*) ?[条项行]`)
	// statedThings counts things of which each has at least one row.
	statedThings = regexp.MustCompile(`(?:共|[共合总]计)[: ]*(\d[\d,]*) ?[户家]`)
	// toolError is what an export's program has written in place of the remaining rows.
	toolError = regexp.MustCompile(`^(?:ORA-\d{5}|SP2-\d{4}|ERROR(?::| \d| at line)|Msg \d+|消息 \d+|Traceback |` +
		`(?:java|System)\.[\w.]+Exception|(?:导出|查询)(?:失败|超时|中断))`)
	continues = regexp.MustCompile(`(?:^|[^\pL])(?:未完(?:待续)?|待续|[接转续]下页|to be continued)` + wordEnd)
)

// layoutNotes collects a Layout.
type layoutNotes struct {
	Layout
	units      map[string]bool
	pages      map[int]bool
	rows       int
	total      int  // the 95 in "showing 1-20 of 95"
	incomplete bool // a footer announces more rows, and none has followed
}

// Layout is complete after Next has returned io.EOF.
func (r *Reader) Layout() Layout {
	n := &r.notes
	layout := n.Layout
	layout.Units = slices.Sorted(maps.Keys(n.units))
	layout.Notes = slices.Clone(n.Notes)
	layout.Pages = len(n.pages)
	layout.Truncated = n.Truncated || n.incomplete || n.rows < n.total
	return layout
}

func (n *layoutNotes) addData(rec *record) {
	n.rows++
	n.incomplete = false
	if len(rec.Cells) > 0 && (rec.Err != nil || isBlank(rec.Cells[1:])) && toolError.MatchString(rec.Cells[0]) {
		n.Truncated = true
	}
	n.Unterminated = rec.unterminated
}

// addText reads a row that is not data.
func (n *layoutNotes) addText(cells []string) {
	text := plainText(strings.Join(cells, " "))
	units := findUnits(statedUnit, text)
	for _, cell := range cells {
		if !formDate.MatchString(fold(cell)) {
			units = append(units, Unit(cell))
		}
	}
	n.addUnits(units)
	if page := findNumber(pageNumber, text); page > 0 && len(n.pages) < maxStated {
		n.pages[page] = true
	}
	n.StatedPages = max(n.StatedPages, findNumber(pageTotal, text))
	n.total = max(n.total, findNumber(rangeShown, text), findNumber(statedThings, text))
	n.incomplete = n.incomplete || continues.MatchString(text)
	n.Truncated = n.Truncated || partShown.MatchString(text) || n.incomplete && n.rows == 0
}

func (n *layoutNotes) addUnits(units []string) {
	const maxUnits = 100
	for _, unit := range units {
		if unit != "" && len(n.units) < maxUnits {
			n.units[strings.Clone(unit)] = true
		}
	}
}

// findNumber returns the number that one of a pattern's groups captures, or 0.
func findNumber(pattern *regexp.Regexp, text string) int {
	m := pattern.FindStringSubmatch(text)
	if m == nil {
		return 0
	}
	n, _ := strconv.Atoi(strings.ReplaceAll(strings.Join(m[1:], ""), ",", "")) // too many digits give the largest int
	return n
}

// otherSheets returns Layout.OtherSheets.
func (b *workbook) otherSheets(h header) (names []string) {
	for _, s := range b.unread {
		if rows, err := preview(b.scanner(s)); err != nil || h.continuedBy(rows) {
			names = append(names, s.name)
		}
	}
	return names
}

// continuedBy reports whether the first rows of another sheet belong to the same table.
func (h *header) continuedBy(rows []Row) bool {
	columns := h.wanted
	if len(columns) == 0 {
		columns = filledKeys(h.names)
	}
	if other, err := findHeader(rows, columns); err == nil {
		return slices.ContainsFunc(rows, func(row Row) bool {
			filled := len(columns) > 1 && len(filledKeys(row.Cells)) > 1 && !isFooter(row.Cells)
			return row.Line > other.line && (filled || hasIdentifier(row.Cells))
		})
	}
	first := slices.IndexFunc(rows, func(row Row) bool { return slices.ContainsFunc(row.Cells, isFullIdentifier) })
	if first < 0 {
		return false
	}
	other, _ := detectHeader(rows[:first]) // without a header the score is 0
	return other.score < 2 || other.paraphrases(columns)
}

// paraphrases reports whether a header has most of the columns under longer or shorter names, as 建筑面积 for 面积.
func (h *header) paraphrases(columns []string) bool {
	found := 0
	for _, key := range filledKeys(h.names) {
		if slices.ContainsFunc(columns,
			func(c string) bool { return strings.Contains(key, c) || strings.Contains(c, key) }) {
			found++
		}
	}
	return found > 1 && 4*found >= 3*len(columns)
}
