package admin

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// maxBody limits a JSON request, in bytes. The largest is a licence with a photograph.
const maxBody = 4 << 20

// codec maps an operation's input to the query and body of a request, and back.
type codec[In any] struct {
	limit  int64 // of the body, in bytes
	encode func(In, url.Values) (io.Reader, error)
	decode func(*In, url.Values, io.Reader) error
}

func jsonBody[In any](limit int64) codec[In] {
	return codec[In]{
		limit: limit,
		encode: func(in In, _ url.Values) (io.Reader, error) {
			b, err := json.Marshal(in)
			return bytes.NewReader(b), err
		},
		decode: func(in *In, _ url.Values, body io.Reader) error { return json.NewDecoder(body).Decode(in) },
	}
}

var errTooLarge = errors.New("the body is too large or truncated")

func rawBody(limit int64) codec[[]byte] {
	return codec[[]byte]{
		limit:  limit,
		encode: func(in []byte, _ url.Values) (io.Reader, error) { return bytes.NewReader(in), nil },
		decode: func(in *[]byte, _ url.Values, body io.Reader) (err error) {
			if *in, err = io.ReadAll(body); err != nil {
				return errTooLarge
			}
			return nil
		},
	}
}

// attachmentBody is the form as JSON, directly followed by the file.
func attachmentBody() codec[Attachment] {
	return codec[Attachment]{
		limit: exchange.MaxPart + maxBody,
		encode: func(in Attachment, _ url.Values) (io.Reader, error) {
			form, err := json.Marshal(in.Form)
			return io.MultiReader(bytes.NewReader(form), in.Content), err
		},
		decode: func(in *Attachment, _ url.Values, body io.Reader) error {
			dec := json.NewDecoder(body)
			err := dec.Decode(&in.Form)
			in.Content = io.MultiReader(dec.Buffered(), body)
			return err
		},
	}
}

// erasureInput has the access and the reason in the query, and the approval as the body.
func erasureInput() codec[EraseRequest] {
	fields := query((*EraseRequest).params)
	approval := rawBody(maxBody)
	return codec[EraseRequest]{
		limit: approval.limit,
		encode: func(in EraseRequest, q url.Values) (io.Reader, error) {
			_, err := fields.encode(in, q)
			return bytes.NewReader(in.Approval), err
		},
		decode: func(in *EraseRequest, q url.Values, body io.Reader) error {
			return errors.Join(fields.decode(in, q, body), approval.decode(&in.Approval, q, body))
		},
	}
}

// params maps the names of query parameters to pointers into an input. See parseParam for the supported types.
type params map[string]any

func noInput() codec[None] { return query(func(*None) params { return nil }) }

func param[In any](name string) codec[In] {
	return query(func(in *In) params { return params{name: in} })
}

func query[In any](fields func(*In) params) codec[In] {
	return codec[In]{
		encode: func(in In, q url.Values) (io.Reader, error) {
			for name, field := range fields(&in) {
				q.Set(name, formatParam(field))
			}
			return http.NoBody, nil
		},
		decode: func(in *In, q url.Values, _ io.Reader) error {
			for name, field := range fields(in) {
				if err := parseParam(field, q.Get(name)); err != nil {
					return fmt.Errorf("%s: %w", name, err)
				}
			}
			return nil
		},
	}
}

func formatParam(field any) string {
	if t, ok := field.(*time.Time); ok {
		return t.Format(time.RFC3339)
	}
	return fmt.Sprint(reflect.ValueOf(field).Elem())
}

func parseParam(field any, text string) (err error) {
	switch p := field.(type) {
	case *string:
		*p = text
	case *bool:
		*p = text == "true"
	case *uint64:
		*p, err = strconv.ParseUint(text, 10, 64)
	case *time.Time:
		*p, err = time.Parse(time.RFC3339, text)
	case *ledger.EraseReason:
		*p, err = ledger.ParseEraseReason(text)
	default:
		err = fmt.Errorf("unsupported type %T", field)
	}
	return err
}
