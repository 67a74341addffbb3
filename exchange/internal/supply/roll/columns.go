package roll

import (
	"errors"
	"regexp"
	"slices"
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
}

func open(data []byte, l matches.Layout) (s sheet, err error) {
	named := slices.DeleteFunc([]string{l.IDColumn, l.NameColumn}, func(title string) bool { return title == "" })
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

// find returns the column with the stated title, or else the only one with a usual title.
func (s *sheet) find(stated string, usual []*regexp.Regexp) (int, error) {
	if stated != "" {
		return s.Index(stated)
	}
	for _, pattern := range usual {
		titles := slices.DeleteFunc(slices.Clone(s.Columns()), func(title string) bool {
			return !pattern.MatchString(titlePadding.ReplaceAllString(strings.ToLower(normalize.Fold(title)), ""))
		})
		if len(titles) == 1 {
			return s.Index(titles[0])
		}
		if len(titles) > 1 {
			return 0, exchange.Errorf("it could be any of %s", strings.Join(titles, ", "))
		}
	}
	return 0, exchange.Errorf("no title in the header row is recognised")
}

func invalid(pointer, format string, args ...any) *exchange.Error {
	m := exchange.Messagef(format, args...)
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "roll.Read", Pointer: pointer,
		Msg: m.Error(), Key: m, Hint: "see xinqiao manual integrate/matches"}
}
