// Package provide has the commands with which a department shares its data.
package provide

import "github.com/spf13/cobra"

// Commands returns the commands of this help group.
func Commands() []*cobra.Command {
	return []*cobra.Command{newItemCommand(), newSourceCommand(), newCatalogueCommand(), newPolicyCommand(),
		newShareCommand(), newMatterCommand(), newRosterCommand(), newAdminCommand()}
}
