package render

import (
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
)

// WithheldFields prints the corrected fields that have not changed.
func WithheldFields(cmd *cobra.Command, w io.Writer, list []exchange.Withheld) {
	cli.Header(cmd, w, "CORRECTION\tITEM\tFIELD\tSUBJECT\tSHOULD BE\tSINCE")
	for _, c := range list {
		cli.Row(w, c.ID, cli.Dash(c.Item), cli.Dash(c.Field), withheldSubject(c), cli.Dash(cli.Visible(c.Proposed)),
			c.Since.In(exchange.Zone()).Format(time.DateOnly))
	}
}

// RefusedRows prints what licence imports have left unissued.
func RefusedRows(cmd *cobra.Command, w io.Writer, list []exchange.Withheld) {
	l := cli.LocaleOf(cmd)
	cli.Header(cmd, w, "ID\tITEM\tFILE\tLINE\tAFFECTS\tSERIAL\tCAUSE")
	for _, row := range list {
		line, affects, cause := "-", l.Text("everybody"), cli.Visible(row.Cause)
		if row.Line > 0 {
			line = strconv.Itoa(row.Line)
		}
		switch row.Kind {
		case exchange.WithheldRow:
			affects = withheldSubject(row)
		case exchange.WithheldImport:
			cause = l.Text("the import has not finished")
		}
		cli.Row(w, row.ID, row.Item, cli.Dash(cli.Visible(row.Table)), line, affects, cli.Dash(cli.Visible(row.Serial)),
			cli.Dash(cause))
	}
}

func withheldSubject(w exchange.Withheld) string {
	if w.Subject == nil {
		return "-"
	}
	return w.Subject.Key()
}

// SplitWithheld separates the corrected fields from the refused rows.
func SplitWithheld(list []exchange.Withheld) (fields, rows []exchange.Withheld) {
	isField := func(w exchange.Withheld) bool { return w.Kind == exchange.WithheldCorrection }
	return cli.Filter(list, isField), cli.Filter(list, func(w exchange.Withheld) bool { return !isField(w) })
}
