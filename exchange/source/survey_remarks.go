package source

import (
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
	"xinqiao/exchange/source/internal/profile"
)

// A remarkTally counts what a column says in words about its rows: in free remarks, or in a note behind a name.
type remarkTally struct {
	rowFilter
	watched bool           // profile.Status.Cancels is applied to the column
	phrases map[string]int // the rows by the words that may end them
	others  int            // the rows with any other remark that the contract does not name
	known   map[string]remark
}

type remark struct {
	phrase string
	other  bool
}

// add takes a trimmed cell.
func (t *remarkTally) add(cell string) {
	var r remark
	if t.kind == profile.Remark && cell != "" {
		r = t.readRemark(cell)
	} else if t.kind == profile.NoStatus {
		r.phrase = reading.EndingNote(cell)
	}
	if r.other {
		t.others++
	}
	if r.phrase == "" || t.watched && t.kind.Cancels(cell) != "" { // the profile counts those
		return
	}
	if t.phrases == nil {
		t.phrases = map[string]int{}
	}
	const maxPhrases = 64
	if len(t.phrases) < maxPhrases || t.phrases[r.phrase] > 0 {
		t.phrases[strings.Clone(r.phrase)]++
	}
}

// readRemark remembers its results, because the patterns are too slow for every row.
func (t *remarkTally) readRemark(cell string) remark {
	r, known := t.known[cell]
	if known {
		return r
	}
	cell = strings.Clone(cell)
	r.phrase = strings.Trim(t.kind.Cancels(cell), profile.Any)
	if words, _ := reading.EndingIn(cell); r.phrase == "" && words != "" {
		r.phrase, _ = reading.EndingIn(profile.AboutRow(cell))
	}
	_, listed := t.listed(cell)
	r.other = r.phrase == "" && !listed && profile.Filled(cell)
	if t.known == nil {
		t.known = map[string]remark{}
	}
	if len(t.known) < maxRemembered && len(cell) <= maxRememberedCell {
		t.known[cell] = r
	}
	return r
}

// headings follows the headings among the rows of an export, such as 本年度减员.
type headings struct {
	ended     bool // the last one that has a meaning says that its rows have ended
	firstLine int  // of the first such heading
	rows      int  // below such headings
}

// add takes a row without a subject. A merged heading has its text in several cells.
func (h *headings) add(r row) {
	texts := slices.DeleteFunc(slices.Clone(r.cells), func(cell string) bool { return normalize.Text(cell) == "" })
	if len(slices.Compact(texts)) != 1 {
		return
	}
	if force := reading.ForceOfHeading(texts[0]); force != reading.UnknownForce {
		h.ended = force == reading.Ended
	}
	if h.ended && h.rows == 0 {
		h.firstLine = r.line
	}
}

// doubt returns the open question about the rows below such headings, or nil.
func (h *headings) doubt() *exchange.Message {
	if h.rows == 0 {
		return nil
	}
	return exchange.Messagef("The heading on line %d says that the rows below it have ended. "+
		"Delete those rows from the file, or else the heading. (rows: %d)", h.firstLine, h.rows)
}
