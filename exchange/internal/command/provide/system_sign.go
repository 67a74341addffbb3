package provide

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
)

// SystemCommands returns the subcommands of `xinqiao system` that sign and publish its list.
func SystemCommands() []*cobra.Command { return []*cobra.Command{newSystemSign(), newSystemPublish()} }

func newSystemSign() *cobra.Command {
	var w signingFlags
	return cli.New(&cobra.Command{
		Use:   "sign --config FILE [--keyring FILE]",
		Short: "Review and sign the list of client systems",
		Long: `Show added, removed and changed systems, then sign the list. The owner and the security
administrator each sign with a personal key. Without --keyring, this is only a preview.

Once a list is published, the node's operator alone can only remove systems or reduce their rights.
The department cannot go back to an unsigned list.`,
		Example: "  xinqiao system sign --config node.yaml --keyring owner.xq",
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, s, err := snapshot.LoadWithRules(cmd)
			if err != nil {
				return err
			}
			next, err := governance.SystemSigning(gm.Emmansun(), cfg.Department, cfg.Rules, s, cli.Now(cmd))
			if err != nil {
				return adviseSigning(err)
			}
			if next == nil {
				cli.Notef(cmd,
					"Nothing to sign: the systems match the signed list. To apply it: xinqiao system publish\n")
				return nil
			}
			if err := showSystems(cmd, cmd.OutOrStdout(), *next); err != nil {
				return err
			}
			return w.sign(cmd, "system", []signing{{next, next.Sign}})
		},
	}, rulesFlags, w.keys.AddSigner)
}

func newSystemPublish() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "publish --config FILE",
		Short:   "Publish the signed list of client systems, and reload them",
		Example: "  xinqiao system publish --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return publishSigned(cmd, "system", admin.PublishSystems())
		},
	}, cli.NodeFlags)
}

// showSystems prints the changes from the bytes that are signed.
func showSystems(cmd *cobra.Command, w io.Writer, next governance.Signing) error {
	last, err := governance.DecodeSystems(next.Last)
	if err != nil {
		return err
	}
	list, err := governance.DecodeSystems(next.Files)
	if err != nil {
		return err
	}
	cli.Printf(cmd, w, "== client systems of %s, version %d\n", next.Manifest.Publisher, next.Manifest.Version)
	warnOfGap(cmd, w, next)
	before := governance.SystemsByName(last)
	var added, changed int
	for _, s := range list {
		old, known := before[s.Name]
		delete(before, s.Name)
		switch {
		case !known:
			added++
			fmt.Fprintf(w, "+ %s: %s\n", s.Name, describeSystem(cmd, s))
		case !s.Equal(old):
			changed++
			fmt.Fprintf(w, "~ %s: %s\n", s.Name, describeSystem(cmd, old))
			if describeSystem(cmd, s) != describeSystem(cmd, old) {
				fmt.Fprintf(w, "  -> %s\n", describeSystem(cmd, s))
			}
		}
		showEndpoints(cmd, w, old.Endpoints, s.Endpoints)
		if s.Reinstated != old.Reinstated {
			cli.Printf(cmd, w,
				"!! %s gets back credentials or rights that were removed. Find out why they were.\n", s.Name)
		}
	}
	for _, s := range last {
		if _, removed := before[s.Name]; removed {
			fmt.Fprintf(w, "- %s: %s\n", s.Name, describeSystem(cmd, s))
			showEndpoints(cmd, w, s.Endpoints, nil)
		}
	}
	_, err = cli.Printf(cmd, w, "systems: %d added, %d removed, %d changed, %d unchanged\n",
		added, len(before), changed, len(list)-added-changed)
	return err
}

func describeSystem(cmd *cobra.Command, s governance.System) string {
	parts := []string{cli.Sprintf(cmd, "scopes %s; until %s; %d requests a second",
		strings.Join(s.Scopes, ", "), cli.LocalTime(time.Unix(s.Expires, 0)), s.Rate)}
	if s.Unit != "" {
		parts = append(parts, cli.Sprintf(cmd, "only for unit %s", s.Unit))
	}
	if s.Token != (governance.Fingerprint{}) {
		parts = append(parts, cli.Sprintf(cmd, "token %x", s.Token))
	}
	if s.Key != (governance.Fingerprint{}) {
		parts = append(parts, cli.Sprintf(cmd, "key %x", s.Key))
	}
	for _, c := range s.Certificates {
		parts = append(parts, cli.Sprintf(cmd, "certificate %x", c))
	}
	if len(s.Gateways) > 0 {
		parts = append(parts, cli.Sprintf(cmd, "the gateways %s can act as it", strings.Join(s.Gateways, ", ")))
	}
	return strings.Join(parts, "; ")
}
