package matches

import (
	"archive/zip"
	"bufio"
	"encoding/csv"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// Rows produces a table: it calls row for each row, header first, and stops at the first error.
type Rows func(row func(cells []string) error) error

const maxSheetRows = 1 << 20

var (
	formulaStart   = regexp.MustCompile(`^[-=+@\t\r']`) // includes the escape itself
	negativeNumber = regexp.MustCompile(`^-\d+(\.\d+)?$`)
)

// WriteCSV writes UTF-8 text for programs. A cell that a spreadsheet would run as a formula, or that starts with an
// apostrophe, gets an apostrophe in front. Nothing is written if rows fails before its first row.
func WriteCSV(w io.Writer, rows Rows) error {
	out := csv.NewWriter(w)
	var record []string
	err := rows(func(cells []string) error {
		record = record[:0]
		for _, text := range cells {
			if formulaStart.MatchString(text) && !negativeNumber.MatchString(text) {
				text = "'" + text
			}
			record = append(record, text)
		}
		return out.Write(record)
	})
	if err != nil {
		return err
	}
	out.Flush()
	return out.Error()
}

// WriteXLSX writes a workbook with one sheet, whose cells are all text. Nothing is written if rows fails before its
// first row, and a later failure leaves an archive that does not open.
//
// It does not use excelize's stream writer, which moves a large sheet to a temporary file.
func WriteXLSX(w io.Writer, rows Rows) error {
	archive := zip.NewWriter(w)
	var sheet *bufio.Writer // keeps its first error
	line := 0
	err := rows(func(cells []string) (err error) {
		line++
		if line > maxSheetRows {
			return errors.New("the table has too many rows for a workbook; use CSV")
		}
		if sheet == nil {
			if sheet, err = startWorkbook(archive, len(cells)); err != nil {
				return err
			}
		}
		return writeTextRow(sheet, line, cells)
	})
	if err != nil {
		return err
	}
	if sheet == nil {
		return errors.New("the table has no header")
	}
	sheet.WriteString(`</sheetData></worksheet>`)
	return errors.Join(sheet.Flush(), archive.Close())
}

func writeTextRow(sheet *bufio.Writer, line int, cells []string) error {
	fmt.Fprintf(sheet, `<row r="%d">`, line)
	for i, text := range cells {
		fmt.Fprintf(sheet, `<c r="%s%d" s="1" t="inlineStr"><is><t xml:space="preserve">`, columnName(i), line)
		// A spreadsheet reads _x0041_ as A.
		if err := xml.EscapeText(sheet, []byte(strings.ReplaceAll(text, "_x", "_x005F_x"))); err != nil {
			return err
		}
		sheet.WriteString(`</t></is></c>`)
	}
	_, err := sheet.WriteString(`</row>`)
	return err
}

// columnName returns A for column 0, and AA for column 26.
func columnName(i int) string {
	if i < 0 {
		return ""
	}
	return columnName(i/26-1) + string(rune('A'+i%26))
}

// startWorkbook writes everything that precedes the first row. Style 1 has the number format for text.
func startWorkbook(archive *zip.Writer, columns int) (*bufio.Writer, error) {
	const (
		schemas   = "http://schemas.openxmlformats.org/"
		namespace = `xmlns="` + schemas + `spreadsheetml/2006/main"`
		relation  = schemas + "officeDocument/2006/relationships"
		relations = `<Relationships xmlns="` + schemas + `package/2006/relationships">`
		media     = "application/vnd.openxmlformats-officedocument.spreadsheetml."
	)
	var w io.Writer
	for _, part := range []struct{ name, content string }{
		{"[Content_Types].xml", `<Types xmlns="` + schemas + `package/2006/content-types">` +
			`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
			`<Override PartName="/xl/workbook.xml" ContentType="` + media + `sheet.main+xml"/>` +
			`<Override PartName="/xl/styles.xml" ContentType="` + media + `styles+xml"/>` +
			`<Override PartName="/xl/worksheets/sheet1.xml" ContentType="` + media + `worksheet+xml"/></Types>`},
		{"_rels/.rels", relations +
			`<Relationship Id="rId1" Type="` + relation + `/officeDocument" Target="xl/workbook.xml"/>` +
			`</Relationships>`},
		{"xl/_rels/workbook.xml.rels", relations +
			`<Relationship Id="rId1" Type="` + relation + `/worksheet" Target="worksheets/sheet1.xml"/>` +
			`<Relationship Id="rId2" Type="` + relation + `/styles" Target="styles.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook ` + namespace + ` xmlns:r="` + relation + `">` +
			`<sheets><sheet name="Sheet1" sheetId="1" r:id="rId1"/></sheets></workbook>`},
		{"xl/styles.xml", `<styleSheet ` + namespace + `><fonts><font><sz val="11"/></font></fonts>` +
			`<fills><fill><patternFill patternType="none"/></fill></fills><borders><border/></borders>` +
			`<cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/><xf numFmtId="49" applyNumberFormat="1"/></cellXfs>` +
			`<cellStyles><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>`},
		{"xl/worksheets/sheet1.xml", fmt.Sprintf(`<worksheet `+namespace+`>`+
			`<cols><col min="1" max="%d" width="22" style="1" customWidth="1"/></cols><sheetData>`, max(1, columns))},
	} {
		var err error
		if w, err = archive.Create(part.name); err != nil {
			return nil, err
		}
		if _, err := io.WriteString(w, xml.Header+part.content); err != nil {
			return nil, err
		}
	}
	return bufio.NewWriter(w), nil
}
