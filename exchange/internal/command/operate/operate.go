// Package operate has the commands for running a node.
package operate

import "github.com/spf13/cobra"

// Commands returns the commands of this help group. signSystems are added to `xinqiao system`.
func Commands(signSystems []*cobra.Command) []*cobra.Command {
	return []*cobra.Command{newServeCommand(), newStatusCommand(), newDoctorCommand(), newSystemCommand(signSystems),
		newKeyringCommand(), newRenewCommand(), newBackupCommand(), newRestoreCommand(), newHoldCommand(),
		newRejoinCommand(), newRecoverCommand(), newStandbyCommand(), newAssessCommand()}
}
