package roll

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/table"
	"xinqiao/exchange/matches"
)

// A Roll is what was read from a table. Each data row is a person, a repeat or a bad line.
type Roll struct {
	File     File
	Lines    []uint32 // on which each person of File first appears
	Repeats  int
	Bad      []matches.BadLine // in order
	BadNames map[int]string    // the usable names on bad lines, by line
	Layout   matches.Layout    // with the columns that were read
	Hidden   int               // rows that a spreadsheet does not show
	Unread   int               // people who are only in other columns or on other sheets
	Warnings []*exchange.Message
}

// entry is a row with a usable number and name.
type entry struct {
	text      string // the number, then the name
	line      uint32
	zeroEnded bool // the number is valid, but looks rounded
}

func (e entry) id() string   { return e.text[:idSize] }
func (e entry) name() string { return e.text[idSize:] }

type reader struct {
	Roll
	population exchange.Population
	evaluator  *reading.Table
	entries    []entry
	bystanders bystanders
	sawRounded bool // some number was certainly rounded
	sawExact   bool // and some certainly was not
}

// Load reads a file for Read, and refuses one that is too large.
func Load(file io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(file, matches.MaxFile+1))
	if len(data) > matches.MaxFile {
		return nil, tooLarge("the file is larger than %d MiB: keep only the numbers and names", matches.MaxFile>>20)
	}
	return data, err
}

// Read normalises and sorts the people in a CSV file or a workbook. It leaves out the rows that may not
// count at the time now, and calls pause between rows.
func Read(data []byte, l matches.Layout, p exchange.Population, now time.Time, pause func()) (Roll, error) {
	return readWith(nil, data, l, p, now, pause)
}

// readWith takes the judge of an earlier pass, or nil. Few rolls need a second pass.
func readWith(judge *reading.Table, data []byte, l matches.Layout, p exchange.Population, now time.Time, pause func()) (
	Roll, error) {
	var tally table.Tally
	s, err := open(data, l, p, &tally)
	if err != nil {
		return Roll{}, err
	}
	defer s.Close()
	r := reader{Roll: Roll{Layout: l, BadNames: map[int]string{}}, population: p, evaluator: judge}
	if judge == nil {
		if r.evaluator, err = s.newEvaluator(l, now); err != nil {
			return Roll{}, err
		}
	}
	r.Layout.IDColumn = normalize.Trim(s.Columns()[s.id])
	r.Layout.NameColumn = normalize.Trim(s.Columns()[s.name])
	r.bystanders = bystanders{population: p, first: map[string]place{}, damaged: map[place]int{}}
	if err := r.readRows(s, pause); err != nil {
		return Roll{}, err
	}
	completeness := tally.Completeness()
	if missing := completeness.Missing(); missing != nil { // the missing people would pass for checked
		return Roll{}, invalid("/file", "%w: export all rows, or correct what the file says", missing)
	}
	if judge == nil && r.evaluator.LookBack(s.Layout().Notes) {
		return readWith(r.evaluator, data, l, p, now, pause)
	}
	r.finish()
	r.Unread, r.Warnings = r.bystanders.report(r.File, s.titles, pause)
	r.Warnings = append(r.Warnings, completeness.Doubts()...)
	if doubt := s.doubtNames(); doubt != nil {
		r.Warnings = append(r.Warnings, doubt)
	}
	questions := describeQuestions(r.evaluator.Questions())
	r.Warnings = append(r.Warnings, questions...)
	switch {
	case len(r.File) > MaxSize:
		return Roll{}, tooLarge("the numbers and names take more than %d MiB: split the roll", MaxSize>>20)
	case len(r.Lines) > 0:
		return r.Roll, nil
	case questions != nil:
		return Roll{}, refuseOpen(questions)
	case len(r.Bad) > 0:
		return Roll{}, invalid("/file", "none of the %d lines can be matched; line %d: %w", len(r.Bad), r.Bad[0].Line,
			errors.New(r.Bad[0].Cause.Text().EN))
	}
	return Roll{}, invalid("/file", "the table has no data rows")
}

func (r *reader) readRows(s sheet, pause func()) error {
	for rows := 0; ; rows++ {
		row, err := s.Next()
		switch {
		case err == io.EOF:
			return r.bystanders.addSheets(s.Reader, pause)
		case err != nil:
			return invalid("/file", "%w", err)
		case rows == exchange.MaxRoll:
			return tooLarge("the roll has more than %d lines: split it", exchange.MaxRoll)
		}
		if r.evaluator.TakeHeading(row.Cells) {
			continue
		}
		if err := s.checkOneColumn(row, r.population); err != nil {
			return err
		}
		if cause := r.add(row, s); cause != "" {
			r.Bad = append(r.Bad, matches.BadLine{Line: row.Line, Cause: cause})
			if row.Err == nil {
				name, _ := readName(row.Cells[s.name])
				r.BadNames[row.Line] = strings.Clone(name)
			}
		}
		if row.Hidden {
			r.Hidden++
		}
		r.bystanders.addRow(row, s.id)
		pause()
	}
}

