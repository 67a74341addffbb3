package govern

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/inherit"
	"xinqiao/exchange/internal/node/host"
)

// moveFlags are a succession as it is typed.
type moveFlags struct {
	to, document   string
	items, matters []string
	all            bool
}

func newMemberMove() *cobra.Command {
	f := &moveFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "move DEPARTMENT --to SUCCESSOR --document NUMBER --standing FILE [--keyring FILE --out FILE]",
		Short: "Sign a succession that moves items and matters to another department",
		Long: `As the sharing authority, move some or all items and matters of a department to its successor (机构改革).
The command lists what moves, and the grants and matters that depend on it. Without --keyring, it
signs nothing. Once the change is recorded, the old department releases nothing new of the items
and plans no new case of the matters. The successor continues with xinqiao member inherit.`,
		Example: `  xinqiao member move minzheng --to renshe --item civil/marriage-record --document 编办〔2027〕3号 \
    --standing inbox.json --keyring authority/keys.xq --out outbox.json`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}, snapshot.OptionalChangeFlags)
	cli.RequiredString(cmd, &f.to, "to", "the successor's department ID")
	cli.RequiredString(cmd, &f.document, "document", "reference number of the decision on the reorganisation")
	cmd.Flags().StringArrayVar(&f.items, "item", nil, "item to move; repeatable")
	cmd.Flags().StringArrayVar(&f.matters, "matter", nil, "code of a matter to move; repeatable")
	cmd.Flags().BoolVar(&f.all, "all", false, "move all items and matters")
	cli.Require(cmd, "standing")
	cmd.MarkFlagsRequiredTogether("keyring", "out")
	return cmd
}

func (f *moveFlags) run(cmd *cobra.Command, name string) error {
	if f.all == (len(f.items)+len(f.matters) > 0) {
		return cli.Usagef(cmd, "name what moves with --item and --matter, or use --all")
	}
	s, from, err := snapshot.Department(cmd, name)
	if err != nil {
		return err
	}
	if s.Estates == nil || s.Catalogue == nil || s.Shares == nil {
		return cli.Hint(errors.New("the snapshot lacks the departments' items and matters"),
			"create it with xinqiao authority fetch")
	}
	move := governance.Move{From: from.Department, To: exchange.Dept(f.to), Document: f.document,
		Items: cli.ConvertAll[exchange.Item](f.items), Matters: cli.ConvertAll[exchange.Matter](f.matters)}
	if f.all {
		move.Items, move.Matters = s.Movable(move.From)
	}
	changes, err := s.Succeed(move)
	if err != nil {
		return err
	}
	if err := printMove(cmd, s, move); err != nil {
		return err
	}
	if cli.Flag(cmd, "keyring") == "" {
		cli.Notef(cmd, "Nothing was signed. To sign, add --keyring and --out.\n")
		return nil
	}
	return snapshot.SignChange(cmd, s, changes...)
}

func printMove(cmd *cobra.Command, s governance.Snapshot, m governance.Move) error {
	grants, matters, err := s.Affected(m, cli.Now(cmd))
	if err != nil {
		return err
	}
	name := func(dept exchange.Dept) string { return cli.Visible(s.Member(dept).Name + " (" + string(dept) + ")") }
	w := cli.NewColumnWriter(cmd.ErrOrStderr())
	cli.Printf(cmd, w, "Moving from %s to %s:\n", name(m.From), name(m.To))
	for _, item := range m.Items {
		cli.Printf(cmd, w, "  item\t%s\t%s\n", cli.Visible(item), cli.Visible(s.Catalogue.Entry(m.From, item).Title))
	}
	titles := map[exchange.Matter]string{}
	for _, d := range s.Estates[m.From].Matters {
		titles[d.Matter] = d.Title.ZH
	}
	for _, code := range m.Matters {
		cli.Printf(cmd, w, "  matter\t%s\t%s\n", cli.Visible(code), cli.Visible(titles[code]))
	}
	cli.Printf(cmd, w, "Grants that must be requested again: %d\n", len(grants))
	for _, g := range grants {
		for _, i := range g.Items {
			cli.Printf(cmd, w, "  %s\t%s from %s to %s\n", g.ID, i.Item, name(g.Provider), name(g.Requester))
		}
	}
	cli.Printf(cmd, w, "Matters whose definitions must be changed: %d\n", len(matters))
	for _, d := range matters {
		cli.Printf(cmd, w, "  %s\t%s, led by %s\n", cli.Visible(d.Matter), cli.Visible(d.Title.ZH), name(d.Lead))
	}
	cli.Printf(cmd, w, "Consents name their holder, and do not move.\n")
	return w.Flush()
}

func newMemberInherit() *cobra.Command {
	var requests string
	cmd := cli.New(&cobra.Command{
		Use:   "inherit --config FILE",
		Short: "Draft catalogue entries, rules, matters and share requests after a succession",
		Long: `Draft this department's catalogue entries, rules and matter definitions from those of its predecessors,
and the share requests that replace their grants. At a requester, it drafts the requests to the new
holder. Nothing takes effect until it is signed or published in the usual way. A rerun writes only
what is missing. See xinqiao manual operate/members.`,
		Example: "  xinqiao member inherit --config node.yaml --drafts requests",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			s, err := cli.CallNode(cmd.Context(), cfg, admin.Snapshot(), admin.SnapshotQuery{Estates: true})
			if err != nil {
				return err
			}
			paths, err := inherit.Draft(cfg, s, requests, cli.Now(cmd))
			if err != nil {
				return err
			}
			cli.Notef(cmd, "Files written: %d. xinqiao doctor lists what is left to do.\n", len(paths))
			return cli.Show(cmd, map[string]any{"files": append([]string{}, paths...)}, func(w io.Writer) {
				for _, path := range paths {
					cli.Row(w, path)
				}
			})
		}),
	}, cli.ConfigFlag, cli.OutputFlag)
	cmd.Flags().StringVar(&requests, "drafts", "requests", "write the share requests into this `directory`")
	return cmd
}
