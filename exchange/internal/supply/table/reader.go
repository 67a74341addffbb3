package table

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// maxSize is the size of the largest file that Open accepts, in bytes.
const maxSize = 256 << 20

// maxStreamSize is the size of the largest text file that Stream accepts, in bytes.
const maxStreamSize int64 = 8 << 30

const (
	headSize    = 64 << 10 // enough to detect the format
	maxColumns  = 16384
	previewRows = 100
	previewSize = 4 << 20
)

// ErrSheets reports a workbook with data on several sheets when Options.Sheet is empty.
var ErrSheets = errors.New("several sheets contain data")

// A SheetsError is ErrSheets with the names of those sheets.
type SheetsError struct{ Names []string }

// Error implements error.
func (e *SheetsError) Error() string { return ErrSheets.Error() }

// Unwrap returns ErrSheets.
func (e *SheetsError) Unwrap() error { return ErrSheets }

// ErrNoColumn is wrapped by the error of Index for a missing column.
var ErrNoColumn = errors.New("missing from the header")

// Options overrides what Open would otherwise detect.
type Options struct {
	Encoding string   // "utf-8", "utf-16" or "gb18030"; empty detects it. Workbooks ignore it.
	Sheet    string   // may be empty if only one sheet contains data. Text files ignore it.
	Columns  []string // names that the header row must contain; empty detects the header
	// MarkBadCells replaces a workbook or HTML cell that cannot be read with a marker such as normalize.Uncomputed.
	// Otherwise such a cell in a column in use fails the table, and so does a row that is struck through.
	MarkBadCells bool
	// CellCost is for a caller that keeps all rows: the bytes that it needs for a cell, beside the text. The rows then
	// count against a workbook's memory limit. Text files ignore it.
	CellCost int
	// Units has the units of amounts, by column name. Without an entry, a column has the unit in its title. A number
	// whose cell format states another unit is a bad cell. The Reader adds the units that it finds in cell formats, so
	// that the sheets of one table can share the map.
	Units map[string]string
	// Tally, if it is not nil, is given every row and total that Next passes.
	Tally *Tally
}

// Row is one data row.
type Row struct {
	// Line is the line on which the row starts, or its row number in the sheet, from 1.
	Line int
	// Cells are untrimmed, and at least as many as the columns. Next reuses the slice. The strings share memory
	// with the surrounding text: clone those that are kept.
	Cells []string
	// Err is set if the cells cannot be assigned to columns. An identifier may then be in any cell.
	Err error
	// Merged lists the columns whose value a merged cell shares with other rows.
	Merged []int
	// Struck is set if the row's identifier, or every filled cell, is struck through. The cells keep their text.
	Struck bool
	// Hidden is set if a spreadsheet program or a browser does not show the row, as when a filter leaves it out.
	Hidden bool
	// Mark names all that sets the row apart, as in "yellow fill in 姓名 + sign *", or is empty. Its parts are fills,
	// text colours, "struck through", "hidden", "comment", signs and "text beside the table", in this order. It has
	// no comma or colon, and no text of a data cell but a sign.
	Mark string
}

// record is a row before it is classified.
type record struct {
	Row
	bad          []badCell
	units        []cellUnit
	paints       map[int]paint // by column
	rowFill      string        // shows in the empty cells of a sheet
	commented    bool
	unterminated bool // no line ending follows
	note         bool // it is outside the table
}

// badCell is a cell of a workbook whose text is not known.
type badCell struct {
	column int
	marker string // see normalize.MarkerError
}

// scanner yields the records of a text or sheet, then io.EOF.
type scanner interface {
	scan() (record, error)
}

// Reader returns the data rows of one table. It is not safe for concurrent use.
type Reader struct {
	records  scanner
	input    *decoder // nil for a workbook
	header   header
	used     map[int]bool // columns that the caller has named
	titles   map[string]bool
	started  bool // a data row has been found below the header
	inFooter bool // the previous row is a footer
	notes    layoutNotes
	tally    *Tally // may be nil
	skipped  int
	stated   []int
	mark     bool // Options.MarkBadCells
	err      error

	book     *workbook // nil for a text file
	cellCost int
	units    *columnUnits // nil for a text file
}

// Open detects the format of data and finds the header row. It fails if one of o.Columns is missing.
func Open(data []byte, o Options) (*Reader, error) {
	if len(data) > maxSize {
		return nil, exchange.Errorf("the file is larger than %d MiB", maxSize>>20)
	}
	if err := checkBinaryFormat(data, bytes.NewReader(data)); err != nil {
		return nil, err
	}
	if !isZip(data) {
		return stream(chunks{file: bytes.NewReader(data), size: int64(len(data)), step: len(data)}, data, o)
	}
	return openWorkbook(bytes.NewReader(data), int64(len(data)), budget(maxRetained-min(len(data), maxBuffered)), o)
}

