package command

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/ledger/buildinfo"
)

func newVersionCommand() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "version",
		Short:   "Print the version and commit",
		Example: "  xinqiao version -o json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			build := buildinfo.Read()
			return cli.Showf(cmd, build, "xinqiao %s\n", build)
		},
	}, cli.OutputFlag)
}
