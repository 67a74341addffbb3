// Package tableinput reads the CSV or .xlsx table that a command is given.
package tableinput

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/supply/table"
)

// Read reads a file, or standard input for "-". Open rejects it if it is too large.
func Read(cmd *cobra.Command, path string) ([]byte, error) {
	in, err := fileio.OpenInput(cmd, path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return table.ReadAll(in)
}

// Open opens a table for a command that keeps all rows and has no sheet setting.
func Open(data []byte, columns []string) (*table.Reader, error) {
	return open(data, table.Options{Columns: columns})
}

// OpenTallied is Open for a command that checks whether the table is complete, and that itself deals with rows which
// are struck through and with cells which cannot be read.
func OpenTallied(data []byte, columns []string, tally *table.Tally) (*table.Reader, error) {
	return open(data, table.Options{Columns: columns, Tally: tally, MarkBadCells: true})
}

func open(data []byte, o table.Options) (*table.Reader, error) {
	o.CellCost = 128
	r, err := table.Open(data, o)
	if errors.Is(err, table.ErrSheets) {
		return nil, cli.Hint(table.ErrSheets, "put all rows on one sheet, or save the sheet you need as its own file")
	}
	return r, err
}

// ForEachRow calls fn with each data row, then reports skipped and hidden rows on standard error.
func ForEachRow(cmd *cobra.Command, r *table.Reader, fn func(table.Row) error) error {
	hidden := 0
	for {
		row, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = fn(row)
		}
		if err != nil {
			return err
		}
		if row.Hidden {
			hidden++
		}
	}
	if hidden > 0 {
		cli.Notef(cmd, "hidden or filtered rows, which are read like the others: %d\n", hidden)
	}
	NoteSkipped(cmd, r)
	return nil
}

// NoteSkipped reports on standard error how many rows of a table were no data.
func NoteSkipped(cmd *cobra.Command, r *table.Reader) {
	if n := r.Skipped(); n > 0 {
		cli.Notef(cmd, "title, repeated header and totals rows skipped: %d\n", n)
	}
}
