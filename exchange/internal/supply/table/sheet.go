package table

import (
	"cmp"
	"encoding/xml"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// sheetScanner decodes a sheet one row at a time. It does not use excelize's Rows, which takes malformed XML for
// the end of the sheet and does not tell a number from text or an uncomputed formula from an empty cell.
type sheetScanner struct {
	grid
	book      *workbook
	decoder   *xmlReader
	rowStyle  string
	commented map[int]bool // as in sheet
	stale     bool         // as in workbook
	arrays    map[int]int  // by column, the last row that a stale array formula fills
	err       error
}

func (b *workbook) scanner(s *sheet) *sheetScanner {
	if err := s.readTail(&b.memory); err != nil {
		return &sheetScanner{err: err}
	}
	in, err := s.part.Open() // holds only memory, so it need not be closed
	r := newXMLReader(in)
	return &sheetScanner{grid: grid{pending: s.merges, offset: r.decoder.InputOffset}, book: b, decoder: r, err: err,
		stale: b.stale || s.stale, arrays: map[int]int{}, commented: s.commented}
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
				rec.Hidden = isHiddenRow(t)
				rec.commented = s.commented[s.line]
				_, _, colours := s.book.style(s.rowStyle)
				rec.rowFill = strings.TrimSuffix(colours.fill, noColour)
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

// isHiddenRow is also true of a row that a filter leaves out.
func isHiddenRow(row xml.StartElement) bool {
	hidden := attribute(row, "hidden")
	height, err := strconv.ParseFloat(cmp.Or(attribute(row, "ht"), "15"), 64)
	const leastLegible = 2 // points
	return hidden == "1" || hidden == "true" || err == nil && height < leastLegible
}

func (s *sheetScanner) readCell(start xml.StartElement, rec *record) (err error) {
	column := len(s.cells) + 1
	if name := attribute(start, "r"); name != "" {
		column, _, err = excelize.CellNameToCoordinates(name)
	}
	if err != nil || column < 1 || column > maxColumns || *s.cell(column - 1) != "" {
		return errDamaged
	}
	content, err := s.book.readContent(s.decoder)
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
	style := attribute(start, "s")
	format, struck, colours := s.book.style(style)
	if style == "" {
		_, struck, colours = s.book.style(s.rowStyle)
	}
	rich, runColour, err := s.book.richText(kind, content)
	if err != nil {
		return err
	}
	rec.setPaint(column-1, paint{text: runColour}.over(colours))
	value, marker := readRuns(rich, struck)
	text, err := s.book.cellText(kind, format, value)
	if marker != "" {
		rec.bad = append(rec.bad, badCell{column - 1, marker})
	}
	if format.unit.name != "" && text != "" && (kind == "" || kind == "n") {
		rec.units = append(rec.units, cellUnit{column - 1, format.unit})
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

func attribute(start xml.StartElement, name string) string {
	for _, a := range start.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
