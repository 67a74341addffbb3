package citizen

import (
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/policy/rule"
)

func newRecallCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "recall",
		Short: "Recall wrong responses, and confirm their re-examination",
		Long: `A holder recalls all responses of an item in a period (数据召回), under two signatures. Each
recipient's open cases stop, and it confirms once it has re-examined what it based on them.`,
	}
	subcommand := func(use, short, example string, run cli.RunFunc, args int) {
		cmd.AddCommand(cli.New(&cobra.Command{Use: use + " --config FILE", Short: short, Args: cli.ExactArgs(args),
			Example: "  xinqiao recall " + example + " --config node.yaml", RunE: run}, cli.NodeFlags))
	}
	const id = " 5f1c0e7a9b2d4c6e8a0b1c2d3e4f5a6b"
	cmd.AddCommand(newRecallSign())
	subcommand("publish FILE", "Publish a recall that has both signatures", "publish recall.xq", publishRecall, 1)
	subcommand("list", "List recalls, and who has confirmed them", "list", listRecalls, 0)
	subcommand("show RECALL", "Show a recall with its exchanges and cases", "show"+id, showRecall, 1)
	subcommand("confirm RECALL", "Confirm that the recalled responses were re-examined", "confirm"+id, confirmRecall, 1)
	return cmd
}

func publishRecall(cmd *cobra.Command, args []string) error {
	content, err := fileio.ReadInput(cmd, args[0], rule.MaxBundle)
	if err != nil {
		return err
	}
	return cli.CallAndShow(cmd, admin.PublishRecall(), content, printRecall)
}

func listRecalls(cmd *cobra.Command, _ []string) error {
	list, err := cli.Call(cmd, admin.ListRecalls(), admin.None{})
	if err != nil {
		return err
	}
	return cli.Show(cmd, list, func(w io.Writer) { printRecalls(cmd, w, list.Recalls...) })
}

func showRecall(cmd *cobra.Command, args []string) error {
	all := exchange.RecallDetail{Exchanges: []exchange.RecalledExchange{}}
	for more := true; more; more = all.Next != "" {
		page, err := cli.Call(cmd, admin.ShowRecall(), admin.RecallQuery{ID: args[0], Cursor: all.Next})
		if err != nil {
			return err
		}
		all.Recall, all.Exchanges, all.Next = page.Recall, append(all.Exchanges, page.Exchanges...), page.Next
	}
	return cli.Show(cmd, all, func(w io.Writer) {
		printRecallForm(cmd, w, all.Recall.RecallForm)
		printRecalls(cmd, w, all.Recall)
		cli.NextHeader(cmd, w, "ENTRY\tTIME\tRECIPIENT\tOUTCOME\tCASE\tEXCHANGE")
		for _, x := range all.Exchanges {
			cli.Row(w, x.Access, cli.LocalTime(x.Time), x.Requester, x.Outcome,
				cli.Dash(cli.Visible(x.Case)), cli.Dash(x.Exchange))
		}
	})
}

func confirmRecall(cmd *cobra.Command, args []string) error {
	return cli.CallAndShow(cmd, admin.ConfirmRecall(), args[0], printRecall)
}

func printRecallForm(cmd *cobra.Command, w io.Writer, f exchange.RecallForm) {
	if f.Load != 0 {
		cli.Printf(cmd, w, "Only the load in ledger entry %d\n", f.Load)
	}
	cli.Printf(cmd, w, "Recall of the responses of %s from %s to %s\nReason: %s\n\n", f.Item, cli.LocalTime(f.From),
		cli.LocalTime(f.To), cli.Visible(f.Reason))
}

func printRecall(cmd *cobra.Command, w io.Writer, r exchange.Recall) { printRecalls(cmd, w, r) }

func printRecalls(cmd *cobra.Command, w io.Writer, list ...exchange.Recall) {
	cli.Header(cmd, w, "RECALL\tHOLDER\tITEM\tRECIPIENT\tRESPONSES\tCONFIRMED")
	for _, r := range list {
		for _, to := range r.Recipients {
			confirmed := cli.Sprintf(cmd, "not yet")
			if !to.Confirmed.IsZero() {
				confirmed = cli.LocalTime(to.Confirmed)
			}
			cli.Row(w, r.ID, r.Holder, r.Item, to.Department, to.Responses, confirmed)
		}
		if r.Incomplete {
			cli.Notef(cmd, "Recall %s may have more responses, in archives that this node cannot read.\n", r.ID)
		}
		if !r.Missing.IsZero() {
			cli.Notef(cmd, "Recall %s lists some responses without their exchange and case.\n", r.ID)
			render.NoteMissing(cmd, r.Missing)
		}
	}
}
