package cli

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/fileio"
)

// nodeFlags say which node to ask, and as which system.
type nodeFlags struct {
	url, ca               string
	token                 string
	system, systemKey     string
	clientCert, clientKey string
}

// setting is a flag that the environment can stand in for: XINQIAO_ and its name.
type setting struct {
	name, help string
	value      *string
}

func (f *nodeFlags) settings() []setting {
	return []setting{
		{"node", "node URL, https://host:port", &f.url},
		{"ca", "web CA certificate, PEM", &f.ca},
		{"token-file", "file with the calling system's token", &f.token},
		{"system", "name of the calling system, for signed requests", &f.system},
		{"system-key", "SM2 private key of the calling system, PEM", &f.systemKey},
		{"client-cert", "TLS client certificate, PEM", &f.clientCert},
		{"client-key", "TLS client private key, PEM", &f.clientKey},
	}
}

// APIFlags adds the flags that select a node's API and the calling system, and -o. Subcommands inherit them.
func APIFlags(cmd *cobra.Command) {
	flags := cmd.PersistentFlags()
	for _, s := range new(nodeFlags).settings() {
		env := "XINQIAO_" + strings.ToUpper(strings.ReplaceAll(s.name, "-", "_"))
		flags.String(s.name, os.Getenv(env), s.help+" (or "+env+")")
		flags.Lookup(s.name).DefValue = "" // help does not depend on the environment
	}
	InheritedOutputFlag(cmd)
}

// check refuses flags that name no node, or not exactly one system.
func (f *nodeFlags) check() error {
	switch {
	case (f.system == "") != (f.systemKey == ""):
		return errors.New("--system and --system-key must be used together")
	case (f.clientCert == "") != (f.clientKey == ""):
		return errors.New("--client-cert and --client-key must be used together")
	case f.token != "" && f.system != "":
		return errors.New("--token-file (or XINQIAO_TOKEN_FILE) and --system are mutually exclusive")
	}
	var missing []string
	for _, v := range [][2]string{{f.url, "--node (or XINQIAO_NODE)"}, {f.ca, "--ca (or XINQIAO_CA)"},
		{f.token + f.system + f.clientCert, "--token-file (or XINQIAO_TOKEN_FILE) or --system or --client-cert"}} {
		if v[0] == "" {
			missing = append(missing, v[1])
		}
	}
	if missing != nil {
		return exchange.Errorf("missing connection settings: %s", strings.Join(missing, ", "))
	}
	return nil
}

// Client returns the client that the flags of APIFlags describe.
func Client(cmd *cobra.Command) (*client.Client, error) {
	var f nodeFlags
	for _, s := range f.settings() {
		*s.value = Flag(cmd, s.name)
	}
	if err := f.check(); err != nil {
		return nil, UsageError(cmd, err)
	}
	language := string(LocaleOf(cmd).Content())
	pool, err := ReadPool(f.ca)
	if err != nil {
		return nil, err
	}
	var cert tls.Certificate
	if f.clientCert != "" {
		if cert, err = ReadWebKeyPair(f.clientCert, f.clientKey); err != nil {
			return nil, exchange.Errorf("read the client certificate: %w", err)
		}
	}
	var c *client.Client
	url, standby, paired := strings.Cut(f.url, ",")
	switch {
	case f.token != "":
		token, err := fileio.ReadTextFile(f.token)
		if err != nil {
			return nil, exchange.Errorf("read the token: %w", err)
		}
		c = client.New(url, pool, strings.TrimSpace(string(token)))
	case f.system != "":
		key, err := fileio.ReadPrivateKey(cmd, f.systemKey)
		if err != nil {
			return nil, err
		}
		c = client.NewSigned(url, pool, f.system, httpsig.NewKey(gm.Emmansun(), key))
	default:
		c = client.NewMutual(url, pool, cert)
	}
	if paired {
		c = c.WithStandby(strings.TrimSpace(standby))
	}
	if f.clientCert != "" {
		c = c.WithCertificate(cert)
	}
	return c.In(language), nil
}

// NoticePath is the API call whose language is that of a citizen's notice.
const NoticePath = "/api/v1/authorities/notice"

// noticeClient returns c for calls that fetch a citizen's notice or a text to sign.
func noticeClient(cmd *cobra.Command, c *client.Client) *client.Client {
	return c.In(string(LocaleOf(cmd).Notice()))
}

// ReadWebKeyPair reads a TLS certificate and its private key.
func ReadWebKeyPair(certPath, keyPath string) (tls.Certificate, error) {
	certFile, certErr := fileio.ReadSmall(certPath)
	keyFile, keyErr := fileio.ReadSmall(keyPath)
	if err := cmp.Or(certErr, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	return cert.WebKeyPair(certFile, keyFile)
}

// ReadPool reads the web CA's certificate.
func ReadPool(path string) (*x509.CertPool, error) {
	ca, err := os.ReadFile(path)
	if err != nil {
		return nil, exchange.Errorf("read the CA: %w", err)
	}
	pool := x509.NewCertPool()
	if ca, err = cert.ToPEM(ca); err != nil || !pool.AppendCertsFromPEM(ca) {
		return nil, Hint(exchange.Errorf("%s contains no TLS certificate: %w", path, cmp.Or(err, cert.ErrFile)),
			"use web-ca.pem from the CA directory")
	}
	return pool, nil
}
