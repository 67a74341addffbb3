package table

import (
	"math"
	"regexp"
	"slices"
	"strings"
)

// The patterns apply to folded text.
var (
	totalWord = regexp.MustCompile(`[合总小共]计|^[(\[【]?(?:累计|汇总|总数|(?:grand|sub)?totals?\b|sum$)`)
	// statedFigure captures a figure in a title or footer, and the word after it.
	statedFigure = regexp.MustCompile(`(?:共[有计]?|[合总小]计|总?人数|总数量?|\btotal)[:为 ]*(\d[\d,]*)(人[次员]?|[^\d,]?)|` +
		`[(,、户](\d[\d,]*)(人次?|名)`)
	// countWord matches what may follow a count, unlike the units of amounts, times and pages.
	countWord  = regexp.MustCompile(`^[^.元万千百亿平㎡m亩公吨k斤米%页年月日天周期岁/-]*$`)
	wordFigure = regexp.MustCompile(`^(\d[\d,]*(?:\.\d+)?)(\D*)$`)
	remark     = regexp.MustCompile(`^(?:备?注|(?:填表|填报)?说明)`)
	// groupTitle shows that a row may stand for several people.
	groupTitle = regexp.MustCompile(`户主|户号|家庭|人数|人口|企业名称|信用代码`)
)

type figureKind int

const (
	unknownFigure figureKind = iota // it may count the rows
	amountFigure
	peopleFigure
	rowsFigure
)

// A figure is a count or a total that a table states.
type figure struct {
	kind         figureKind
	value        float64
	places       int
	column       int // -1 for a figure in a sentence
	line, sheet  int
	aboveSection bool // it exceeds the rows since the previous total
}

func (f figure) equals(sum, tolerance float64) bool {
	return math.Abs(f.value-sum) <= tolerance+math.Pow10(-f.places)/2
}

// exceeds reports whether a figure is too large for its section or its sheet, and is not the total of all sheets.
func (f figure) exceeds(s *runningSum, tolerance float64) bool {
	sheet := s.ofSheet(f.sheet)
	return !f.equals(s.all, tolerance) && !f.equals(sheet, tolerance) && (f.aboveSection || f.value > sheet)
}

// isSummary reports whether a row starts with a total's label or a count, as 城关镇小计 or 以上共120名.
func isSummary(cells []string) bool {
	seen := 0
	for _, cell := range cells {
		if strings.Contains(cell, "计") || strings.Contains(cell, "共") || strings.Contains(cell, "数") {
			key := fold(cell)
			label := strings.TrimRight(key, ":)")
			if strings.HasSuffix(label, "计") && totalWord.MatchString(label) || strings.HasSuffix(label, "人数") ||
				seen == 0 && statedFigure.MatchString(key) {
				return !hasIdentifier(cells[:1]) && !slices.ContainsFunc(cells, isFullIdentifier)
			}
		}
		if cell != "" {
			seen++
		}
		if seen == 2 {
			break
		}
	}
	return false
}

// addSummary takes a title, a total or a footer.
func (t *Tally) addSummary(row Row) {
	keys := foldAll(row.Cells)
	text := strings.TrimSpace(strings.Join(keys, " "))
	var found []figure
	if rowCount.MatchString(text) {
		found = append(found, figure{kind: rowsFigure, value: float64(findNumber(rowCount, text)), column: -1})
	}
	labelled := false
	for column, key := range keys {
		for _, m := range statedFigure.FindAllStringSubmatch(key, -1) {
			word := m[2] + m[4]
			if word == "" && strings.Contains(m[0], "人数") {
				word = "人"
			}
			found = appendFigure(found, m[1]+m[3], word, -1)
		}
		if m := wordFigure.FindStringSubmatch(strings.TrimLeft(key, "¥")); m != nil && labelled {
			found = appendFigure(found, m[1], m[2], column)
		}
		label := totalWord.MatchString(key) || strings.HasSuffix(strings.TrimSuffix(key, ":"), "人数")
		labelled = label || labelled && !strings.Contains(key, ":") // another label, such as 电话:, takes what follows
	}
	if len(found) == 0 {
		return
	}
	t.onTop = t.onTop || t.rows.ofSheet(t.sheets-1) == 0
	for _, f := range found {
		if f.kind == peopleFigure && (statedThings.MatchString(text) || rowCount.MatchString(text)) {
			continue // in 共60户150人, the other figure counts the rows
		}
		if f.kind == peopleFigure && remark.MatchString(text) {
			f.kind = unknownFigure // the note may be about other people
		}
		f.line = row.Line
		f.sheet = t.sheets - 1
		t.addFigure(f)
	}
	t.endSection()
}

func appendFigure(found []figure, number, word string, column int) []figure {
	value, places, ok := parseAmount(number)
	f := figure{value: value, places: places, column: column}
	switch {
	case !ok:
		return found
	case places > 0, !countWord.MatchString(word):
		f.kind = amountFigure
	case word == "人", word == "名":
		f.kind = peopleFigure
	}
	return append(found, f)
}

// addFigure keeps a figure for the end, unless the rows so far explain it.
func (t *Tally) addFigure(f figure) {
	const maxFigures = 1000
	sum := &t.rows
	tolerance := 0.0
	if f.column >= len(t.columns) || f.kind == peopleFigure && f.column >= 0 &&
		!groupTitle.MatchString(t.titles[f.column]) {
		f.column = -1
	}
	if f.column >= 0 && t.columns[f.column].isAmount() {
		sum = &t.columns[f.column].runningSum
		tolerance = t.columns[f.column].tolerance()
	}
	section := sum.all - sum.section
	// A total directly below another one covers several sections, and so may one in a sentence or of a text column.
	f.aboveSection = !t.onTop && t.rows.all > t.rows.section && f.value > section && !f.equals(section, tolerance) &&
		(sum != &t.rows || f.kind == rowsFigure) && !f.equals(sum.ofSheet(f.sheet), tolerance)
	if sum == &t.rows && f.value == sum.all {
		t.counted = f.value
	}
	if f.equals(sum.all, tolerance) || !f.aboveSection && f.value <= sum.ofSheet(f.sheet) {
		return
	}
	t.figures = append(t.figures[:min(len(t.figures), maxFigures-1)], f) // the last one may be the grand total
}
