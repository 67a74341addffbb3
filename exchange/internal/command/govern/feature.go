package govern

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/ledger"
)

func newFeatureCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "feature",
		Short: "List and enable ledger features after an upgrade",
	}, newFeatureList(), newFeatureEnable())
}

func newFeatureList() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List ledger features and the version of every member",
		Example: "  xinqiao feature list --config node.yaml",
		RunE:    cli.Query(admin.ListFeatures(), printFeatures),
	}, cli.NodeFlags)
}

func printFeatures(cmd *cobra.Command, w io.Writer, report admin.FeatureReport) {
	cli.Header(cmd, w, "FEATURE\tSTATE\tWAITING FOR")
	for _, f := range ledger.Features() {
		if slices.Contains(report.Enabled, f) {
			cli.Printf(cmd, w, "%s\tenabled\t-\n", f)
			continue
		}
		var waiting []string
		for _, m := range report.Members {
			if !slices.Contains(m.Features, f) {
				waiting = append(waiting, string(m.Department))
			}
			if m.Standby != nil && !slices.Contains(m.Standby.Features, f) {
				waiting = append(waiting, cli.Sprintf(cmd, "the other host of %s", m.Department))
			}
		}
		cli.Printf(cmd, w, "%s\tdisabled\t%s\n", f, cmp.Or(strings.Join(waiting, ", "), "-"))
	}
	cli.NextHeader(cmd, w, "DEPARTMENT\tVERSION")
	for _, m := range report.Members {
		fmt.Fprintf(w, "%s\t%s\n", m.Department, cmp.Or(strings.Map(cli.SafeRune, m.Version), "unreachable"))
		if m.Standby != nil {
			cli.Row(w, cli.Sprintf(cmd, "the other host of %s", m.Department),
				cmp.Or(strings.Map(cli.SafeRune, m.Standby.Version), "unreachable"))
		}
	}
	if report.UpgradeMode {
		cli.Notef(cmd, "This node is in upgrade mode. It does no business until the sharing authority has enabled "+
			"the features; see xinqiao manual operate/upgrade.\n")
	}
}

func newFeatureEnable() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "enable [FEATURE…] --standing FILE --keyring FILE --out FILE",
		Short: "Sign a change that enables features, as the sharing authority",
		Long: `Sign a change that enables the named features, or all of them. A feature cannot be disabled again.

Before it signs, the command names what has to be upgraded first: the nodes and standby hosts that
are too old or whose version is unknown, and the programs and pages that no node can check.
Submitting the change is refused while a node or standby host is too old, or a node is unreachable.`,
		Example: `  xinqiao authority fetch --config node.yaml --out inbox.json
  xinqiao feature enable --standing inbox.json --keyring authority/keys.xq --out outbox.json
  xinqiao authority submit --config node.yaml outbox.json`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, names []string) error {
			in, err := snapshot.ReadInbox(cmd, cli.Flag(cmd, "standing"))
			if err != nil {
				return err
			}
			s := in.Snapshot
			changes, err := s.EnableFeatures(names...)
			if err != nil {
				return cli.UsageError(cmd, err)
			}
			if len(changes) == 0 {
				return errors.New("nothing to sign: the features are already enabled")
			}
			printRequiredUpgrades(cmd, hostVersions(cmd, s, in.Versions), changes)
			return snapshot.SignChange(cmd, s, changes...)
		},
	}, snapshot.ChangeFlags)
}
