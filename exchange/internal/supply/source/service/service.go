package service

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/attachment"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/source/service/internal/gateway"
	"xinqiao/exchange/internal/supply/source/service/internal/session"
)

// Config is an HTTP service of the department that knows the records of some items. Values in its JSON or XML
// responses are named by paths such as /data/name. deploy/docs/integrate/services.md describes paths and placeholders.
type Config struct {
	URL string `yaml:"url"` // https://, with the part of the path that all items share
	CA  string `yaml:"ca"`  // the file with the CA of the service's certificate, PEM
	// PlainHTTP permits an http:// URL, which sends personal data and secrets unencrypted.
	PlainHTTP bool `yaml:"plain_http,omitempty"`
	// TokenFile holds a bearer token; Cert and Key are a client certificate. The service
	// should know this node by one of them.
	TokenFile string `yaml:"token_file,omitempty"`
	Cert      string `yaml:"cert,omitempty"`
	Key       string `yaml:"key,omitempty"`
	// Secrets gives the values of {secret.NAME}.
	Secrets map[string]*Secret `yaml:"secrets,omitempty"`
	// Headers are sent with every request, also for files.
	Headers map[string]source.Literal `yaml:"headers,omitempty"`
	Gateway *Gateway                  `yaml:"gateway,omitempty"`
	Login   *Login                    `yaml:"login,omitempty"`
	// Signatures gives the values of {signature.NAME}.
	Signatures map[string]Signature `yaml:"signatures,omitempty"`
	// Encoding is gbk or gb18030 for a service that takes and sends that instead of UTF-8.
	Encoding string `yaml:"encoding,omitempty"`
	// None tells the answer "no record" from every other: each of these members has this
	// value in it, and in no answer about a failure. The status is 200 or 404.
	None map[string]string `yaml:"none"`
	// Found are members that an answer with a record has, beside the status 200.
	Found map[string]string      `yaml:"found,omitempty"`
	Items map[exchange.Item]Item `yaml:"items"`
}

// Secret is a value that is kept out of the configuration.
type Secret struct {
	File string `yaml:"file"`
}

// Gateway holds the credentials with which requests are signed for an API gateway.
type Gateway struct {
	Scheme     string         `yaml:"scheme"`      // national, national-sharing, x-tif or zhejiang-irs
	ID         source.Literal `yaml:"id"`          // rid, PaaS ID or access key
	SecretFile string         `yaml:"secret_file"` // left out, the login's token is the secret
	ServiceID  source.Literal `yaml:"service_id,omitempty"`
	LowerCase  bool           `yaml:"lower_case,omitempty"` // of the x-tif signature
}

// Item is how a service is asked for one item, and how its answer reads.
type Item struct {
	About exchange.SubjectKind `yaml:"about"` // person or organisation
	// Path follows the URL. {subject} stands for the subject's identifier, either there or,
	// which keeps it out of the service's access log, in Body, a JSON or XML text, or in Form.
	Path    string                    `yaml:"path"`
	Body    string                    `yaml:"body,omitempty"`
	Form    map[string]source.Literal `yaml:"form,omitempty"`
	Method  string                    `yaml:"method,omitempty"` // POST with Body or Form, otherwise GET
	Headers map[string]source.Literal `yaml:"headers,omitempty"`
	// Embed holds the JSON or XML templates of {embed.NAME}, for a document inside a value.
	Embed  map[string]string `yaml:"embed,omitempty"`
	Paging *Paging           `yaml:"paging,omitempty"`
	// NeverPages declares that one response has all rows of a subject. A list needs this or Paging.
	NeverPages bool `yaml:"never_pages,omitempty"`

	// None and Found replace the service's.
	None  map[string]source.Literal `yaml:"none,omitempty"`
	Found map[string]source.Literal `yaml:"found,omitempty"`
	// WrongName identifies the response to a name that is not the subject's. Without it, an item that sends
	// {subject.name} gives no "no record", which could come from a misspelling.
	WrongName map[string]source.Literal `yaml:"wrong_name,omitempty"`

	// Record is the member that holds the record, or an array of the subject's rows; left out, the whole
	// answer is the record. What follows are members of the record, or of the response if they begin with $.
	Record  string `yaml:"record,omitempty"`
	Subject string `yaml:"subject"` // the identifier of whom the record is about
	// SubjectOmitted states that responses do not repeat the identifier, so that the node cannot compare it.
	SubjectOmitted bool                      `yaml:"subject_omitted,omitempty"`
	Fields         map[exchange.Field]string `yaml:"fields"`           // all of the item's
	Ignore         []string                  `yaml:"ignore,omitempty"` // "*" ignores all other members
	// Optional lists the fields that the service leaves out when they have no value.
	Optional []exchange.Field `yaml:"optional,omitempty"`
	// Milliseconds lists the date fields that the service sends as Unix time in milliseconds.
	Milliseconds []exchange.Field `yaml:"milliseconds,omitempty"`
	// AsOf is the path of the data's time in every response, also in one that means "no record".
	AsOf string `yaml:"as_of,omitempty"`

	Options *source.Options `yaml:",inline"`
}