// Stream is Open for a file of the given size. It reads the file in bounded memory, and more than once: the file must
// not change until the Reader is closed.
func Stream(file io.ReaderAt, size int64, o Options) (*Reader, error) {
	head, err := readHead(file, size)
	if err != nil {
		return nil, err
	}
	if err := checkBinaryFormat(head, io.NewSectionReader(file, 0, size)); err != nil {
		return nil, err
	}
	if isZip(head) {
		return openWorkbook(file, size, maxRetained, o)
	}
	return stream(chunks{file: file, size: size, step: chunkSize}, head, o)
}

// ReadAll reads a file for Open. It refuses a workbook whose bytes would take too much of the memory for reading it.
func ReadAll(in io.Reader) ([]byte, error) {
	head, err := io.ReadAll(io.LimitReader(in, maxBuffered+1))
	if err != nil || len(head) <= maxBuffered {
		return head, err
	} else if isWorkbook(head) {
		return nil, tooLarge("more than 32 MiB, the limit of this command")
	}
	return io.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(head), in), maxSize+1))
}

// CheckSize fails if a file is too large for Stream. It reads only the beginning.
func CheckSize(file io.ReaderAt, size int64) error {
	_, err := readHead(file, size)
	return err
}

func readHead(file io.ReaderAt, size int64) ([]byte, error) {
	if size > maxStreamSize {
		return nil, exchange.Errorf("the file is larger than %d GiB: export fewer columns, or use a database source",
			maxStreamSize>>30)
	}
	head := make([]byte, min(size, headSize))
	if err := readAt(file, head, 0); err != nil {
		return nil, err
	}
	if size > maxSize && isWorkbook(head) {
		return nil, exchange.Errorf("the workbook is larger than %d MiB: save it as CSV", maxSize>>20)
	}
	return head, nil
}

func stream(c chunks, head []byte, o Options) (*Reader, error) {
	if start := asciiStart(head); markup.Match(start) {
		if err := checkMarkupFormat(start); err != nil {
			return nil, err
		}
		return openHTML(c, head, o)
	}
	input, err := newDecoder(c, head, o.Encoding)
	if err != nil {
		return nil, err
	}
	t, err := openText(input, o)
	if err != nil {
		return nil, err
	}
	return newReader(t, input, t.header, o), nil
}

func newReader(records scanner, input *decoder, h header, o Options) *Reader {
	r := &Reader{records: records, input: input, header: h, used: map[int]bool{}, titles: map[string]bool{}}
	r.notes = layoutNotes{units: map[string]bool{}, pages: map[int]bool{}}
	if len(h.names) > 1 { // in a table of one column, a long name would pass for a sentence
		r.records = &noteScanner{scanner: records}
	}
	r.mark = o.MarkBadCells
	r.tally = o.Tally
	if r.tally != nil {
		r.tally.beginSheet(h)
	}
	for i, key := range h.keys {
		r.used[i] = len(h.wanted) == 0 || slices.Contains(h.wanted, key)
	}
	return r
}

func (r *Reader) explain(err error) error {
	if r.input == nil || err == io.EOF {
		return err
	}
	return r.input.explain(err)
}

// Columns returns the names in the header row, untrimmed, without unnamed columns at the end.
func (r *Reader) Columns() []string { return slices.Clone(r.header.names) }

// Index returns the position of a column. An exact match wins; otherwise white space, width, letter case and
// invisible characters are ignored. A missing or duplicate column is an error.
func (r *Reader) Index(name string) (int, error) {
	names, key := r.header.names, name
	if !slices.Contains(names, name) {
		names, key = r.header.keys, fold(name)
	}
	for _, tier := range r.header.tiers { // a configuration may name a column by one of its two titles
		if key != "" && !slices.Contains(names, key) {
			names = tier[:len(r.header.names)]
		}
	}
	i := slices.Index(names, key)
	if i < 0 {
		return 0, r.explain(exchange.Errorf("line %d: column %q is %w", r.header.line, name, ErrNoColumn))
	}
	if j := slices.Index(names[i+1:], key); j >= 0 {
		return 0, r.explain(exchange.Errorf("line %d: column %q appears twice (columns %d and %d): rename one of them",
			r.header.line, name, i+1, i+j+2))
	}
	r.used[i] = true
	return i, nil
}

// Next returns the next data row, or io.EOF after the last. Any other error is permanent and means that rows may be
// missing: the caller must discard the table.
func (r *Reader) Next() (Row, error) {
	for r.err == nil {
		var rec record
		if rec, r.err = r.records.scan(); r.err != nil {
			if r.err == io.EOF && r.book != nil {
				r.notes.OtherSheets = r.book.otherSheets(r.header)
			}
			if r.err == io.EOF && r.tally != nil {
				r.tally.endSheet(&r.notes, r.Layout())
			}
			break
		}
		var data bool
		if data, r.err = r.classify(&rec); data {
			for len(rec.Cells) < len(r.header.names) {
				rec.Cells = append(rec.Cells, "")
			}
		}
		if r.err = cmp.Or(r.err, r.retain(rec.Cells, data)); data && r.err == nil {
			rec.Mark = r.header.markOf(&rec)
			r.notes.addData(&rec)
			if r.tally != nil {
				r.tally.addRow(rec.Row)
			}
			return rec.Row, nil
		}
	}
	r.err, r.input = r.explain(r.err), nil
	return Row{}, r.err
}

