package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// maxQuestions bounds what is read, in bytes.
const maxQuestions = 256 << 20

// asked is one line of what `xinqiao ask` writes.
type asked struct {
	Question int             `json:"question"` // its place in the file, from 1
	Outcome  string          `json:"outcome"`  // allowed, no_record, denied, or failed
	Answer   json.RawMessage `json:"answer,omitempty"`
	Error    string          `json:"error,omitempty"` // of one that failed

	retryable bool
}

func newAskCommand() *cobra.Command {
	var key, table, duty string
	var atOnce int
	var paramFlags []string
	cmd := newCommand(&cobra.Command{
		Use:   "ask FILE",
		Short: "Request data from other departments",
		Long: `Send requests to other departments through this department's node. FILE (- for standard input)
contains a sequence of JSON requests in the API's format (GET /api/v1/openapi.yaml). The output
has one line per response, in request order, with a receipt or the reasons for denial.

With --table, FILE is a single request template that is sent once per row: {name} is replaced by
the cell in that column, and an empty cell gives no value. With --duty, a statutory duty is
registered for each request; that file contains statutes and notAfter, as for POST /api/v1/duties.

Temporary errors are retried for two minutes. After an interruption, rerun with the same --key and
file: stored responses are returned and no request is repeated. An edited request counts as new.

The exit code is 4 if some requests were denied, and 1 if some failed.`,
		Example: `  xinqiao ask question.json
  xinqiao ask --key housing-2026-12 applicants.ndjson > answers.ndjson
  xinqiao ask --key housing-2026-12 question.json --table applicants.csv --duty duty.json > answers.ndjson`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if atOnce < 1 || atOnce > 64 {
				return usageError(cmd, fmt.Errorf("--at-once %d: want 1 to 64", atOnce))
			}
			params, err := parseParams(paramFlags)
			if err != nil {
				return usageError(cmd, err)
			}
			c, err := apiClient(cmd)
			if err != nil {
				return err
			}
			bodies, err := readQuestions(cmd, args[0])
			if err == nil && table != "" {
				var rows []byte
				if rows, err = readTable(cmd, table); err == nil {
					bodies, err = eachRow(cmd, bodies, rows)
				}
			}
			if err == nil {
				err = withParams(bodies, params)
			}
			if err != nil {
				return err
			}
			questions, err := withDuties(bodies, duty)
			if err != nil {
				return err
			}
			if key == "" {
				key = client.NewKey()
				notef(cmd, "to resume after an interruption: --key %s\n", key)
			}
			return askAll(cmd, c, key, questions, atOnce)
		},
	}, apiFlags)
	cmd.Flags().StringVar(&key, "key", "", "idempotency key of the batch; reuse it to resume")
	cmd.Flags().StringVar(&table, "table", "", "CSV or .xlsx file with one row per request")
	cmd.Flags().StringVar(&duty, "duty", "", "file with the statutory duty to register for each request")
	cmd.Flags().StringArrayVar(&paramFlags, "param", nil,
		"parameter of every request, as year=2025 or months=2024-01/2025-12; repeatable")
	cmd.Flags().IntVar(&atOnce, "at-once", 4, "number of concurrent requests")
	return cmd
}

func readQuestions(cmd *cobra.Command, name string) (list []json.RawMessage, err error) {
	text, err := readText(cmd, name, maxQuestions)
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(bytes.NewReader(text)); ; {
		var q json.RawMessage
		if err := d.Decode(&q); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, &hintError{fmt.Errorf("decode request %d: invalid JSON: %w", len(list)+1, err),
				"correct " + name + "; no request was sent"}
		}
		list = append(list, q)
	}
	if len(list) == 0 {
		return nil, errors.New("the file contains no request")
	}
	return list, nil
}

