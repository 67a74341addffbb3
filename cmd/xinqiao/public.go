package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/sitedir"
	"xinqiao/exchange/admin"
)

func newPublicCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "public",
		Short: "Build the public site",
	}
	cmd.AddCommand(newPublicBuild())
	return cmd
}

func newPublicBuild() *cobra.Command {
	var own ownNode
	var out string
	var checkpoint uint64
	cmd := &cobra.Command{
		Use:   "build --config FILE --out DIR",
		Short: "Write the public site as static files",
		Long: `Write the indicators, matters, catalogue, refusals and disclosure register as static HTML and JSON.
Every node writes the same bytes for one checkpoint. DIR is replaced as a whole, so it must be new, empty
or an earlier site.`,
		Example: `  xinqiao public build --config node.yaml --out site
  xinqiao public build --config node.yaml --out site --checkpoint 1200`,
		Args: usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if out == "" {
				return usageError(cmd, errors.New("--out is required"))
			}
			cfg, err := loadNode(own.config)
			if err != nil {
				return err
			}
			var site admin.Site
			err = sitedir.Replace(out, func(w io.Writer) (err error) {
				site, err = downloadFromNode(cmd.Context(), cfg, admin.BuildSite(), checkpoint, w)
				return err
			})
			if err != nil {
				return err
			}
			return show(cmd, site, func(w io.Writer) {
				printf(cmd, w, "wrote %d files to %s for checkpoint %d\n", site.Files, out, site.Checkpoint)
			})
		},
	}
	own.add(cmd)
	cmd.Flags().StringVar(&out, "out", "", "directory of the site")
	cmd.Flags().Uint64Var(&checkpoint, "checkpoint", 0,
		"number of ledger entries to use (default: the newest checkpoint)")
	return cmd
}
