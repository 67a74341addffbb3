package table

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// errDamaged replaces the errors of the ZIP and XML decoders, which can quote cell values.
var errDamaged = errors.New("the workbook is damaged or incomplete: export it again")

// needsCalculation matches the settings with which a writer leaves the calculation of formulas to the reader.
var needsCalculation = regexp.MustCompile(
	`[cC]alcPr\b[^>]*(fullCalcOnLoad=["'](1|true)|calcMode=["']manual|calc(Completed|Id)=["'](0|false)["'])`)

// workbook holds the unpacked sheets and what their cells refer to.
type workbook struct {
	sheets   []sheet
	strings  []string
	formats  []numberFormat // by style index
	date1904 bool
	stale    bool // the stored results of formulas cannot be trusted
}

type sheet struct {
	name string
	xml  []byte
}

func openWorkbook(data []byte, o Options) (scanner, header, error) {
	book, err := unpack(data)
	if err != nil {
		return nil, header{}, err
	}
	chosen, err := book.choose(o)
	if err != nil {
		return nil, header{}, err
	}
	rows, scanErr := preview(book.scanner(chosen))
	h, err := findHeader(rows, o.Columns)
	if err != nil {
		return nil, h, fmt.Errorf("sheet %q: %w", chosen.name, cmp.Or(scanErr, err))
	}
	return book.scanner(chosen), h, nil
}

// checkArchive rejects archives that are too large or in another format, before anything is unpacked.
func checkArchive(data []byte) error {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return errDamaged
	}
	var size uint64
	for _, f := range archive.File {
		size += min(f.UncompressedSize64, maxUnpacked+1)
		switch {
		case size > maxUnpacked:
			return fmt.Errorf("the workbook is larger than %d MiB when unpacked: export it as CSV", maxUnpacked>>20)
		case f.Name == "content.xml":
			return unsupported("an OpenDocument (.ods) spreadsheet")
		case f.Name == "xl/workbook.bin":
			return unsupported("a binary (.xlsb) workbook")
		}
	}
	if !slices.ContainsFunc(archive.File, func(f *zip.File) bool { return strings.Contains(f.Name, "workbook") }) {
		return unsupported("a ZIP archive without a workbook")
	}
	// excelize ignores checksum errors, and would return altered cells.
	for _, f := range archive.File {
		part, err := f.Open()
		if err != nil {
			return errDamaged
		}
		if _, err := io.Copy(io.Discard, part); errors.Join(err, part.Close()) != nil {
			return errDamaged
		}
	}
	return nil
}

func unpack(data []byte) (*workbook, error) {
	if err := checkArchive(data); err != nil {
		return nil, err
	}
	// With equal limits excelize writes no personal data to temporary files.
	limits := excelize.Options{UnzipSizeLimit: maxUnpacked, UnzipXMLSizeLimit: maxUnpacked}
	f, err := excelize.OpenReader(bytes.NewReader(data), limits)
	if err != nil {
		return nil, errDamaged
	}
	defer f.Close()
	if len(f.GetSheetList()) == 0 {
		return nil, errDamaged
	}
	book := &workbook{formats: numberFormats(f), date1904: f.WorkBook.WorkbookPr != nil && f.WorkBook.WorkbookPr.Date1904}
	parts := map[string][]byte{}
	for name, content := range f.Pkg.Range {
		parts[strings.ToLower(fmt.Sprint("/", name))], _ = content.([]byte)
	}
	main := relationships(parts, "/")["officeDocument"]
	related := relationships(parts, main)
	book.stale = needsCalculation.Match(parts[main])
	for _, s := range f.WorkBook.Sheets.Sheet {
		content := parts[related[s.ID]]
		if len(content) == 0 {
			return nil, errDamaged
		}
		book.sheets = append(book.sheets, sheet{s.Name, content})
	}
	book.strings, err = sharedStrings(parts[cmp.Or(related["sharedStrings"], "/xl/sharedstrings.xml")])
	return book, err
}

// relationships returns the names of the parts that a part refers to, by relationship ID and by type.
func relationships(parts map[string][]byte, name string) map[string]string {
	var list struct {
		Relationship []struct {
			ID     string `xml:"Id,attr"`
			Type   string `xml:",attr"`
			Target string `xml:",attr"`
		}
	}
	dir, file := path.Split(name)
	if xml.Unmarshal(parts[dir+"_rels/"+file+".rels"], &list) != nil {
		return nil
	}
	targets := map[string]string{}
	for _, r := range list.Relationship {
		target := strings.ToLower(strings.ReplaceAll(r.Target, `\`, "/"))
		if !path.IsAbs(target) {
			target = path.Join(dir, target)
		}
		targets[r.ID], targets[path.Base(r.Type)] = target, target
	}
	return targets
}

// choose returns the named sheet, or the only one with data. A second sheet could continue the table or be last
// year's copy, so it is neither appended nor ignored.
func (b *workbook) choose(o Options) (sheet, error) {
	var names, withData []string
	for _, s := range b.sheets {
		if s.name == o.Sheet || o.Sheet == "" && len(b.sheets) == 1 {
			return s, nil
		}
		names = append(names, s.name)
	}
	if o.Sheet != "" {
		return sheet{}, fmt.Errorf("the workbook has no sheet %q: set sheet to one of %q", o.Sheet, names)
	}
	chosen, score := b.sheets[0], 0
	for _, s := range b.sheets {
		rows, scanErr := preview(b.scanner(s))
		identified, err := containsIdentifier(b.scanner(s))
		if err = cmp.Or(scanErr, err); err != nil {
			return sheet{}, fmt.Errorf("sheet %q: %w", s.name, err)
		}
		h, err := findHeader(rows, o.Columns)
		if identified || err == nil && len(o.Columns) > 1 && rows[len(rows)-1].Line > h.line {
			chosen, withData = s, append(withData, s.name)
		} else if withData == nil && h.score > score {
			chosen, score = s, h.score
		}
	}
	if len(withData) > 1 {
		return sheet{}, fmt.Errorf("%w (%q): put all rows on one sheet, or set sheet to the one that has them all",
			ErrSheets, withData)
	}
	return chosen, nil
}

func containsIdentifier(s scanner) (bool, error) {
	for {
		rec, err := s.scan()
		if err == io.EOF {
			return false, nil
		}
		if err != nil || hasIdentifier(rec.Cells) {
			return err == nil, err
		}
	}
}
