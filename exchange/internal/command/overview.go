package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
)

// printOverview prints what a newcomer needs first. --help has the complete list.
func printOverview(root *cobra.Command) {
	l := cli.LocaleOf(root)
	cli.Outf(root, "Xinqiao (信桥) exchanges data between government departments, and records every access.\n")
	for _, group := range []struct{ title, commands string }{
		{l.Text("Try it on this machine:"), "demo trial sandbox"},
		{l.Text("Run a department's node:"), "init serve doctor status"},
		{l.Text("Share and request data:"), "item share consent ask"},
		{l.Text("Audit, and read more:"), "ledger login manual"},
	} {
		fmt.Fprintf(root.OutOrStdout(), "\n%s\n", group.title)
		for name := range strings.FieldsSeq(group.commands) {
			cmd, _, _ := root.Find([]string{name}) // a test checks the names
			fmt.Fprintf(root.OutOrStdout(), "  %-9s %s\n", cmd.Name(), l.Text(cmd.Short))
		}
	}
	cli.Outf(root, "\nxinqiao --help lists all commands, and xinqiao COMMAND --help explains one.\n"+
		"For Chinese (中文), add --lang zh or set XINQIAO_LANG=zh.\n")
}
