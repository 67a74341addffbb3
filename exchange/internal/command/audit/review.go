package audit

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

func newReviewCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "review",
		Short: "List and show reviews",
		Long: `Read this department's reviews (核查). Each read is recorded in the ledger. Officers handle
reviews in the console; see xinqiao manual govern/reviews.`,
	}, newReviewList(), newReviewShow())
}

func newReviewList() *cobra.Command {
	var filter changeFilter
	var q exchange.ReviewQuery
	cmd := cli.New(&cobra.Command{
		Use:     "list --config FILE",
		Short:   "List reviews, newest first",
		Example: "  xinqiao review list --state closed --since 2026-11-01 --config node.yaml",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.Since, q.Page, err = filter.parse(cmd); err != nil {
				return err
			}
			page, err := cli.Call(cmd, admin.ListReviews(), q)
			if err != nil {
				return err
			}
			defer cli.NoteCursor(cmd, page.Next)
			return cli.Show(cmd, page, func(w io.Writer) { printReviews(cmd, w, page.Reviews...) })
		},
	}, filter.add)
	cmd.Flags().StringVar((*string)(&q.State), "state", "",
		"only this state: open, awaiting_justification, awaiting_signature or closed")
	return cmd
}

func printReviews(cmd *cobra.Command, w io.Writer, reviews ...exchange.Review) {
	cli.Header(cmd, w, "ID\tSTATE\tPERSON\tVERDICT\tDUE\tOPENED")
	for _, r := range reviews {
		var people []string
		for _, o := range r.Operators {
			people = append(people, string(o.Department)+"/"+string(o.Operator))
		}
		cli.Row(w, r.ID, r.State, cli.OneCell(strings.Join(append(people, r.Viewers...), ",")),
			cli.Dash(r.Verdict), cli.LocalTime(r.Due), cli.LocalTime(r.Opened))
	}
}

func newReviewShow() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "show ID --config FILE",
		Short: "Show a review and check its verdict against the ledger",
		Long: `Show a review with its history. For a closed review, verify both signatures and compare the
verdict with its commitment in the ledger. The command fails if they do not match.`,
		Example: "  xinqiao review show 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			r, err := cli.Call(cmd, admin.ShowReview(), args[0])
			if err != nil {
				return err
			}
			err = cli.Show(cmd, r, func(w io.Writer) { printReview(cmd, w, r) })
			if err == nil && r.Commitment != nil && r.Commitment.State == exchange.CommitmentMismatch {
				return errors.New("the verdict does not match its ledger entry: tell the sharing authority")
			}
			return err
		},
	}, cli.NodeFlags)
}

func printReview(cmd *cobra.Command, w io.Writer, r exchange.Review) {
	printReviews(cmd, w, r)
	cli.NextHeader(cmd, w, "TIME\tBY\tSTEP\tTEXT")
	for _, s := range r.Steps {
		cli.Row(w, cli.LocalTime(s.At), cli.Dash(s.By),
			strings.TrimSpace(fmt.Sprintf("%s %s%s", s.Action, s.Verdict, s.Operator)), cli.OneCell(s.Text))
	}
	fmt.Fprintln(w)
	printEntryList(cmd, w, r.Entries)
	if r.Flag != "" {
		cli.Printf(cmd, w, "Flag: %s (%s)\n", r.Flag, r.Rule)
	}
	switch c := r.Commitment; {
	case c == nil:
	case c.State == exchange.CommitmentPending:
		cli.Printf(cmd, w, "The commitment is pending. It needs a quorum.\n")
	case c.State == exchange.CommitmentVerified:
		cli.Printf(cmd, w, "Both signatures are valid, and the verdict matches ledger entry %d.\n", c.Entry)
	case c.State == exchange.CommitmentRecorded:
		cli.Printf(cmd, w, "Ledger entry %d cannot be checked: it is archived, or the signed text was erased.\n",
			c.Entry)
	}
}
