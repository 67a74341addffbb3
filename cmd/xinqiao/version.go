package main

import (
	"github.com/spf13/cobra"

	"xinqiao/ledger/buildinfo"
)

func newVersionCommand() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:     "version",
		Short:   "Print the version and commit",
		Example: "  xinqiao version -o json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			build := buildinfo.Read()
			return showf(cmd, build, "xinqiao %s\n", build)
		},
	}, offerOutput)
}
