// Package audit has the commands of auditors.
package audit

import "github.com/spf13/cobra"

// Commands returns the commands of this help group.
func Commands() []*cobra.Command {
	return []*cobra.Command{newLedgerCommand(), newFlagCommand(), newReviewCommand(), newComplaintCommand(),
		newLoginCommand()}
}
