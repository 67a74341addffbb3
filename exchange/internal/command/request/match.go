package request

import (
	"cmp"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/matchrun"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/matches"
)

const exampleMatch = "0123456789abcdef0123456789abcdef"

func newMatchCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "match",
		Short: "Check a roll of people against another department's register",
		Long: `Learn which people on a roll (名单) are in another department's register (数据比对): prepare, sign,
run, then confirm. The holder's node sees the roll, and everybody on it finds the check on their
access list. See xinqiao manual integrate/matches.`,
	}
	cmd.AddCommand(newMatchPrepare(), newMatchShow(), newMatchSign(), newMatchRun(), newMatchConfirm())
	return cli.Parent(cmd, cli.APICommands([]cli.APICommand{
		{Use: "list", Short: "List this system's matches", Example: "  xinqiao match list",
			Method: http.MethodGet, Path: "/api/v1/matches", Print: cli.Decoded(printMatches)},
		{Use: "cancel ID", Short: "Stop a match and delete its roll, or stop its confirmation",
			Example: "  xinqiao match cancel " + exampleMatch,
			Method:  http.MethodDelete, Path: "/api/v1/matches/{id}", Print: cli.Decoded(matchrun.Print)},
	})...)
}

func newMatchShow() *cobra.Command {
	cmd := cli.New(&cobra.Command{
		Use:     "show ID",
		Short:   "Show a match",
		Example: "  xinqiao match show " + exampleMatch + " --roll roll.xlsx",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			session, err := openMatchSession(cmd)
			if err != nil {
				return err
			}
			m, err := session.Client.Match(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			return session.Show(m)
		},
	}, cli.APIFlags, matchrun.NotSentFlag)
	cmd.Flags().String("roll", "", "write the people on an unfinished match's roll to this CSV or .xlsx `file`")
	return cmd
}

func printMatches(cmd *cobra.Command, w io.Writer, list struct{ Matches []matches.Match }) {
	cli.Header(cmd, w, "ID\tCREATED\tITEM\tPEOPLE\tSTATE")
	for _, m := range list.Matches {
		cli.Row(w, m.ID, cli.LocalTime(m.Created), m.Form.Item, m.People, matchrun.State(cmd, m))
	}
}

func openMatchSession(cmd *cobra.Command) (*matchrun.Session, error) {
	c, err := cli.Client(cmd)
	if err != nil {
		return nil, err
	}
	return matchrun.Open(cmd, c), nil
}

// readJSON reads a file as strictly as the API reads a body. Fields that the file lacks keep their values.
func readJSON(cmd *cobra.Command, path string, v any) error {
	text, err := fileio.ReadText(cmd, path, cli.MaxBody)
	if err != nil {
		return err
	}
	if err := server.Decode(text, v); err != nil {
		return exchange.Errorf("%s: %w", path, err)
	}
	return nil
}

func newMatchPrepare() *cobra.Command {
	var request, duty string
	var form matches.Form
	cmd := cli.New(&cobra.Command{
		Use:   "prepare FILE --request FILE --duty FILE",
		Short: "Give the node a roll, and list its bad lines",
		Long: `Give this department's node a CSV or .xlsx file with citizen numbers and names, and register the
statutory duty. Nothing reaches the holder until the operator and the supervisor have signed.

The request is as for xinqiao ask, without subject and fields: holder, item, purpose, matter, case,
operator and supervisor. The duty has statutes and notAfter; the hits are readable until then. The
calling system needs the scopes exchange and duty.`,
		Example: "  xinqiao match prepare pensioners.xlsx --request request.json --duty duty.json",
		Args:    cli.ExactArgs(1),
		RunE: cli.With(openMatchSession, func(cmd *cobra.Command, s *matchrun.Session, args []string) error {
			if err := cmp.Or(readJSON(cmd, request, &form), readJSON(cmd, duty, &form)); err != nil {
				return err
			}
			m, err := s.Prepare(form, args[0])
			if err != nil {
				return err
			}
			err = s.Show(m)
			cli.Notef(cmd, `Before %[4]s, each officer signs with their own key. Then run the match within an hour:
  xinqiao match sign %[1]s --by %[2]s --keyring KEY.xq --out op.sig
  xinqiao match sign %[1]s --by %[3]s --keyring KEY.xq --out boss.sig
  xinqiao match run %[1]s --signature op.sig --signature boss.sig --out hits.csv
`, m.ID, m.Form.Operator, m.Form.Supervisor, cli.LocalTime(m.Expires))
			return err
		}),
	}, cli.APIFlags, matchrun.NotSentFlag)
	cli.RequiredString(cmd, &request, "request", "JSON `file` that says against what to match, why and by whom")
	cli.RequiredString(cmd, &duty, "duty", "JSON `file` with the statutory duty")
	matchrun.LayoutFlags(cmd, &form.Layout)
	return cmd
}

