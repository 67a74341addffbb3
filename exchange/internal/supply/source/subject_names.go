package source

import (
	"slices"

	"xinqiao/exchange/internal/supply/reading"
)

// subjectNames gives each subject of a row their own name, and nobody else's. In a match, a name that many rows share,
// such as a registrar's, would otherwise confirm any guessed number.
type subjectNames struct {
	columns []int // of each subject column's names; -1 if there is none
}

// locate finds the name columns of the other subjects. The first subject's is a field.
func (n *subjectNames) locate(x *Index, header []Column) {
	var titles []string
	for _, c := range header {
		titles = append(titles, c.Name)
	}
	position := func(name string) int {
		return slices.IndexFunc(titles, func(title string) bool { return sameName(title, name) })
	}
	first := position(x.columns[0])
	if !x.Mapping.IsMatch() {
		first, _ = reading.NameColumn(titles, max(position(x.Subjects[0]), 0))
	}
	n.columns = []int{first}
	for _, subject := range x.Subjects[1:] {
		at := -1
		if declared := x.Mapping.otherNames[subject]; declared != "" {
			at = position(declared)
		} else if own, found := reading.NameColumn(titles, max(position(subject), 0)); found && own != first {
			at = own
		}
		n.columns = append(n.columns, at)
	}
}

// of returns the current row's name for a subject column, or nothing if no column has it.
func (n *subjectNames) of(x *Index, r Row, subjectColumn int) []string {
	if subjectColumn == 0 && x.Mapping.IsMatch() {
		return r.Values
	}
	if at := x.Mapping.Position(x.Mapping.NameField); at >= 0 { // such an item has only one subject column
		return r.Values[at : at+1]
	} else if subjectColumn == 0 {
		return nil
	}
	if n.columns == nil {
		n.locate(x, r.Header)
	}
	if at := n.columns[subjectColumn]; at >= 0 && at < len(r.Cells) {
		return r.Cells[at : at+1]
	}
	return nil
}
