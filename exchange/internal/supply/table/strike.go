package table

import (
	"encoding/xml"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
)

// In rich text, each run starts with runStart and a byte for its font.
const (
	runStart  = "\xfe" // never part of UTF-8
	cellRun   = runStart + "c"
	plainRun  = runStart + "p"
	struckRun = runStart + "s"
	raisedRun = runStart + "r"
	hiddenRun = runStart + "h"
	// A seam is the edge of an HTML element whose appearance is unknown. Digits on its two sides may be two numbers.
	seam = runStart + "e"
)

// isStrike reports whether a property of a font turns strike-through on.
func isStrike(e xml.StartElement) bool {
	return e.Name.Local == "strike" && attribute(e, "val") != "0" && attribute(e, "val") != "false"
}

// runMark returns the mark with which an element of rich text changes the font, or "".
func runMark(e xml.StartElement) string {
	switch {
	case e.Name.Local == "r":
		return cellRun
	case e.Name.Local == "rPr":
		return plainRun
	case isStrike(e):
		return struckRun
	case e.Name.Local == "vertAlign" && attribute(e, "val") == "superscript":
		return raisedRun
	}
	return ""
}

// joinRuns returns the text of a cell, and whether any of it is struck through. Of a corrected cell it returns the
// correction, unless that could hide an identifier.
func joinRuns(rich string, struckFont bool) (text string, struck bool) {
	if !struckFont && !strings.Contains(rich, runStart) {
		return rich, false
	}
	var all, kept strings.Builder
	for run := range strings.SplitSeq(cellRun[1:]+rich, runStart) {
		all.WriteString(run[1:])
		if run[0] == struckRun[1] || run[0] == cellRun[1] && struckFont {
			struck = struck || strings.ContainsFunc(run[1:], isVisible)
		} else {
			kept.WriteString(run[1:])
		}
	}
	if struck && strings.ContainsFunc(kept.String(), isVisible) && !longIdentifier.MatchString(fold(all.String())) {
		return kept.String(), true
	}
	return all.String(), struck
}

// isStruck reports whether the struck cells of a record cancel all of it.
func (r *Reader) isStruck(rec *record) bool {
	if !slices.ContainsFunc(rec.bad, badCell.struck) {
		return false
	}
	rest := slices.Clone(rec.Cells)
	for _, c := range rec.bad {
		if !c.struck() {
			continue
		}
		if cell := rec.Cells[c.column]; r.used[c.column] && len(cell) >= 15 && isIdentifier(cell) { // no mobile number
			return true
		}
		rest[c.column] = ""
	}
	return isBlank(rest) || hasIdentifier(rec.Cells) && !hasIdentifier(rest)
}

func (c badCell) struck() bool { return c.marker == normalize.Struck }
