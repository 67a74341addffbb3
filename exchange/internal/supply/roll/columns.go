package roll

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/exchange/matches"
)

// sheet is an open table with the positions of the two columns.
type sheet struct {
	*table.Reader
	titles   []string
	id, name int
	isAgent  map[int]bool // the columns whose numbers are known to be other people's
	detected bool         // the user has not chosen the column of the numbers
}

func open(data []byte, l matches.Layout, p exchange.Population, tally *table.Tally) (s sheet, err error) {
	named := slices.DeleteFunc([]string{l.IDColumn, l.NameColumn}, func(title string) bool {
		return title == "" || position(title) > 0
	})
	o := table.Options{Encoding: l.Encoding, Sheet: l.Sheet, Columns: named, MarkBadCells: true, Tally: tally}
	s.Reader, err = table.Open(data, o)
	if errors.Is(err, table.ErrSheets) {
		return s, invalid("/layout/sheet", "%w", err)
	} else if err != nil {
		return s, invalid("/file", "%w", err)
	}
	s.titles = s.Columns()
	s.isAgent = map[int]bool{}
	for i := range s.titles {
		s.isAgent[i] = reading.Whose(s.titles, i) == reading.Other
	}
	s.detected = l.IDColumn == ""
	if s.detected {
		s.id, err = s.detectID(countNumbers(data, o, p))
	} else {
		s.id, err = s.find(l.IDColumn)
	}
	if err != nil {
		err = invalid("/layout/idColumn", "name the column with the citizen numbers: %w", err)
	} else {
		err = s.findName(l.NameColumn)
	}
	if err != nil {
		return s, errors.Join(err, s.Close())
	}
	return s, nil
}

// countNumbers returns, by column, how many of the first rows have something like a citizen number.
func countNumbers(data []byte, o table.Options, p exchange.Population) map[int]int {
	const sampledRows = 1000
	o.Tally = nil
	r, err := table.Open(data, o)
	if err != nil {
		return nil
	}
	defer r.Close()
	counts := map[int]int{}
	for range sampledRows {
		row, err := r.Next()
		if err != nil { // reading the roll reports it
			break
		}
		for i, cell := range row.Cells {
			if row.Err == nil && normalize.ParseID(exchange.Person, cell, p).State != normalize.Unidentified {
				counts[i]++
			}
		}
	}
	return counts
}

// detectID returns the column with the most numbers among those whose titles say that they are the listed people's own.
func (s *sheet) detectID(numbers map[int]int) (int, error) {
	best := -1
	var others []string
	for i := range s.titles {
		switch own := reading.Whose(s.titles, i) == reading.Own; {
		case own && (best < 0 || numbers[i] > numbers[best]):
			best = i
		case !own && numbers[i] > 0:
			others = append(others, describeColumn(s.titles, i))
		}
	}
	switch {
	case best >= 0 && (numbers[best] > 0 || others == nil):
		return best, nil
	case others != nil:
		return 0, exchange.Errorf("the numbers in %s may be those of other people, such as agents or relatives",
			strings.Join(others, ", "))
	}
	return 0, exchange.Errorf("no title in the header row is recognised")
}

func (s *sheet) findName(stated string) (err error) {
	own, found := reading.NameColumn(s.titles, s.id)
	switch {
	case stated != "":
		s.name, err = s.find(stated)
	case found:
		s.name = own
	default:
		err = exchange.Errorf("no title says whose names belong to column %s", describeColumn(s.titles, s.id))
	}
	switch {
	case err != nil:
		return invalid("/layout/nameColumn", "a match needs each person's name; name that column: %w", err)
	case s.id == s.name:
		return invalid("/layout/nameColumn", "the numbers and the names need a column each")
	case reading.Whose(s.titles, s.id) == reading.Own && namesSomebodyElse(s.titles[s.name]):
		return invalid("/layout/nameColumn", "column %s has the names of other people: name the column with each "+
			"person's own name", describeColumn(s.titles, s.name))
	}
	return nil
}

// namesSomebodyElse reports whether a title is that of an agent's or a relative's name.
func namesSomebodyElse(title string) bool {
	_, fits := reading.NameColumn([]string{title, "身份证号"}, 1)
	return reading.HasNames(title) && !fits
}

// doubtNames returns a warning if the user has paired the numbers with names that seem to be other people's, or nil.
func (s *sheet) doubtNames() *exchange.Message {
	own, found := reading.NameColumn(s.titles, s.id)
	if found && own == s.name || !found && reading.Whose(s.titles, s.id) != reading.Other {
		return nil
	}
	return exchange.Messagef("the numbers in column %s and the names in column %s may be those of different people",
		describeColumn(s.titles, s.id), describeColumn(s.titles, s.name))
}

// find returns the column with the stated title or position.
func (s *sheet) find(stated string) (int, error) {
	if n := position(stated); n > 0 && n <= len(s.titles) {
		return n - 1, nil
	}
	return s.Index(stated)
}

func describeColumn(titles []string, column int) string {
	if column >= len(titles) {
		return strconv.Itoa(column + 1)
	}
	return fmt.Sprintf("%d (%s)", column+1, normalize.Trim(titles[column]))
}

// position returns the number that stands for a column, from 1, or 0 for a title.
func position(stated string) int {
	n, _ := strconv.Atoi(stated)
	return n
}

// checkOneColumn refuses to guess if a row has a second number that may be the one to check, as in a second block.
func (s *sheet) checkOneColumn(row table.Row, p exchange.Population) error {
	if !s.detected || row.Err != nil {
		return nil
	}
	for i, cell := range row.Cells {
		if len(cell) < idSize || i == s.id || i == s.name || s.isAgent[i] || !strings.ContainsAny(cell, "0123456789") {
			continue
		}
		id := normalize.ParseID(exchange.Person, cell, p)
		if id.State == normalize.Valid && id.Key != normalize.ParseID(exchange.Person, row.Cells[s.id], p).Key {
			return invalid("/layout/idColumn", "columns %d and %d both have citizen numbers (line %d), and a match "+
				"reads only one: name it, or put everybody in one column", s.id+1, i+1, row.Line)
		}
	}
	return nil
}

func invalid(pointer, format string, args ...any) *exchange.Error {
	m := exchange.Messagef(format, args...)
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "roll.Read", Pointer: pointer,
		Msg: m.Error(), Key: m, Hint: "see xinqiao manual integrate/matches"}
}
