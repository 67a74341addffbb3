package request

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

func newCallCommand() *cobra.Command {
	var in, key, get string
	var later bool
	cmd := cli.New(&cobra.Command{
		Use:   "call METHOD PATH",
		Short: "Send a raw JSON request to the node's API",
		Long: `Call the API of this department's node and print the response. GET /api/v1/openapi.yaml describes
the API.

The command authenticates, retries temporary errors and generates an idempotency key where needed.
The exit code is 4 if the exchange is denied.`,
		Example: `  xinqiao call GET /api/v1/catalogue
  xinqiao call POST /api/v1/authorities --in consent.json --get id
  xinqiao call POST /api/v1/authorities/0123456789abcdef0123456789abcdef/withdrawal --in - <<< '{"reason": "subject-request"}'`,
		Args: cli.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			method, path := strings.ToUpper(args[0]), args[1]
			if !slices.Contains([]string{http.MethodGet, http.MethodPost, http.MethodDelete}, method) || !strings.HasPrefix(path, "/api/") {
				return cli.Usagef(cmd,
					"%s %s: want GET, POST or DELETE, and a path that starts with /api/", method, path)
			}
			c, err := cli.Client(cmd)
			if err != nil {
				return err
			}
			if later {
				c = c.Later()
			}
			var body []byte
			if in != "" {
				body, err = fileio.ReadText(cmd, in, cli.MaxBody)
			}
			if err != nil {
				return err
			}
			if key == "" && method == http.MethodPost {
				key = client.NewKey()
			}
			answer, denied, err := cli.Send(cmd, c, method, path, key, body)
			if body == nil && err != nil && exchange.AsError(err).Code == exchange.CodeContentType {
				return cli.Usagef(cmd, "%s %s needs a body: pass a JSON file with --in", method, path)
			}
			if err != nil {
				return err
			}
			if denied {
				fmt.Fprintf(cmd.OutOrStdout(), "%s\n", answer)
				return cli.Exit(cli.ExitDenied, errors.New("the exchange was denied"))
			}
			if get != "" {
				answer, err = cli.JSONField(answer, get)
			}
			if err == nil && json.Valid(answer) {
				answer = append(answer, '\n')
			}
			if err == nil {
				_, err = cmd.OutOrStdout().Write(answer)
			}
			return err
		},
	}, cli.APIFlags)
	cmd.Flags().StringVar(&in, "in", "", "JSON request body file, or - for standard input")
	cmd.Flags().BoolVar(&later, "later", false,
		"do not wait for a delayed response; the node retries in the background")
	cmd.Flags().StringVar(&key, "idempotency-key", "", "idempotency key; reuse it when retrying (default: generated)")
	cmd.Flags().StringVar(&get, "get", "", "print only this field of the response; strings are unquoted")
	return cmd
}