func newMatchRun() *cobra.Command {
	var files []string
	var out string
	cmd := cli.New(&cobra.Command{
		Use:   "run ID --out FILE",
		Short: "Start or resume a match, and write its hits",
		Long: `Submit the officers' signatures, wait for the match, and write the people who are found or unsure.
The holder certifies that the others on the roll are absent. Use .xlsx for a spreadsheet, which would
round the numbers in a CSV file. Either file can feed xinqiao ask --table.

The node works by itself. After an interruption, repeat the command with or without the signatures.
The exit code is 4 if the match is denied.`,
		Example: "  xinqiao match run " + exampleMatch + " --signature op.sig --signature boss.sig --out hits.csv",
		Args:    cli.ExactArgs(1),
		RunE: cli.With(openMatchSession, func(cmd *cobra.Command, s *matchrun.Session, args []string) error {
			var signatures []exchange.Signature
			for _, file := range files {
				var signature cases.Signature
				if err := readJSON(cmd, file, &signature); err != nil {
					return cli.Hint(err, "--signature takes a file that xinqiao match sign has written")
				}
				signatures = append(signatures, exchange.Signature(signature))
			}
			return s.Run(args[0], signatures, out)
		}),
	}, cli.APIFlags, matchrun.NotSentFlag)
	cmd.Flags().StringArrayVar(&files, "signature", nil, "`file` from xinqiao match sign; repeatable")
	cli.RequiredString(cmd, &out, "out", "write the hits to this CSV or .xlsx `file`")
	return cmd
}

func newMatchConfirm() *cobra.Command {
	var form matches.ConfirmForm
	var fields, params []string
	var out string
	cmd := cli.New(&cobra.Command{
		Use:   "confirm ID --item ITEM --field FIELD… --out FILE",
		Short: "Confirm the hits by ordinary requests",
		Long: `Request the signed record of each hit, under the match's statutes, case and operator. Each person
gets a notice. Repeat the command to resume. The exit code is 4 if some requests were denied.`,
		Example: "  xinqiao match confirm " + exampleMatch +
			" --item civil/deaths --field died_on --out confirmed.xlsx",
		Args: cli.ExactArgs(1),
		RunE: cli.With(openMatchSession, func(cmd *cobra.Command, s *matchrun.Session, args []string) (err error) {
			if form.Params, err = apiform.ParseParams(params); err != nil {
				return cli.UsageError(cmd, err)
			}
			for _, field := range fields {
				view, err := parseField(field)
				if err != nil {
					return cli.UsageError(cmd, err)
				}
				form.Fields = append(form.Fields, view)
			}
			return s.Confirm(args[0], form, out)
		}),
	}, cli.APIFlags)
	cli.RequiredString(cmd, (*string)(&form.Item), "item", "catalogue `item`, as CLASS/NAME")
	cli.RequiredString(cmd, &out, "out", "write the responses to this CSV or .xlsx `file`")
	flags := cmd.Flags()
	flags.StringArrayVar(&fields, "field", nil, "field to request, as `FIELD`[:MODE[:PREDICATE]]; repeatable")
	flags.StringArrayVar(&params, "param", nil,
		"parameter of every request, as year=2025 or months=2024-01/2025-12; repeatable")
	flags.StringVar((*string)(&form.Supervisor), "supervisor", "", "roster ID of the approving `operator`")
	cli.Require(cmd, "field")
	return cmd
}

// parseField reads FIELD, which requests the value unless a mode follows.
func parseField(text string) (exchange.View, error) {
	parts, err := apiform.Parts(text, 1, "field", "mode", "predicate")
	view := exchange.View{Field: exchange.Field(parts["field"]), Mode: exchange.Value, Predicate: parts["predicate"]}
	if err == nil && parts["mode"] != "" {
		err = view.Mode.UnmarshalText([]byte(parts["mode"]))
	}
	return view, err
}
