package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
)

// linuxOnly lists the commands that run a node or work on its data directory, with their subcommands.
var linuxOnly = []string{"backup", "bench", "demo", "doctor", "init", "join", "keyring serve", "ledger read",
	"ledger repair", "ledger scrub", "recover", "rejoin", "restore", "sandbox", "serve", "trial"}

// checkPlatform refuses a command that does not work on the operating system goos.
func checkPlatform(cmd *cobra.Command, goos string) error {
	for c := cmd; goos != "linux" && c.HasParent(); c = c.Parent() {
		if slices.Contains(linuxOnly, strings.TrimPrefix(c.CommandPath(), "xinqiao ")) {
			return cli.Exit(cli.ExitUsage, cli.Hint(exchange.Errorf("%s needs Linux", cmd.CommandPath()),
				"run it on the node's host; see xinqiao manual operate/install"))
		}
	}
	return nil
}
