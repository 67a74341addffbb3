package table

import (
	"bytes"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// readRuns returns the text of a cell with rich text, and a marker if it is a bad cell. Hidden text, such as a sort
// key, is left out. Raised text may be a footnote mark, an exponent or cents, so it leaves the value unknown.
// An identifier is never lost in either way.
func readRuns(rich string, struckFont bool) (text, marker string) {
	all, struck := joinRuns(rich, struckFont)
	if struck {
		return all, normalize.Struck
	}
	if !strings.Contains(rich, runStart) {
		return all, ""
	}
	var shown, level []byte // without the hidden runs, and without the raised ones too
	unclear := false
	afterSeam := false
	for run := range strings.SplitSeq(cellRun[1:]+rich, runStart) {
		kind, part := runStart+run[:1], run[1:]
		switch {
		case kind == seam:
			afterSeam = true
		case kind == hiddenRun:
			continue
		case kind == raisedRun:
			unclear = unclear || !isHarmlessRaised(shown, strings.TrimSpace(part))
			shown = append(shown, part...)
			continue
		}
		if part != "" {
			unclear = unclear || afterSeam && len(shown) > 0 && isDigit(shown[len(shown)-1]) && isDigit(part[0])
			afterSeam = false
		}
		shown = append(shown, part...)
		level = append(level, part...)
	}
	switch {
	case string(level) == all && !unclear:
		return all, ""
	case namesSubject(string(level)):
		return string(level), ""
	case namesSubject(all):
		return all, ""
	case unclear, isBlank([]string{string(shown)}):
		return string(shown), normalize.UnknownFormat
	}
	return string(shown), ""
}

// isHarmlessRaised reports whether raised text belongs to the text before it, as in m².
func isHarmlessRaised(before []byte, raised string) bool {
	metres := bytes.HasSuffix(before, []byte("m")) || bytes.HasSuffix(before, []byte("M"))
	return strings.Trim(raised, "®™") == "" || metres && (raised == "2" || raised == "3")
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// namesSubject reports whether a text has a citizen number or a credit code.
func namesSubject(text string) bool {
	return normalize.FindIDs(exchange.Person, text, exchange.Synthetic) != nil ||
		isFullIdentifier(text) && normalize.FindIDs(exchange.Organisation, text, exchange.Synthetic) != nil
}
