package source

import (
	"hash/fnv"
	"slices"
	"strings"

	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
)

// matchNames gives each subject of a match item's row their own name, and nobody else's. Otherwise a name that many
// rows share, such as a registrar's, would confirm any guessed number.
type matchNames struct {
	columns []int // of each subject column's names; -1 if there is none
	// Unidentified has the hashes of the names in rows that lack that person's number.
	Unidentified map[uint64]bool
}

// locate finds the name columns of the other subjects. The first subject's is the item's field.
func (n *matchNames) locate(x *index, header []column) {
	var titles []string
	for _, c := range header {
		titles = append(titles, c.name)
	}
	position := func(name string) int {
		return slices.IndexFunc(titles, func(title string) bool { return sameName(title, name) })
	}
	first := position(x.columns[0])
	n.columns = []int{first}
	for _, subject := range x.subjects[1:] {
		at := -1
		if declared := x.item.otherNames[subject]; declared != "" {
			at = position(declared)
		} else if own, found := reading.NameColumn(titles, max(position(subject), 0)); found && own != first {
			at = own
		}
		n.columns = append(n.columns, at)
	}
}

// of returns the current row's name for a subject column, or nothing if no column has it.
func (n *matchNames) of(x *index, r row, subjectColumn int) []string {
	if subjectColumn == 0 {
		return r.values
	}
	if n.columns == nil {
		n.locate(x, r.header)
	}
	if at := n.columns[subjectColumn]; at >= 0 && at < len(r.cells) {
		return r.cells[at : at+1]
	}
	return nil
}

// noteUnidentified remembers the current row's people who have a name and no number.
func (n *matchNames) noteUnidentified(x *index, r row) {
	for i, id := range x.owners {
		if identifies(id) {
			continue
		}
		if n.Unidentified == nil {
			n.Unidentified = map[uint64]bool{}
		}
		if name := n.of(x, r, i); name != nil && !isNothing(name[0]) {
			n.Unidentified[nameHash(name[0])] = true
		}
	}
}

// lacksNumber reports whether a row has this name without a number.
func (n *matchNames) lacksNumber(name string) bool {
	return len(n.Unidentified) > 0 && n.Unidentified[nameHash(name)]
}

// nameHash ignores spaces, middle dots, width and letter case.
func nameHash(name string) uint64 {
	h := fnv.New64a()
	for word := range strings.FieldsFuncSeq(normalize.Fold(normalize.Text(name)), func(r rune) bool {
		return strings.ContainsRune(" ·•・‧.", r)
	}) {
		h.Write([]byte(strings.ToLower(word)))
	}
	return h.Sum64()
}
