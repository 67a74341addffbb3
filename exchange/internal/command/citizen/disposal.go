package citizen

import (
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

// newDisposalCommand returns `xinqiao disposal`: data that may not be kept any longer.
func newDisposalCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "disposal",
		Short: "Track retention deadlines and certify data disposal",
		Long: `Manage data disposal (妥善处置, State Council Decree 809 Art. 27). Each response has a retention
period. When it expires or the purpose is fulfilled, the requester disposes of the data in its own
systems and certifies this in the ledger for the holder.`,
	}, newDisposalList(), newDisposalCertify())
}

func newDisposalList() *cobra.Command {
	return cli.Paged(&cobra.Command{
		Use:   "list --config FILE",
		Short: "List responses that are overdue for disposal",
		Long: `List responses, received or provided by this department, whose retention period has expired
without a disposal certificate. ENTRY is the ledger index of the access. Subjects are not shown.`,
		Example: "  xinqiao disposal list --config node.yaml",
	}, admin.ListOverdue(), func(cmd *cobra.Command, w io.Writer, page api.OverduePage) string {
		cli.Header(cmd, w, "ENTRY\tKEPT BY\tHOLDER\tUNTIL\tITEM\tCASE")
		for _, o := range page.Overdue {
			cli.Row(w, o.Access, o.Requester, o.Holder, cli.LocalTime(o.Until), cli.Dash(o.Item), cli.Dash(o.Case))
		}
		return page.Next
	})
}

func newDisposalCertify() *cobra.Command {
	var how string
	cmd := cli.New(&cobra.Command{
		Use:   "certify ENTRY... --how destroyed|anonymised|archived --config FILE",
		Short: "Certify that received data has been disposed of",
		Long: `Certify that this department has disposed of the data from the accesses at these ledger indices.
Dispose of it in your own systems first: the node deletes only its own copy. Use archived when the
law requires retention and the data is no longer used.

Certificates are recorded separately over the next day, so that timing does not link the accesses
of one case. View them with xinqiao ledger show, or export evidence with xinqiao ledger export.`,
		Example: "  xinqiao disposal certify 42 57 --how destroyed --config node.yaml",
		Args:    cli.MinArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			form := exchange.DisposalForm{How: exchange.Disposal(how)}
			for _, arg := range args {
				at, err := strconv.ParseUint(arg, 10, 64)
				if err != nil {
					return cli.Usagef(cmd, "%q is not a ledger index", arg)
				}
				form.Accesses = append(form.Accesses, at)
			}
			if err := form.Check(); err != nil {
				return cli.InvalidInput(cmd, err)
			}
			certified, err := cli.Call(cmd, admin.Dispose(), form)
			if err != nil {
				return err
			}
			return cli.Showf(cmd, certified,
				"The certificates will be recorded by %s.\n", certified.By.Local().Format(time.RFC3339))
		},
	}, cli.NodeFlags)
	cli.RequiredString(cmd, &how, "how", "disposal method: destroyed, anonymised or archived")
	return cmd
}
