// Package snapshot reads governance snapshots from a file or a node, and signs the authority's changes to them.
package snapshot

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy/rule"
)

// Fetch returns the node's governance snapshot as the node encoded it.
func Fetch(ctx context.Context, cfg host.Config, part admin.SnapshotQuery) ([]byte, error) {
	return cli.CallNode(ctx, cfg, admin.Snapshot().Raw(), part)
}

// Catalogue returns a snapshot with the catalogue, from --standing or the node.
func Catalogue(cmd *cobra.Command) (governance.Snapshot, error) {
	s, err := Part(cmd, admin.SnapshotQuery{Catalogue: true})
	switch {
	case err != nil:
	case s.Catalogue == nil:
		err = cli.Hint(errors.New("the snapshot contains no catalogue"),
			"create it with xinqiao authority fetch")
	default:
		s.DropWithdrawnItems()
		s.Catalogue.FindRivals()
	}
	return s, err
}

// Department returns the snapshot and one department's part of it.
func Department(cmd *cobra.Command, name string) (governance.Snapshot, governance.SnapshotMember, error) {
	s, err := Read(cmd)
	dept := exchange.Dept(name)
	if err == nil && (!dept.Valid() || dept == exchange.Authority) {
		err = exchange.Errorf("%q is not a department ID", name)
	}
	return s, s.Member(dept), err
}

// Permits reads the rules in dir, or the configured ones if dir is empty, and lists what they permit today.
func Permits(cfg host.Config, dir string, s governance.Snapshot) (book governance.RuleBook, can []rule.Access,
	err error) {
	if book, err = host.ReadRuleBook(cfg, dir, s); err != nil {
		return book, nil, err
	}
	can, err = rule.Accesses(book.Rules, book.Baseline, time.Now())
	return book, can, err
}

// LoadWithRules returns the configuration and the newest that is known here of the ledger.
func LoadWithRules(cmd *cobra.Command) (cfg host.Config, s governance.Snapshot, err error) {
	if cfg, err = cli.LoadConfig(cmd); err == nil {
		s, err = Rules(cmd, cfg)
	}
	return cfg, s, err
}

// Rules returns a verified snapshot with the rules: from --standing, the running node, or else its first files.
func Rules(cmd *cobra.Command, cfg host.Config) (s governance.Snapshot, err error) {
	if Offline(cmd) {
		s, err = Read(cmd)
	} else if b, asked := Fetch(cmd.Context(), cfg, admin.SnapshotQuery{Rules: true, Uses: true}); asked == nil {
		s, err = governance.ReadSnapshot(b)
	} else {
		if _, err := os.Stat(host.LedgerFile(cfg)); err == nil { // it has run before
			cli.Notef(cmd, "The node does not respond, so this uses the first baseline. Start it, or add --standing.\n")
		}
		s, err = initialSnapshot(cfg)
	}
	if err == nil {
		err = s.Vouched(cfg.Genesis, cfg.Department, cli.Now(cmd))
	}
	return s, cli.Advise(err, cli.On(governance.ErrUnproven, cli.ExitUnverified,
		"the node reports unproven administrators, or genesis.json belongs to another ledger"))
}

// initialSnapshot returns what a stopped node knows without its ledger: the genesis file and, if it joined later, the
// members in its reply.
func initialSnapshot(cfg host.Config) (governance.Snapshot, error) {
	s, err := governance.GenesisSnapshot(cfg.Genesis)
	if err != nil || s.Member(cfg.Department).Active {
		return s, err
	}
	later, err := decodeSnapshot(fileio.ReadTextFile(pki.MembersPath(cfg)))
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	s.Members, s.Signed = later.Members, later.Signed
	return s, err
}

// Flags adds the choice between --config and --standing, and -o.
func Flags(cmd *cobra.Command) {
	cli.OptionalNodeFlags(cmd)
	cmd.Flags().String("standing", "", "read this snapshot instead of a node (xinqiao authority fetch)")
	cmd.MarkFlagsOneRequired("config", "standing")
	cmd.MarkFlagsMutuallyExclusive("config", "standing")
}

// Offline reports whether --standing is set.
func Offline(cmd *cobra.Command) bool { return cli.Flag(cmd, "standing") != "" }

// Read reads the file that --standing names. See ForOutput for a command that signs a change.
func Read(cmd *cobra.Command) (governance.Snapshot, error) {
	in, err := ReadInbox(cmd, cli.Flag(cmd, "standing"))
	return in.Snapshot, err
}

// ReadInbox reads an inbox. A smaller snapshot is an inbox that lacks some parts.
func ReadInbox(cmd *cobra.Command, path string) (admin.Inbox, error) {
	in, err := fileio.ParseFile(path, fileio.ReadTextFile, DecodeInbox)
	if err != nil {
		return in, err
	}
	in.Snapshot, err = ForOutput(cmd, in.Snapshot)
	return in, err
}

// DecodeInbox is ReadInbox for a file's content.
func DecodeInbox(content []byte) (in admin.Inbox, err error) {
	if json.Unmarshal(content, &in) != nil || in.Format != governance.SnapshotFormat {
		return in, cli.Hint(errors.New("the file is not an inbox or governance snapshot, or is damaged"),
			"create it with xinqiao authority fetch")
	}
	return in, nil
}

// ExportCommand returns the command `standing` under another. Each of them prints the whole inbox.
func ExportCommand(short, under string) *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "standing --config FILE",
		Short:   short,
		Long:    "Print the same file that xinqiao authority fetch writes.",
		Example: "  xinqiao " + under + " standing --config node.yaml > standing.json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			b, err := cli.Call(cmd, admin.FetchInbox().Raw(), admin.None{})
			if err != nil {
				return err
			}
			return cli.WriteRaw(cmd, b)
		},
	}, cli.ConfigFlag)
}

func decodeSnapshot(content []byte, err error) (governance.Snapshot, error) {
	if err != nil {
		return governance.Snapshot{}, err
	}
	return governance.ReadSnapshot(content)
}

// Part reads the file, or asks the node for a part of its snapshot.
func Part(cmd *cobra.Command, part admin.SnapshotQuery) (governance.Snapshot, error) {
	if Offline(cmd) || cmd.Flag("config") == nil {
		return Read(cmd)
	}
	return decodeSnapshot(cli.Call(cmd, admin.Snapshot().Raw(), part))
}

// Shares returns a snapshot with share requests, emergencies and corrections, from --standing or the node.
func Shares(cmd *cobra.Command) (governance.Snapshot, error) {
	s, err := Part(cmd, admin.SnapshotQuery{Shares: true})
	if err == nil && s.Shares == nil {
		err = cli.Hint(errors.New("the snapshot contains no share requests"),
			"create it with xinqiao authority fetch")
	}
	return s, err
}

// NoteBreakage lists what a change would break, before it is signed or published.
func NoteBreakage(cmd *cobra.Command, s governance.Snapshot, check impact.Check) error {
	if s.Uses == nil {
		cli.Notef(cmd,
			"What this would break was not checked: that needs a running node, or a new snapshot from one.\n")
		return nil
	}
	texts := s.Describe(impact.Breaks(slices.Concat(s.Uses, s.Endpoints), check))
	if len(texts) == 0 {
		return nil
	}
	cli.Notef(cmd, "!! WARNING: this change would break the following:\n")
	language := cli.LocaleOf(cmd).Language() // that of the other notes
	for _, text := range texts {
		cli.Notef(cmd, "!! %s\n", cli.Visible(text.In(language)))
	}
	return nil
}
