package table

import (
	"archive/zip"
	"cmp"
	"encoding/xml"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
)

// workbook holds what the cells of the sheets refer to. The sheets stay in the file.
type workbook struct {
	memory   budget
	sheets   []*sheet
	strings  *stringTable
	unread   []*sheet // all but the chosen one
	styles   []cellStyle
	fonts    []font
	fills    []string
	palette  palette
	formats  map[int]numberFormat // the custom ones, by ID
	date1904 bool
	stale    bool // the stored results of formulas cannot be trusted
}

type sheet struct {
	name      string
	part      *zip.File
	commented map[int]bool // by row

	// Set by readTail:
	read   bool
	merges []span // by first row
	stale  bool   // as in workbook
}

func openWorkbook(file io.ReaderAt, size int64, memory budget, o Options) (_ *Reader, err error) {
	book := &workbook{memory: memory, formats: map[int]numberFormat{}}
	if book.strings, err = newStringTable(); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			book.strings.free()
		}
	}()
	if err := book.load(file, size); err != nil {
		return nil, err
	}
	chosen, err := book.choose(o)
	if err != nil {
		return nil, err
	}
	rows, scanErr := preview(book.scanner(chosen))
	h, err := findHeader(rows, o.Columns)
	if err != nil {
		return nil, exchange.Errorf("sheet %q: %w", chosen.name, cmp.Or(scanErr, err))
	}
	r := newReader(book.scanner(chosen), nil, h, o)
	r.book = book
	r.cellCost = o.CellCost
	r.units = newColumnUnits(book, chosen, h, o.Units)
	return r, nil
}

// load reads everything but the sheets. It does not use excelize, which unpacks all parts in memory.
func (b *workbook) load(file io.ReaderAt, size int64) error {
	parts, err := openArchive(file, size, &b.memory)
	if err != nil {
		return err
	}
	related, err := b.relationships(parts, "/")
	if err != nil {
		return err
	}
	main := related["officeDocument"]
	if related, err = b.relationships(parts, main); err != nil {
		return err
	}
	err = walk(parts[main], 0, func(_ *xmlReader, e xml.StartElement) error {
		b.stale = b.stale || needsCalculation(e)
		if value := strings.TrimSpace(attribute(e, "date1904")); e.Name.Local == "workbookPr" && value != "" {
			b.date1904, err = strconv.ParseBool(value)
			return err
		} else if e.Name.Local != "sheet" {
			return nil
		}
		name := related[attribute(e, "id")]
		s := &sheet{name: attribute(e, "name"), part: parts[name]}
		if s.part == nil || s.part.UncompressedSize64 == 0 {
			return errDamaged
		}
		delete(parts, name) // no two sheets share a part
		b.sheets = append(b.sheets, s)
		if err := s.readComments(parts, name, &b.memory); err != nil {
			return err
		}
		return b.memory.spend(128+64*len(s.name), "sheets") // errors quote all names
	})
	if err != nil || len(b.sheets) == 0 {
		return cmp.Or(err, errDamaged)
	}
	styles := cmp.Or(parts[related["styles"]], parts["/xl/styles.xml"])
	theme := cmp.Or(parts[related["theme"]], parts["/xl/theme/theme1.xml"])
	if err := walk(theme, 0, b.palette.read); err != nil {
		return err
	}
	_ = walk(styles, 0, b.palette.read) // the next pass meets the same error, or a limit before it
	if err := walk(styles, 0, b.readStyles); err != nil {
		return err
	}
	err = walk(parts[cmp.Or(related["sharedStrings"], "/xl/sharedstrings.xml")], 0, b.readString)
	return cmp.Or(err, b.strings.flush(&b.memory))
}

// needsCalculation reports a setting with which a writer leaves the calculation of formulas to the reader.
func needsCalculation(e xml.StartElement) bool {
	is := func(name string, values ...string) bool { return slices.Contains(values, attribute(e, name)) }
	return (e.Name.Local == "calcPr" || e.Name.Local == "sheetCalcPr") && (is("fullCalcOnLoad", "1", "true") ||
		is("calcMode", "manual") || is("calcCompleted", "0", "false") || is("calcId", "0"))
}

// relationships returns the names of the parts that a part refers to, by relationship ID and by type.
func (b *workbook) relationships(parts map[string]*zip.File, name string) (map[string]string, error) {
	dir, file := path.Split(name)
	targets := map[string]string{}
	return targets, walk(parts[dir+"_rels/"+file+".rels"], 0, func(_ *xmlReader, e xml.StartElement) error {
		id, kind, target := attribute(e, "Id"), attribute(e, "Type"), partName(dir, attribute(e, "Target"))
		targets[id], targets[path.Base(kind)] = target, target
		return b.memory.spend(256+len(id)+len(kind)+len(target), "relationships")
	})
}

// choose returns the named sheet, or the only one with data. A second sheet could continue the table or be last
// year's copy, so it is neither appended nor ignored.
func (b *workbook) choose(o Options) (*sheet, error) {
	var names, withData []string
	for i, s := range b.sheets {
		if s.name == o.Sheet || o.Sheet == "" && len(b.sheets) == 1 {
			b.unread = slices.Concat(b.sheets[:i], b.sheets[i+1:])
			return s, nil
		}
		names = append(names, s.name)
	}
	if o.Sheet != "" {
		return nil, exchange.Errorf("the workbook has no sheet %q: set sheet to one of %q", o.Sheet, names)
	}
	chosen, score := b.sheets[0], 0
	for _, s := range b.sheets {
		rows, scanErr := preview(b.scanner(s))
		identified, err := containsIdentifier(b.scanner(s))
		if err = cmp.Or(scanErr, err); err != nil {
			return nil, exchange.Errorf("sheet %q: %w", s.name, err)
		}
		h, err := findHeader(rows, o.Columns)
		if identified || err == nil && len(o.Columns) > 1 && rows[len(rows)-1].Line > h.line {
			chosen, withData = s, append(withData, s.name)
		} else if withData == nil && h.score > score {
			chosen, score = s, h.score
		}
	}
	if len(withData) > 1 {
		return nil, exchange.Errorf("%w (%q): put all rows on one sheet, or set sheet to the one that has them all",
			&SheetsError{withData}, withData)
	}
	b.unread = slices.DeleteFunc(slices.Clone(b.sheets), func(s *sheet) bool { return s == chosen })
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
