package table

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"xinqiao/exchange"
)

// header is the row that names the columns.
type header struct {
	line   int
	cells  int // including unnamed columns at the end
	names  []string
	keys   []string // names, folded
	known  map[string]bool
	wanted []string   // Options.Columns, folded
	tiers  [][]string // the two rows of a two-row header, folded; line is that of the lower one
	score  int        // compares the headers that different delimiters give
}

func newHeader(row Row, score int) header {
	names := row.Cells
	for len(names) > 0 && fold(names[len(names)-1]) == "" {
		names = names[:len(names)-1]
	}
	h := header{line: row.Line, cells: len(row.Cells), names: names, keys: foldAll(names), score: score}
	h.known = map[string]bool{}
	for _, key := range h.keys {
		h.known[key] = key != ""
	}
	return h
}

// findHeader returns the first row that has all the columns. On failure the header still carries the best score.
func findHeader(rows []Row, columns []string) (header, error) {
	if len(rows) == 0 {
		return header{}, exchange.Errorf("the table is empty: it needs a header row that names the columns")
	}
	if len(columns) == 0 {
		return detectHeader(rows)
	}
	wanted := foldAll(columns)
	var fewest []string
	for at, row := range rows {
		if at > 0 && hasLongCell(row) {
			continue
		}
		h, ok := joinTiers(rows, at)
		if ok && !slices.ContainsFunc(wanted, func(key string) bool { return !h.known[key] }) {
			h.wanted = wanted
			h.score = len(columns)
			return h, nil
		}
		h = newHeader(row, len(columns))
		var missing []string
		for i, key := range wanted {
			if !h.known[key] {
				missing = append(missing, strconv.Quote(columns[i]))
			}
		}
		if missing == nil {
			h.wanted = wanted
			if slices.ContainsFunc(row.Cells, func(c string) bool { return isMultiline(c) && isIdentifier(c) }) {
				return h, strayQuote(row.Line)
			}
			return h, row.Err
		}
		if fewest == nil || len(missing) < len(fewest) {
			fewest = missing
		}
	}
	return header{score: len(columns) - len(fewest)}, exchange.Errorf("column %s is missing from the header: "+
		"check its name, and that a CSV file uses commas, semicolons, tabs or |", strings.Join(fewest, ", "))
}

// detectHeader returns the first row with the most labels above the data.
func detectHeader(rows []Row) (header, error) {
	var best header
	belowData := false
	for i, row := range rows {
		if hasIdentifier(row.Cells) {
			if best.score > 1 {
				break
			}
			belowData = true
			continue
		}
		score := countLabels(row.Cells)
		// In a table of one column, only its position tells the header from a title.
		single := score == 1 && best.score == 1 && !belowData && i+1 < len(rows) && hasIdentifier(rows[i+1].Cells)
		if (score > best.score || single) && row.Err == nil && !(belowData && isFooter(row.Cells)) {
			best = newHeader(row, score)
		}
	}
	if best.score == 0 {
		return best, exchange.Errorf("no header row found: add a row that names the columns above the data")
	}
	at := slices.IndexFunc(rows, func(row Row) bool { return row.Line == best.line })
	for _, upper := range []int{at, at - 1} {
		if h, ok := joinTiers(rows, upper); ok {
			h.score = best.score
			return h, nil
		}
	}
	return best, nil
}

// hasLongCell reports whether a row has a cell that is too long for a title, and would be slow to search.
func hasLongCell(row Row) bool {
	const longestTitle = 8 << 10 // bytes
	return slices.ContainsFunc(row.Cells, func(cell string) bool { return len(cell) > longestTitle })
}

func countLabels(cells []string) (labels int) {
	for _, key := range foldAll(cells) {
		if strings.ContainsFunc(key, unicode.IsLetter) && !strings.Contains(key, ":") {
			labels++
		}
	}
	return labels
}

// resembles reports whether cells contain enough column names to be another header.
func (h *header) resembles(cells []string) bool {
	matches := 0
	for _, cell := range cells {
		if h.known[fold(cell)] {
			matches++
		}
	}
	return matches >= min(2, len(h.keys))
}

// repeatedBy reports whether cells name the same columns in the same order. The second tier of a two-row header
// may also bring new names.
func (h *header) repeatedBy(cells []string, secondTier bool) bool {
	for i, key := range foldAll(cells) {
		same := key == "" || i < len(h.keys) && key == h.keys[i]
		if !same && (!secondTier || h.known[key]) {
			return false
		}
	}
	return true
}
