package roll

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/table"
)

// A place is a column of the roll's sheet, or another sheet.
type place struct {
	sheet  string
	column int
}

// bystanders are the people whose numbers are in the file, but not in the column that is read.
type bystanders struct {
	population exchange.Population
	first      map[string]place // by number: where it first appears
	damaged    map[place]int    // the numbers that cannot be told apart
}

// addRow takes a row of the roll's sheet, whose own number is in idColumn.
func (b *bystanders) addRow(row table.Row, idColumn int) {
	for column, cell := range row.Cells {
		if column != idColumn && row.Err == nil { // a malformed line is reported as not sent
			b.addCell(cell, place{column: column}, row.Cells[idColumn])
		}
	}
}

// addSheets takes the sheets that are not read.
func (b *bystanders) addSheets(r *table.Reader, pause func()) error {
	for _, name := range r.UnreadSheets() {
		err := r.ScanUnread(name, func(row table.Row) error {
			for _, cell := range row.Cells {
				b.addCell(cell, place{sheet: name}, "")
			}
			pause()
			return nil
		})
		if err != nil {
			return invalid("/file", "%w", err)
		}
	}
	return nil
}

func (b *bystanders) addCell(cell string, at place, ownCell string) {
	for _, id := range normalize.FindIDs(exchange.Person, cell, b.population) {
		own, _ := citizenNumber(normalize.ParseID(exchange.Person, ownCell, b.population), b.population)
		number, _ := citizenNumber(id, b.population)
		number = cmp.Or(number, id.Key)
		_, known := b.first[number]
		switch {
		case id.State == normalize.Valid:
			if !known && number != own {
				b.first[number] = at
			}
		case own == "" || !id.CouldBe([]string{own}): // otherwise it is a masked copy
			b.damaged[at]++
		}
	}
}

// report returns how many of the people are not on the roll, and a warning for each of the first places.
func (b *bystanders) report(roll File, titles []string, pause func()) (people int, warnings []*exchange.Message) {
	const maxWarnings = 20
	if len(b.first) > 0 {
		for id := range roll.People(pause) {
			delete(b.first, id)
		}
	}
	counts := b.damaged
	for _, at := range b.first {
		counts[at]++
	}
	for _, at := range slices.SortedFunc(maps.Keys(counts), func(a, b place) int {
		return cmp.Or(cmp.Compare(a.sheet, b.sheet), a.column-b.column)
	}) {
		people += counts[at]
		switch n := strconv.Itoa(counts[at]); {
		case len(warnings) == maxWarnings:
		case at.sheet != "":
			warnings = append(warnings, exchange.Messagef("sheet %s is not read; people on it who are not checked: %s",
				at.sheet, n))
		default:
			warnings = append(warnings, exchange.Messagef("column %s is not read; people in it who are not checked: %s",
				describeColumn(titles, at.column), n))
		}
	}
	return people, warnings
}
