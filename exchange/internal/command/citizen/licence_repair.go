package citizen

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newLicenceRepair() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "repair --config FILE",
		Short: "Repair rolled-back or deleted records in the vault",
		Long: `Rebuild lists of licences and deposits from the node's records, and list what is still lost. Issue
or import those licences again, unchanged. The exit code is 1 while any is lost.`,
		Example: "  xinqiao licence repair --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			lost, err := cli.Call(cmd, admin.RepairVault(), admin.None{})
			if err != nil {
				return err
			}
			err = cli.Show(cmd, lost, func(w io.Writer) {
				for _, name := range lost.Names {
					cli.Row(w, name)
				}
			})
			if err != nil {
				return err
			}
			if lost.Count > 0 {
				return cli.Hint(exchange.Errorf("licences or deposits that still cannot be served: %d", lost.Count),
					"issue the licences again, and withdraw the deposits: xinqiao manual operate/backup")
			}
			cli.Notef(cmd, "No licence or deposit is lost. xinqiao doctor checks the other files.\n")
			return nil
		},
	}, cli.NodeFlags)
}