// retain counts what is kept of a workbook's row: its cells by the caller, or the row count that it states.
func (r *Reader) retain(cells []string, data bool) error {
	const rowOverhead = 6 // in cells
	switch {
	case r.book == nil:
	case len(r.stated) > maxStated:
		return tooLarge("too many totals rows")
	case data && r.cellCost > 0:
		return r.book.memory.spend(r.cellCost*(len(cells)+rowOverhead)+rowSize(cells), "rows")
	}
	return nil
}

func rowSize(cells []string) (size int) {
	for _, cell := range cells {
		size += stringSize + len(cell)
	}
	return size
}

// classify reports whether rec is a data row, and counts it if it is skipped.
func (r *Reader) classify(rec *record) (data bool, err error) {
	above := rec.Line < r.header.line
	switch {
	case rec.Line == r.header.line, isBlank(rec.Cells) && len(rec.bad) == 0:
		return false, nil
	case hasIdentifier(rec.Cells):
		if above {
			rec.Err = exchange.Errorf("line %d: a row with an identifier is above the header: move or delete it",
				rec.Line)
			return true, nil
		}
	case r.header.isTier(rec.Cells):
		r.skip(rec.Row)
		return false, nil
	case above, !r.started && isUnitRow(rec.Cells) && !r.header.resembles(rec.Cells):
		r.titles[rowKey(rec.Cells)] = true
		r.notes.addNote(rec.Cells)
		r.skip(rec.Row)
		return false, nil
	case r.header.resembles(rec.Cells):
		if !r.header.repeatedBy(rec.Cells, !r.started) {
			return false, exchange.Errorf("line %d: a second header differs from the one on line %d: "+
				"export one table with one order of columns", rec.Line, r.header.line)
		}
		r.skip(rec.Row)
		return false, nil
	case rec.note, isFooter(rec.Cells), r.inFooter && continuesFooter(rec.Cells):
		r.inFooter = true
		r.notes.addNote(rec.Cells)
		r.skip(rec.Row)
		return false, nil
	case len(rec.bad) == 0 && r.titles[rowKey(rec.Cells)]:
		r.skip(rec.Row)
		return false, nil
	case !r.started: // data without an identifier, or a second tier with new names
		r.notes.addUnits(findUnits(statedUnit, plainText(strings.Join(rec.Cells, " "))))
	}
	r.started = true
	r.inFooter = false
	if err := r.markBadCells(rec); err != nil {
		return false, err
	}
	return !isBlank(rec.Cells), nil
}

// markBadCells sets rec.Struck and applies Options.MarkBadCells.
func (r *Reader) markBadCells(rec *record) error {
	rec.Struck = r.isStruck(rec)
	if rec.Struck {
		if !r.mark {
			return exchange.Errorf("line %d: the row is struck through: delete it, or remove the strike-through",
				rec.Line)
		}
		rec.bad = slices.DeleteFunc(rec.bad, badCell.struck)
	}
	for _, c := range rec.units {
		if r.used[c.column] && !r.units.allows(c) {
			rec.bad = append(rec.bad, badCell{c.column, normalize.OtherUnit})
		}
	}
	for _, c := range rec.bad {
		if r.used[c.column] && !r.mark {
			return exchange.Errorf("line %d, column %d: %w", rec.Line, c.column+1, normalize.MarkerError(c.marker))
		} else if r.used[c.column] {
			rec.Cells[c.column] = c.marker
		}
	}
	return nil
}

func (r *Reader) skip(row Row) {
	cells := row.Cells
	r.skipped++
	if r.tally != nil {
		r.tally.addSummary(row)
	}
	// A repeated column name says nothing new.
	isName := func(cell string) bool { return r.header.known[fold(cell)] }
	r.notes.addText(slices.DeleteFunc(slices.Clone(cells), isName))
	if key := rowKey(cells); rowCount.MatchString(key) {
		r.stated = append(r.stated, findNumber(rowCount, key))
	}
}

// StatedRows returns the row counts, such as 共120条, in the titles and totals that Next has passed so far.
func (r *Reader) StatedRows() []int { return r.stated }

// Skipped returns the number of title, repeated header and totals rows that Next has passed so far.
func (r *Reader) Skipped() int { return r.skipped }

// Close releases the file's contents. Next fails afterwards.
func (r *Reader) Close() error {
	if r.book != nil {
		r.book.strings.free()
	}
	r.records, r.input, r.book, r.err = nil, nil, nil, errors.New("the table is closed")
	return nil
}

// preview returns the first rows that are not empty, and the error that cut them short, if any.
func preview(s scanner) (rows []Row, err error) {
	for size := 0; len(rows) < previewRows && size < previewSize; {
		rec, err := s.scan()
		if err == io.EOF {
			break
		} else if err != nil {
			return rows, err
		}
		if !isBlank(rec.Cells) {
			rec.Cells = slices.Clone(rec.Cells)
			rows, size = append(rows, rec.Row), size+rowSize(rec.Cells)
		}
	}
	return rows, nil
}
