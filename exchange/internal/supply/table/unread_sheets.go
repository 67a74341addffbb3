package table

import (
	"io"
	"slices"

	"xinqiao/exchange"
)

// SheetName returns the name of the sheet that is read, or "" if the file is no workbook.
func (r *Reader) SheetName() string {
	if r.book == nil {
		return ""
	}
	at := slices.IndexFunc(r.book.sheets, func(s *sheet) bool { return !slices.Contains(r.book.unread, s) })
	return r.book.sheets[at].name
}

// UnreadSheets returns the names of a workbook's sheets that are not read. Without Options.Sheet, none of them has
// identifiers, or Open would have failed.
func (r *Reader) UnreadSheets() (names []string) {
	if r.book == nil {
		return nil
	}
	for _, s := range r.book.unread {
		names = append(names, s.name)
	}
	return names
}

// ScanUnread calls visit with each row of an unread sheet that is not blank. The sheet needs no header.
func (r *Reader) ScanUnread(name string, visit func(Row) error) error {
	for _, s := range r.book.unread {
		if s.name != name {
			continue
		}
		for rows := r.book.scanner(s); ; {
			rec, err := rows.scan()
			if err == io.EOF {
				break
			} else if err != nil {
				return exchange.Errorf("sheet %q: %w", name, err)
			}
			if isBlank(rec.Cells) {
				continue
			}
			if err := visit(rec.Row); err != nil {
				return err
			}
		}
	}
	return nil
}
