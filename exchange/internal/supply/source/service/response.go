package service

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/supply/source"
)

// maxResponse bounds a response, compressed or not. It is more than a material's values can be together.
const maxResponse = 4 << 20

// response is a complete, well-formed response.
type response struct {
	status int
	body   document.Value
	size   int
	header http.Header // nil for a saved response
}

var charsetParam = regexp.MustCompile(`(?i)charset\s*=\s*["']?([\w-]+)`)

// do takes only the character set from Content-Type: services call JSON text/plain or text/html. A well-formed response
// comes with the error of its status.
func (w *Client) do(req *http.Request) (response, error) {
	res, err := w.client.Do(req)
	if err != nil {
		return response{}, withoutURL(err)
	}
	defer res.Body.Close()
	var failure error
	switch status := res.StatusCode; {
	case status >= 500 || status == http.StatusTooManyRequests:
		failure = fmt.Errorf("the service fails with status %d", status)
	case status >= 300 && status < 400:
		return response{}, badResponse(status, "it redirects, which is not followed: set url and path to where it is")
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return response{}, badResponse(status,
			"it does not accept this node: check the token, secret or certificate, and the clock")
	}
	raw, err := io.ReadAll(io.LimitReader(res.Body, maxResponse+1))
	if err != nil {
		return response{}, cmp.Or(failure, withoutURL(err))
	}
	r, err := parseResponse(res.StatusCode, raw, w.charsetOf(res))
	r.header = res.Header
	return r, cmp.Or(failure, err)
}

func (w *Client) charsetOf(res *http.Response) string {
	if m := charsetParam.FindStringSubmatch(res.Header.Get("Content-Type")); m != nil {
		return cmp.Or(w.encoding, m[1])
	}
	return w.encoding
}

func parseResponse(status int, raw []byte, charset string) (response, error) {
	if len(raw) <= maxResponse && bytes.HasPrefix(raw, []byte{0x1f, 0x8b}) {
		zipped, err := gzip.NewReader(bytes.NewReader(raw))
		if err == nil {
			raw, err = io.ReadAll(io.LimitReader(zipped, maxResponse+1))
		}
		if err != nil {
			return response{}, badResponse(status, "the gzip data is damaged or truncated")
		}
	}
	if len(raw) > maxResponse {
		return response{}, badResponse(status, "the response is larger than 4 MiB")
	}
	body, err := document.Parse(raw, charset)
	if err == nil {
		body, err = body.Open()
	}
	if err != nil {
		return response{}, badResponse(status, err.Error())
	}
	return response{status: status, body: body, size: len(raw)}, nil
}

func badResponse(status int, cause string) error {
	return fmt.Errorf("%w: status %d: %s", source.ErrResponse, status, cause)
}

// conditions are the owner's statements of what an item's responses mean.
type conditions struct{ none, found, wrongName document.Condition }

func newConditions(s *Config, q Item) (conditions, error) {
	c := conditions{s.None, s.Found, texts(q.WrongName)}
	if len(q.None) > 0 {
		c.none = texts(q.None)
	}
	if len(q.Found) > 0 {
		c.found = texts(q.Found)
	}
	for _, value := range c.none {
		if value != document.Absent {
			return c, nil
		}
	}
	return c, errors.New(`none must require a value: otherwise a failure could read as "no record"`)
}

// classify returns nil for a response with records, ErrNoRecord if it meets none, and otherwise why it is neither.
func (c conditions) classify(r response) error {
	switch {
	case c.wrongName.Matches(r.body):
		return source.NameDenial(exchange.DenyIdentity, "the service has another name for the subject")
	case c.none.Matches(r.body) && (r.status == http.StatusOK || r.status == http.StatusNotFound):
		return source.ErrNoRecord
	case r.status != http.StatusOK || len(c.found) > 0 && !c.found.Matches(r.body):
		return badResponse(r.status, "it matches neither none nor found: compare the request with the service's")
	}
	return nil
}
