package admin

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"xinqiao/exchange"
)

const jsonType = "application/json"

// Error is a failure that the node has reported. It wraps an *exchange.Error, whose kind is exchange.Internal if the
// failure has no kind or the node responds in plain text.
type Error struct {
	Kind    string        `json:"kind"`
	Code    exchange.Code `json:"code,omitempty"`
	Message string        `json:"message"` // with its causes: unlike API clients, administrators may see them
	Hint    string        `json:"hint,omitempty"`
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// Unwrap returns the failure as an *exchange.Error.
func (e *Error) Unwrap() error {
	out := &exchange.Error{Code: e.Code, Msg: e.Message, Hint: e.Hint}
	for kind := exchange.Internal; kind <= exchange.Integrity; kind++ {
		if kind.String() == e.Kind {
			out.Kind = kind
		}
	}
	return out
}

func newError(err error) Error {
	out := Error{Kind: exchange.KindOf(err).String(), Message: err.Error()}
	if e, ok := errors.AsType[*exchange.Error](err); ok {
		out.Code, out.Hint = e.Code, e.Hint
	}
	return out
}

// trailerValue encodes err for errorTrailer.
func trailerValue(err error) string {
	e := newError(err)
	e.Message = fmt.Sprintf("%.*s", maxTrailer/8, e.Message) // JSON takes up to six bytes for a character
	b, _ := json.Marshal(e)                                  // strings always encode
	return strings.ReplaceAll(string(b), "\x7f", `\u007f`)   // the one byte that JSON permits and HTTP does not
}

// writeError responds with err as JSON.
func writeError(w http.ResponseWriter, status int, err error) {
	w.Header().Set("Content-Type", jsonType)
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(newError(err)) // fails only if the client has gone
}

func readError(resp *http.Response) error {
	body, err := readBody(resp)
	if err != nil {
		return err
	}
	var e Error
	if resp.Header.Get("Content-Type") != jsonType || json.Unmarshal(body, &e) != nil || e.Message == "" {
		return &Error{Message: cmp.Or(strings.TrimSpace(string(body)), resp.Status)}
	}
	return &e
}
