package table

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// rareDelimiter matches what old systems put between cells, such as |, |+|, ~@~ or a control character.
var rareDelimiter = regexp.MustCompile(
	`[|^~@#$!\x01-\x08\x0f\x1b-\x1f¦｜](?:[-+*&]?[|^~@#$!\x01-\x08\x0f\x1b-\x1f]){0,3}`)

// A trial is the result of reading the first rows with one delimiter.
type trial struct {
	start  splitter
	rows   []Row
	header header
	err    error
}

func tryDelimiter(s splitter, delimiter string, columns []string) trial {
	s.delimiter = delimiter
	t := trial{start: s}
	var scanErr error
	t.rows, scanErr = preview(&s)
	if t.header, t.err = findHeader(t.rows, columns); t.err != nil {
		t.err = cmp.Or(scanErr, t.err)
	}
	return t
}

// chooseDelimiter returns the trial with the best header. Rare delimiters also occur inside cells, so they count only
// if none of the usual ones gives a table.
func chooseDelimiter(s splitter, usual []string, columns []string) trial {
	var best trial
	for i, delimiter := range usual {
		if t := tryDelimiter(s, delimiter, columns); i == 0 || t.header.score > best.header.score {
			best = t
		}
	}
	if best.isTable() {
		return best
	}
	for _, delimiter := range rareDelimiters(best.rows) {
		t := tryDelimiter(s, delimiter, columns)
		better := t.header.score > best.header.score
		if better && len(columns) > 0 || t.isTable() && (better || !best.isTable()) {
			best = t
		}
	}
	return best
}

// isTable reports whether the header has several columns, and at least half of the rows with an identifier fill them.
func (t *trial) isTable() bool {
	balance := 0
	for _, row := range t.rows {
		switch {
		case !hasIdentifier(row.Cells):
		case row.Line > t.header.line && len(row.Cells) >= len(t.header.names):
			balance++
		default:
			balance--
		}
	}
	return t.err == nil && len(t.header.names) > 1 && balance >= 0
}

// rareDelimiters returns the first few candidates in rows, the longest first.
func rareDelimiters(rows []Row) (found []string) {
	const limit = 12
	for _, row := range rows {
		for _, delimiter := range rareDelimiter.FindAllString(strings.Join(row.Cells, ","), limit) {
			if len(found) < limit && !slices.Contains(found, delimiter) {
				found = append(found, delimiter)
			}
		}
	}
	slices.SortStableFunc(found, func(a, b string) int { return len(b) - len(a) })
	return found
}
