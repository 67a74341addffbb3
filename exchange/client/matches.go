package client

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
	"time"

	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/matches"
)

const (
	matchesPath = "/api/v1/matches"
	bulkTimeout = 11 * time.Minute // of one attempt to send a roll or to fetch a report
	maxReport   = 1 << 30
	firstPoll   = 50 * time.Millisecond
	maxPoll     = 2 * time.Second
)

func matchPath(id string) string { return matchesPath + "/" + url.PathEscape(id) }

// PrepareMatch gives the node a roll, as a CSV file or workbook of at most [matches.MaxFile] bytes, which it holds in
// memory. key is as with Ask. Nothing reaches the holder until both officers have signed.
func (c *Client) PrepareMatch(ctx context.Context, key string, f matches.Form, file io.Reader) (matches.Match, error) {
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	form, _ := parts.CreateFormField("form") // a buffer does not fail
	if err := json.NewEncoder(form).Encode(f); err != nil {
		return matches.Match{}, fmt.Errorf("encode the form: %w", err)
	}
	content, _ := parts.CreateFormFile("file", "roll")
	size, err := io.Copy(content, io.LimitReader(file, matches.MaxFile+1))
	if err := errors.Join(err, parts.Close()); err != nil {
		return matches.Match{}, fmt.Errorf("read the roll: %w", err)
	}
	if size > matches.MaxFile {
		return matches.Match{}, &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge, Op: "client",
			Pointer: "/file", Msg: fmt.Sprintf("the roll's file is larger than %d MiB", matches.MaxFile>>20),
			Hint: "keep only the columns with the number and the name, or split the roll"}
	}
	bulk := c.forBulk()
	defer bulk.http.CloseIdleConnections()
	return bulk.match(ctx, call{method: http.MethodPost, path: matchesPath, key: key, piece: body.Bytes(),
		pieceType: parts.FormDataContentType(), writes: true})
}

// forBulk returns a copy with its own connections and enough time for a million people.
func (c *Client) forBulk() *Client {
	other := c.over(func(tr *http.Transport) { tr.ResponseHeaderTimeout = 0 })
	other.http = &http.Client{Timeout: bulkTimeout, CheckRedirect: stay, Transport: other.http.Transport}
	return other
}

func (c *Client) match(ctx context.Context, in call) (m matches.Match, err error) {
	err = c.get(ctx, in, &m)
	return m, err
}

// MatchSignature signs a match as its operator or supervisor. The signature is valid for an hour.
func MatchSignature(m matches.Match, by exchange.Operator, key httpsig.Key, now time.Time) (exchange.Signature, error) {
	q, err := SignQuestion(m.Question(), m.Ledger, m.Requester, by, key, now)
	if err != nil {
		return exchange.Signature{}, err
	}
	return q.Signatures[0], nil
}

// SignMatch submits one signature or both. The node starts the match as soon as it has both. A match that is
// waiting after a failure retries at once, also without a signature.
func (c *Client) SignMatch(ctx context.Context, id string, signatures ...exchange.Signature) (matches.Match, error) {
	in := api.MatchSignatures{Signatures: []cases.Signature{}}
	for _, s := range signatures {
		in.Signatures = append(in.Signatures, cases.Signature(s))
	}
	return c.match(ctx, call{method: http.MethodPost, path: matchPath(id) + "/signatures", body: in, writes: true})
}

// Match returns the present state of a match.
func (c *Client) Match(ctx context.Context, id string) (matches.Match, error) {
	return c.match(ctx, call{method: http.MethodGet, path: matchPath(id)})
}

// Matches lists this system's matches, newest first.
func (c *Client) Matches(ctx context.Context) ([]matches.Match, error) {
	var list struct{ Matches []matches.Match }
	err := c.get(ctx, call{method: http.MethodGet, path: matchesPath}, &list)
	return list.Matches, err
}

// CancelMatch stops a match and deletes its roll, or stops a running confirmation.
func (c *Client) CancelMatch(ctx context.Context, id string) (matches.Match, error) {
	return c.match(ctx, call{method: http.MethodDelete, path: matchPath(id), writes: true})
}

// ConfirmMatch starts or resumes one ordinary request for each hit. The node sends them in the background.
func (c *Client) ConfirmMatch(ctx context.Context, id string, f matches.ConfirmForm) (matches.Match, error) {
	return c.match(ctx, call{method: http.MethodPost, path: matchPath(id) + "/confirmation", body: f, writes: true})
}

// WaitMatch polls, also across restarts of the node, until neither the match nor its confirmation is running.
// progress, unless nil, gets each running state. Check the State of the result: a denial, a failure or a missing
// signature is not an error.
func (c *Client) WaitMatch(ctx context.Context, id string, progress func(matches.Match)) (matches.Match, error) {
	for delay := firstPoll; ; delay = min(delay*3/2, maxPoll) {
		m, err := c.Match(ctx, id)
		confirming := m.Confirmation != nil && m.Confirmation.Running
		if err != nil || !m.State.Running() && !confirming {
			return m, err
		}
		if progress != nil {
			progress(m)
		}
		if err := c.wait(ctx, delay); err != nil {
			return m, err
		}
	}
}

// MatchReport fetches a whole report, and then calls row for its header and each row. The cells are not escaped for
// spreadsheets; matches.WriteCSV and matches.WriteXLSX write them safely.
func (c *Client) MatchReport(ctx context.Context, id string, r matches.Report, row func([]string) error) error {
	bulk := c.forBulk()
	defer bulk.http.CloseIdleConnections()
	path := matchPath(id) + "/reports/" + url.PathEscape(string(r))
	var text []byte
	err := bulk.get(ctx, call{method: http.MethodGet, path: path, media: "text/csv", limit: maxReport}, &text)
	if err != nil {
		return err
	}
	records := csv.NewReader(bytes.NewReader(text))
	for {
		cells, err := records.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return unreadable(err)
		}
		for i := range cells {
			cells[i] = strings.TrimPrefix(cells[i], "'")
		}
		if err := row(cells); err != nil {
			return err
		}
	}
}
