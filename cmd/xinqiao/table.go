package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/table"
)

// readTable reads a file, or standard input for "-". openTable rejects it if it is too large.
func readTable(cmd *cobra.Command, path string) ([]byte, error) {
	in, err := openInput(cmd, path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return table.ReadAll(in)
}

// openTable opens a table for a command that keeps all rows and has no sheet setting.
func openTable(data []byte, columns []string) (*table.Reader, error) {
	r, err := table.Open(data, table.Options{Columns: columns, CellCost: 128})
	if errors.Is(err, table.ErrSheets) {
		return nil, &hintError{table.ErrSheets, "put all rows on one sheet, or save the sheet you need as its own file"}
	}
	return r, err
}

// forEachRow calls fn with each data row, then reports skipped rows on standard error.
func forEachRow(cmd *cobra.Command, r *table.Reader, fn func(table.Row) error) error {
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
	}
	if n := r.Skipped(); n > 0 {
		notef(cmd, "title, repeated header and totals rows skipped: %d\n", n)
	}
	return nil
}
