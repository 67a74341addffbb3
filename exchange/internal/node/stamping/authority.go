package stamping

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/rfc3161"
	"xinqiao/exchange"
)

// An Authority is the time-stamping authority in a node's configuration.
type Authority struct {
	URL      string        `yaml:"url"`
	Root     string        `yaml:"root"`               // the file with the certificates that its tokens must lead to
	Hash     string        `yaml:"hash,omitempty"`     // of the stamped statement; sha256 by default
	Policy   string        `yaml:"policy,omitempty"`   // a dotted object identifier
	Interval time.Duration `yaml:"interval,omitempty"` // between stamps while the ledger grows; an hour by default

	// The other settings need https. User and PasswordFile are for HTTP Basic, and TokenFile holds a bearer token.
	CA           string `yaml:"ca,omitempty"`
	Cert         string `yaml:"cert,omitempty"`
	Key          string `yaml:"key,omitempty"`
	User         string `yaml:"user,omitempty"`
	PasswordFile string `yaml:"password_file,omitempty"`
	TokenFile    string `yaml:"token_file,omitempty"`
}

func (a *Authority) hash() rfc3161.Hash { return cmp.Or(rfc3161.Hash(a.Hash), rfc3161.SHA256) }

// host is the part of the URL that can have no secret.
func (a *Authority) host() string {
	u, err := url.Parse(a.URL)
	if err != nil {
		return ""
	}
	return u.Host
}

func (a *Authority) interval() time.Duration { return cmp.Or(a.Interval, time.Hour) }

// Check validates the settings, if there are any. It reads no file, and does not quote the URL, which may have a token.
func (a *Authority) Check() error {
	if a == nil {
		return nil
	}
	u, err := url.Parse(a.URL)
	switch {
	case err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http":
		return errors.New("timestamps.url: want http://host/path or https://host/path")
	case u.User != nil:
		return errors.New("timestamps.url contains a user name: use user and password_file instead")
	case a.Root == "":
		return errors.New("timestamps.root is missing: name the file with the authority's root certificate")
	case a.interval() < time.Second || a.interval() > renewEvery:
		return errors.New("timestamps.interval: want 1s to 24h, such as 30m")
	case (a.Cert == "") != (a.Key == "") || (a.User == "") != (a.PasswordFile == ""):
		return errors.New("timestamps: cert and key go together, and so do user and password_file")
	case a.User != "" && a.TokenFile != "":
		return errors.New("timestamps: want either user or token_file")
	case u.Scheme == "http" && a.CA+a.Cert+a.User+a.TokenFile != "":
		return errors.New("timestamps: ca, cert, user and token_file need an https url")
	}
	if _, err := rfc3161.NewRequest(a.hash(), nil, a.Policy); err != nil {
		return fmt.Errorf("timestamps: %w", err)
	}
	return nil
}

// CheckFiles reads the files of the settings, and returns when the last of the roots expires.
func CheckFiles(a *Authority) (time.Time, error) {
	c, err := a.load()
	if err != nil {
		return time.Time{}, err
	}
	return c.roots.Expires(), nil
}

// load reads the files. Each attempt does so, so that replacing one needs no restart.
func (a *Authority) load() (*client, error) {
	file, err := os.ReadFile(a.Root)
	if err != nil {
		return nil, fmt.Errorf("timestamps.root: %w", err)
	}
	roots, err := rfc3161.ParseRoots(file)
	if err != nil {
		return nil, fmt.Errorf("timestamps.root: %s: %w", a.Root, err)
	}
	trust, err := a.tlsConfig()
	if err != nil {
		return nil, err
	}
	secret, err := a.secret()
	if err != nil {
		return nil, err
	}
	return &client{Authority: a, roots: roots, secret: secret, http: &http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: trust, DisableKeepAlives: true,
			MaxResponseHeaderBytes: 64 << 10},
	}}, nil
}

func (a *Authority) tlsConfig() (*tls.Config, error) {
	trust := &tls.Config{MinVersion: tls.VersionTLS12}
	if a.CA != "" {
		file, err := os.ReadFile(a.CA)
		if err != nil {
			return nil, fmt.Errorf("timestamps.ca: %w", err)
		}
		trust.RootCAs = x509.NewCertPool()
		if pem, _ := cert.ToPEM(file); !trust.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("timestamps.ca: %s has no RSA or ECDSA certificate", a.CA)
		}
	}
	if a.Cert != "" {
		own, err := tls.LoadX509KeyPair(a.Cert, a.Key)
		if err != nil {
			return nil, fmt.Errorf("timestamps.cert and timestamps.key: %w", err)
		}
		trust.Certificates = []tls.Certificate{own}
	}
	return trust, nil
}

// secret returns the password or the token, or "" if there is neither.
func (a *Authority) secret() (string, error) {
	path := cmp.Or(a.PasswordFile, a.TokenFile)
	if path == "" {
		return "", nil
	}
	file, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("timestamps: read the password or token: %w", err)
	}
	secret := strings.TrimSpace(string(exchange.Typed(file)))
	if secret == "" || strings.ContainsAny(secret, "\r\n") {
		return "", fmt.Errorf("timestamps: %s must have one line with the password or token", path)
	}
	return secret, nil
}
