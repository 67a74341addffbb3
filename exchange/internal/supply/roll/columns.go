package roll

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/matches"
	"xinqiao/exchange/normalize"
	"xinqiao/exchange/table"
)

// The titles of a roll's two columns, from the plainest to the vaguest.
var (
	idTitles = []*regexp.Regexp{
		regexp.MustCompile(`^(?:(?:公民|居民)?身份证?件?号码?|身份证|证件号码?|(?:gm)?sfz?hm?|zjhm)$`),
		regexp.MustCompile(`身份证$|身份证?号|证件编?号|社会保障号|sfz|(?:citizen|^id|identity)(?:id|no|number|card)`),
		regexp.MustCompile(`^(?:id|number|subject|号码)$`),
	}
	nameTitles = []*regexp.Regexp{
		regexp.MustCompile(`^(?:姓名|名字|xm|(?:full)?name)$`),
		regexp.MustCompile(`姓名|(?:person|citizen|subject)name`),
	}
	titlePadding = regexp.MustCompile(`[\s_.*-]`)
)

// sheet is an open table with the positions of the two columns.
type sheet struct {
	*table.Reader
	id, name int
	detected bool // the user has not chosen the column of the numbers
}

func open(data []byte, l matches.Layout) (s sheet, err error) {
	named := slices.DeleteFunc([]string{l.IDColumn, l.NameColumn}, func(title string) bool {
		return title == "" || position(title) > 0
	})
	s.Reader, err = table.Open(data, table.Options{Encoding: l.Encoding, Sheet: l.Sheet, Columns: named,
		MarkBadCells: true})
	if errors.Is(err, table.ErrSheets) {
		return s, invalid("/layout/sheet", "%w", err)
	} else if err != nil {
		return s, invalid("/file", "%w", err)
	}
	if err := s.findColumns(l); err != nil {
		return s, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *sheet) findColumns(l matches.Layout) (err error) {
	s.detected = l.IDColumn == ""
	if s.id, err = s.find(l.IDColumn, idTitles); err != nil {
		return invalid("/layout/idColumn", "name the column with the citizen numbers: %w", err)
	}
	if s.name, err = s.find(l.NameColumn, nameTitles); err != nil {
		return invalid("/layout/nameColumn", "a match needs each person's name; name that column: %w", err)
	}
	if s.id == s.name {
		return invalid("/layout/nameColumn", "the numbers and the names need a column each")
	}
	return nil
}

// find returns the column with the stated title or position, or else the only one with a usual title.
func (s *sheet) find(stated string, usual []*regexp.Regexp) (int, error) {
	if n := position(stated); n > 0 && n <= len(s.Columns()) {
		return n - 1, nil
	}
	if stated != "" {
		return s.Index(stated)
	}
	for _, pattern := range usual {
		var titles []string
		found := 0
		for i, title := range s.Columns() {
			if pattern.MatchString(titlePadding.ReplaceAllString(strings.ToLower(normalize.Fold(title)), "")) {
				titles = append(titles, fmt.Sprintf("%d (%s)", i+1, title))
				found = i
			}
		}
		if len(titles) == 1 {
			return found, nil
		}
		if len(titles) > 1 {
			return 0, exchange.Errorf("it could be any of %s", strings.Join(titles, ", "))
		}
	}
	return 0, exchange.Errorf("no title in the header row is recognised")
}

// position returns the number that stands for a column, from 1, or 0 for a title.
func position(stated string) int {
	n, _ := strconv.Atoi(stated)
	return n
}

// checkOneColumn refuses to guess if a row has somebody else's number too, as a roll in two blocks has. Those people
// would pass for checked.
func (s *sheet) checkOneColumn(row table.Row, p exchange.Population) error {
	if !s.detected || row.Err != nil {
		return nil
	}
	for i, cell := range row.Cells {
		if len(cell) < idSize || i == s.id || i == s.name || !strings.ContainsAny(cell, "0123456789") {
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
