package provide

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node/host"
)

// newPolicyReplay returns `xinqiao policy replay`: the past under rules that are not
// published yet.
func newPolicyReplay() *cobra.Command {
	var days int
	cmd := &cobra.Command{
		Use:   "replay --config FILE [--days N] DIR",
		Short: "List past decisions that draft rules would change",
		Long: `Re-evaluate recent decisions on the running node under the rules in DIR, and list those that
change. Incoming requests are evaluated against the rules, and outgoing requests against the
restrictions. Other inputs keep their original values. Future rules are treated as effective.
Decisions that cannot be re-evaluated are counted by reason.`,
		Example: "  xinqiao policy replay --config node.yaml --days 30 drafts/",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if days < 1 {
				return cli.Usagef(cmd, "--days %d: want one day or more", days)
			}
			cfg, err := cli.LoadConfig(cmd)
			if err != nil {
				return err
			}
			req, err := admin.ReadDraft(args[0])
			if err != nil {
				return err
			}
			req.From = time.Now().AddDate(0, 0, -days)
			all, err := replay(cmd.Context(), cfg, req)
			if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd.OutOrStdout(), all)
			}
			return printReplayed(cmd, all)
		},
	}
	cmd.Flags().IntVar(&days, "days", 30, "number of past days to replay")
	return cmd
}

// replay asks the node page by page, so that none holds it up.
func replay(ctx context.Context, cfg host.Config, req admin.ReplayRequest) (all admin.Replayed, err error) {
	for {
		page, err := cli.CallNode(ctx, cfg, admin.Replay(), req)
		if err != nil {
			return all, err
		}
		all.Add(page)
		if req.Cursor = all.Next; req.Cursor == "" {
			return all, nil
		}
	}
}

func printReplayed(cmd *cobra.Command, r admin.Replayed) error {
	out := cmd.OutOrStdout()
	if len(r.Flips) > 0 {
		w := cli.NewColumnWriter(out)
		cli.Header(cmd, w, "ENTRY\tTIME\tHOLDER\tREQUESTER\tITEM\tWAS\tWOULD BE")
		for _, f := range r.Flips {
			cli.Row(w, f.Index, cli.LocalTimestamp(f.Time), f.Holder, f.Requester,
				f.Item, outcome(f.Was), outcome(f.Now))
		}
		if err := w.Flush(); err != nil {
			return err
		}
	}
	cli.Printf(cmd, out, "%d decisions re-evaluated, %d would change\n", r.Decisions, len(r.Flips))
	for _, gap := range slices.Sorted(maps.Keys(r.Unjudged)) {
		cli.Printf(cmd, out, "%d cannot be re-evaluated: %s\n", r.Unjudged[gap], gap.Describe())
	}
	return nil
}

// outcome is a decision in a table: the codes of a denial.
func outcome(codes []exchange.Code) string {
	return cmp.Or(strings.Join(cli.ConvertAll[string](codes), ","), "allowed")
}
