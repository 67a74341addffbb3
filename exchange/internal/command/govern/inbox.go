package govern

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/bureau"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/snapshot"
)

func newAuthorityFetch() *cobra.Command {
	var out string
	cmd := cli.New(&cobra.Command{
		Use:   "fetch --out INBOX",
		Short: "Fetch everything that waits for the sharing authority",
		Long: `Write the inbox: one file with the members, catalogues and share requests, and the members' requests
for new certificates. Carry it to the authority's offline computer for xinqiao authority sign. Every
other command of the authority reads it too, with --standing.

Connect to any member's node as a calling system with the scope bureau, or use --config on the
node's host. The inbox contains no secret, no data subject and no access.`,
		Example: `  xinqiao authority fetch --node https://node.zhujian.example:8443 --ca web-ca.pem \
    --token-file bureau.token --trust trust.json --out inbox.json`,
		RunE: cli.With(bureau.Connect, func(cmd *cobra.Command, node bureau.Node, _ []string) error {
			return fetchInbox(cmd, node, out)
		}),
	}, bureau.Flags)
	cli.RequiredString(cmd, &out, "out", "output file for the inbox")
	return cmd
}

func fetchInbox(cmd *cobra.Command, node bureau.Node, out string) error {
	if _, err := snapshot.ReadOutbox(out); err == nil {
		return cli.Hint(exchange.Errorf("%s has signed changes", out), "choose another file name")
	}
	file, err := node.Inbox(cmd.Context())
	if err != nil {
		return err
	}
	in, err := snapshot.DecodeInbox(file)
	if err != nil {
		return err
	}
	if err := checkOrigin(cmd, in.Origin); err != nil {
		return err
	}
	err = fileio.WriteOutput(cmd, out, 0o644, func(w io.Writer) error {
		_, err := w.Write(file)
		return err
	})
	if err != nil || out == "-" {
		return err
	}
	return printInbox(cmd, in, out)
}

// checkOrigin refuses another ledger than that of --trust, if that is given.
func checkOrigin(cmd *cobra.Command, origin string) error {
	path := cli.Flag(cmd, "trust")
	if path == "" {
		return nil
	}
	trust, err := fileio.ReadTrust(path)
	if err != nil || trust.Origin == origin {
		return err
	}
	return cli.Exit(cli.ExitUnverified,
		exchange.Errorf("the node belongs to the ledger %.80q, but %s is for %q", origin, path, trust.Origin))
}

// printInbox counts what waits. Nothing in the inbox has been verified yet.
func printInbox(cmd *cobra.Command, in admin.Inbox, path string) error {
	others, err := otherDecisions(cmd, in.Snapshot)
	if err != nil {
		return err
	}
	features, _ := in.EnableFeatures() // without names, it cannot fail
	summary := struct {
		File     string          `json:"file"`
		Reviews  int             `json:"reviews"`
		Renewals int             `json:"renewals"`
		Features int             `json:"features"`
		Others   int             `json:"others"`
		Silent   []exchange.Dept `json:"silent"`
	}{path, len(unreviewed(in.Snapshot)), len(in.Renewals), len(features), len(others),
		append([]exchange.Dept{}, in.Silent...)}
	noteSilent(cmd, in)
	cli.Notef(cmd, "Wrote %s. Next, at the authority: xinqiao authority sign %s\n", path, path)
	return cli.Showf(cmd, summary,
		"catalogues to review\t%d\nrenewal requests\t%d\nfeatures to enable\t%d\nother decisions\t%d\n",
		summary.Reviews, summary.Renewals, summary.Features, summary.Others)
}

func noteSilent(cmd *cobra.Command, in admin.Inbox) {
	for _, dept := range in.Silent {
		cli.Notef(cmd, "Whether %s has a renewal request is unknown: its node did not respond, or is too old.\n",
			nameOf(cmd, in.Snapshot, dept))
	}
}
