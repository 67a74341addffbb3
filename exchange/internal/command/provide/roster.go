package provide

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy/authority"
)

// newRosterCommand returns `xinqiao roster`: who may ask, without a restart.
func newRosterCommand() *cobra.Command {
	cmd := cli.New(&cobra.Command{
		Use:   "roster",
		Short: "Manage the operators who may request and approve access",
		Long: `Manage the roster of operators who may request and approve access. The operators list in node.yaml
is a draft until the owner and the security administrator sign it and it is published:

  1. xinqiao roster sign --config node.yaml --keyring owner.xq
  2. xinqiao roster sign --config node.yaml --keyring security.xq
  3. xinqiao roster publish --config node.yaml

xinqiao roster suspend removes access immediately and needs no signed roster.`,
	}, rulesFlags)
	return cli.Parent(cmd, newRosterImport(), newRosterSign(), newRosterPublish(), newRosterSuspend(), newRosterTag())
}

func newRosterPublish() *cobra.Command {
	return &cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish the roster signed by two administrators",
		Long: `Publish the signed roster (xinqiao roster sign) through the running node. After the command
returns, every node rejects removed operators and replaced keys. Other operators are unaffected.`,
		Example: "  xinqiao roster publish --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return publishSigned(cmd, "roster", admin.PublishRoster())
		},
	}
}

func newRosterSign() *cobra.Command {
	var w signingFlags
	var reinstate []string
	cmd := cli.New(&cobra.Command{
		Use:   "sign --config FILE [--keyring FILE]",
		Short: "Review and sign roster changes",
		Long: `Show added and removed operators and changed roles and keys, then sign the roster. The owner and
the security administrator each sign with a personal key (xinqiao admin key). Without --keyring,
this is only a preview.

Confirm each key's fingerprint with its owner. Roster files are in the rules directory. Pass
roster.tickets, which contains the names, to the second signer and the node too.`,
		Example: "  xinqiao roster sign --config node.yaml --keyring owner.xq",
		RunE: cli.With(w.end, func(cmd *cobra.Command, end time.Time, _ []string) error {
			cfg, s, err := snapshot.LoadWithRules(cmd)
			if err != nil {
				return err
			}
			next, err := host.NextRoster(gm.Emmansun(), cfg, s, cli.Now(cmd), end,
				cli.ConvertAll[exchange.Operator](reinstate)...)
			if err != nil {
				return cli.Advise(err,
					cli.On(authority.ErrRoster, cli.ExitFailed, "fix the operators list in the node's configuration"))
			}
			printSuspended(cmd, cfg, s, reinstate)
			if next == nil {
				cli.Notef(cmd, "Nothing to sign: the operators match the signed roster.\n")
				return nil
			}
			showVersion(cmd, cmd.OutOrStdout(), next.Signing)
			printRosterChange(cmd, cmd.OutOrStdout(), next.Change)
			noteLimits(cmd, governance.NearLimits(next.Files))
			if err := snapshot.NoteBreakage(cmd, s, impact.Roster(cfg.Department, next.Staffed)); err != nil {
				return err
			}
			for _, p := range next.Change.Added {
				if p.Suspended && w.keys.Keyring != "" && !slices.Contains(reinstate, string(p.ID)) {
					return cli.Usagef(cmd, "the first signer reinstates %s; to agree, add --reinstate %s", p.ID, p.ID)
				}
			}
			return w.sign(cmd, "roster", []signing{{&next.Signing, next.Sign}})
		}),
	}, w.add)
	cmd.Flags().StringArrayVar(&reinstate, "reinstate", nil,
		"lift the suspension of this `operator`; both signers give it; repeatable")
	return cmd
}

// printSuspended names those who stay suspended.
func printSuspended(cmd *cobra.Command, cfg host.Config, s governance.Snapshot, reinstate []string) {
	staff, _ := governance.ReadStaff(gm.Emmansun(), cfg.Rules, s) // the roster was made from it
	unnamed := map[exchange.Operator]bool{}
	for _, o := range cfg.Operators {
		unnamed[o.ID] = !slices.Contains(reinstate, string(o.ID))
	}
	for _, t := range staff.Suspended {
		if id := t.Operator; unnamed[id] {
			unnamed[id] = false
			cli.Notef(cmd, "%s stays suspended unless both signers add --reinstate %s\n", id, id)
		}
	}
}

