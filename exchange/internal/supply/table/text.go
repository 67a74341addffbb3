package table

import (
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange"
)

var (
	sepDirective = regexp.MustCompile(`(?i)^"?sep=([,;\t|])"?[,;\t]*(\r\n|\r|\n)`)
	anyDelimiter = regexp.MustCompile(`[,;\t，|\x01]`)
	// psql ends each line of a cell but the last with +, and leaves the other cells blank on the next line.
	psqlWrap = regexp.MustCompile(`^ [^\n]*\+(\||\r?\n +\|)`)
)

// textTable checks the records of delimited text against the shape of its header.
type textTable struct {
	splitter
	input  *decoder
	header header
	usual  int // cells in a row; differs from the header if only one of them has trailing delimiters
}

func openText(input *decoder, o Options) (*textTable, error) {
	for text := ""; ; {
		var err error
		if text, err = extend(text, input); err != nil {
			return nil, err
		}
		starved := false
		t, err := detectLayout(text, o, &starved)
		switch {
		case starved && !input.done() && len(text) < maxRow:
		case err != nil:
			return nil, input.explain(err)
		default:
			t.input = input
			return t, nil
		}
	}
}

// extend appends whole lines to text until its length has doubled or the input ends.
func extend(text string, input *decoder) (string, error) {
	pieces := []string{text}
	for added := 0; added <= len(text) && !input.done(); {
		piece, err := input.text()
		if err != nil {
			return "", err
		}
		pieces, added = append(pieces, piece), added+len(piece)
	}
	if text == "" {
		pieces = pieces[1:] // Join does not copy a single piece
	}
	return strings.Join(pieces, ""), nil
}

// detectLayout finds the delimiter and the header in the first lines of a file.
func detectLayout(text string, o Options, starved *bool) (*textTable, error) {
	start := splitter{rest: strings.TrimLeft(text, bom), line: 1, starved: starved}
	delimiters := []string{",", ";", "\t"}
	if m := sepDirective.FindStringSubmatch(start.rest); m != nil {
		delimiters = m[1:2]
		start.rest = start.rest[len(m[0]):]
		start.line++
	}
	t := chooseDelimiter(start, delimiters, o.Columns)
	return &textTable{splitter: t.start, header: t.header, usual: usualWidth(t.rows, t.header)}, t.err
}

// usualWidth returns the number of cells in a data row. Empty surplus cells count as trailing delimiters only if
// every complete row has them: in an occasional row, an unquoted comma may have shifted the cells.
func usualWidth(rows []Row, h header) int {
	var widths []int
	for _, row := range rows {
		if row.Line > h.line && len(row.Cells) >= len(h.names) && hasIdentifier(row.Cells) {
			widths = append(widths, len(row.Cells))
		}
	}
	if widths == nil {
		return h.cells
	}
	return slices.Min(widths)
}

// scan reads more of the file and tries again if a record may continue beyond the text in memory. A quote that is
// still open after maxRow bytes counts as unclosed.
func (t *textTable) scan() (record, error) {
	for {
		before := t.splitter
		*t.starved = false
		rec, err := t.scanLoaded()
		if !*t.starved || t.input.done() || len(before.rest) >= maxRow {
			return rec, err
		}
		t.splitter = before
		if t.rest, err = extend(t.rest, t.input); err != nil {
			return record{}, err
		}
	}
}

