package main

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

func newCataloguePublish() *cobra.Command {
	var config string
	cmd := &cobra.Command{
		Use:   "publish --config FILE",
		Short: "Put this department's catalogue file in force, through the running node",
		Long: `Put the department's catalogue in force as its file is now. The node need not be started
again, no exchange is dropped, and what has not changed is there all the time. A file of
which one item is wrong changes nothing.

The sources are held to it as at a start: an item that one names has to be in it.`,
		Example: "  xinqiao catalogue publish --config node.yaml",
		Args:    usageArgs(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := loadNode(config)
			if err != nil {
				return err
			}
			// Here a wrong line has its place in the file.
			if _, _, err := node.ReadCatalogue(cfg.Catalogue, cfg.Department); err != nil {
				return &hintError{err, "nothing has changed; xinqiao catalogue check says the same"}
			}
			c, err := answered[node.CatalogueChange](cmd.Context(), cfg, "/catalogue", nil)
			if err != nil {
				return &hintError{err, "mend what is named and publish again"}
			}
			return show(cmd, c, func(w io.Writer) { printReread(w, c.Added, c.Changed, c.Removed) })
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration")
	offerOutput(cmd)
	mustRequire(cmd, "config")
	return cmd
}
