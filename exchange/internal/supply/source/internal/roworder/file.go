// Package roworder records the order of an export's rows, and finds the runs of consecutive rows that a later export
// lacks. People who leave a register are scattered over its file, but an export that has failed loses rows in one
// place.
//
// A record has one line with the names of the date columns in JSON, and then an entry for each subject of each row: a
// Row in 8 bytes, and a day in 2 bytes for each date column. Records are stored, so this format and the hashes must
// not change.
package roworder

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
)

// MaxDates is the number of date columns that a record can have.
const MaxDates = 3

// A Row has, from its highest bit down, a hash of the subject, a hash of the key, and the flags.
type Row uint64

const (
	continues Row = 1 << iota // it belongs to the household or the subject of the row above
	ended                     // it does not count

	flagBits = 2
	keyBits  = 22
	rowBytes = 8
	dayBytes = 2
)

func (r Row) subject() Row { return r >> (keyBits + flagBits) }

func (r Row) key() Row { return r & ((1<<keyBits - 1) << flagBits) }

// identity is the same wherever the row stands.
func (r Row) identity() Row { return r &^ continues }

func subjectOf(subject string) Row { return hash(subject).subject() }

// hash is FNV-1a with a final mix.
func hash(s string) Row {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return Row((h ^ h>>32) * 0x9e3779b97f4a7c15)
}

// An Entry is one subject of one row.
type Entry struct {
	Subject string // the same for all spellings of the identifier
	Key     string // what tells the subject's rows apart, if anything
	Ended   bool   // the row does not count
	// Together is true if the entry belongs to the household or the row of the entry above.
	Together bool
	Dates    [MaxDates]string // the cells of the date columns
}

// A Writer writes a record.
type Writer struct {
	out     *bufio.Writer
	dates   int
	last    Row
	members int // of the current household
}

// NewWriter takes the names of at most MaxDates columns with dates or periods.
func NewWriter(out io.Writer, dateColumns []string) *Writer {
	w := &Writer{out: bufio.NewWriterSize(out, 64<<10), dates: len(dateColumns)}
	_ = json.NewEncoder(w.out).Encode(dateColumns) // Flush reports the error
	return w
}

// Add appends an entry.
func (w *Writer) Add(e *Entry) {
	const maxMembers = 10 // a column with one value for more people does not number households
	r := subjectOf(e.Subject)<<(keyBits+flagBits) | hash(e.Key)>>(64-keyBits)<<flagBits
	switch {
	case r.subject() == w.last.subject() && e.Subject != "":
		r |= continues
	case e.Together && w.members < maxMembers:
		r |= continues
		w.members++
	default:
		w.members = 1
	}
	if e.Ended {
		r |= ended
	}
	w.last = r
	b := binary.BigEndian.AppendUint64(w.out.AvailableBuffer(), uint64(r))
	for _, cell := range e.Dates[:w.dates] {
		b = binary.BigEndian.AppendUint16(b, uint16(parseDay(cell)))
	}
	_, _ = w.out.Write(b) // Flush reports the error
}

// Flush ends the record, and returns the first error.
func (w *Writer) Flush() error { return w.out.Flush() }

// A Record returns a new reader of what a Writer has written.
type Record func() io.Reader

// A scanner reads a record's entries.
type scanner struct {
	in          *bufio.Reader
	dateColumns []string
	err         error

	// The current entry:
	position int
	row      Row
	days     [MaxDates]day
}

func (r Record) scan() *scanner {
	s := &scanner{in: bufio.NewReader(r()), position: -1}
	var header []byte
	if header, s.err = s.in.ReadBytes('\n'); s.err == nil {
		s.err = json.Unmarshal(header, &s.dateColumns)
	}
	if len(s.dateColumns) > MaxDates {
		s.err = errors.New("the record has too many date columns")
	}
	return s
}

func (s *scanner) next() bool {
	if s.err != nil {
		return false
	}
	b, err := s.in.Peek(rowBytes + dayBytes*len(s.dateColumns))
	if err != nil {
		if len(b) > 0 || err != io.EOF {
			s.err = err
		}
		return false
	}
	s.position++
	s.row = Row(binary.BigEndian.Uint64(b))
	for i := range s.dateColumns {
		s.days[i] = day(binary.BigEndian.Uint16(b[rowBytes+dayBytes*i:]))
	}
	_, _ = s.in.Discard(len(b)) // they are buffered
	return true
}
