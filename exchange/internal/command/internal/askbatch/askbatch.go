// Package askbatch builds a batch of data requests, sends it and reads its results.
package askbatch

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
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

// maxQuestions bounds what is read, in bytes.
const maxQuestions = 256 << 20

// Result is one line of what `xinqiao ask` writes.
type Result struct {
	Question int             `json:"question"` // its place in the file, from 1
	Outcome  string          `json:"outcome"`  // allowed, no_record, denied, or failed
	Answer   json.RawMessage `json:"answer,omitempty"`
	Error    string          `json:"error,omitempty"` // of one that failed

	retryable bool
}

// Read reads the JSON requests in a file.
func Read(cmd *cobra.Command, name string) (list []json.RawMessage, err error) {
	text, err := fileio.ReadText(cmd, name, maxQuestions)
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(bytes.NewReader(text)); ; {
		var q json.RawMessage
		if err := d.Decode(&q); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, cli.Hintf(exchange.Errorf("decode request %d: invalid JSON: %w", len(list)+1, err),
				"correct %s; no request was sent", name)
		}
		list = append(list, q)
	}
	if len(list) == 0 {
		return nil, errors.New("the file contains no request")
	}
	return list, nil
}

// Send asks several questions at a time and writes the answers in order.
func Send(cmd *cobra.Command, c *client.Client, key string, questions []Request, atOnce int) error {
	progress := cli.NewRetryProgress(cmd)
	defer progress.Stop()
	answers, free := make([]chan Result, len(questions)), make(chan struct{}, atOnce)
	var all sync.WaitGroup
	defer all.Wait()
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	for i := range answers {
		answers[i] = make(chan Result, 1)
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
	show, flush := newPrinter(cmd)
	var denied, failed, temporary int
	for i := range answers {
		a := <-answers[i]
		progress.Stop()
		switch a.Outcome {
		case "denied":
			denied++
		case "failed":
			failed++
			if a.retryable {
				temporary++
			}
		}
		if err := show(a); err != nil {
			return err
		}
		if n := i + 1; len(questions) > 1 && (n%100 == 0 || n == len(questions)) {
			progress.Print(cli.Sprintf(cmd, "%d of %d, %d denied, %d failed", n, len(questions), denied, failed))
		}
	}
	switch err := flush(); {
	case err != nil:
		return err
	case failed > 0:
		return withRetryHint(exchange.Errorf("%d of %d requests failed", failed, len(questions)), failed, temporary)
	case denied > 0:
		return cli.Exit(cli.ExitDenied, exchange.Errorf("%d of %d requests were denied", denied, len(questions)))
	}
	return nil
}

func withRetryHint(err error, failed, temporary int) error {
	const retry = "rerun with the same --idempotency-key; no request is repeated"
	const final = `retrying does not help: "error" in the output gives the cause and the fix`
	switch temporary {
	case failed:
		return cli.Hint(err, retry)
	case 0:
		return cli.Hint(err, final)
	}
	return cli.Hintf(err, "for %d of them, %w\nfor the rest, %w", temporary, errors.New(retry), errors.New(final))
}

func askOne(ctx context.Context, c *client.Client, progress *cli.RetryProgress, key string, n int, q Request) Result {
	ctx, cancel := context.WithTimeout(ctx, cli.RetryTimeout)
	defer cancel()
	// Of the question's own bytes: one that was mended is a new one.
	send := func(path string, body []byte) ([]byte, bool, error) {
		own := gm.Emmansun().Sum([]byte(key), []byte{0}, body)
		return progress.Send(ctx, c, http.MethodPost, path, fmt.Sprintf("ask-%x", own[:16]), body)
	}
	body, err := []byte(q.Body), error(nil)
	if q.duty != nil {
		var record []byte
		if record, _, err = send("/api/v1/duties", q.duty); err == nil {
			body, err = withLegalBasis(q.Body, record)
		}
	}
	a := Result{Question: n, Outcome: "denied"}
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

// Receipts returns where the answers in a file of `xinqiao ask` stand on the ledger.
func Receipts(name string) (indices []uint64, err error) {
	text, err := os.ReadFile(name)
	if err == nil && !utf8.Valid(text) { // this program wrote it, so valid UTF-8 is not GBK
		text, err = fileio.DecodeText(name, text)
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
			return nil, exchange.Errorf("%s: %w", name, err)
		}
		if a.Answer.Receipt != nil { // what failed has none
			indices = append(indices, a.Answer.Receipt.Index)
		}
	}
	if len(indices) == 0 {
		return nil, exchange.Errorf("%s contains no response with a receipt", name)
	}
	return indices, nil
}

// retryable reports whether the same request could succeed later.
func retryable(err error) bool {
	e := exchange.AsError(err)
	return e.Kind == exchange.Unavailable || e.Kind == exchange.Undetermined || e.Code == exchange.CodeInternal
}
