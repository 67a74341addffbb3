package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"syscall"

	"xinqiao/exchange"
)

// maxResponse limits a JSON response, in bytes.
const maxResponse = 64 << 20

// Transport errors. A failure that the node reports is an *Error.
var (
	ErrUnreachable = errors.New("reach the node")
	ErrInterrupted = errors.New("download interrupted")
)

// ErrUnknownOperation is wrapped in the error for an operation that the node's version lacks.
var ErrUnknownOperation = errors.New("the running node's version lacks this operation")

// Client calls a running node over its admin socket. It keeps no connection open.
type Client struct{ http http.Client }

// NewClient returns a client for the node with this data directory.
func NewClient(dataDir string) *Client {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(dataDir, SocketName))
	}
	// Trailers must fit into the read buffer.
	transport := &http.Transport{DisableKeepAlives: true, DialContext: dial, ReadBufferSize: maxTrailer}
	return &Client{http.Client{Transport: transport}}
}

// Call runs the operation on the node.
func (op Operation[In, Out]) Call(ctx context.Context, c *Client, in In) (out Out, err error) {
	err = op.route.call(ctx, c, &in, &out)
	return out, err
}

func (op *route) call(ctx context.Context, c *Client, in, out any) error {
	resp, err := op.post(ctx, c, in)
	if err != nil {
		return err
	}
	body, err := readBody(resp)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(body, out); err != nil {
		return exchange.Errorf("decode the node's response: %w", err)
	}
	return nil
}

// Raw returns the operation with its response left undecoded, which keeps fields that this version does not know.
func (op Operation[In, Out]) Raw() Operation[In, json.RawMessage] {
	return Operation[In, json.RawMessage](op)
}

// Call copies the file to w and returns its summary. After an error, discard what was written.
func (d Download[In, Out]) Call(ctx context.Context, c *Client, in In, w io.Writer) (summary Out, err error) {
	err = d.route.download(ctx, c, &in, w, &summary)
	return summary, err
}

func (op *route) download(ctx context.Context, c *Client, in any, w io.Writer, summary any) error {
	resp, err := op.post(ctx, c, in)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if _, err := io.Copy(w, downloadBody{resp.Body}); err != nil {
		return err
	}
	if failure := new(Error); json.Unmarshal([]byte(resp.Trailer.Get(errorTrailer)), failure) == nil {
		return failure
	}
	if err := json.Unmarshal([]byte(resp.Trailer.Get(wholeTrailer)), summary); err != nil {
		return fmt.Errorf("download incomplete: missing summary: %w", err)
	}
	return nil
}

// downloadBody marks read errors with ErrInterrupted, which tells them from errors of the destination.
type downloadBody struct{ body io.Reader }

func (d downloadBody) Read(p []byte) (int, error) {
	n, err := d.body.Read(p)
	if err != nil && err != io.EOF {
		err = exchange.Errorf("%w: %w", ErrInterrupted, explainClose(err))
	}
	return n, err
}

// explainClose replaces the errors by which a closed connection shows, such as a bare EOF.
func explainClose(err error) error {
	for _, closed := range []error{io.EOF, io.ErrUnexpectedEOF, syscall.ECONNRESET, syscall.EPIPE} {
		if errors.Is(err, closed) {
			return errors.New("the node closed the connection: it has stopped, or the output was blocked for a minute")
		}
	}
	return err
}

// post returns a successful response, whose body the caller closes.
func (op *route) post(ctx context.Context, c *Client, in any) (*http.Response, error) {
	q := url.Values{}
	body, err := op.encode(in, q)
	if err != nil {
		return nil, err
	}
	target := url.URL{Scheme: "http", Host: "node", Path: op.path, RawQuery: q.Encode()}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, target.String(), body)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Accept", jsonType)
	req.Header.Set("TE", "trailers")
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, exchange.Errorf("%w: %w", ErrUnreachable, explainClose(err))
	}
	if resp.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("%w: %w", ErrUnknownOperation, readError(resp))
	}
	if resp.StatusCode != http.StatusOK {
		return nil, readError(resp)
	}
	return resp, nil
}

func readBody(resp *http.Response) ([]byte, error) {
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse+1))
	if err == nil && len(body) > maxResponse {
		err = fmt.Errorf("the node's response is longer than %d MiB", maxResponse>>20)
	}
	return body, err
}
