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

// cell returns the names that belong to a subject column in the current row.
func (n *matchNames) cell(x *index, r row, subjectColumn int) (string, bool) {
	if n.columns == nil {
		n.locate(x, r.header)
	}
	if subjectColumn == 0 {
		return r.values[0], true
	}
	if at := n.columns[subjectColumn]; at >= 0 && at < len(r.cells) {
		return r.cells[at], true
	}
	return "", false
}

// of returns the values to store for the owner at a position of index.allOwners: their name, or nothing. Co-owners who
// share a cell have their names in the same order.
func (n *matchNames) of(x *index, r row, owner int) []string {
	column := owner
	if owner >= len(x.owners) {
		column = x.coOwners[owner-len(x.owners)].column
	}
	cell, found := n.cell(x, r, column)
	if !found {
		return nil
	}
	sharing := slices.DeleteFunc(slices.Clone(x.coOwners), func(o coOwner) bool { return o.column != column })
	if len(sharing) < 2 {
		return []string{cell}
	}
	names := strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune("、,，;；/ \n", r) })
	if len(names) != len(sharing) {
		return nil
	}
	id := x.allOwners()[owner]
	return []string{names[slices.IndexFunc(sharing, func(o coOwner) bool { return o.id.Key == id.Key })]}
}

// noteUnidentified remembers the current row's people who have a name and no number.
func (n *matchNames) noteUnidentified(x *index, r row) {
	for i, id := range x.owners {
		if identifies(id) {
			continue
		}
		if name, _ := n.cell(x, r, i); !isNothing(name) {
			if n.Unidentified == nil {
				n.Unidentified = map[uint64]bool{}
			}
			n.Unidentified[nameHash(name)] = true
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
