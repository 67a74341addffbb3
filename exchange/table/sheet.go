package table

import (
	"cmp"
	"encoding/xml"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
)

// sheetScanner decodes a sheet one row at a time. It does not use excelize's Rows, which takes malformed XML for
// the end of the sheet and does not tell a number from text or an uncomputed formula from an empty cell.
type sheetScanner struct {
	book        *workbook
	decoder     *xmlReader
	line        int
	rowStyle    string
	cells       []string
	size, total int    // bytes in the current row, and in all so far
	pending     []span // by first row
	active      []merge
	stale       bool        // as in workbook
	arrays      map[int]int // by column, the last row that a stale array formula fills
	err         error
}

// merge is the first column of a merged range that spans several rows.
type merge struct {
	column, top, bottom int
	value, marker       string // marker as in badCell
}

// span is a merge that the scanner has not reached yet.
type span struct{ column, top, bottom int32 }

func (b *workbook) scanner(s *sheet) *sheetScanner {
	if err := s.readTail(&b.memory); err != nil {
		return &sheetScanner{err: err}
	}
	in, err := s.part.Open() // holds only memory, so it need not be closed
	return &sheetScanner{book: b, decoder: newXMLReader(in), pending: s.merges, err: err,
		stale: b.stale || s.stale, arrays: map[int]int{}}
}

// readTail reads what follows the rows, once. It thereby verifies the checksum before any row is returned.
func (s *sheet) readTail(memory *budget) error {
	if s.read {
		return nil
	}
	in, err := s.part.Open()
	if err != nil {
		return redact(err)
	}
	defer in.Close()
	offset, err := lastIndex(in, "sheetData>")
	if err != nil {
		return err
	}
	err = walk(s.part, max(0, offset), func(_ *xmlReader, e xml.StartElement) error {
		if s.stale = s.stale || needsCalculation(e); e.Name.Local != "mergeCell" {
			return nil
		}
		first, last, _ := strings.Cut(attribute(e, "ref"), ":")
		column, top, firstErr := excelize.CellNameToCoordinates(first)
		_, bottom, lastErr := excelize.CellNameToCoordinates(cmp.Or(last, first))
		if firstErr != nil || lastErr != nil || column < 1 {
			return errDamaged
		} else if bottom <= top {
			return nil
		}
		s.merges = append(s.merges, span{int32(column - 1), int32(top), int32(bottom)})
		return memory.spend(28, "merged cells") // a growing slice exists twice
	})
	slices.SortFunc(s.merges, func(a, b span) int { return cmp.Compare(a.top, b.top) })
	s.read = err == nil
	return err
}

// grow counts a cell against the limits of its row and its sheet.
func (s *sheetScanner) grow(text string) error {
	if s.size += stringSize + len(text); s.size > maxText {
		return tooLarge("a row of more than 2 MiB")
	} else if s.total += len(text); s.total > maxSheetText {
		return tooLarge("more than 1 GiB of text on a sheet")
	} else if int64(s.total) > 4*maxText+maxExpansion*s.decoder.decoder.InputOffset() {
		return tooLarge("long text that too many cells repeat")
	}
	return nil
}

func (s *sheetScanner) scan() (record, error) {
	var rec record
	for s.size = 0; s.err == nil; {
		var token xml.Token
		if token, s.err = s.decoder.token(); s.err == io.EOF {
			return record{}, io.EOF
		}
		switch t := token.(type) {
		case xml.StartElement:
			if t.Name.Local == "row" && isSpreadsheetML(t.Name) {
				s.err = s.startRow(t)
			} else if t.Name.Local == "c" {
				s.err = s.readCell(t, &rec)
			}
		case xml.EndElement:
			if t.Name.Local == "row" && isSpreadsheetML(t.Name) {
				if s.err = s.fillMerged(&rec); s.err != nil {
					break
				}
				rec.Line, rec.Cells = s.line, s.cells
				return rec, nil
			}
		}
	}
	return record{}, exchange.Errorf("line %d: %w", max(1, s.line), redact(s.err))
}

