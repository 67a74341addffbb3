package service

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/template"
	"xinqiao/exchange/internal/core/tracing"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
)

// requestTemplate is the parsed request of one item.
type requestTemplate struct {
	url     string
	method  string
	path    template.Template
	body    *template.Template
	headers headerTemplates
	embeds  map[string]template.Template
	uses    map[string]bool // the names of its placeholders
}

type headerTemplates map[string]template.Template

// inputs are the values that differ between requests.
type inputs struct {
	id, name     string
	params       exchange.Params
	page, offset int
	cursor       string
	pastEnd      bool // the page is only requested to confirm the end
	now          time.Time
	requestID    string
	token        string // of the login
}

// newInputs returns the inputs of a lookup's first request. A probe gets a placeholder name and the current period.
func newInputs(ctx context.Context, e *endpoint, id string, now time.Time) (in inputs, probe bool) {
	in = inputs{id: id, name: lookup.Name(ctx), params: lookup.Params(ctx), now: now}
	if probe = id == source.Nobody(e.item.SubjectKind); !probe {
		return in, false
	}
	in.name, in.params = "测试", exchange.Params{}
	month := exchange.MonthOf(now)
	for _, p := range e.item.Params {
		if in.params[p.Name] = strconv.Itoa(month.Year()); p.Type == exchange.ParamMonths {
			in.params[p.Name] = exchange.Period{First: month, Last: month}.String()
		}
	}
	return in, true
}

var headerName = regexp.MustCompile(`^[\w.-]+$`)

func parseHeaders(headers map[string]source.Literal) (parsed headerTemplates, err error) {
	parsed = headerTemplates{}
	for name, text := range headers {
		if !headerName.MatchString(name) {
			return nil, fmt.Errorf("headers: %q is not a header name", name)
		}
		if parsed[name], err = template.Header(string(text)); err != nil {
			return nil, fmt.Errorf("headers.%s: %w", name, err)
		}
	}
	return parsed, nil
}

// parseSharedHeaders parses the service's own headers. Requests for files have them too, and have no subject.
func (w *Client) parseSharedHeaders(headers map[string]source.Literal) (headerTemplates, error) {
	parsed, err := parseHeaders(headers)
	for name, t := range parsed {
		if _, err := t.Text(w.values(nil, inputs{token: w.sampleToken()}, func(string) {})); err != nil {
			return nil, fmt.Errorf("headers.%s: %w", name, err)
		}
	}
	return parsed, err
}

func (w *Client) sampleToken() string { return map[bool]string{true: "0"}[w.session != nil] }

func (w *Client) parseRequest(e *endpoint) (requestTemplate, error) {
	sample, _ := newInputs(context.Background(), e, source.Nobody(e.item.SubjectKind), time.Unix(0, 0))
	sample.cursor, sample.requestID, sample.token = "1", "x", w.sampleToken()
	r, err := w.parseTemplates(e.Item, sample)
	if err == nil && !r.uses["subject"] {
		err = errors.New("the request does not contain {subject}")
	} else if err == nil && r.uses["subject.name"] && e.item.NameField == "" {
		err = errors.New("{subject.name} needs a nameField in the catalogue: other items take no name")
	}
	return r, err
}

// parseTemplates parses a request, and fills it in once to find unknown placeholders.
func (w *Client) parseTemplates(e Item, sample inputs) (r requestTemplate, err error) {
	r = requestTemplate{url: w.url, method: http.MethodGet, embeds: map[string]template.Template{},
		uses: map[string]bool{}}
	if r.path, err = template.Path(e.Path, w.charset); err != nil {
		return r, fmt.Errorf("path: %w", err)
	}
	if r.headers, err = parseHeaders(e.Headers); err != nil {
		return r, err
	}
	all := append(slices.Collect(maps.Values(r.headers)), r.path)
	if e.Body != "" || len(e.Form) > 0 {
		body, err := template.Form(texts(e.Form), w.charset)
		if e.Body != "" {
			body, err = template.Body(e.Body, w.charset)
		}
		if err != nil {
			return r, fmt.Errorf("body or form: %w", err)
		}
		r.method, r.body, all = http.MethodPost, &body, append(all, body)
	}
	for name, text := range e.Embed {
		if r.embeds[name], err = template.Body(text, w.charset); err != nil {
			return r, fmt.Errorf("embed.%s: %w", name, err)
		}
	}
	for _, t := range all {
		if _, err := t.Text(w.values(r.embeds, sample, func(name string) { r.uses[name] = true })); err != nil {
			return r, err
		}
	}
	r.method = cmp.Or(strings.ToUpper(e.Method), r.method)
	switch {
	case e.Body != "" && len(e.Form) > 0:
		return r, errors.New("a request has either body or form")
	case !slices.Contains([]string{http.MethodGet, http.MethodPost, http.MethodPut}, r.method):
		return r, errors.New("method must be GET, POST or PUT")
	}
	return r, nil
}

