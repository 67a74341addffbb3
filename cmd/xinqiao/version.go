package main

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/ledger/buildinfo"
)

func newVersionCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Print the version and commit",
		Example: "  xinqiao version -o json",
		Args:    usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			build := buildinfo.Read()
			return show(cmd, build, func(w io.Writer) { printf(cmd, w, "xinqiao %s\n", build) })
		},
	}
	offerOutput(cmd)
	return cmd
}