// Files implements source.Kind.
func (s *Config) Files() map[string]*string {
	all := map[string]*string{"service.ca": &s.CA, "service.token_file": &s.TokenFile, "service.cert": &s.Cert,
		"service.key": &s.Key}
	if s.Gateway != nil {
		all["service.gateway.secret_file"] = &s.Gateway.SecretFile
	}
	for name, secret := range s.Secrets {
		if secret != nil {
			all["service.secrets."+name+".file"] = &secret.File
		}
	}
	return all
}

// Specs implements source.Kind.
func (s *Config) Specs() map[exchange.Item]source.ItemSpec {
	all := map[exchange.Item]source.ItemSpec{}
	for item, q := range s.Items {
		all[item] = source.ItemSpec{About: q.About, Options: q.Options, Access: source.CallsService, Columns: q.Fields,
			Subject: q.Subject, Dated: q.AsOf != ""}
	}
	return all
}

// A Client is an open service.
type Client struct {
	url      string
	charset  string // of requests; empty for UTF-8
	encoding string // of responses; empty if they declare it
	client   http.Client
	clock    func() time.Time
	token    string
	secrets  map[string]string
	signer   gateway.Signer // the zero value adds no header
	headers  headerTemplates
	items    map[exchange.Item]*endpoint

	session    *session.Session // nil without a login
	login      *Login
	keySigner  gateway.Signer // signs the login of national-sharing; otherwise zero
	signatures map[string]Signature
}

// The department finds these optional interfaces by type assertions.
var (
	_ source.Reporter  = (*Client)(nil)
	_ attachment.Store = (*Client)(nil)
)

// endpoint is one item of a service.
type endpoint struct {
	Item
	item    *source.Mapping
	request requestTemplate
	conditions

	askedRows   int          // see pageSize
	longestPage atomic.Int64 // in rows, of all lookups
	// unpaged is the last check that a response has failed, for want of Paging.
	unpaged atomic.Pointer[quality.Check]
}

