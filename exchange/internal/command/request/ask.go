package request

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/askbatch"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/tableinput"
)

// largeTable is the number of rows from which ask recommends a match.
const largeTable = 500

func newAskCommand() *cobra.Command {
	var key, table, duty string
	var atOnce int
	var paramFlags []string
	cmd := cli.New(&cobra.Command{
		Use:   "ask FILE",
		Short: "Request data from other departments",
		Long: `Send requests to other departments through this department's node. FILE (- for standard input)
contains a sequence of JSON requests in the API's format (GET /api/v1/openapi.yaml). The output
has one line per response, in request order, with a receipt or the reasons for denial.

These lines are JSON. Give -o table explicitly to get a table instead.

With --table, FILE is a single request template that is sent once per row: {name} is replaced by
the cell in that column, and an empty cell gives no value. With --duty, a statutory duty is
registered for each request; that file contains statutes and notAfter, as for POST /api/v1/duties.
To learn which of many people are in a register, use xinqiao match instead.

Temporary errors are retried for two minutes. After an interruption, rerun with the same --idempotency-key and
file: stored responses are returned and no request is repeated. An edited request counts as new.

The exit code is 4 if some requests were denied, and 1 if some failed.`,
		Example: `  xinqiao ask question.json
  xinqiao ask --idempotency-key housing-2026-12 applicants.ndjson > answers.ndjson
  xinqiao ask --idempotency-key housing-2026-12 question.json --table applicants.csv --duty duty.json > answers.ndjson`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if atOnce < 1 || atOnce > 64 {
				return cli.Usagef(cmd, "--at-once %d: want 1 to 64", atOnce)
			}
			params, err := apiform.ParseParams(paramFlags)
			if err != nil {
				return cli.UsageError(cmd, err)
			}
			c, err := cli.Client(cmd)
			if err != nil {
				return err
			}
			bodies, err := askbatch.Read(cmd, args[0])
			if err == nil && table != "" {
				var rows []byte
				if rows, err = tableinput.Read(cmd, table); err == nil {
					bodies, err = askbatch.EachRow(cmd, bodies, rows)
				}
			}
			if err == nil {
				err = askbatch.WithParams(bodies, params)
			}
			if err != nil {
				return err
			}
			questions, err := askbatch.WithDuties(bodies, duty)
			if err != nil {
				return err
			}
			if table != "" && len(questions) >= largeTable {
				cli.Notef(cmd,
					"Each of these %d requests uses the department's quota. To learn only who is in a register,\n"+
						"xinqiao match needs two requests in all (xinqiao manual integrate/matches).\n", len(questions))
			}
			if key == "" {
				key = client.NewKey()
				cli.Notef(cmd, "to resume after an interruption: --idempotency-key %s\n", key)
			}
			return askbatch.Send(cmd, c, key, questions, atOnce)
		},
	}, cli.APIFlags)
	cmd.Flags().StringVar(&key, "idempotency-key", "", "idempotency key of the batch; reuse it to resume")
	cmd.Flags().StringVar(&table, "table", "", "CSV or .xlsx file with one row per request")
	cmd.Flags().StringVar(&duty, "duty", "", "file with the statutory duty to register for each request")
	cmd.Flags().StringArrayVar(&paramFlags, "param", nil,
		"parameter of every request, as year=2025 or months=2024-01/2025-12; repeatable")
	cmd.Flags().IntVar(&atOnce, "at-once", 4, "number of concurrent requests")
	return cmd
}
