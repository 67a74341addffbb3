package table

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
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
	err     error
}

// merge is the first column of a merged range that spans several rows.
type merge struct {
	column, top, bottom int
	value               string
}

func (b *workbook) scanner(s sheet) *sheetScanner {
	merges, err := verticalMerges(s.xml)
	return &sheetScanner{book: b, decoder: xml.NewDecoder(bytes.NewReader(s.xml)), pending: merges, err: err}
}

// verticalMerges reads the merged ranges, which are stored after the rows.
func verticalMerges(content []byte) (merges []merge, err error) {
	d := xml.NewDecoder(bytes.NewReader(content[max(0, bytes.LastIndex(content, []byte("sheetData>"))):]))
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
				s.fillMerged()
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
	if content.formula && content.text == "" && (kind != "str" || !content.stored) {
		rec.uncomputed = append(rec.uncomputed, column-1)
	}
	*s.cell(column - 1), err = s.book.cellText(kind, attribute(start, "s"), content.text)
	return err
}

// cell returns a cell of the current row, which it extends as needed.
func (s *sheetScanner) cell(column int) *string {
	for len(s.cells) <= column {
		s.cells = append(s.cells, "")
	}
	return &s.cells[column]
}

// fillMerged repeats the value of a merged range in each of its rows that has content of its own.
func (s *sheetScanner) fillMerged() {
	s.active = slices.DeleteFunc(s.active, func(m merge) bool { return m.bottom < s.line })
	for ; len(s.pending) > 0 && s.pending[0].top <= s.line; s.pending = s.pending[1:] {
		if m := s.pending[0]; m.top == s.line {
			m.value = *s.cell(m.column)
			s.active = append(s.active, m)
		}
	}
	if len(s.active) > maxColumns {
		s.err = errDamaged // the ranges overlap
	}
	if isBlank(s.cells) {
		return
	}
	for _, m := range s.active {
		if cell := s.cell(m.column); *cell == "" {
			*cell = m.value
		}
	}
}

func attribute(start xml.StartElement, name string) string {
	for _, a := range start.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