// Open returns the finder of the items, and connects to nothing yet.
func (s *Config) Open(o source.Office, items []*source.Mapping) (source.Finder, error) {
	w := &Client{url: strings.TrimSuffix(s.URL, "/"), clock: o.Clock, encoding: s.Encoding,
		items: map[exchange.Item]*endpoint{}, signatures: s.Signatures}
	switch strings.ToLower(s.Encoding) {
	case "", "utf-8":
	case "gbk", "gb18030":
		w.charset = strings.ToUpper(s.Encoding)
	default:
		return nil, errors.New("encoding must be utf-8, gbk or gb18030")
	}
	conf, err := s.tlsConfig()
	if err != nil {
		return nil, err
	}
	if err := w.readCredentials(s); err != nil {
		return nil, err
	}
	withLogin := *s
	if w.signer.Scheme == gateway.Sharing {
		if withLogin.Login, err = sharingLogin(s); err != nil {
			return nil, fmt.Errorf("gateway: %w", err)
		}
		w.keySigner = w.signer
		w.signer.Secret = "" // so that it signs with the login's token
	}
	if withLogin.Login != nil {
		if err := w.openLogin(withLogin); err != nil {
			return nil, fmt.Errorf("login: %w", err)
		}
	}
	if w.headers, err = w.parseSharedHeaders(s.Headers); err != nil {
		return nil, err
	}
	for _, item := range items {
		e := &endpoint{Item: s.Items[item.Item], item: item}
		e.askedRows = e.pageSize()
		if e.conditions, err = newConditions(s, e.Item); err != nil {
			return nil, fmt.Errorf("%s: %w", item.Item, err)
		}
		if e.request, err = w.parseRequest(e); err == nil {
			err = errors.Join(e.checkFields(), e.checkPaging())
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %w", source.ErrMapping, item.Item, err)
		}
		w.items[item.Item] = e
	}
	// No proxy of the environment. readBody decompresses, within its limit.
	w.client = http.Client{Transport: &http.Transport{TLSClientConfig: conf, DisableCompression: true,
		MaxIdleConnsPerHost: source.IdleConnections(items), IdleConnTimeout: source.IdleTimeout,
		TLSHandshakeTimeout: source.MaxWithin, MaxResponseHeaderBytes: 64 << 10},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return w, nil
}

// tlsConfig checks the URL and returns nil for plain HTTP.
func (s *Config) tlsConfig() (*tls.Config, error) {
	base, err := url.Parse(s.URL)
	switch {
	case err != nil || base.Scheme != "https" && base.Scheme != "http" || base.Host == "" || base.User != nil ||
		base.RawQuery+base.Fragment != "":
		return nil, errors.New("url is not https://HOST/PATH")
	case base.Scheme == "http" && !s.PlainHTTP:
		return nil, errors.New("url is not encrypted: use https, or accept that with plain_http: true")
	case base.Scheme == "http" && s.CA+s.Cert+s.Key != "":
		return nil, errors.New("ca, cert and key need an https url")
	case base.Scheme == "http":
		return nil, nil
	}
	conf := &tls.Config{MinVersion: tls.VersionTLS12}
	if conf.RootCAs, err = source.ReadRoots(s.CA); err != nil {
		return nil, fmt.Errorf("ca: %w", err)
	}
	if s.Cert+s.Key != "" {
		own, err := tls.LoadX509KeyPair(s.Cert, s.Key)
		if err != nil {
			return nil, fmt.Errorf("cert and key: %w", err)
		}
		conf.Certificates = []tls.Certificate{own}
	}
	return conf, nil
}

func (w *Client) readCredentials(s *Config) (err error) {
	if s.TokenFile != "" {
		token, err := os.ReadFile(s.TokenFile)
		if err != nil {
			return err
		}
		w.token = strings.TrimSpace(string(exchange.Typed(token)))
	}
	w.secrets = map[string]string{}
	for name, secret := range s.Secrets {
		if secret == nil || !exchange.Field(name).Valid() {
			return fmt.Errorf("secrets.%s: want a name in lower case, and {file: FILE}", name)
		}
		if w.secrets[name], err = readSecret(secret.File); err != nil {
			return fmt.Errorf("secrets.%s: %w", name, err)
		}
	}
	if g := s.Gateway; g != nil {
		w.signer = gateway.Signer{Scheme: g.Scheme, ID: string(g.ID), ServiceID: string(g.ServiceID),
			LowerCase: g.LowerCase}
		if err := w.signer.Check(); err != nil {
			return fmt.Errorf("gateway: %w", err)
		}
		if w.signer.Secret, err = readSecret(g.SecretFile); err != nil && (g.SecretFile != "" || s.Login == nil) {
			return fmt.Errorf("gateway.secret_file: %w", err)
		}
	}
	return nil
}

func readSecret(file string) (string, error) {
	raw, err := os.ReadFile(file)
	secret := strings.TrimSpace(string(exchange.Typed(raw)))
	if err == nil && (secret == "" || strings.ContainsFunc(secret, unicode.IsControl)) {
		err = fmt.Errorf("%s must have one line of UTF-8 text", file)
	}
	return secret, err
}

// Close implements source.Finder.
func (w *Client) Close() error {
	w.client.CloseIdleConnections()
	return nil
}

// FindAll implements source.Finder.
func (w *Client) FindAll(
	ctx context.Context, item exchange.CatalogueItem, id string,
) (found source.RecordSet, err error) {
	e := w.items[item.Item]
	rows, asOf, err := w.lookUp(ctx, e, id)
	found.AsOf = asOf
	found.Read = err == nil || errors.Is(err, source.ErrNoRecord)
	if len(rows) > 1 && !item.NeedsLists() && e.item.Contract.Filters == nil {
		return found, source.ErrAmbiguous
	}
	found.Held = e.checkPagingStated(len(rows))
	if errors.Is(err, source.ErrNoRecord) {
		return found, nil
	}
	for i := 0; err == nil && i < len(rows); i++ {
		var r source.Record
		r, err = e.read(rows[i], id)
		found.Records = append(found.Records, r)
	}
	if err != nil {
		return source.RecordSet{}, err
	}
	return found, nil
}

// lookUp returns the subject's rows, at least one, or an error. It also returns the time of the data.
func (w *Client) lookUp(ctx context.Context, e *endpoint, id string) ([]responseRow, time.Time, error) {
	in, probe := newInputs(ctx, e, id, w.clock())
	rows, asOf, err := e.collect(in, func(in inputs) (response, error) { return w.send(ctx, e, in) })
	switch {
	case probe && errors.Is(err, lookup.ErrName):
		return nil, asOf, source.ErrNoRecord
	case probe && err == nil && e.SubjectOmitted:
		return nil, asOf, fmt.Errorf(
			"%w: it returns a record for an identifier that nobody has: check the request and none", source.ErrResponse)
	}
	return rows, asOf, err
}
