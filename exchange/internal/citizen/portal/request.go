package portal

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/fieldname"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
)

type request struct {
	*http.Request
	format   format
	language lang.Language
	login    citizen.Login
	loggedIn bool
	fields   map[string]string // of a POST
	header   http.Header       // of the response
	refusal  refusal
}

// token returns the session's token. The JSON routes ignore cookies, so no other site can make a browser call them.
func (q *request) token() string {
	if q.format == asJSON {
		token, _ := strings.CutPrefix(q.Header.Get("Authorization"), "Bearer ")
		return token
	}
	return q.cookie(sessionCookie)
}

func (q *request) cookie(name string) string {
	if c, err := q.Cookie(name); err == nil {
		return c.Value
	}
	return ""
}

// setCookie uses SameSite=Lax, because the browser returns from the identity provider by a cross-site navigation.
func (q *request) setCookie(name, value string) {
	c := webui.Cookie(name, value)
	c.SameSite = http.SameSiteLaxMode
	q.header.Add("Set-Cookie", c.String())
}

// text returns a field that a person typed, with the line ends of a browser normalised.
func (q *request) text(name string) string {
	return strings.TrimSpace(strings.ReplaceAll(q.fields[name], "\r\n", "\n"))
}

// readFields reads the body of a POST: a form, with or without files, or a JSON object.
func (q *request) readFields(known []string) error {
	if q.Method != http.MethodPost {
		return nil
	}
	body, err := io.ReadAll(io.LimitReader(q.Body, maxBody+1))
	tooLarge := len(body) > maxBody
	if tooLarge { // the form comes back with its beginning, which must not end inside an escape
		tail, _, _ := bytes.Cut(body[maxBody-1:], []byte("%"))
		body = body[:maxBody-1+len(tail)]
	}
	q.fields = map[string]string{}
	media, params, _ := mime.ParseMediaType(q.Header.Get("Content-Type")) // the parser rejects what is not its type
	switch {
	case err != nil || len(body) == 0:
	case q.format == asJSON:
		err = parseJSON(body, q.fields)
	case media == "multipart/form-data":
		err = parseMultipart(body, params["boundary"], q.fields)
	default:
		err = parseForm(body, q.fields)
	}
	if tooLarge {
		return &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge,
			Msg: fmt.Sprintf("the request has more than %d bytes", maxBody)}
	}
	if exchange.Is(err, exchange.Invalid) {
		return err
	}
	if err != nil {
		return errInvalid("cannot parse the request body")
	}
	for name := range q.fields {
		family, _, _ := strings.Cut(name, ".")
		if !slices.Contains(known, name) && (q.format == asJSON || !slices.Contains(known, family+".*")) {
			return errInvalid(fmt.Sprintf("unknown field %s; want only %q", fieldname.Quote("", name), known))
		}
	}
	return nil
}

func parseJSON(body []byte, fields map[string]string) error {
	var object map[string]any
	if err := json.Unmarshal(body, &object); err != nil {
		return err
	}
	for name, value := range object {
		switch value.(type) {
		case nil: // an absent field is empty too
			fields[name] = ""
		case string, float64:
			fields[name] = fmt.Sprint(value)
		default:
			if !slices.Contains([]string{"params", "fields", "records", "row"}, name) {
				return errInvalid("field " + fieldname.Quote("", name) + " is unknown, or is no string or number")
			}
			raw, _ := json.Marshal(value) // it came from JSON; decode reads it
			fields[name] = string(raw)
		}
	}
	return nil
}

func parseForm(body []byte, fields map[string]string) error {
	form, err := url.ParseQuery(string(body))
	for name := range form {
		fields[name] = form.Get(name)
	}
	return err
}

func parseMultipart(body []byte, boundary string, fields map[string]string) error {
	parts := multipart.NewReader(bytes.NewReader(body), boundary)
	for {
		part, err := parts.NextPart()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		value, err := io.ReadAll(part)
		if err != nil {
			return err
		}
		fields[part.FormName()] = string(value)
	}
}