// add keeps a row, or returns why it cannot be sent.
func (r *reader) add(row table.Row, s sheet) matches.Cause {
	switch {
	case row.Err != nil:
		return matches.Malformed
	case row.Struck:
		return matches.Struck
	}
	id := normalize.ParseID(exchange.Person, row.Cells[s.id], r.population)
	r.noteRounding(id)
	number, badNumber := citizenNumber(id, r.population)
	name, badName := readName(row.Cells[s.name])
	if cause := cmp.Or(r.whyLeftOut(row), badNumber, badName); cause != "" {
		return cause
	}
	r.entries = append(r.entries, entry{text: number + name, line: uint32(row.Line), zeroEnded: id.Rounded()})
	return ""
}

func (r *reader) noteRounding(id normalize.ID) {
	switch valid := id.State == normalize.Valid; {
	case id.Rounded():
		r.sawRounded = r.sawRounded || !valid
	case valid && !r.sawExact: // a number with an X is text, even in a column of rounded numbers
		r.sawExact = len(id.Key) == idSize && !strings.HasSuffix(id.Key, "X")
	}
}

func citizenNumber(id normalize.ID, p exchange.Population) (string, matches.Cause) {
	switch valid := id.State == normalize.Valid; {
	case id.Key == "":
		return "", matches.NoID
	case !valid && id.Rounded():
		return "", matches.RoundedID
	case !valid:
		return "", matches.DamagedID
	case exchange.PersonOf(id.Key).Document != "":
		return "", matches.OtherDocument
	}
	s := exchange.Subject{Kind: exchange.Person, ID: id.Key}
	if len(s.ID) != idSize {
		s = normalize.Subject(s, p)
	}
	switch {
	case s.Check(p) == nil:
		return s.ID, ""
	case p == exchange.Synthetic:
		return "", matches.RealID
	}
	return "", matches.DamagedID
}

// readName keeps a name with a private-use character, as real people have them. The holder then says "unsure" at worst.
func readName(cell string) (string, matches.Cause) {
	name, err := normalize.Format{}.Value(exchange.CatalogueField{Type: "text"}, cell)
	name = strings.Join(strings.Fields(name), " ")
	isLetter := func(r rune) bool { return unicode.In(r, unicode.L, unicode.Co) }
	switch {
	case err != nil || len(name) > maxName || !utf8.ValidString(name) || strings.ContainsAny(name, "*＊"):
		return "", matches.DamagedName
	case !strings.ContainsFunc(name, isLetter):
		return "", matches.NoName
	case normalize.DamagedName(name):
		return "", matches.DamagedName
	}
	return name, ""
}

// finish keeps one entry for each number, and encodes them.
func (r *reader) finish() {
	slices.SortFunc(r.entries, func(a, b entry) int {
		return cmp.Or(strings.Compare(a.id(), b.id()), cmp.Compare(a.line, b.line))
	})
	kept := r.entries[:0]
	for rest := r.entries; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].id() == rest[0].id() {
			n++
		}
		if cause := r.doubt(rest[:n]); cause != "" {
			for _, e := range rest[:n] {
				r.Bad = append(r.Bad, matches.BadLine{Line: int(e.line), Cause: cause})
				r.BadNames[int(e.line)] = e.name()
			}
		} else {
			kept = append(kept, rest[0])
			r.Lines = append(r.Lines, rest[0].line)
			r.Repeats += n - 1
		}
		rest = rest[n:]
	}
	slices.SortFunc(r.Bad, func(a, b matches.BadLine) int { return a.Line - b.Line })
	r.File = newFile(kept)
}

// doubt returns why the entries of one number do not identify a person. One rounded number in eleven is valid, so a
// number that ends in 000 is trusted only in a column that has kept all digits of the others.
func (r *reader) doubt(same []entry) matches.Cause {
	if same[0].zeroEnded && (r.sawRounded || !r.sawExact) {
		return matches.RoundedID
	}
	for _, e := range same[1:] {
		if equal, _ := normalize.Equal("text", same[0].name(), e.name()); !equal {
			return matches.NamesDiffer
		}
	}
	return ""
}

func tooLarge(format string, args ...any) error {
	err := invalid("/file", format, args...)
	err.Kind = exchange.TooLarge
	err.Code = exchange.CodeTooLarge
	return err
}
