package normalize

import (
	"regexp"
	"strings"
)

// A reader returns one of these markers for a cell that it has not understood, as a spreadsheet shows #REF!.
// Format.Value turns it into an error.
const (
	Uncomputed    = "#UNCOMPUTED!"
	UnknownFormat = "#FORMAT!"
	MergedAmount  = "#MERGED!"
	Unresolved    = "#UNRESOLVED!"
	NotMillis     = "#MILLISECONDS!"
	Struck        = "#STRUCK!"
	OtherUnit     = "#UNIT!"
)

// MarkerError returns the error that a marker stands for, or nil for any other cell.
func MarkerError(cell string) *Error {
	switch cell {
	case Uncomputed:
		return &Error{Cause: "the formula has no reliable stored result",
			Remedy: "recalculate the workbook in a spreadsheet program, with automatic calculation, and save it again"}
	case UnknownFormat:
		return &Error{Cause: "the cell's format changes its text in an unsupported way",
			Remedy: "store the displayed value as text"}
	case MergedAmount:
		return &Error{Cause: "the number is merged across several rows",
			Remedy: "unmerge the cell and give each row its own number"}
	case Unresolved:
		return &Error{Cause: "the value is an unresolved reference",
			Remedy: "have the source write out each value in full"}
	case Struck:
		return &Error{Cause: "all or part of the value is struck through",
			Remedy: "delete the struck text, or remove the strike-through"}
	case OtherUnit:
		return &Error{Cause: "the cell's format states a unit that differs from the column's title or other cells",
			Remedy: "convert the column to one unit, and state it in the title"}
	case NotMillis:
		return &Error{Cause: "the number is not a plausible time in milliseconds",
			Remedy: "check the unit, or remove the field from milliseconds"}
	}
	return nil
}

var (
	formulaText = regexp.MustCompile(`^=\+?(?:[A-Za-z.]+\(|\$?[A-Z]{1,3}\$?\d|\S+!\$?[A-Z])`)
	// objectText matches what JavaScript, .NET and Java print in place of an object's content.
	objectText = regexp.MustCompile(`^(?:\[object \w+\]|System\.(?:Byte\[\]|Object|(?:Collections|Data)\..*)|` +
		`(?:\[[BC]|[\w\[]+\.[\w.$;]+)@[0-9a-f]{6,8})$`)
)

// markerFor returns the marker that a text stands for, or the text.
func markerFor(s string) string {
	switch {
	case s == "":
	case s[0] == '=' && formulaText.MatchString(s):
		return Uncomputed
	case (s[0] == '[' || s[0] == 'S' || strings.Contains(s, "@")) && objectText.MatchString(s), IsDitto(s):
		return Unresolved
	}
	return s
}

// IsDitto reports whether a trimmed cell refers to the one above it.
func IsDitto(cell string) bool {
	switch cell {
	case "同上", "同 上", "同前", "〃", "″", "”", "“", `"`, "＂", "''", "々", "↑", "ditto", "do.":
		return true
	}
	return false
}
