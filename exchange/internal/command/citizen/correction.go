package citizen

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
)

// newCorrectionCommand returns `xinqiao correction`: values that turned out wrong.
func newCorrectionCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "correction",
		Short: "Request and track data corrections",
		Long: `Manage data corrections (校核纠错, State Council Decree 809 Art. 26). A requester that finds a wrong
value asks the holder to verify it, and the holder responds within ten working days. All members
see the status; only the two parties see the content. After a correction, every department that
received the value is notified.`,
	}, newCorrectionFile(), newCorrectionList(), newCorrectionShow(), newCorrectionAnswer())
}

func newCorrectionList() *cobra.Command {
	var late, withheld bool
	cmd := cli.New(&cobra.Command{
		Use:   "list --config FILE",
		Short: "List correction requests, deadlines and affected cases",
		Long: `List all departments' correction requests, with case, item and field where this department is a
party. If the state is corrected, the case used a wrong value: request the data again. Use xinqiao
correction show for the subject and value.

With --withheld, list the fields that this department has reported as corrected, but that have not
changed in its source. That list names the subjects, so the read is recorded in the ledger first.`,
		Example: "  xinqiao correction list --config node.yaml\n  xinqiao correction list --standing inbox.json --late",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if withheld {
				return listWithheld(cmd)
			}
			list, err := listCorrections(cmd)
			if err != nil {
				return err
			}
			shown := cli.Filter(list, func(c exchange.Correction) bool {
				return !late || c.Late > 0 && c.State == exchange.CorrectionAsked
			})
			return printCorrections(cmd, shown, shown...)
		},
	}, snapshot.Flags)
	cmd.Flags().BoolVar(&late, "late", false, "list only overdue requests")
	cmd.Flags().BoolVar(&withheld, "withheld", false, "list the corrected fields that are withheld")
	return cmd
}

func listWithheld(cmd *cobra.Command) error {
	list, err := cli.Call(cmd, admin.ShowWithheld(), admin.None{})
	if err != nil {
		return err
	}
	fields, _ := render.SplitWithheld(list)
	return cli.Show(cmd, fields, func(w io.Writer) { render.WithheldFields(cmd, w, fields) })
}

// listCorrections lists them: as the ledger has them in a standing, and with what a running node
// knows besides.
func listCorrections(cmd *cobra.Command) ([]exchange.Correction, error) {
	if snapshot.Offline(cmd) {
		s, err := snapshot.Shares(cmd)
		return s.Corrections, err
	}
	return cli.Call(cmd, admin.ListCorrections(), admin.None{})
}

// printCorrections prints v in JSON, or list as a table.
func printCorrections(cmd *cobra.Command, v any, list ...exchange.Correction) error {
	return cli.Show(cmd, v, func(w io.Writer) {
		cli.Header(cmd, w, "CORRECTION\tREQUESTER\tHOLDER\tSTATE\tANSWER BY\tCASE\tITEM\tFIELD\tENTRY\tUNTOLD")
		for _, c := range list {
			due, entry := "-", "-"
			if !c.Due.IsZero() {
				due = c.Due.Add(-time.Second).In(exchange.Zone()).Format(time.DateOnly)
			}
			if c.Access > 0 {
				entry = fmt.Sprint(c.Access)
			}
			cli.Printf(cmd, w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%d of %d\n",
				c.ID, c.Requester, c.Holder, c.State, render.WithLate(cmd, due, c.Late),
				cli.Dash(c.Case), cli.Dash(c.Item),
				cli.Dash(c.Field), entry, c.Untold, c.Others)
			if !c.Missing.IsZero() {
				cli.Notef(cmd, "Correction %s may have more recipients.\n", c.ID)
				render.NoteMissing(cmd, c.Missing)
			}
		}
	})
}

