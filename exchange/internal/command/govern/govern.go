// Package govern has the commands of the sharing authority.
package govern

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/survey"
)

// Commands returns the commands of this help group.
func Commands() []*cobra.Command {
	return []*cobra.Command{newGenesisCommand(), newMemberCommand(), newFeatureCommand(), newPKICommand(),
		newTrustCommand(), newAuthorityCommand(), newPublicCommand(), survey.Command()}
}
