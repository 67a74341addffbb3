package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// askWithin bounds how long one request is tried.
const askWithin = 2 * time.Minute

// maxCall is more than the API takes as a body, in bytes.
const maxCall = 1 << 20

func newCallCommand() *cobra.Command {
	var in, key, get string
	var later bool
	cmd := newCommand(&cobra.Command{
		Use:   "call METHOD PATH",
		Short: "Send a raw JSON request to the node's API",
		Long: `Call the API of this department's node and print the response. GET /api/v1/openapi.yaml describes
the API.

The command authenticates, retries temporary errors and generates an idempotency key where needed.
The exit code is 4 if the exchange is denied.`,
		Example: `  xinqiao call GET /api/v1/catalogue
  xinqiao call POST /api/v1/authorities --in consent.json --get id
  xinqiao call POST /api/v1/authorities/0123456789abcdef0123456789abcdef/withdrawal --in - <<< '{"reason": "subject-request"}'`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			method, path := strings.ToUpper(args[0]), args[1]
			if !slices.Contains([]string{http.MethodGet, http.MethodPost, http.MethodDelete}, method) || !strings.HasPrefix(path, "/api/") {
				return usageError(cmd,
					fmt.Errorf("%s %s: want GET, POST or DELETE, and a path that starts with /api/", method, path))
			}
			c, err := apiClient(cmd)
			if err != nil {
				return err
			}
			if later {
				c = c.Later()
			}
			var body []byte
			if in != "" {
				body, err = readText(cmd, in, maxCall)
			}
			if err != nil {
				return err
			}
			if key == "" && method == http.MethodPost {
				key = client.NewKey()
			}
			answer, denied, err := sendRequest(cmd, c, method, path, key, body)
			if body == nil && err != nil && exchange.AsError(err).Code == exchange.CodeContentType {
				return usageError(cmd, fmt.Errorf("%s %s needs a body: pass a JSON file with --in", method, path))
			}
			if err != nil {
				return err
			}
			if denied {
				fmt.Fprintf(cmd.OutOrStdout(), "%s\n", answer)
				return exitError{exitDenied, errors.New("the exchange was denied")}
			}
			if get != "" {
				answer, err = member(answer, get)
			}
			if err == nil && json.Valid(answer) {
				answer = append(answer, '\n')
			}
			if err == nil {
				_, err = cmd.OutOrStdout().Write(answer)
			}
			return err
		},
	}, apiFlags)
	cmd.Flags().StringVar(&in, "in", "", "JSON request body file, or - for standard input")
	cmd.Flags().BoolVar(&later, "later", false,
		"do not wait for a delayed response; the node retries in the background")
	cmd.Flags().StringVar(&key, "key", "", "idempotency key; reuse it when retrying (default: generated)")
	cmd.Flags().StringVar(&get, "get", "", "print only this field of the response; strings are unquoted")
	return cmd
}

// send sends a request for as long as somebody waits.
func sendRequest(cmd *cobra.Command, c *client.Client, method, path, key string, body []byte) (answer []byte, denied bool, err error) {
	ctx, cancel := context.WithTimeout(cmd.Context(), askWithin)
	defer cancel()
	progress := newRetryProgress(cmd)
	defer progress.stop()
	return progress.send(ctx, c, method, path, key, body)
}

// member returns one member of an answer, as a shell can use it.
func member(answer []byte, name string) ([]byte, error) {
	var all map[string]json.RawMessage
	if err := json.Unmarshal(answer, &all); err != nil {
		return nil, fmt.Errorf("--get %s: %w", name, err)
	}
	value, ok := all[name]
	if !ok { // the answer itself may name people, and errors end up in logs
		return nil, fmt.Errorf("the response has no field %q; available fields: %s", name,
			strings.Join(slices.Sorted(maps.Keys(all)), ", "))
	}
	var text string
	if json.Unmarshal(value, &text) == nil {
		return []byte(text), nil
	}
	return value, nil
}
