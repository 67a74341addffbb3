package casework

import (
	"slices"

	"xinqiao/exchange/internal/casework/casefile"
)

// A numbering numbers the lines of one person's sheet in an extension. A line that renews an earlier one takes its
// number, so that the number is the same on every sheet and receipt of a case. Such a sheet can skip numbers.
type numbering struct {
	draft, extended *casefile.Record
	earlier         []casefile.Sheet // newest first
	taken           []int
}

func newNumbering(draft, extended *casefile.Record, party string) *numbering {
	n := &numbering{draft: draft, extended: extended}
	if p := extended.Person(party); p.Sheet != nil {
		n.earlier = append(slices.Clone(p.Earlier), *p.Sheet)
		slices.Reverse(n.earlier)
	}
	return n
}

// assign returns the number of the next line.
func (n *numbering) assign(l casefile.Line) int {
	number := n.earlierNumber(l)
	if number == 0 || slices.Contains(n.taken, number) {
		number = n.highest() + 1
	}
	n.taken = append(n.taken, number)
	return number
}

// earlierNumber returns the number of the line that l renews, or 0.
func (n *numbering) earlierNumber(l casefile.Line) int {
	unlike := func(other casefile.Line) bool { return !other.Alike(l) }
	for _, sh := range n.earlier {
		i := slices.IndexFunc(sh.Lines, func(old casefile.Line) bool { return old.Alike(l) && n.sharesNeed(l, old) })
		// An earlier release numbered each sheet anew, so the newest can have the number for something else.
		if i >= 0 && !slices.ContainsFunc(n.earlier[0].Numbered(sh.Number(i)), unlike) {
			return sh.Number(i)
		}
	}
	return 0
}

// sharesNeed tells apart the lines for one holder: an optional need has a line of its own, for example.
func (n *numbering) sharesNeed(l, old casefile.Line) bool {
	b := n.draft.Basis(l.Basis)
	return b == nil || slices.ContainsFunc(n.draft.NeedsOn(b), func(renewed *casefile.Need) bool {
		return n.extended.Need(renewed.Ref()).Basis == old.Basis
	})
}

func (n *numbering) highest() (highest int) {
	for _, sh := range n.earlier {
		for i := range sh.Lines {
			highest = max(highest, sh.Number(i))
		}
	}
	return slices.Max(append([]int{highest}, n.taken...))
}