func texts(literals map[string]source.Literal) map[string]string {
	all := map[string]string{}
	for key, value := range literals {
		all[key] = string(value)
	}
	return all
}

// values resolves an item's placeholders, and passes the name of each to used.
func (w *Client) values(embeds map[string]template.Template, in inputs, used func(string)) template.Values {
	plain := map[string]string{"subject": in.id, "subject.name": in.name, "page.number": strconv.Itoa(in.page),
		"page.offset": strconv.Itoa(in.offset), "page.cursor": in.cursor}
	months := map[string]time.Time{}
	for name, value := range in.params {
		period, _, _ := exchange.ParsePeriod(value)
		first := time.Date(0, time.Month(period.First+1), 1, 0, 0, 0, 0, time.UTC)
		plain["param."+name], months["param."+name+".first"] = value, first
		months["param."+name+".last"] = first.AddDate(0, period.Months(), 0).Add(-time.Second)
	}
	return func(p template.Placeholder) (string, error) {
		used(p.Name)
		if value, ok := plain[p.Name]; ok && p.Format == "" && in.id != "" {
			return value, nil
		} else if name, ok := strings.CutPrefix(p.Name, "signature."); ok && w.signatures[name].Text != "" {
			return w.signatures[name].compute(w.values(embeds, in, used))
		} else if t, ok := months[p.Name]; ok {
			return template.FormatTime(t, cmp.Or(p.Format, "yyyy-MM"))
		}
		name, isEmbed := strings.CutPrefix(p.Name, "embed.")
		embed, ok := embeds[name]
		if !isEmbed || !ok || p.Format != "" && p.Format != "base64" {
			return w.sharedValues(in)(p)
		}
		others := maps.Clone(embeds)
		delete(others, name) // a document cannot contain itself
		if p.Format == "" {
			return embed.Text(w.values(others, in, used))
		}
		raw, err := embed.Bytes(w.values(others, in, used))
		return base64.StdEncoding.EncodeToString(raw), err
	}
}

// sharedValues resolves the placeholders that do not depend on the item or the subject.
func (w *Client) sharedValues(in inputs) template.Values {
	return func(p template.Placeholder) (string, error) {
		name, isSecret := strings.CutPrefix(p.Name, "secret.")
		switch secret, ok := w.secrets[name]; {
		case p.Name == "request.time":
			return template.FormatTime(in.now.In(exchange.Zone()), cmp.Or(p.Format, "yyyy-MM-dd HH:mm:ss"))
		case isSecret && ok && p.Format == "form": // RFC 6749, section 2.3.1
			return url.QueryEscape(secret), nil
		case p.Format != "":
			return "", fmt.Errorf("{%s:%s} is not a placeholder that can be used here", p.Name, p.Format)
		case p.Name == "request.id":
			return in.requestID, nil
		case p.Name == "request.seconds":
			return fmt.Sprint(max(in.now.Unix(), 0)), nil
		case p.Name == "request.milliseconds":
			return fmt.Sprint(max(in.now.UnixMilli(), 0)), nil
		case p.Name == "login.token" && in.token == "":
			return "", errNoToken
		case p.Name == "login.token":
			return in.token, nil
		case isSecret && ok:
			return secret, nil
		}
		return "", fmt.Errorf("{%s} is not a placeholder that can be used here", p.Name)
	}
}