func newCorrectionFile() *cobra.Command {
	var form exchange.CorrectionForm
	var value string
	var evidence []string
	cmd := cli.New(&cobra.Command{
		Use:   "file EXCHANGE FIELD --evidence FILE --wish TEXT --config FILE",
		Short: "Ask a holder to correct a value",
		Long: `Ask the holder to correct FIELD in the response with ID EXCHANGE. Only the SM3 hashes of the
evidence files are sent; the holder asks for the documents if needed. Each field of a response can
be disputed once.`,
		Example: "  xinqiao correction file 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 marital_status --value-file value.txt --evidence scan.pdf --wish 更正为离异 --config node.yaml",
		Args:    cli.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			form.Exchange, form.Field = args[0], exchange.Field(args[1])
			if value != "" {
				b, err := fileio.ReadSecretFile(value)
				if err != nil {
					return err
				}
				form.Value = strings.TrimSpace(string(b))
			}
			for _, name := range evidence {
				hash, err := fileio.HashFile(cmd, name)
				if err != nil {
					return err
				}
				form.Evidence = append(form.Evidence, hash)
			}
			c, err := cli.Call(cmd, admin.Correct(), admin.CorrectionAct{File: &form})
			if err != nil {
				return err
			}
			return printCorrections(cmd, c, c)
		},
	}, cli.NodeFlags)
	cmd.Flags().StringVar(&value, "value-file", "", "file with the correct value; omit it if the field should be empty")
	cmd.Flags().StringArrayVar(&evidence, "evidence", nil, "supporting document; repeatable")
	cmd.Flags().StringVar(&form.Wish, "wish", "", "the person's request, in their own words")
	cli.Require(cmd, "evidence", "wish")
	return cmd
}

func newCorrectionShow() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "show CORRECTION --config FILE",
		Short: "Show a correction request in full",
		Long: `Show the subject, proposed value and reason of a correction to which this department is a party.
The read is recorded in the ledger first.`,
		Example: "  xinqiao correction show 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --config node.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := cli.Call(cmd, admin.Correct(), admin.CorrectionAct{ID: args[0]})
			if err != nil {
				return err
			}
			if err := printCorrections(cmd, c, c); err != nil || cli.WantsJSON(cmd) {
				return err
			}
			w := cli.NewColumnWriter(cmd.OutOrStdout())
			if c.Subject == nil {
				cli.Printf(cmd, w,
					"\nThe detail has not arrived, was erased, or is from a person, for the holder alone.\n")
				return w.Flush()
			}
			cli.Printf(cmd, w, "\nabout\t%s\nshould be\t%s\nwish\t%s\n",
				c.Subject.Key(), cli.Dash(cli.Visible(c.Value)), cli.Dash(cli.Visible(c.Wish)))
			switch c.FiledBy {
			case exchange.FiledBySubject:
				cli.Printf(cmd, w, "filed by\tthe person, in the portal\n")
			case exchange.FiledByRepresentative:
				cli.Printf(cmd, w, "filed by\ta representative, in the portal; give no address in the reason\n")
			}
			if c.Field == "" {
				cli.Printf(cmd, w, "field\tnone: a record or row is missing\n")
			}
			for _, hash := range c.Evidence {
				cli.Printf(cmd, w, "evidence\tSM3 %s\n", hash)
			}
			cli.Printf(cmd, w, "reason\t%s\n", cli.Dash(cli.Visible(c.Reason)))
			return w.Flush()
		},
	}, cli.NodeFlags)
}

func newCorrectionAnswer() *cobra.Command {
	var ruling exchange.CorrectionRuling
	cmd := cli.New(&cobra.Command{
		Use:   "answer CORRECTION corrected|kept|void|confirmed --config FILE",
		Short: "Respond to a correction request",
		Long: `Report that the record was fixed (corrected), that the value is right (kept, with --reason), or
that the request does not identify an error (void). Fix the record first, because the node then
notifies every affected department to request it again. Only the requester sees the reason; do not
quote values that it has not received.

After corrected, the field is withheld for that subject until its value changes in the source. If
the present value is right, answer the same correction again with confirmed.`,
		Example: "  xinqiao correction answer 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 corrected --config node.yaml",
		Args:    cli.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[1] == "confirmed" {
				return confirmValue(cmd, args[0])
			}
			ruling.State = exchange.CorrectionState(args[1])
			if err := ruling.Check(); err != nil {
				return cli.InvalidInput(cmd, err)
			}
			c, err := cli.Call(cmd, admin.Correct(), admin.CorrectionAct{ID: args[0], Answer: &ruling})
			if err != nil {
				return err
			}
			withheld, _ := cli.Call(cmd, admin.ListWithheld(), admin.None{}) // the answer stands without this note
			if slices.ContainsFunc(withheld, func(w exchange.Withheld) bool { return w.ID == c.ID }) {
				cli.Notef(cmd, "The field is withheld for this subject until it changes in the source.\n")
			}
			return printCorrections(cmd, c, c)
		},
	}, cli.NodeFlags)
	cmd.Flags().StringVar(&ruling.Reason, "reason", "", "reason for keeping the value")
	return cmd
}

func confirmValue(cmd *cobra.Command, correction string) error {
	if _, err := cli.Call(cmd, admin.ConfirmValue(), correction); err != nil {
		return err
	}
	cli.Notef(cmd, "This correction no longer withholds the field.\n")
	return nil
}
