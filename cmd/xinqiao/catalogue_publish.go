package main

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node"
)

func newCataloguePublish() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish this department's catalogue",
		Long: `Publish the current catalogue file through the running node, without a restart or interrupted
exchanges. Nothing changes if any item is invalid. The catalogue must include every item that a
source refers to.`,
		Example: "  xinqiao catalogue publish --config node.yaml",
		RunE: withLoaded(loadConfig, func(cmd *cobra.Command, cfg node.Config, _ []string) error {
			// Here a wrong line has its place in the file.
			if _, _, err := governance.ReadCatalogue(cfg.Catalogue, cfg.Department); err != nil {
				return &hintError{err, "nothing has changed; validate the file with xinqiao catalogue check"}
			}
			c, err := callNode(cmd.Context(), cfg, admin.PublishCatalogue(), admin.None{})
			if err != nil {
				return &hintError{err, "fix the reported problems and publish again"}
			}
			return show(cmd, c, func(w io.Writer) { printReread(cmd, w, c.Added, c.Changed, c.Removed) })
		}),
	}, configFlag, offerOutput)
}
