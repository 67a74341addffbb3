package citizen

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
)

func newLicenceRefused() *cobra.Command {
	var dismiss []string
	cmd := cli.New(&cobra.Command{
		Use:   "refused --config FILE",
		Short: "List or dismiss the rows that imports have refused",
		Long: `List the refused rows and unfinished imports. A refused row's subject gets no "no record", list or
total until the row is imported or dismissed. If the row has no usable number, or an import has not
finished, nobody does. The read is recorded in the ledger first.

Dismiss a row only if it stands for no licence that remains to be issued.`,
		Example: `  xinqiao licence refused --config node.yaml
  xinqiao licence refused --dismiss 5f1c09a2d4b87c1e9d5a6b7c8d9e0f10 --config node.yaml`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(dismiss) > 0 {
				if _, err := cli.Call(cmd, admin.DismissRows(), dismiss); err != nil {
					return err
				}
			}
			list, err := cli.Call(cmd, admin.ShowWithheld(), admin.None{})
			if err != nil {
				return err
			}
			_, rows := render.SplitWithheld(list)
			return cli.Show(cmd, rows, func(w io.Writer) { render.RefusedRows(cmd, w, rows) })
		},
	}, cli.NodeFlags)
	cmd.Flags().StringSliceVar(&dismiss, "dismiss", nil, "IDs of the rows to dismiss, separated by commas")
	return cmd
}
