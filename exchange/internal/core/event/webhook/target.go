package webhook

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"xinqiao/exchange"
)

// Config is a calling system's webhook in the node's configuration.
type Config struct {
	// URL receives a POST for each event. Plain http is accepted only for a loopback address.
	URL string `yaml:"url"`
	// SecretFile holds the signing secret, or two on separate lines during a rotation.
	SecretFile string `yaml:"secret_file"`
	// CA is a PEM file with the roots of the target's certificate. Without it, the system's roots apply.
	CA string `yaml:"ca,omitempty"`
}

// Check validates the settings without reading files. Its errors do not quote the URL, which may contain a token.
func (c Config) Check() error {
	u, err := url.Parse(c.URL)
	switch {
	case err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http":
		return errors.New("url does not have the form https://host/path")
	case u.User != nil:
		return errors.New("url contains a user name: remove it, and verify the signature instead")
	case u.Scheme == "http" && !isLoopback(u.Hostname()):
		return errors.New("url must use https, unless its host is a loopback address such as 127.0.0.1")
	case c.SecretFile == "":
		return errors.New("secret_file is missing: create one with xinqiao event secret")
	}
	return nil
}

func isLoopback(host string) bool {
	addr, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && addr.IsLoopback()
}

// A Target is a webhook whose files have been read.
type Target struct {
	url     string
	signers []*standardwebhooks.Webhook
	client  *http.Client
	secrets []string
	files   string // the contents of secret_file and ca, to detect a change
}

const requestTimeout = 15 * time.Second

// Load reads the files of a webhook.
func (c Config) Load() (*Target, error) {
	raw, err := os.ReadFile(c.SecretFile)
	if err != nil {
		return nil, fmt.Errorf("secret_file: %w", err)
	}
	t := &Target{url: c.URL, secrets: strings.Fields(string(exchange.Typed(raw))), files: string(raw)}
	if t.signers, err = parseSecrets(raw); err != nil {
		return nil, fmt.Errorf("secret_file: %s: %w; create a secret with xinqiao event secret", c.SecretFile, err)
	}
	trust := &tls.Config{MinVersion: tls.VersionTLS12}
	if c.CA != "" {
		pem, err := os.ReadFile(c.CA)
		if err != nil {
			return nil, fmt.Errorf("ca: %w", err)
		}
		t.files += string(pem)
		if trust.RootCAs = x509.NewCertPool(); !trust.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("ca: %s has no PEM certificate", c.CA)
		}
	}
	t.client = &http.Client{
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{ // without a proxy
			TLSClientConfig: trust, IdleConnTimeout: time.Minute, MaxResponseHeaderBytes: 64 << 10,
		},
	}
	return t, nil
}

// parseSecrets reads one or two secrets in the form that Standard Webhooks prescribes. Errors never quote them.
func parseSecrets(file []byte) (signers []*standardwebhooks.Webhook, err error) {
	secrets := strings.Fields(string(exchange.Typed(file)))
	if len(secrets) < 1 || len(secrets) > 2 {
		return nil, fmt.Errorf("want one or two secrets, found %d", len(secrets))
	}
	for i, secret := range secrets {
		encoded, prefixed := strings.CutPrefix(secret, "whsec_")
		key, err := base64.StdEncoding.DecodeString(encoded)
		if !prefixed || err != nil || len(key) < 24 || len(key) > 64 {
			return nil, fmt.Errorf("secret %d is not whsec_ followed by 24 to 64 bytes in base64", i+1)
		}
		signer, err := standardwebhooks.NewWebhookRaw(key)
		if err != nil {
			return nil, err
		}
		signers = append(signers, signer)
	}
	return signers, nil
}

// Recipient returns what decides who gets the events and can sign as the node: the URL and each secret.
func (t *Target) Recipient() []string { return append([]string{t.url}, t.secrets...) }

// Address returns the target's host and port.
func (t *Target) Address() string {
	u, _ := url.Parse(t.url) // Check has parsed it
	if u.Port() != "" {
		return u.Host
	}
	if u.Scheme == "http" {
		return u.Host + ":80"
	}
	return u.Host + ":443"
}

// statusError is a response outside 2xx.
type statusError struct {
	status     int
	retryAfter time.Duration
}

func (e statusError) Error() string { return fmt.Sprintf("HTTP status %d", e.status) }

// post makes one attempt.
func (t *Target) post(ctx context.Context, e exchange.Event, now time.Time) error {
	body, err := json.Marshal(e)
	if err != nil {
		return err
	}
	signatures := make([]string, len(t.signers))
	for i, signer := range t.signers {
		if signatures[i], err = signer.Sign(e.ID, now, body); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, t.url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set(standardwebhooks.HeaderWebhookID, e.ID)
	req.Header.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	req.Header.Set(standardwebhooks.HeaderWebhookSignature, strings.Join(signatures, " "))
	res, err := t.client.Do(req)
	if quoted := (*url.Error)(nil); errors.As(err, &quoted) {
		return quoted.Err // without the URL
	} else if err != nil {
		return err
	}
	defer res.Body.Close()
	_, _ = io.CopyN(io.Discard, res.Body, 64<<10) // only so that the connection can be reused
	if res.StatusCode/100 == 2 {
		return nil
	}
	refused := statusError{status: res.StatusCode}
	if seconds, err := strconv.ParseUint(res.Header.Get("Retry-After"), 10, 31); err == nil {
		refused.retryAfter = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(res.Header.Get("Retry-After")); err == nil {
		refused.retryAfter = at.Sub(now)
	}
	return refused
}