// askAll asks several questions at a time and writes the answers in order.
func askAll(cmd *cobra.Command, c *client.Client, key string, questions []question, atOnce int) error {
	progress := newRetryProgress(cmd)
	defer progress.stop()
	answers, free := make([]chan asked, len(questions)), make(chan struct{}, atOnce)
	var all sync.WaitGroup
	defer all.Wait()
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	for i := range answers {
		answers[i] = make(chan asked, 1)
	}
	all.Go(func() {
		for i, q := range questions {
			free <- struct{}{}
			all.Go(func() {
				defer func() { <-free }()
				answers[i] <- askOne(ctx, c, progress, key, i+1, q)
			})
		}
	})
	out, denied, failed, temporary := json.NewEncoder(cmd.OutOrStdout()), 0, 0, 0
	for i := range answers {
		a := <-answers[i]
		progress.stop()
		switch a.Outcome {
		case "denied":
			denied++
		case "failed":
			failed++
			if a.retryable {
				temporary++
			}
		}
		if err := out.Encode(a); err != nil {
			return err
		}
		if n := i + 1; len(questions) > 1 && (n%100 == 0 || n == len(questions)) {
			progress.print(sprintf(cmd, "%d of %d, %d denied, %d failed", n, len(questions), denied, failed))
		}
	}
	switch {
	case failed > 0:
		return &hintError{fmt.Errorf("%d of %d requests failed", failed, len(questions)),
			failureHint(failed, temporary)}
	case denied > 0:
		return exitError{exitDenied, fmt.Errorf("%d of %d requests were denied", denied, len(questions))}
	}
	return nil
}

func failureHint(failed, temporary int) string {
	const retry = "rerun with the same --key; no request is repeated"
	const final = `retrying does not help: "error" in the output gives the cause and the fix`
	switch temporary {
	case failed:
		return retry
	case 0:
		return final
	}
	return fmt.Sprintf("for %d of them, %s\nfor the rest, %s", temporary, retry, final)
}

func askOne(ctx context.Context, c *client.Client, progress *retryProgress, key string, n int, q question) asked {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	// Of the question's own bytes: one that was mended is a new one.
	send := func(path string, body []byte) ([]byte, bool, error) {
		own := gm.Emmansun().Sum([]byte(key), []byte{0}, body)
		return progress.send(ctx, c, http.MethodPost, path, fmt.Sprintf("ask-%x", own[:16]), body)
	}
	body, err := []byte(q.body), error(nil)
	if q.duty != nil {
		var record []byte
		if record, _, err = send("/api/v1/duties", q.duty); err == nil {
			body, err = restingOn(q.body, record)
		}
	}
	a := asked{Question: n, Outcome: "denied"}
	denied := false
	if err == nil {
		a.Answer, denied, err = send("/api/v1/exchanges", body)
	}
	var said struct{ Outcome string }
	switch {
	case denied:
	case err == nil:
		err = json.Unmarshal(a.Answer, &said)
		a.Outcome = said.Outcome
	}
	if err != nil {
		a.Outcome, a.Answer, a.Error, a.retryable = "failed", nil, err.Error(), retryable(err)
		if e := exchange.AsError(err); e.Hint != "" {
			a.Error += ": " + e.Hint
		}
	}
	return a
}

// receipts returns where the answers in a file of `xinqiao ask` stand on the ledger.
func receipts(name string) (indices []uint64, err error) {
	text, err := os.ReadFile(name)
	if err == nil && !utf8.Valid(text) { // this program wrote it, so valid UTF-8 is not GBK
		text, err = decodeText(name, text)
	}
	text = exchange.Typed(text)
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(bytes.NewReader(text)); ; {
		var a struct {
			Answer struct{ Receipt *struct{ Index uint64 } }
		}
		if err := d.Decode(&a); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if a.Answer.Receipt != nil { // what failed has none
			indices = append(indices, a.Answer.Receipt.Index)
		}
	}
	if len(indices) == 0 {
		return nil, fmt.Errorf("%s contains no response with a receipt", name)
	}
	return indices, nil
}
