package request

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

func newEventCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "event",
		Short: "Read events and manage webhooks",
		Long: `Read the events (事件) that a calling system may see, and manage its webhook's secret and dead
letters. See xinqiao manual integrate/events.`,
	}, newEventList(), newEventFollow(), newEventSecret(), newDeadLetterList(),
		settlingLetters(&cobra.Command{
			Use:   "redeliver SYSTEM [EVENT] --config FILE",
			Short: "Send dead letters to a system's webhook again",
			Long: `Send one dead letter again, or all of the system's, oldest first. Each that the webhook accepts is
deleted. The command stops at the first failure.`,
			Example: "  xinqiao event redeliver case-system --config node.yaml",
		}, false),
		settlingLetters(&cobra.Command{
			Use:     "discard SYSTEM [EVENT] --config FILE",
			Short:   "Delete one or all of a system's dead letters",
			Example: "  xinqiao event discard case-system 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml",
		}, true))
}

func newEventList() *cobra.Command {
	var p exchange.Page
	cmd := cli.New(&cobra.Command{
		Use:     "list",
		Short:   "List a system's events, oldest first",
		Example: "  xinqiao event list --limit 200",
		RunE: cli.With(cli.Client, func(cmd *cobra.Command, c *client.Client, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), cli.ResponseTimeout)
			defer cancel()
			page, err := c.Events(ctx, p)
			if err != nil {
				return err
			}
			if page.More {
				defer cli.NoteCursor(cmd, page.Next)
			}
			return cli.Show(cmd, page, func(w io.Writer) {
				cli.Header(cmd, w, "TIME\tTYPE\tREFERENCE\tCURSOR")
				for _, e := range page.Events {
					cli.Row(w, cli.LocalTime(e.Time), cli.OneCell(string(e.Type)), cli.OneCell(e.Ref),
						cli.OneCell(e.Cursor))
				}
			})
		}),
	}, cli.APIFlags)
	cmd.Flags().StringVar(&p.Cursor, "cursor", "", "start behind this `cursor`")
	cmd.Flags().IntVar(&p.Limit, "limit", 0, "`number` of rows, at most 200")
	return cmd
}

func newEventFollow() *cobra.Command {
	var cursor string
	cmd := cli.New(&cobra.Command{
		Use:   "follow",
		Short: "Print a system's events as they happen",
		Long: `Print each new event as a line of JSON until interrupted, and reconnect if the stream breaks. To
resume later, pass the cursor of the last line to --cursor.`,
		Example: "  xinqiao event follow",
		RunE: cli.With(cli.Client, func(cmd *cobra.Command, c *client.Client, _ []string) error {
			lines := json.NewEncoder(cmd.OutOrStdout())
			_, err := c.Stream(cmd.Context(), cursor, func(e exchange.Event) error { return lines.Encode(e) })
			if errors.Is(err, context.Canceled) {
				return nil
			}
			return err
		}),
	}, cli.APIFlags)
	cmd.Flags().StringVar(&cursor, "cursor", "latest", "start behind this `cursor`")
	return cmd
}

func newEventSecret() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:     "secret FILE",
		Short:   "Write a new webhook secret to a file",
		Example: "  xinqiao event secret case-system.secret",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var key [32]byte
			rand.Read(key[:]) // never fails
			secret := "whsec_" + base64.StdEncoding.EncodeToString(key[:]) + "\n"
			if err := fileio.CreateFile(args[0], []byte(secret), 0o600); err != nil {
				return err
			}
			return cli.ShowJSON(cmd, map[string]string{"file": args[0]})
		},
	}, cli.OutputFlag)
}

func newDeadLetterList() *cobra.Command {
	return cli.Paged(&cobra.Command{
		Use:     "dead-letters --config FILE",
		Short:   "List the events that webhooks did not accept",
		Example: "  xinqiao event dead-letters --config node.yaml",
	}, admin.ListDeadLetters(), func(cmd *cobra.Command, w io.Writer, page exchange.DeadLetterPage) string {
		cli.Header(cmd, w, "SYSTEM\tEVENT\tTYPE\tFAILED\tERROR")
		for _, l := range page.DeadLetters {
			cli.Row(w, l.System, l.Event.ID, l.Event.Type, cli.LocalTime(l.Failed), cli.OneCell(l.Error))
		}
		return page.Next
	})
}

// settlingLetters completes the command that redelivers or discards dead letters.
func settlingLetters(cmd *cobra.Command, discard bool) *cobra.Command {
	cmd.Args = cobra.RangeArgs(1, 2)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		act := admin.DeadLetterAct{System: args[0], Discard: discard}
		if len(args) == 2 {
			if act.Event = args[1]; !exchange.ValidID(act.Event) {
				return cli.Usagef(cmd, "%q is not an event's id", act.Event)
			}
		}
		settled, err := cli.Call(cmd, admin.SettleDeadLetters(), act)
		if err != nil {
			return err
		}
		return cli.Showf(cmd, settled, "Dead letters cleared: %d\n", settled.Count)
	}
	cli.NodeFlags(cmd)
	return cmd
}
