package table

import (
	"errors"
	"fmt"
	"io"
	"slices"
)

// MaxSize is the size of the largest file that Open accepts, in bytes.
const MaxSize = 256 << 20

const (
	maxUnpacked = 512 << 20
	maxColumns  = 16384
	previewRows = 100
)

// ErrSheets reports a workbook with data on several sheets when Options.Sheet is empty.
var ErrSheets = errors.New("several sheets contain data")

// ErrNoColumn is wrapped by the error of Index for a missing column.
var ErrNoColumn = errors.New("missing from the header")

// Options overrides what Open would otherwise detect.
type Options struct {
	Encoding string   // "utf-8", "utf-16" or "gb18030"; empty detects it. Workbooks ignore it.
	Sheet    string   // may be empty if only one sheet contains data. Text files ignore it.
	Columns  []string // names that the header row must contain; empty detects the header
}

// Row is one data row.
type Row struct {
	// Line is the line on which the row starts, or its row number in the sheet, from 1.
	Line int
	// Cells are untrimmed, and at least as many as the columns. Next reuses the slice. The strings share memory
	// with the text of the whole file: clone those that are kept.
	Cells []string
	// Err is set if the cells cannot be assigned to columns. An identifier may then be in any cell.
	Err error
}

// record is a row before it is classified.
type record struct {
	Row
	uncomputed []int // columns with a formula that has no cached value
}

// scanner yields the records of a text or sheet, then io.EOF.
type scanner interface {
	scan() (record, error)
}

// Reader returns the data rows of one table. It is not safe for concurrent use.
type Reader struct {
	records scanner
	header  header
	used    map[int]bool // columns that the caller has named
	titles  map[string]bool
	started bool // a data row has been found below the header
	skipped int
	err     error
}

// Open detects the format of data and finds the header row. It fails if one of o.Columns is missing.
func Open(data []byte, o Options) (*Reader, error) {
	if len(data) > MaxSize {
		return nil, fmt.Errorf("the file is larger than %d MiB", MaxSize>>20)
	}
	if err := checkBinaryFormat(data); err != nil {
		return nil, err
	}
	open := openText
	if isZip(data) {
		open = openWorkbook
	}
	records, h, err := open(data, o)
	if err != nil {
		return nil, err
	}
	r := &Reader{records: records, header: h, used: map[int]bool{}, titles: map[string]bool{}}
	for i, key := range h.keys {
		r.used[i] = len(h.wanted) == 0 || slices.Contains(h.wanted, key)
	}
	return r, nil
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
	i := slices.Index(names, key)
	if i < 0 {
		return 0, fmt.Errorf("line %d: column %q is %w", r.header.line, name, ErrNoColumn)
	}
	if j := slices.Index(names[i+1:], key); j >= 0 {
		return 0, fmt.Errorf("line %d: column %q appears twice (columns %d and %d): rename one of them",
			r.header.line, name, i+1, i+j+2)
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
			break
		}
		var data bool
		if data, r.err = r.classify(&rec); data {
			for len(rec.Cells) < len(r.header.names) {
				rec.Cells = append(rec.Cells, "")
			}
			return rec.Row, nil
		}
	}
	return Row{}, r.err
}

// classify reports whether rec is a data row, and counts it if it is skipped.
func (r *Reader) classify(rec *record) (data bool, err error) {
	above := rec.Line < r.header.line
	switch {
	case rec.Line == r.header.line, isBlank(rec.Cells) && len(rec.uncomputed) == 0:
		return false, nil
	case hasIdentifier(rec.Cells):
		if above {
			rec.Err = fmt.Errorf("line %d: a row with an identifier is above the header: move or delete it", rec.Line)
			return true, nil
		}
	case above:
		r.titles[rowKey(rec.Cells)] = true
		r.skipped++
		return false, nil
	case r.header.resembles(rec.Cells):
		if !r.header.repeatedBy(rec.Cells, !r.started) {
			return false, fmt.Errorf("line %d: a second header differs from the one on line %d: "+
				"export one table with one order of columns", rec.Line, r.header.line)
		}
		r.skipped++
		return false, nil
	case isFooter(rec.Cells), len(rec.uncomputed) == 0 && r.titles[rowKey(rec.Cells)]:
		r.skipped++
		return false, nil
	}
	for _, i := range rec.uncomputed {
		if r.used[i] {
			return false, fmt.Errorf("line %d, column %d: the formula has no stored result: "+
				"open the workbook in a spreadsheet program and save it again", rec.Line, i+1)
		}
	}
	r.started = true
	return !isBlank(rec.Cells), nil
}

// Skipped returns the number of title, repeated header and totals rows that Next has passed so far.
func (r *Reader) Skipped() int { return r.skipped }

// Close releases the file's contents. Next fails afterwards.
func (r *Reader) Close() error {
	r.records, r.err = nil, errors.New("the table is closed")
	return nil
}

// preview returns the first rows that are not empty, and the error that cut them short, if any.
func preview(s scanner) (rows []Row, err error) {
	for len(rows) < previewRows {
		rec, err := s.scan()
		if err == io.EOF {
			break
		} else if err != nil {
			return rows, err
		}
		if !isBlank(rec.Cells) {
			rec.Cells = slices.Clone(rec.Cells)
			rows = append(rows, rec.Row)
		}
	}
	return rows, nil
}
