package askbatch

import (
	"encoding/json"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/command/internal/cli"
)

// newPrinter returns what prints each result, and what ends the output. Scripts read the lines of JSON that ask prints
// without -o, so only an explicit -o table gives a table.
func newPrinter(cmd *cobra.Command) (each func(Result) error, end func() error) {
	if cli.WantsJSON(cmd) || !cmd.Flags().Changed("output") {
		lines := json.NewEncoder(cmd.OutOrStdout())
		return func(r Result) error { return lines.Encode(r) }, func() error { return nil }
	}
	table := cli.NewColumnWriter(cmd.OutOrStdout())
	cli.Header(cmd, table, "NO.\tOUTCOME\tINDEX\tFIELD OR REASON\tVALUE OR REMEDY")
	return func(r Result) error { return printRows(table, r) }, table.Flush
}

// printRows prints a row for each field or reason of a result, or one row if it has none.
func printRows(w io.Writer, r Result) error {
	var answer struct {
		api.Answer
		Reasons []api.Reason
	}
	if r.Answer != nil {
		if err := json.Unmarshal(r.Answer, &answer); err != nil {
			return err
		}
	}
	cells := fieldCells("", answer.Fields)
	for i, row := range answer.Rows {
		cells = append(cells, fieldCells(strconv.Itoa(i+1)+" ", row.Fields)...)
	}
	for _, reason := range answer.Reasons {
		cells = append(cells, [2]string{string(reason.Code), reason.Remedy})
	}
	if len(cells) == 0 {
		cells = append(cells, [2]string{"", r.Error})
	}
	index := ""
	if answer.Receipt != nil {
		index = strconv.FormatUint(answer.Receipt.Index, 10)
	}
	for _, c := range cells {
		cli.Row(w, r.Question, cli.OneCell(r.Outcome), cli.Dash(index), cli.Dash(cli.OneCell(c[0])),
			cli.Dash(cli.OneCell(c[1])))
	}
	return nil
}

// fieldCells returns the name and the value of each field. A predicate stands in place of its field's name.
func fieldCells(prefix string, fields []api.Released) (cells [][2]string) {
	for _, f := range fields {
		cell := [2]string{prefix + string(f.View.Field), ""}
		if f.Value != nil {
			cell[1] = *f.Value
		} else if f.Holds != nil {
			cell = [2]string{prefix + f.Predicate, strconv.FormatBool(*f.Holds)}
		}
		cells = append(cells, cell)
	}
	return cells
}