// isSpreadsheetML excludes the anchors of form controls, which also have elements named row.
func isSpreadsheetML(name xml.Name) bool { return !strings.Contains(name.Space, "drawingml") }

func (s *sheetScanner) startRow(start xml.StartElement) error {
	line, err := strconv.Atoi(cmp.Or(attribute(start, "r"), strconv.Itoa(s.line+1)))
	if err != nil || line <= s.line {
		return errDamaged
	}
	s.line, s.cells = line, s.cells[:0]
	s.rowStyle = attribute(start, "s")
	return nil
}

func (s *sheetScanner) readCell(start xml.StartElement, rec *record) (err error) {
	column := len(s.cells) + 1
	if name := attribute(start, "r"); name != "" {
		column, _, err = excelize.CellNameToCoordinates(name)
	}
	if err != nil || column < 1 || column > maxColumns || *s.cell(column - 1) != "" {
		return errDamaged
	}
	content, err := readContent(s.decoder)
	if err != nil {
		return err
	}
	kind := attribute(start, "t")
	if _, last, ok := strings.Cut(content.array, ":"); ok && s.stale {
		right, bottom, _ := excelize.CellNameToCoordinates(last)
		for c := column; c <= min(right, maxColumns); c++ {
			s.arrays[c] = bottom
		}
	}
	text, struck, err := s.book.readValue(kind, attribute(start, "s"), s.rowStyle, content.text)
	if struck {
		rec.bad = append(rec.bad, badCell{column - 1, normalize.Struck})
	}
	missing := content.text == "" && (kind != "str" || !content.stored)
	if content.formula && (s.stale || missing) || s.arrays[column] >= s.line {
		rec.bad = append(rec.bad, badCell{column - 1, normalize.Uncomputed})
	} else if text == normalize.UnknownFormat {
		text, rec.bad = content.text, append(rec.bad, badCell{column - 1, text})
	}
	*s.cell(column - 1) = text
	return cmp.Or(err, s.grow(text))
}

// cell returns a cell of the current row, which it extends as needed.
func (s *sheetScanner) cell(column int) *string {
	for len(s.cells) <= column {
		s.cells = append(s.cells, "")
	}
	return &s.cells[column]
}

// fillMerged repeats the value of a merged range in each of its rows that has content of its own, and sets rec.Merged.
func (s *sheetScanner) fillMerged(rec *record) error {
	s.active = slices.DeleteFunc(s.active, func(m merge) bool { return m.bottom < s.line })
	for ; len(s.pending) > 0 && int(s.pending[0].top) <= s.line; s.pending = s.pending[1:] {
		if p := s.pending[0]; int(p.top) == s.line && len(s.active) <= maxColumns {
			m := merge{column: int(p.column), top: s.line, bottom: int(p.bottom), value: *s.cell(int(p.column))}
			if i := slices.IndexFunc(rec.bad, func(c badCell) bool { return c.column == m.column }); i >= 0 {
				m.marker = rec.bad[i].marker
			}
			s.active = append(s.active, m)
		}
	}
	if len(s.active) > maxColumns {
		return errDamaged // the ranges overlap
	}
	for _, m := range s.active {
		if err := s.grow(m.value); err != nil {
			return err
		}
	}
	if len(s.active) == 0 || isBlank(s.cells) {
		return nil
	}
	end := s.recordEnd()
	for _, m := range s.active {
		if cell := s.cell(m.column); *cell == "" {
			*cell = m.value
		}
		if m.marker != "" {
			rec.bad = append(rec.bad, badCell{m.column, m.marker})
		}
		if m.value != "" && (m.top < s.line || m.bottom > end) {
			rec.Merged = append(rec.Merged, m.column)
		}
	}
	return nil
}

// recordEnd returns the last row that all filled cells of the current row span.
func (s *sheetScanner) recordEnd() int {
	bottoms, end := map[int]int{}, math.MaxInt
	for _, m := range s.active {
		bottoms[m.column] = m.bottom
	}
	for column, cell := range s.cells {
		if cell != "" {
			end = min(end, max(s.line, bottoms[column]))
		}
	}
	return end
}

func attribute(start xml.StartElement, name string) string {
	for _, a := range start.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
