package table

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/normalize"
)

// sheetScanner decodes a sheet one row at a time. It does not use excelize's Rows, which takes malformed XML for
// the end of the sheet and does not tell a number from text or an uncomputed formula from an empty cell.
type sheetScanner struct {
	book    *workbook
	decoder *xml.Decoder
	line    int
	cells   []string
	pending []merge // by first row
	active  []merge
	stale   bool        // as in workbook
	arrays  map[int]int // by column, the last row that a stale array formula fills
	err     error
}

// merge is the first column of a merged range that spans several rows.
type merge struct {
	column, top, bottom int
	value, marker       string // marker as in badCell
}

func (b *workbook) scanner(s sheet) *sheetScanner {
	tail := s.xml[max(0, bytes.LastIndex(s.xml, []byte("sheetData>"))):]
	merges, err := verticalMerges(tail)
	return &sheetScanner{book: b, decoder: xml.NewDecoder(bytes.NewReader(s.xml)), pending: merges, err: err,
		stale: b.stale || needsCalculation.Match(tail), arrays: map[int]int{}}
}

// verticalMerges reads the merged ranges from what follows the rows.
func verticalMerges(tail []byte) (merges []merge, err error) {
	d := xml.NewDecoder(bytes.NewReader(tail))
	for {
		token, err := d.RawToken()
		if err == io.EOF {
			slices.SortFunc(merges, func(a, b merge) int { return cmp.Compare(a.top, b.top) })
			return merges, nil
		} else if err != nil {
			return nil, errDamaged
		}
		if start, ok := token.(xml.StartElement); ok && start.Name.Local == "mergeCell" {
			first, last, _ := strings.Cut(attribute(start, "ref"), ":")
			column, top, firstErr := excelize.CellNameToCoordinates(first)
			_, bottom, lastErr := excelize.CellNameToCoordinates(cmp.Or(last, first))
			if firstErr != nil || lastErr != nil || column < 1 {
				return nil, errDamaged
			}
			if bottom > top {
				merges = append(merges, merge{column: column - 1, top: top, bottom: bottom})
			}
		}
	}
}

func (s *sheetScanner) scan() (record, error) {
	var rec record
	for s.err == nil {
		var token xml.Token
		if token, s.err = s.decoder.Token(); s.err == io.EOF {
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
				s.fillMerged(&rec)
				rec.Line, rec.Cells = s.line, s.cells
				return rec, nil
			}
		}
	}
	return record{}, fmt.Errorf("line %d: %w", max(1, s.line), errDamaged)
}

// isSpreadsheetML excludes the anchors of form controls, which also have elements named row.
func isSpreadsheetML(name xml.Name) bool { return !strings.Contains(name.Space, "drawingml") }

func (s *sheetScanner) startRow(start xml.StartElement) error {
	line, err := strconv.Atoi(cmp.Or(attribute(start, "r"), strconv.Itoa(s.line+1)))
	if err != nil || line <= s.line {
		return errDamaged
	}
	s.line, s.cells = line, s.cells[:0]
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
	text, err := s.book.cellText(kind, attribute(start, "s"), content.text)
	missing := content.text == "" && (kind != "str" || !content.stored)
	if content.formula && (s.stale || missing) || s.arrays[column] >= s.line {
		rec.bad = append(rec.bad, badCell{column - 1, normalize.Uncomputed})
	} else if text == normalize.UnknownFormat {
		text, rec.bad = content.text, append(rec.bad, badCell{column - 1, text})
	}
	*s.cell(column - 1) = text
	return err
}

// cell returns a cell of the current row, which it extends as needed.
func (s *sheetScanner) cell(column int) *string {
	for len(s.cells) <= column {
		s.cells = append(s.cells, "")
	}
	return &s.cells[column]
}

// fillMerged repeats the value of a merged range in each of its rows that has content of its own, and sets rec.Merged.
func (s *sheetScanner) fillMerged(rec *record) {
	s.active = slices.DeleteFunc(s.active, func(m merge) bool { return m.bottom < s.line })
	for ; len(s.pending) > 0 && s.pending[0].top <= s.line; s.pending = s.pending[1:] {
		if m := s.pending[0]; m.top == s.line {
			m.value = *s.cell(m.column)
			if i := slices.IndexFunc(rec.bad, func(c badCell) bool { return c.column == m.column }); i >= 0 {
				m.marker = rec.bad[i].marker
			}
			s.active = append(s.active, m)
		}
	}
	if len(s.active) > maxColumns {
		s.err = errDamaged // the ranges overlap
	}
	if len(s.active) == 0 || isBlank(s.cells) {
		return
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
