package operate

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newHoldCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "hold", Short: "Manage what is off since a restore or because of an older file"}
	return cli.Parent(cmd, newHoldList(), newHoldConfirm())
}

func newHoldList() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List the holds and what to do about each",
		Example: "  xinqiao hold list --config node.yaml",
		RunE:    cli.Query(admin.ListRestoreHolds(), listHolds),
	}, cli.NodeFlags)
}

func newHoldConfirm() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "confirm HOLD --config FILE",
		Short:   "End a hold after checking its cause",
		Example: "  xinqiao hold confirm item:civil/assistance-certificate --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return cli.CallAndShow(cmd, admin.ConfirmRestoreHold(), args[0], listHolds)
		},
	}, cli.NodeFlags)
}

func listHolds(cmd *cobra.Command, w io.Writer, holds []admin.RestoreHold) {
	if printHolds(cmd, w, holds); len(holds) == 0 {
		cli.Printf(cmd, w, "nothing is on hold\n")
	}
}

func printHolds(cmd *cobra.Command, w io.Writer, holds []admin.RestoreHold) {
	for _, h := range holds {
		switch h.Reason {
		case admin.HoldReplaced, admin.HoldRemoved:
			cli.Printf(cmd, w, "%s: refused, because its credentials were replaced or removed after the backup\n"+
				"  configure its current or new credentials, or delete it; then run xinqiao system reload\n", h.Name)
			continue
		case admin.HoldFormer:
			cli.Printf(cmd, w, "%s: refused, because the configuration has credentials that were replaced or removed\n"+
				"  put the current configuration back and reload, or check that they should work again\n", h.Name)
		case admin.HoldNarrowed:
			cli.Printf(cmd, w, "%s: does not get back the scopes, endpoints, expiry, rate or unit that it has lost\n"+
				"  configure the current ones and reload, or check that it should have more\n", h.Name)
		case admin.HoldUnrecorded:
			cli.Printf(cmd, w, "%s: refused, because the ledger does not record its credentials\n"+
				"  check that it was not changed or removed after the backup\n", h.Name)
		case admin.HoldSetting:
			cli.Printf(cmd, w, "%s: not used, because it has a value that was removed or replaced\n"+
				"  put the current files back and restart (for a webhook, reload), "+
				"or check that it should apply again\n", h.Name)
		case admin.HoldSource:
			cli.Printf(cmd, w, "%s: gives no data, because it has an address or a CA that was replaced\n"+
				"  put the current files back and run xinqiao source reload, "+
				"or check that this server has the current data\n", h.Name)
		case admin.HoldItem:
			cli.Printf(cmd, w, "%s: gives no \"no record\" or list of licences, because newer records may be lost\n"+
				"  enter them again, and have the owner check that none is missing\n", h.Name)
		case admin.HoldContract:
			cli.Printf(cmd, w, "%s: gives no data, because its contract may be older than the one on the ledger\n"+
				"  configure the current contract and reload, or have the owner check this one\n", h.Name)
			if h.Undoes != "" {
				cli.Printf(cmd, w, "  (it undoes a change of %s)\n", cli.Visible(h.Undoes))
			}
		case admin.HoldWithdrawn:
			cli.Printf(cmd, w, "%s: withdrawn, so a catalogue file that has it cannot be published\n"+
				"  delete it from that file and from sources in node.yaml, and publish; "+
				"or check that it should be offered again\n", h.Name)
		case admin.HoldNotices:
			cli.Printf(cmd, w, "%s: no notice is listed as due, because deferrals since the backup may be lost\n"+
				"  have the supervisors' deferrals entered again; xinqiao notice list shows the notices\n", h.Name)
		case admin.HoldNotice:
			cli.Printf(cmd, w, "%s: the access with this index was erased, and its notice is lost\n"+
				"  unless the person was notified, notify them from the case file once any deferral ends\n",
				h.Name)
		case admin.HoldIssuing:
			cli.Printf(cmd, w,
				"%s: no licence is issued, because a lost licence with an unknown identifier is not valid\n"+
					"  take the licences revoked, replaced or suspended after the backup out of your import\n", h.Name)
		case admin.HoldPersonCRL:
			cli.Printf(cmd, w, "%s: digitally signed consents are refused, because the CRLs are the backup's\n"+
				"  install the current CRLs\n", h.Name)
		}
		cli.Printf(cmd, w, "  then run xinqiao hold confirm %s\n", h.Name)
	}
}
