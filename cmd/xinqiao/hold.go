package main

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/admin"
)

func newHoldCommand() *cobra.Command {
	return parentCommand(&cobra.Command{Use: "hold", Short: "Manage what is off since a restore"}, newHoldList(), newHoldConfirm())
}

func newHoldList() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List the holds and what to do about each",
		Example: "  xinqiao hold list --config node.yaml",
		RunE:    queryNode(admin.ListRestoreHolds(), listHolds),
	}, runningNode)
}

func newHoldConfirm() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:     "confirm HOLD --config FILE",
		Short:   "End a hold after checking its cause",
		Example: "  xinqiao hold confirm item:civil/assistance-certificate --config node.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return callAndShow(cmd, admin.ConfirmRestoreHold(), args[0], listHolds)
		},
	}, runningNode)
}

func listHolds(cmd *cobra.Command, w io.Writer, holds []admin.RestoreHold) {
	if printHolds(cmd, w, holds); len(holds) == 0 {
		printf(cmd, w, "nothing is on hold\n")
	}
}

func printHolds(cmd *cobra.Command, w io.Writer, holds []admin.RestoreHold) {
	for _, h := range holds {
		switch h.Reason {
		case admin.HoldReplaced, admin.HoldRemoved:
			printf(cmd, w, "%s: refused, because its credentials were replaced or removed after the backup\n"+
				"  configure its current or new credentials, or delete it; then run xinqiao system reload\n", h.Name)
			continue
		case admin.HoldNarrowed:
			printf(cmd, w, "%s: limited to the ledger's scopes, expiry, rate and unit\n"+
				"  configure these and reload, or check that it should have more\n", h.Name)
		case admin.HoldUnrecorded:
			printf(cmd, w, "%s: refused, because the ledger does not record its credentials\n"+
				"  check that it was not changed or removed after the backup\n", h.Name)
		case admin.HoldItem:
			printf(cmd, w, "%s: gives no \"no record\" or list of licences, because newer records may be lost\n"+
				"  enter them again, and have the owner check that none is missing\n", h.Name)
		case admin.HoldIssuing:
			printf(cmd, w, "%s: no licence is issued, because a lost licence with an unknown identifier is not valid\n"+
				"  take the licences revoked, replaced or suspended after the backup out of your import\n", h.Name)
		case admin.HoldPersonCRL:
			printf(cmd, w, "%s: digitally signed consents are refused, because the CRLs are the backup's\n"+
				"  install the current CRLs\n", h.Name)
		}
		printf(cmd, w, "  then run xinqiao hold confirm %s\n", h.Name)
	}
}
