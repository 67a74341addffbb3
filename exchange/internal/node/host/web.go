package host

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/proxy"
)

// Web configures the HTTPS listener.
type Web struct {
	Cert string `yaml:"cert"`
	Key  string `yaml:"key"`
	// MinTLS is "1.3" (the default) or "1.2".
	MinTLS string `yaml:"min_tls,omitempty"`
	// ProxyHost is the gateway's name, for which requests and logins may be signed besides the names in Cert.
	ProxyHost string `yaml:"proxy_host,omitempty"`
	// ProxyCertHeader is the header in which trusted proxies forward the client certificate that they verified.
	ProxyCertHeader string `yaml:"proxy_cert_header,omitempty"`
}

// proxies returns whose forwarding headers count.
func proxies(c Config) (proxy.Trust, error) {
	return proxy.New(c.TrustedProxies, c.Web.ProxyCertHeader)
}

func checkWeb(c Config) error {
	switch w := c.Web; {
	case w.MinTLS != "" && w.MinTLS != "1.2" && w.MinTLS != "1.3":
		return fmt.Errorf(`web.min_tls is %q: want "1.2" or "1.3"`, w.MinTLS)
	case w.ProxyHost+w.ProxyCertHeader != "" && len(c.TrustedProxies) == 0:
		return errors.New("trusted_proxies is missing: web.proxy_host and web.proxy_cert_header need it")
	case w.ProxyHost != "" && governance.CheckAddress(net.JoinHostPort(w.ProxyHost, "443")) != nil:
		return fmt.Errorf("web.proxy_host is %q: want a name or IP address without scheme and port", w.ProxyHost)
	}
	_, err := proxies(c)
	return err
}

// WebTLS returns the HTTPS listener's settings, which always use the current certificate.
func (h *Host) WebTLS() *tls.Config {
	c := &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{"h2", "http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return h.ID.Web.Load(), nil }}
	if h.Config.Web.MinTLS == "1.2" { // with forward secrecy and authenticated encryption only
		c.MinVersion, c.CipherSuites = tls.VersionTLS12, []uint16{
			tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
			tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
			tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256}
	}
	return c
}

// ReachedAs reports whether name is in the web certificate or is the gateway's. A signature for any other name was
// meant for another node.
func (h *Host) ReachedAs(name string) bool {
	return h.ID.Web.Load().Leaf.VerifyHostname(name) == nil ||
		name != "" && strings.EqualFold(name, h.Config.Web.ProxyHost)
}
