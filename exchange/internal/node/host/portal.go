package host

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
)

// Portal holds the credentials of the citizen portal, which runs if Listen.Portal is set.
type Portal struct {
	// Cert and Key are an HTTPS certificate that people's browsers trust. The default is Config.Web.
	Cert string `yaml:"cert,omitempty"`
	Key  string `yaml:"key,omitempty"`
	// Clients are the portal's registrations at the baseline's issuers that gave it a secret.
	Clients []PortalClient `yaml:"clients,omitempty"`
}

// A PortalClient names the file with the portal's client secret at one issuer.
type PortalClient struct {
	Issuer     string `yaml:"issuer"` // its code in the baseline
	SecretFile string `yaml:"secret_file"`
}

// PortalURL returns the address at which people reach the portal.
func PortalURL(c Config) string { return "https://" + strings.TrimSuffix(Advertised(c).Portal, ":443") }

func checkPortal(c Config) error {
	if c.Listen.Portal == "" {
		if c.Portal != nil || c.Advertise.Portal != "" {
			return errors.New("listen.portal is missing: set it, or remove portal and advertise.portal")
		}
		return nil
	}
	if _, _, err := net.SplitHostPort(c.Listen.Portal); err != nil {
		return errors.New("listen.portal is not host:port")
	}
	if Advertised(c).Portal == "" {
		return errors.New("advertise.portal is missing: listen.portal names all interfaces, " +
			"so give the host:port at which people reach the portal")
	}
	if err := governance.CheckAddress(Advertised(c).Portal); err != nil {
		return fmt.Errorf("advertise.portal: %w", err)
	}
	if c.Portal == nil {
		return nil
	}
	if (c.Portal.Cert == "") != (c.Portal.Key == "") {
		return errors.New("portal.cert and portal.key: set both or neither")
	}
	for _, client := range c.Portal.Clients {
		if client.Issuer == "" || client.SecretFile == "" {
			return errors.New("portal.clients: each needs issuer and secret_file")
		}
	}
	return nil
}

// ReadClientSecrets returns the portal's secrets by the issuer's code.
func ReadClientSecrets(p Portal) (map[string]string, error) {
	secrets := map[string]string{}
	for _, client := range p.Clients {
		raw, err := os.ReadFile(client.SecretFile)
		if err != nil {
			return nil, fmt.Errorf("portal.clients: read the secret for %s: %w", client.Issuer, err)
		}
		if secrets[client.Issuer] = strings.TrimSpace(string(raw)); secrets[client.Issuer] == "" {
			return nil, fmt.Errorf("portal.clients: %s is empty", client.SecretFile)
		}
	}
	return secrets, nil
}

// oidcTransport returns the transport to the OpenID Connect issuers. It trusts oidc_ca beside the system's roots,
// because the baseline may also list an issuer with a public certificate.
func oidcTransport(c Config) (http.RoundTripper, error) {
	if c.OIDCCA == "" {
		return http.DefaultTransport, nil
	}
	file, err := os.ReadFile(c.OIDCCA)
	if err != nil {
		return nil, fmt.Errorf("oidc_ca: %w", err)
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(exchange.Typed(file)) {
		return nil, exchange.Errorf("oidc_ca: %s contains no RSA or ECDSA certificate in PEM form", c.OIDCCA)
	}
	return &http.Transport{TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots},
		Proxy: http.ProxyFromEnvironment, ForceAttemptHTTP2: true, TLSHandshakeTimeout: 10 * time.Second,
		IdleConnTimeout: time.Minute}, nil
}
