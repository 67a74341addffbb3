package trial

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/table"
)

// SubjectName reads a subject's name from the holder's own file, as the holder's clerk could, so that no access is
// recorded. The name is empty if the file has none for the subject.
func SubjectName(holder host.Config, item exchange.CatalogueItem, subject exchange.Subject) (string, error) {
	for _, s := range holder.Sources {
		if s.Tables == nil || s.Tables.Items[item.Item].File == "" {
			continue
		}
		t := s.Tables.Items[item.Item]
		data, err := os.ReadFile(filepath.Join(s.Tables.Dir, t.File))
		if err != nil {
			return "", err
		}
		isSubject := func(cell string) bool {
			return normalize.Subject(exchange.Subject{Kind: subject.Kind, ID: cell}, holder.Population) == subject ||
				slices.Contains(normalize.Keys(subject), normalize.Trim(cell))
		}
		sheets := []source.Literal{source.Literal(t.Sheet)}
		if t.Options != nil && t.Options.Contract != nil {
			sheets = append(sheets, t.Options.Contract.Sheets...)
		}
		for _, sheet := range sheets {
			options := table.Options{Encoding: t.Encoding, Sheet: string(sheet), MarkBadCells: true,
				Columns: []string{t.Subject, t.Fields[item.NameField]}}
			if name, err := findName(data, options, isSubject); name != "" || err != nil {
				return name, err
			}
		}
		return "", nil
	}
	return "", errors.New("the item's source is not a file")
}

// findName returns the cell in the second of the columns, of the first row that has the subject in the first.
func findName(data []byte, o table.Options, isSubject func(cell string) bool) (string, error) {
	rows, err := table.Open(data, o)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	subjects, _ := rows.Index(o.Columns[0]) // Open has found both
	names, _ := rows.Index(o.Columns[1])
	for {
		row, err := rows.Next()
		if errors.Is(err, io.EOF) {
			return "", nil
		} else if err != nil {
			return "", err
		}
		if name := normalize.Trim(row.Cells[names]); name != "" && isSubject(row.Cells[subjects]) {
			return name, nil
		}
	}
}