func (t *textTable) scanLoaded() (record, error) {
	before := t.splitter
	rec, err := t.splitter.scan()
	if err != nil || rec.Line <= t.header.line {
		if err == nil && rec.Line < t.header.line && t.multiline && hasIdentifier(rec.Cells) {
			err = strayQuote(rec.Line)
		}
		return rec, err
	}
	if t.endedByCR && !before.endedByCR {
		rec = t.rejoin(before, rec)
	}
	fits := t.fits(rec.Cells)
	if t.multiline && (!fits && hasIdentifier(rec.Cells) || t.swallowsRows(rec.Cells)) {
		return rec, strayQuote(rec.Line)
	}
	if !fits && rec.Err == nil {
		rec.Err = exchange.Errorf("line %d: the row has %d cells and the header has %d: "+
			"add missing cells, and quote any cell that contains the delimiter", rec.Line, len(rec.Cells), t.header.cells)
	}
	if t.delimiter == "|" && before.rest[0] == ' ' && slices.ContainsFunc(rec.Cells, endsInPlus) {
		*t.starved = *t.starved || t.rest == ""
		if psqlWrap.MatchString(before.rest) {
			rec.Err = exchange.Errorf("line %d: a cell continues on the next line: export the table as CSV", rec.Line)
		}
	}
	if rec.Err != nil {
		rec.Cells = t.separate(rec.Cells)
	}
	return rec, nil
}

func endsInPlus(cell string) bool { return strings.HasSuffix(cell, "+") }

// separate splits a malformed row at every delimiter, so that neither misplaced quotes nor the delimiter of another
// export hide its identifier inside a longer cell.
func (t *textTable) separate(cells []string) []string {
	if len(cells) == 1 {
		parts := anyDelimiter.Split(cells[0], maxColumns)
		if len(parts) == 1+strings.Count(cells[0], "，") && !hasIdentifier(parts) {
			return cells // the commas are those of a sentence
		}
		return parts
	}
	return strings.SplitN(strings.Join(cells, t.delimiter), t.delimiter, maxColumns)
}

func (t *textTable) fits(cells []string) bool {
	n, named := len(cells), len(t.header.names)
	return n == t.header.cells || n == named || n == t.usual && isBlank(cells[named:])
}

// rejoin handles a lone CR among lines that end in LF. The CR is part of a cell if the whole line is exactly one row.
func (t *textTable) rejoin(from splitter, rec record) record {
	tail := t.rest[:from.cellEnd(t.rest, true)]
	from.cells, from.literalCR = nil, true
	whole, err := from.scan()
	if err != nil || whole.Err != nil || len(whole.Cells) != t.header.cells || t.header.cells == 1 || isIdentifier(tail) {
		return rec
	}
	from.literalCR = false
	t.splitter = from
	return whole
}

// swallowsRows reports whether a quoted cell of several lines is really rows between two stray quotes, which is
// valid CSV. It is if it has an identifier in a column where this row has one, or in lines shaped like rows.
// In a table without such identifiers, as a roster is, the shape must be exact.
func (t *textTable) swallowsRows(cells []string) bool {
	if len(cells) > 1 && t.quoted == len(cells) {
		return false // the writer quotes every cell, so a swallowed row would have ended the quote
	}
	delimiter := t.delimiter
	for column, cell := range cells {
		if !isMultiline(cell) || len(cells) > 1 && !strings.Contains(cell, delimiter) {
			continue
		}
		if len(cells) == 1 && !isMultiline(strings.TrimSpace(cell)) {
			continue
		}
		// Restore the positions that the parts would have without the quotes.
		unquoted := strings.Repeat(delimiter, column) + cell + strings.Repeat(delimiter, max(0, len(cells)-column-1))
		shaped, identified := 0, false
		fitting := 0 // lines with exactly the cells of a row
		for line := range strings.FieldsFuncSeq(unquoted, isLineEnd) {
			parts := strings.Split(line, delimiter)
			if len(parts) >= len(t.header.names) {
				shaped++
				identified = identified || slices.ContainsFunc(parts, isIdentifier)
			}
			if len(parts) == t.header.cells || len(parts) == len(t.header.names) {
				fitting++
			}
			for i, part := range parts[:min(len(parts), len(cells))] {
				if i != column && isIdentifier(part) && shortIdentifier.MatchString(fold(part)) && isIdentifier(cells[i]) {
					return true
				}
			}
		}
		if shaped > 1 && identified || fitting > 1 && !slices.ContainsFunc(cells, isFullIdentifier) {
			return true
		}
	}
	return false
}