func printRosterChange(cmd *cobra.Command, w io.Writer, c governance.RosterChange) {
	say := func(sign string, p governance.Listed, note string) {
		fmt.Fprintf(w, "%s %s: %s%s\n", sign, p.ID, duties(p), note)
	}
	for _, p := range c.Removed {
		say("-", p, "")
	}
	for _, p := range c.Added {
		note := ""
		if p.Suspended {
			note = cli.Sprintf(cmd, "; REINSTATED after a suspension")
		}
		say("+", p, note)
	}
	for _, p := range c.Changed {
		say("~", p[0], "  ->  "+duties(p[1]))
	}
	cli.Printf(cmd, w, "%d added, %d removed, %d changed, %d unchanged\n",
		len(c.Added), len(c.Removed), len(c.Changed), c.Stay)
	if c.Unnamed > 0 {
		cli.Printf(cmd, w,
			"!! WARNING: %d published operators have no name here and will be removed. Copy roster.tickets from "+
				"the node.\n", c.Unnamed)
	}
}

// duties says in which roles somebody is on a roster, for which unit, and with which key.
func duties(p governance.Listed) string {
	text := cli.CommaList(p.Roles)
	if p.Unit != "" {
		text += " of " + string(p.Unit)
	}
	if p.Key == "" {
		return text + ", signs nothing"
	}
	return text + ", signs with key " + p.Key
}

// suspending is where and by whom people are suspended, and whoever signs with which key.
type suspending struct {
	afar keystore.Remote
	key  string
	unit string
}

func newRosterSuspend() *cobra.Command {
	var f suspending
	cmd := cli.New(&cobra.Command{
		Use:   "suspend {--config FILE | --node URL --ca FILE --keyring FILE} [--public-key FILE] [--unit NAME] [OPERATOR …]",
		Short: "Suspend operators by name, unit or key",
		Long: `Suspend operators by name, unit (单位) or compromised key. One person can do this: the node's
operator locally, or any department administrator remotely with a personal key (xinqiao admin).
After the command returns, every node denies their requests. They stay suspended until two
administrators reinstate them (xinqiao roster sign --reinstate).`,
		Example: `  xinqiao roster suspend --node https://10.1.0.5:8443 --ca web-ca.pem --keyring audit.xq op-0417
  xinqiao roster suspend --config node.yaml --public-key op-0417.pub
  xinqiao roster suspend --config node.yaml --unit 城关镇便民服务中心`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			who, err := f.whom(args)
			if err != nil {
				return err
			}
			if len(args) == 0 && f.key == "" && f.unit == "" {
				return cli.Usagef(cmd, "specify an operator, --unit or --public-key")
			}
			gone, err := f.suspend(cmd, who)
			if err != nil {
				return err
			}
			for _, id := range who.Operators {
				if !slices.Contains(gone, id) {
					cli.Notef(cmd, "!! WARNING: %q is not on the roster, or was suspended before.\n", id)
				}
			}
			return cli.Show(cmd, gone, func(w io.Writer) {
				for _, o := range gone {
					cli.Printf(cmd, w, "%s: suspended, on every node\n", o)
				}
			})
		},
	}, cli.OptionalNodeFlags, f.afar.Add, f.afar.Flags.Add)
	cmd.Flags().StringVar(&f.key, "public-key", "", "suspend every operator with this public key, PEM")
	cmd.Flags().StringVar(&f.unit, "unit", "", "suspend every operator in this unit")
	return cmd
}

func (f *suspending) whom(names []string) (who admin.Suspension, err error) {
	who.Unit = exchange.Unit(f.unit)
	who.Operators = cli.ConvertAll[exchange.Operator](names)
	if f.key == "" {
		return who, nil
	}
	public, err := fileio.ParseFile(f.key, os.ReadFile, gm.ParsePublicPEM)
	if err != nil {
		return who, err
	}
	who.Key = public.Bytes()
	return who, nil
}

func (f *suspending) suspend(cmd *cobra.Command, who admin.Suspension) (gone []exchange.Operator, err error) {
	const names = "use the names under operators in node.yaml; xinqiao roster sign shows the roster"
	switch {
	case f.afar.Keyring == "" && cli.RequireConfig(cmd) != nil, f.afar.Keyring != "" && cli.ConfigPath(cmd) != "":
		return nil, cli.Usagef(cmd, "use --config on the node, or --keyring with your personal key remotely")
	case cli.ConfigPath(cmd) != "":
		if gone, err = cli.Call(cmd, admin.Suspend(), who); err != nil {
			err = cli.Hint(err, names)
		}
		return gone, err
	}
	return gone, f.afar.Call(cmd, func(c *http.Client, keys *keyring.Keyring) (err error) {
		if gone, err = node.SuspendBy(cmd.Context(), c, f.afar.Node, keys, who); err != nil {
			err = cli.Hint(err,
				"use the key of one of this department's administrators (xinqiao member list -o json); "+names)
		}
		return err
	})
}
