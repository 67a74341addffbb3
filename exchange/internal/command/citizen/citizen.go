// Package citizen has the commands with which case officers serve citizens.
package citizen

import "github.com/spf13/cobra"

// Commands returns the commands of this help group.
func Commands() []*cobra.Command {
	return []*cobra.Command{newConsentCommand(), newNoticeCommand(), newEmergencyCommand(), newCorrectionCommand(),
		newRecallCommand(), newDisposalCommand(), newLicenceCommand(), newDepositCommand(), newCaseCommand(),
		newBlockCommand()}
}
