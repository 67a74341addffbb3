// Package client is the Go library, with which a department's system calls its own node. Start with
// [Client.CallEndpoint].
//
// Every method returns the nouns of package exchange. What the node refuses
// comes back as *exchange.Error with the kind, code, pointer and reasons of its
// problem document; a denial of an exchange is an answer, not an error.
//
// Every call may be repeated without harm: reads change nothing, a withdrawal
// is idempotent and the others carry a key. So a call goes on, with the same
// key, for as long as the node says that it may succeed later and the caller's
// context lasts. Give each context a deadline.
//
// The package is stable: the changelog announces every change that can break a caller.
package client

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
)

// Limits of one attempt. An exchange waits for another department and for the
// ledger, so the time is generous; a call that outlasts it is sent again.
const (
	dialTimeout    = 10 * time.Second
	headerTimeout  = 60 * time.Second
	attemptTimeout = 2 * time.Minute
	maxHeader      = 64 << 10
	maxIdle        = 64
)

// Client calls one node. It is safe for concurrent use and prints without its
// token.
type Client struct {
	base  string
	token string
	sign  *signing // in place of the token
	lang  string
	http  *http.Client
	retry bool
	later bool // does not wait for what is answered later
	wait  func(ctx context.Context, d time.Duration) error
	err   *exchange.Error // what is wrong with the arguments of New

	onRetry    func(exchange.Error)
	maxWait    time.Duration  // of the backoff
	standby    string         // the other host's address
	moves      *atomic.Uint64 // changes of host, shared by copies; odd selects standby; nil with one address
	probes     *[2]hostProbe  // shared like moves
	maxSilence time.Duration  // hostSilence, or less in tests
}

// New returns a client of the node at baseURL ("https://node.example:8443"). ca
// holds the roots that the node's TLS certificate must chain to; nil means the
// system's. Only https is spoken, from TLS 1.3, and never through a proxy: the
// token goes to the node and nowhere else. What is wrong with the arguments is
// the error of every call.
func New(baseURL string, ca *x509.CertPool, token string) *Client {
	c := dial(baseURL, ca)
	c.token = token
	if c.err == nil && (token == "" || strings.ContainsAny(token, " \t\r\n")) {
		c.err = unusable("the token is empty or has a space in it; the node's operator issues one to each system")
	}
	return c
}

// NewMutual is New for a system that the node knows by its TLS client certificate alone (mutual
// TLS, RFC 8446 section 4.3.2).
func NewMutual(baseURL string, ca *x509.CertPool, cert tls.Certificate) *Client {
	return dial(baseURL, ca).WithCertificate(cert)
}

// dial returns a client without credentials.
func dial(baseURL string, ca *x509.CertPool) *Client {
	c := &Client{base: strings.TrimSuffix(baseURL, "/"), lang: "zh-CN", retry: true, wait: sleep, maxWait: maxWait,
		err: checkURL(baseURL)}
	c.http = &http.Client{Timeout: attemptTimeout, CheckRedirect: stay, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: ca, MinVersion: tls.VersionTLS13}, TLSHandshakeTimeout: dialTimeout,
		DialContext:           (&net.Dialer{Timeout: dialTimeout, KeepAlive: 30 * time.Second}).DialContext,
		ResponseHeaderTimeout: headerTimeout, MaxResponseHeaderBytes: maxHeader, MaxIdleConnsPerHost: maxIdle,
		IdleConnTimeout: 90 * time.Second, ForceAttemptHTTP2: true, DisableCompression: true}}
	return c
}

func checkURL(baseURL string) *exchange.Error {
	u, err := url.Parse(baseURL)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil || u.RawQuery != "" ||
		u.Fragment != "" {
		return unusable(`the node's address does not have the form "https://host:port"`)
	}
	return nil
}

func unusable(msg string) *exchange.Error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "client.New", Msg: msg,
		Hint: "correct the configuration of this client; nothing was sent"}
}

// stay follows no redirect: it would carry the token elsewhere.
func stay(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// Once returns a copy that sends each call exactly once, for tests and
// demonstrations of failures. It opens a connection per call, because net/http
// itself sends a keyed request again when a kept connection turns out closed.
func (c *Client) Once() *Client {
	other := c.over(func(tr *http.Transport) { tr.DisableKeepAlives = true })
	other.retry = false
	return other
}

// WithClock returns a copy that dates its request signatures by now instead of the system's clock. It is for tests
// against nodes on another clock.
func (c *Client) WithClock(now func() time.Time) *Client {
	other := *c
	if c.sign != nil {
		other.sign = new(*c.sign)
		other.sign.now = now
	}
	return &other
}

// WithCertificate returns a copy that shows the system's TLS client certificate, beside its token
// or signature.
func (c *Client) WithCertificate(cert tls.Certificate) *Client {
	return c.over(func(tr *http.Transport) { tr.TLSClientConfig.Certificates = []tls.Certificate{cert} })
}

// over returns a copy with connections of its own.
func (c *Client) over(change func(*http.Transport)) *Client {
	other := *c
	if tr, ok := c.http.Transport.(*http.Transport); ok {
		tr = tr.Clone()
		change(tr)
		other.http = &http.Client{Timeout: c.http.Timeout, CheckRedirect: c.http.CheckRedirect, Transport: tr}
	}
	return &other
}

// Later returns a copy that does not wait for what cannot be answered yet: Ask returns an Answer
// with an ID and the outcome Undecided, and the node goes on asking. Answer has the answer when
// there is one; Cancel takes the question back.
func (c *Client) Later() *Client {
	other := *c
	other.later = true
	return &other
}

// In returns a copy that asks for texts in lang, "zh-CN" (as New does) or "en".
func (c *Client) In(lang string) *Client {
	other := *c
	other.lang = lang
	return &other
}

// OnRetry returns a copy that calls fn with the error of each attempt that it is going to repeat. fn runs on the
// goroutine that made the call.
func (c *Client) OnRetry(fn func(exchange.Error)) *Client {
	other := *c
	other.onRetry = fn
	return &other
}

// NewKey returns a fresh idempotency key. Keep it with the case until the
// question has an answer: it is what makes asking again safe. Any other
// text that is unique to the request, in any script, is a key too.
func NewKey() string {
	var b [16]byte
	rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// String names the node, not the token.
func (c Client) String() string { return "client of " + c.base }

// GoString is String, so that %#v withholds the token too.
func (c Client) GoString() string { return c.String() }

func sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-t.C:
		return nil
	}
}
