package casework

import (
	"cmp"
	"fmt"
	"slices"
)

// A numbering numbers the lines of one person's sheet in an extension. A line that renews an earlier one takes its
// number, so that the number is the same on every sheet and receipt of a case. Such a sheet can skip numbers.
type numbering struct {
	draft, extended *record
	earlier         []sheet // newest first
	taken           []int
}

func newNumbering(draft, extended *record, party string) *numbering {
	n := &numbering{draft: draft, extended: extended}
	if p := extended.person(party); p.Sheet != nil {
		n.earlier = append(slices.Clone(p.Earlier), *p.Sheet)
		slices.Reverse(n.earlier)
	}
	return n
}

// assign returns the number of the next line.
func (n *numbering) assign(l line) int {
	number := n.earlierNumber(l)
	if number == 0 || slices.Contains(n.taken, number) {
		number = n.highest() + 1
	}
	n.taken = append(n.taken, number)
	return number
}

// earlierNumber returns the number of the line that l renews, or 0.
func (n *numbering) earlierNumber(l line) int {
	unlike := func(other line) bool { return !other.alike(l) }
	for _, sh := range n.earlier {
		i := slices.IndexFunc(sh.Lines, func(old line) bool { return old.alike(l) && n.sharesNeed(l, old) })
		// An earlier release numbered each sheet anew, so the newest can have the number for something else.
		if i >= 0 && !slices.ContainsFunc(n.earlier[0].numbered(sh.number(i)), unlike) {
			return sh.number(i)
		}
	}
	return 0
}

// sharesNeed tells apart the lines for one holder: an optional need has a line of its own, for example.
func (n *numbering) sharesNeed(l, old line) bool {
	b := n.draft.basis(l.Basis)
	return b == nil || slices.ContainsFunc(n.draft.needsOn(b), func(renewed *need) bool {
		return n.extended.need(renewed.ref()).Basis == old.Basis
	})
}

func (n *numbering) highest() (highest int) {
	for _, sh := range n.earlier {
		for i := range sh.Lines {
			highest = max(highest, sh.number(i))
		}
	}
	return slices.Max(append([]int{highest}, n.taken...))
}

func (l line) alike(other line) bool {
	return l.Kind == other.Kind && l.Provider == other.Provider && l.Recipient == other.Recipient
}

// number returns the number of the line at an index.
func (sh *sheet) number(i int) int { return cmp.Or(sh.Lines[i].Number, i+1) }

// numbered returns the lines with a number: the sheet's own, and those that it carries from earlier sheets.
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
