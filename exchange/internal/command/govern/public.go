package govern

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/sitedir"
)

func newPublicCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "public",
		Short: "Build the public site",
	}, newPublicBuild())
}

func newPublicBuild() *cobra.Command {
	var out string
	var checkpoint uint64
	cmd := cli.New(&cobra.Command{
		Use:   "build --config FILE --out DIR",
		Short: "Write the public site as static files",
		Long: `Write the indicators, matters, catalogue, refusals and disclosure register as static HTML and JSON.
Every node writes the same bytes for one checkpoint. DIR is replaced as a whole, so it must be new, empty
or an earlier site.`,
		Example: `  xinqiao public build --config node.yaml --out site
  xinqiao public build --config node.yaml --out site --checkpoint 1200`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if out == "" {
				return cli.Usagef(cmd, "--out is required")
			}
			cfg, err := cli.LoadConfig(cmd)
			if err != nil {
				return err
			}
			var site admin.Site
			err = sitedir.Replace(out, func(w io.Writer) (err error) {
				site, err = cli.Download(cmd.Context(), cfg, admin.BuildSite(), checkpoint, w)
				return err
			})
			if err != nil {
				return err
			}
			return cli.Showf(cmd, site, "wrote %d files to %s for checkpoint %d\n", site.Files, out, site.Checkpoint)
		},
	}, cli.NodeFlags)
	cmd.Flags().StringVar(&out, "out", "", "directory of the site")
	cmd.Flags().Uint64Var(&checkpoint, "checkpoint", 0,
		"number of ledger entries to use (default: the newest checkpoint)")
	return cmd
}
