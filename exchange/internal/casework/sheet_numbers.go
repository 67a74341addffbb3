package casework

import (
	"cmp"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// A permission is what a line permits. No sheet prints two lines for one permission.
type permission struct {
	kind                cases.LineKind
	provider, recipient exchange.Dept
}

func (l line) permission() permission { return permission{l.Kind, l.Provider, l.Recipient} }

// A numbering lists a person's permissions in the order in which their sheets first had them. A permission thus has
// one number on every sheet and receipt of a case, and an extension's sheet can skip numbers.
type numbering []permission

func (p *person) numbering() (all numbering) {
	sheets := slices.Clone(p.Earlier)
	if p.Sheet != nil {
		sheets = append(sheets, *p.Sheet)
	}
	for _, sh := range sheets {
		for _, l := range sh.Lines {
			all = union(all, l.permission())
		}
	}
	return all
}

// assign returns the number of a line. A new permission gets the next one.
func (n *numbering) assign(l line) int {
	*n = union(*n, l.permission())
	return slices.Index(*n, l.permission()) + 1
}

// number returns the number of the line at an index.
func (sh *sheet) number(i int) int { return cmp.Or(sh.Lines[i].Number, i+1) }

// numbered returns the lines with a number: the sheet's own, and those that it carries for the same permission.
func (sh *sheet) numbered(number int) (lines []line) {
	for i, l := range sh.Lines {
		if sh.number(i) == number {
			lines = append(lines, l)
		}
	}
	return lines
}

func (sh *sheet) noSuchLine(pointer string) error {
	var numbers []int
	for i := range sh.Lines {
		numbers = union(numbers, sh.number(i))
	}
	return invalid(pointer, fmt.Sprintf("use one of the numbers %v", numbers), "the sheet has no such line")
}
