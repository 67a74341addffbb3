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
	f := &nodeFlags{}
	var key, table, duty string
	var atOnce int
	cmd := &cobra.Command{
		Use:   "ask FILE",
		Short: "Ask other departments, one question or a whole file of them",
		Long: `Ask other departments through this department's node. FILE, - for standard input, has one
question after the other, each in JSON as the API takes it (GET /api/v1/openapi.yaml). Each
answer is a line, in the order of the questions, with its receipt or its reasons.

With --table FILE has one question, which is asked about each row of a table: {name} in it
stands for the cell in the column of that name, and an empty cell for nothing. With --duty each
question rests on a statutory duty that is registered for it: --duty names a file with the
statutes and notAfter, as POST /api/v1/duties takes them.

Temporary errors are retried for two minutes; final errors are not. After an interruption or a
temporary error, run it again with the same --key and the same file: stored responses are
returned, and nothing is asked twice. A question that has changed is a new one.

Exit code 4 means that some were denied, 1 that some failed.`,
		Example: `  xinqiao ask question.json
  xinqiao ask --key housing-2026-12 applicants.ndjson > answers.ndjson
  xinqiao ask --key housing-2026-12 question.json --table applicants.csv --duty duty.json > answers.ndjson`,
		Args: usageArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if atOnce < 1 || atOnce > 64 {
				return usageError(cmd, fmt.Errorf("--at-once %d: want 1 to 64", atOnce))
			}
			c, err := f.client(cmd)
			if err != nil {
				return err
			}
			bodies, err := readQuestions(cmd, args[0])
			if err == nil && table != "" {
				var rows []byte
				if rows, err = readTable(cmd, table); err == nil {
					bodies, err = eachRow(bodies, rows, cmd.ErrOrStderr())
				}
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
				fmt.Fprintf(cmd.ErrOrStderr(), "to go on after an interruption: --key %s\n", key)
			}
			return askAll(cmd, c, key, questions, atOnce)
		},
	}
	f.add(cmd)
	cmd.Flags().StringVar(&key, "key", "", "names this file of questions; the same when trying again")
	cmd.Flags().StringVar(&table, "table", "", "a CSV or .xlsx file: ask about each of its rows")
	cmd.Flags().StringVar(&duty, "duty", "", "a file with the statutory duty to register for each question")
	cmd.Flags().IntVar(&atOnce, "at-once", 4, "questions under way at a time")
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
			return nil, &hintError{fmt.Errorf("question %d is not JSON: %w", len(list)+1, err), "correct " + name + "; nothing was asked"}
		}
		list = append(list, q)
	}
	if len(list) == 0 {
		return nil, errors.New("there is no question in it")
	}
	return list, nil
}

// askAll asks several questions at a time and writes the answers in order.
func askAll(cmd *cobra.Command, c *client.Client, key string, questions []question, atOnce int) error {
	progress := newRetryProgress(cmd.ErrOrStderr())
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
			progress.print(fmt.Sprintf("%d of %d, %d denied, %d failed", n, len(questions), denied, failed))
		}
	}
	switch {
	case failed > 0:
		return &hintError{fmt.Errorf("%d of %d questions failed", failed, len(questions)), failureHint(failed, temporary)}
	case denied > 0:
		return exitError{exitDenied, fmt.Errorf("%d of %d questions were denied", denied, len(questions))}
	}
	return nil
}

func failureHint(failed, temporary int) string {
	const retry = "run it again with the same --key: nothing is asked twice"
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
	if err == nil {
		text, err = decodeText(name, text)
	}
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
		return nil, fmt.Errorf("%s has no answer with a receipt", name)
	}
	return indices, nil
}