// send requests one page.
func (w *Client) send(ctx context.Context, e *endpoint, in inputs) (r response, err error) {
	err = w.session.Do(ctx, func(token string) (err error) {
		in.token = token
		r, err = w.sendOnce(ctx, e, in)
		return w.refusal(e, r, in.offset == 0, err)
	})
	return r, err
}

func (w *Client) sendOnce(ctx context.Context, e *endpoint, in inputs) (response, error) {
	req, err := w.newRequest(ctx, e.request, in)
	switch bad, _ := errors.AsType[template.ValueError](err); {
	case bad.Name == "subject" && e.item.ParseID(in.id).State != normalize.Valid:
		return response{}, source.ErrNoRecord // such as ../x, which is nobody's identifier
	case bad.Name == "subject.name":
		return response{}, source.NameDenial(exchange.DenyIdentity, "the request has no name that can be sent")
	case err != nil:
		return response{}, withoutURL(err)
	}
	return w.do(req)
}

func (w *Client) newRequest(ctx context.Context, r requestTemplate, in inputs) (*http.Request, error) {
	if r.uses["subject.name"] && in.name == "" {
		return nil, template.ValueError{Name: "subject.name"}
	}
	in.now, in.requestID = w.clock(), rand.Text()
	values := w.values(r.embeds, in, func(string) {})
	path, err := r.path.Text(values)
	var body []byte
	if err == nil && r.body != nil {
		body, err = r.body.Bytes(values)
	}
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, r.method, r.url+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Accept", "application/json")
	if r.body != nil {
		if req.Header.Set("Content-Type", r.body.ContentType()); strings.Contains(r.body.ContentType(), "xml") {
			req.Header.Set("Accept", "text/xml, application/soap+xml, application/xml")
		}
	}
	return req, w.addHeaders(req, r, in)
}

// addHeaders adds the exchange's trace, the service's and the item's headers, the token unless it has a place already,
// and the gateway's signature. Each replaces what came before it.
func (w *Client) addHeaders(req *http.Request, r requestTemplate, in inputs) error {
	req.Header.Set("Accept-Encoding", "identity")
	if trace := tracing.From(req.Context()); trace != nil {
		setHeader(req, tracing.Header, trace.Traceparent())
	}
	signer, placed := w.signer, r.uses["login.token"] || w.signer.Scheme != "" && w.signer.Secret == ""
	values := w.values(r.embeds, in, func(name string) { placed = placed || name == "login.token" })
	for _, headers := range []headerTemplates{w.headers, r.headers} {
		for name, t := range headers {
			if value, err := t.Text(values); err == nil {
				setHeader(req, name, value)
				placed = placed || strings.EqualFold(name, "Authorization")
			} else if !errors.Is(err, errNoToken) { // the login leaves such a header out
				return err
			}
		}
	}
	if token := w.token + in.token; token != "" && !placed {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	if signer.Secret = cmp.Or(signer.Secret, in.token); signer.Secret == "" {
		return nil
	}
	for name, value := range signer.Headers(req.Method, req.URL, w.clock()) {
		setHeader(req, name, value)
	}
	return nil
}

// setHeader keeps the name's letter case, on which some services depend.
func setHeader(req *http.Request, name, value string) {
	maps.DeleteFunc(req.Header, func(other string, _ []string) bool { return strings.EqualFold(other, name) })
	switch canonical := http.CanonicalHeaderKey(name); canonical {
	case "Host":
		req.Host = value
	case "User-Agent": // net/http would add its own beside any other spelling
		req.Header.Set(canonical, value)
	default:
		req.Header[name] = []string{value}
	}
}

// withoutURL removes the URL that net/http quotes in its errors. It may hold an identifier, a name or a secret.
func withoutURL(err error) error {
	if quotes, _ := regexp.MatchString("malformed (HTTP|MIME)|Location header", err.Error()); quotes {
		return errors.New("the HTTP response is malformed") // and may repeat the URL
	} else if quoting, ok := errors.AsType[*url.Error](err); ok {
		return quoting.Err
	}
	return err
}
