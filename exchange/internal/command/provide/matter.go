package provide

import (
	"bytes"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
)

func newMatterCommand() *cobra.Command {
	cmd := cli.New(&cobra.Command{
		Use:   "matter",
		Short: "Check, sign, publish and list matter definitions",
		Long: `Manage the definitions of the service matters (事项) that this department leads: who applies, which
materials are needed and where they come from, the form and the steps. Definitions are YAML files
in the directory matters, inside the rules directory. See xinqiao manual govern/matters.`,
	}, rulesFlags)
	return cli.Parent(cmd, newMatterCheck(), newMatterSign(), newMatterPublish(), newMatterList(), newMatterShow())
}

func newMatterSign() *cobra.Command {
	var w signingFlags
	return cli.New(&cobra.Command{
		Use:   "sign --config FILE [--keyring FILE]",
		Short: "Review and sign changes of matter definitions",
		Long: `Show the definitions and their changes from the published version, then sign them all together. The
owner and the security administrator each sign with a personal key, as for xinqiao policy sign.
Without --keyring, this is only a preview.`,
		Example: "  xinqiao matter sign --config node.yaml --keyring owner.xq",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cli.WantsJSON(cmd) {
				return cli.Usagef(cmd, "-o json is not supported when signing")
			}
			until, err := w.end(cmd)
			if err != nil {
				return err
			}
			cfg, s, err := snapshot.LoadWithRules(cmd)
			if err != nil {
				return err
			}
			next, err := governance.MatterSigning(gm.Emmansun(), cfg.Department, cfg.Rules, s, cli.Now(cmd), until)
			if err != nil {
				return adviseSigning(err)
			}
			if next == nil {
				cli.Notef(cmd, "Nothing to sign: %s has no new or changed definitions.\n",
					governance.MattersDir(cfg.Rules))
				return nil
			}
			noteLimits(cmd, governance.NearLimits(next.Files))
			if err := showMatterChanges(cmd, cmd.OutOrStdout(), *next); err != nil {
				return err
			}
			return w.sign(cmd, "matter", []signing{{next, next.Sign}})
		},
	}, w.add)
}

// showMatterChanges prints the very texts that are signed, and names the files that go.
func showMatterChanges(cmd *cobra.Command, w io.Writer, next governance.Signing) error {
	showVersion(cmd, w, next)
	abridged, unchanged := isAbridged(next), 0
	for _, name := range slices.Sorted(maps.Keys(next.Files)) {
		if abridged && bytes.Equal(next.Last[name], next.Files[name]) {
			unchanged++
			continue
		}
		cli.Printf(cmd, w, "== file %s\n", name)
		if err := showText(cmd, w, string(next.Last[name]), string(next.Files[name])); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(next.Last)) {
		if _, kept := next.Files[name]; !kept {
			cli.Printf(cmd, w, "== file %s is removed, and its matter with it\n", name)
		}
	}
	noteUnchanged(cmd, w, unchanged)
	return nil
}

func newMatterPublish() *cobra.Command {
	return &cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish matter definitions signed by two administrators",
		Long: `Publish the signed definitions from the running node's rules directory. The node refuses a definition
that asks people to bring a material that departments share, unless it states an exception.
Rejected definitions change nothing.`,
		Example: "  xinqiao matter publish --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return publishSigned(cmd, "matter", admin.PublishMatters())
		},
	}
}
