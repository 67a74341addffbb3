package table

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
)

// Configuration files store these texts, so they must not change.
const (
	markSeparator = " + "
	struckMark    = "struck through"
	hiddenMark    = "hidden"
	commentMark   = "comment"
	signMark      = "sign "
	besideMark    = "text beside the table"

	signs = "*※★☆△▲●○◆◇■□#×"
)

var (
	// notSigned matches error values, masked values, and a citizen number whose X was typed as ×.
	notSigned = regexp.MustCompile(`^#(?:N/A|[A-Z_/0]+[!?]|#+)$|^[*×]\p{Han}$|^\p{Han}[×○]$|` +
		`^\*\*|^××|××$|○○$|^\d{17}×$`)
	// nameTitle matches the folded titles under which a struck cell may cancel its row, and not only its value.
	nameTitle = regexp.MustCompile(`姓名|户主|序号|^name$`)
	// separators would split a mark in a flag.
	separators = regexp.MustCompile(`[\s\pZ,，、:：;；=+]+`)
)

// setPaint keeps a cell's colours. An ordinary cell costs no memory.
func (rec *record) setPaint(column int, p paint) {
	if cmp.Or(p.fill, noColour) == noColour && cmp.Or(p.text, noColour) == noColour {
		return
	}
	if rec.paints == nil {
		rec.paints = map[int]paint{}
	}
	rec.paints[column] = p
}

// markOf returns Row.Mark.
func (h *header) markOf(rec *record) string {
	var marks []string
	if rec.paints != nil || rec.rowFill != "" {
		marks = h.colourMarks(rec)
	}
	if rec.Struck {
		marks = append(marks, struckMark)
	}
	for _, c := range rec.bad {
		if c.struck() && c.column < len(h.keys) && nameTitle.MatchString(h.keys[c.column]) {
			marks = append(marks, struckMark+" in "+h.markedColumn(c.column))
		}
	}
	if rec.Hidden {
		marks = append(marks, hiddenMark)
	}
	if rec.commented {
		marks = append(marks, commentMark)
	}
	marks = append(marks, signMarks(rec.Cells)...)
	if !isBlank(rec.Cells[len(h.names):]) {
		marks = append(marks, besideMark)
	}
	return strings.Join(marks, markSeparator)
}

// colourMarks returns the fills and then the text colours, each sorted.
func (h *header) colourMarks(rec *record) []string {
	fills := map[string][]int{}
	texts := map[string][]int{}
	filled := map[int]bool{}
	for i, cell := range rec.Cells[:len(h.names)] {
		p := rec.paints[i]
		if strings.ContainsFunc(cell, isVisible) {
			filled[i] = true
			texts[p.text] = append(texts[p.text], i)
		} else {
			p.fill = cmp.Or(p.fill, rec.rowFill)
		}
		fills[p.fill] = append(fills[p.fill], i)
	}
	return append(h.nameColours(fills, " fill", filled), h.nameColours(texts, " text", filled)...)
}

func (h *header) nameColours(columns map[string][]int, kind string, filled map[int]bool) (marks []string) {
	delete(columns, "")
	delete(columns, noColour)
	for _, colour := range slices.Sorted(maps.Keys(columns)) {
		mark := colour + kind
		withText := slices.DeleteFunc(slices.Clone(columns[colour]), func(i int) bool { return !filled[i] })
		if 2*len(withText) < len(filled) {
			first := append(withText, columns[colour]...)[0]
			mark += " in " + h.markedColumn(first)
		}
		marks = append(marks, mark)
	}
	return marks
}

func (h *header) markedColumn(at int) string {
	letter, _ := excelize.ColumnNumberToName(at + 1) // no row has more columns than a sheet
	return cmp.Or(strings.TrimSpace(separators.ReplaceAllString(h.names[at], " ")), letter)
}

func signMarks(cells []string) (marks []string) {
	for _, cell := range cells {
		if cell == "" || hasPlainEnds(cell) {
			continue
		}
		cell = strings.ReplaceAll(strings.TrimFunc(cell, func(r rune) bool { return !isVisible(r) }), "＊", "*")
		first, size := utf8.DecodeRuneInString(cell)
		last, _ := utf8.DecodeLastRuneInString(cell)
		if strings.ContainsRune(signs, first) && size < len(cell) && !notSigned.MatchString(cell) {
			marks = append(marks, signMark+string(first))
		}
		if strings.ContainsRune(signs, last) && last != '*' && last != '#' && !notSigned.MatchString(cell) {
			marks = append(marks, signMark+string(last))
		}
	}
	slices.Sort(marks)
	return slices.Compact(marks)
}

// hasPlainEnds rules out a sign in most cells without decoding them. Chinese characters start with 0xE4 to 0xE9.
func hasPlainEnds(cell string) bool {
	n := len(cell)
	return (cell[0]-'0' < 'z'-'0' || cell[0]-0xe4 < 6) && (cell[n-1]-'0' < 'z'-'0' || n > 2 && cell[n-3]-0xe4 < 6)
}

// DescribeMark returns a Row.Mark in words that can be translated.
func DescribeMark(mark string) *exchange.Message {
	if first, rest, several := strings.Cut(mark, markSeparator); several {
		return exchange.Messagef("%v, %v", DescribeMark(first), DescribeMark(rest))
	}
	if colour, title, ok := strings.Cut(mark, " in "); ok {
		return exchange.Messagef("%v in column %s", DescribeMark(colour), title)
	}
	if sign, ok := strings.CutPrefix(mark, signMark); ok {
		return exchange.Messagef("the sign %s", sign)
	}
	if colour, ok := strings.CutSuffix(mark, " fill"); ok {
		return exchange.Messagef("%v fill", DescribeMark(colour))
	}
	if colour, ok := strings.CutSuffix(mark, " text"); ok {
		return exchange.Messagef("%v text", DescribeMark(colour))
	}
	if colour, ok := strings.CutPrefix(mark, "light "); ok {
		return exchange.Messagef("light %v", DescribeMark(colour))
	}
	return cmp.Or(map[string]*exchange.Message{
		"red":       exchange.Messagef("red"),
		"orange":    exchange.Messagef("orange"),
		"yellow":    exchange.Messagef("yellow"),
		"green":     exchange.Messagef("green"),
		"blue":      exchange.Messagef("blue"),
		"purple":    exchange.Messagef("purple"),
		"grey":      exchange.Messagef("grey"),
		struckMark:  exchange.Messagef("strike-through"),
		hiddenMark:  exchange.Messagef("hidden row"),
		commentMark: exchange.Messagef("cell comment"),
		besideMark:  exchange.Messagef("text beside the table"),
	}[mark], exchange.Messagef("%s", mark))
}
