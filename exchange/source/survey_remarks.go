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
	watched  bool           // profile.Status.Cancels is applied to the column
	suspects map[string]int // the rows by remark.suspect
	others   int            // the rows with any other remark that the contract does not name
	known    map[string]remark
}

type remark struct {
	// suspect is what may end the row, as the contract would list it: a pattern such as *去世*, or an ambiguous remark.
	suspect string
	other   bool
}

// add takes a trimmed cell.
func (t *remarkTally) add(cell string) {
	var r remark
	if t.kind == profile.Remark && cell != "" {
		r = t.readRemark(cell)
	} else if t.kind == profile.NoStatus {
		r.suspect = wordPattern(reading.EndingNote(cell))
	}
	if r.other {
		t.others++
	}
	if r.suspect == "" || t.watched && t.kind.Cancels(cell) != "" { // the profile counts those
		return
	}
	if t.suspects == nil {
		t.suspects = map[string]int{}
	}
	const maxSuspects = 256
	if len(t.suspects) < maxSuspects || t.suspects[r.suspect] > 0 {
		t.suspects[r.suspect]++
	}
}

// readRemark remembers its results, because the patterns are too slow for every row.
func (t *remarkTally) readRemark(cell string) remark {
	r, known := t.known[cell]
	if known {
		return r
	}
	cell = strings.Clone(cell)
	r.suspect = suspectIn(cell)
	_, listed := t.listed(cell)
	r.other = r.suspect == "" && !listed && profile.Filled(cell)
	if t.known == nil {
		t.known = map[string]remark{}
	}
	if len(t.known) < maxRemembered && len(cell) <= maxRememberedCell {
		t.known[cell] = r
	}
	return r
}

func suspectIn(remark string) string {
	if reading.IsAmbiguous(remark) {
		return remark
	}
	if cancelled := profile.Remark.Cancels(remark); cancelled != "" {
		return wordPattern(strings.Trim(cancelled, profile.Any))
	}
	words, _ := reading.EndingIn(remark)
	if words != "" { // AboutRow is too slow for every remark
		words, _ = reading.EndingIn(profile.AboutRow(remark))
	}
	return wordPattern(words)
}

// wordPattern returns the contract's pattern for the texts that contain some words, or "" for no words.
func wordPattern(words string) string {
	if words == "" {
		return ""
	}
	return profile.Any + words + profile.Any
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
