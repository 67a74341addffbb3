package start

import (
	"cmp"
	"context"
	"errors"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/matchrun"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/matches"
)

// noUsableLine is the key of the error for a roll of real numbers in a synthetic trial, or the reverse.
const noUsableLine = "none of the %d lines can be matched; line %d: %w"

func newTrialMatch(t *trial.Trial) *cobra.Command {
	var layout matches.Layout
	cmd := cli.New(&cobra.Command{
		Use:   "match ITEM FILE",
		Short: "Match your own roll against an item",
		Long: `As the requester, check the people in a CSV or .xlsx file against an item from xinqiao item add
--match. The trial registers the statutory duty and signs as both officers. It writes the people who
are found or unsure to --out, or else to hits.csv in its directory.`,
		Example: "  xinqiao trial match civil/deaths-match pensioners.xlsx --out hits.csv",
		Args:    cli.ExactArgs(2),
		RunE:    func(cmd *cobra.Command, args []string) error { return matchTrial(cmd, t, args[0], args[1], layout) },
	}, cli.OutputFlag, matchrun.NotSentFlag)
	cmd.Flags().String("out", "", "write the hits to this CSV or .xlsx `file`")
	matchrun.LayoutFlags(cmd, &layout)
	return cmd
}

func matchTrial(cmd *cobra.Command, t *trial.Trial, name, file string, layout matches.Layout) error {
	item, err := readTrialItem(cmd, t, name)
	if err != nil {
		return err
	}
	if !item.IsMatch() {
		return cli.Hint(exchange.Errorf("%s is for single requests, not for matches", name),
			"add the register under another name with xinqiao item add --match")
	}
	if err := requireShared(cmd, t, item); err != nil {
		return err
	}
	c, err := t.Client()
	if err != nil {
		return err
	}
	session := matchrun.Open(cmd, c.In(string(cli.LocaleOf(cmd).Content())))
	m, err := session.Prepare(trial.MatchForm(item.Item, item.statute, layout), file)
	if key := (*exchange.Message)(nil); errors.As(err, &key) && key.Key == noUsableLine {
		return cli.Hint(err, render.PopulationHint)
	} else if err != nil {
		return err
	}
	signatures, err := t.SignMatch(m)
	if err != nil {
		return err
	}
	return session.Run(m.ID, signatures, cmp.Or(cli.Flag(cmd, "out"), t.Path("hits.csv")))
}

// shareTrialMatch does the requester's part of sharing an item about rolls.
func shareTrialMatch(ctx context.Context, t *trial.Trial, item trialItem) error {
	if err := t.DraftMatch(ctx, item.Item); err != nil {
		return err
	}
	_, err := t.Run(ctx, "", "system", "reload", "--config", t.Config(trial.Requester))
	return errors.Join(err, publishTrialRequester(ctx, t))
}
