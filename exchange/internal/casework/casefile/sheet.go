package casefile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
)

// LineText returns the text of the line at an index, without its box.
func (sh *Sheet) LineText(i int) string {
	if text := sh.Lines[i].Carried; text != "" {
		return fmt.Sprintf("%d. %s", sh.Number(i), text)
	}
	return strings.TrimPrefix(sh.Blocks[i+1].Text, "□ ")
}

// Paragraphs returns the text of a sheet as it was shown.
func (sh *Sheet) Paragraphs() (list []string) {
	for _, b := range sh.Blocks {
		list = append(list, b.Text)
	}
	return append(list, sh.Signature)
}

// Scans returns the hashes of the scans of a case's paper sheets, sorted.
func (r *Record) Scans() (hashes []string) {
	for _, p := range r.People {
		if p.Sheet != nil && len(p.Sheet.Witnesses) > 0 {
			hashes = Union(hashes, p.Sheet.Evidence...)
		}
		for _, sh := range p.Earlier {
			if len(sh.Witnesses) > 0 {
				hashes = Union(hashes, sh.Evidence...)
			}
		}
	}
	slices.Sort(hashes)
	return hashes
}

// Alike reports whether two lines are of the same kind, and between the same departments.
func (l Line) Alike(other Line) bool {
	return l.Kind == other.Kind && l.Provider == other.Provider && l.Recipient == other.Recipient
}

// Number returns the number of the line at an index.
func (sh *Sheet) Number(i int) int { return cmp.Or(sh.Lines[i].Number, i+1) }

// Numbered returns the lines with a number: the sheet's own, and those that it carries from earlier sheets.
func (sh *Sheet) Numbered(number int) (lines []Line) {
	for i, l := range sh.Lines {
		if sh.Number(i) == number {
			lines = append(lines, l)
		}
	}
	return lines
}

// NoSuchLine returns the error for a line number that the sheet does not have.
func (sh *Sheet) NoSuchLine(pointer string) error {
	var numbers []int
	for i := range sh.Lines {
		numbers = Union(numbers, sh.Number(i))
	}
	return Invalid(pointer, fmt.Sprintf("use one of the numbers %v", numbers), "the sheet has no such line")
}

// A ConfirmedSigner is a guardian or legal representative whom a register has confirmed for a draft's sheet.
type ConfirmedSigner struct {
	Actor exchange.Subject         `cbor:"1,keyasint"`
	Ref   exchange.RelationshipRef `cbor:"2,keyasint"`
}

// AgreesToAny reports whether at least one line is agreed to.
func (sh *Sheet) AgreesToAny() bool {
	return slices.ContainsFunc(sh.Lines, func(l Line) bool { return l.State == LineAgreed })
}
