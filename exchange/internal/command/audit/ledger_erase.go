package audit

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// newLedgerErase returns `xinqiao ledger erase`: the end of an access's detail.
func newLedgerErase() *cobra.Command {
	var reason, approval string
	cmd := cli.New(&cobra.Command{
		Use:   "erase ENTRY --config FILE --reason REASON [--approval FILE]",
		Short: "Erase an access's details at both parties",
		Long: `Erase an access's subject, item, fields, purpose, case, operator, reasons and stored response,
through the running node of either party. ENTRY is the ledger index or access ID. The entry and
its proof remain. A new entry records who erased the details, when and why. This node deletes them
before the command returns, and other nodes when they verify that entry.

Erasure is permanent. Within the retention period it needs --approval, which two administrators
create with xinqiao ledger sign-erasure. An undelivered notice stays until it is delivered
(xinqiao manual privacy/erasure).

Reasons:

` + reasons(),
		Example: `  xinqiao ledger erase 7 --config /etc/xinqiao/node.yaml --reason retention
  xinqiao ledger erase 42 --config /etc/xinqiao/node.yaml --reason court --approval erase-42.xq`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			why, err := ledger.ParseEraseReason(reason)
			if err != nil {
				return cli.UsageError(cmd, err)
			}
			request := admin.EraseRequest{Entry: args[0], Reason: why}
			if approval != "" {
				if request.Approval, err = fileio.ReadInput(cmd, approval, rule.MaxBundle); err != nil {
					return err
				}
			}
			list, err := cli.CallRaw(cmd, admin.Erase(), request)
			if err != nil {
				return err
			}
			return printErased(cmd, list, !cli.WantsJSON(cmd))
		},
	}, cli.ConfigFlag, cli.OutputFlag)
	cli.RequiredString(cmd, &reason, "reason", "reason: retention, request, court or error")
	cmd.Flags().StringVar(&approval, "approval", "", "`file` that two administrators have signed")
	return cmd
}

func reasons() string {
	says := map[ledger.EraseReason]string{ledger.EraseRetention: "the retention period has expired",
		ledger.EraseRequest: "the person requested it",
		ledger.EraseCourt:   "a court ordered it",
		ledger.EraseError:   "it was recorded by mistake or concerns another person"}
	var b strings.Builder
	for _, r := range ledger.EraseReasons() {
		fmt.Fprintf(&b, "  %-10s %s (%s)\n", r, says[r], r.Basis())
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// printErased says what became of each entry, and fails when the ledger has refused one.
func printErased(cmd *cobra.Command, list []admin.Ordered, text bool) error {
	for _, o := range list {
		switch {
		case o.Result == ledger.Rejected.String():
			return cli.Exit(cli.ExitDenied,
				cli.Hint(exchange.Errorf("the ledger rejected the erasure in entry %d: %s", o.Index, o.Slot),
					"only a party to the access or the sharing authority can erase its details"))
		case text && o.Result == ledger.Committed.String():
			cli.Outf(cmd, "erased here; entry %d notifies the other party\n", o.Index)
		case text:
			cli.Outf(cmd, "already erased; no copy remains on this node\n")
		}
	}
	return nil
}
