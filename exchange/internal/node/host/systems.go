package host

import (
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/endpoint"
	"xinqiao/exchange/internal/server"
)

// ReadSystems reads the configured systems into the form the API compares with.
func ReadSystems(c Config) ([]server.System, error) {
	list := make([]server.System, len(c.Systems))
	for i, s := range c.Systems {
		var err error
		if list[i], err = readSystem(s, c.Web.ProxyCertHeader != ""); err != nil {
			return nil, fmt.Errorf("system %s: %w", s.Name, err)
		}
	}
	return list, nil
}

func readSystem(s System, forwarded bool) (server.System, error) {
	until, err := time.Parse(time.RFC3339, s.Expires)
	if err != nil {
		return server.System{}, fmt.Errorf("expires: %w", err)
	}
	sys := server.System{Name: s.Name, Signed: s.Signed, Scopes: s.Scopes, Expires: until.UTC(), Rate: s.Rate, Unit: s.Unit}
	if _, err := endpoint.NewAll(s.Endpoints); err != nil {
		return server.System{}, err
	}
	sys.Endpoints = s.Endpoints
	if sys.Rate == 0 {
		sys.Rate = defaultRate
	}
	if s.Token != "" {
		hash, err := hex.DecodeString(s.Token)
		// Zeros stand in the example. They would read as no token, and let a certificate alone do.
		if err != nil || len(hash) != gm.HashSize || gm.Digest(hash) == (gm.Digest{}) {
			return server.System{}, errors.New("token_sm3 is not the SM3 hash of a token, in 64 hexadecimal digits")
		}
		sys.TokenHash = gm.Digest(hash)
	}
	if s.Key != "" {
		file, err := os.ReadFile(s.Key)
		if err == nil {
			sys.Key, err = gm.ParsePublicPEM(file)
		}
		if err != nil {
			return server.System{}, fmt.Errorf("key: %w", err)
		}
	}
	for _, path := range s.Certificates {
		c, err := readClientCertificate(path, forwarded)
		if err != nil {
			return server.System{}, fmt.Errorf("certificates: %w", err)
		}
		sys.Certificates = append(sys.Certificates, c)
	}
	return sys, nil
}

// readClientCertificate accepts an SM2 certificate only if a gateway forwards certificates.
func readClientCertificate(path string, forwarded bool) (*x509.Certificate, error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if file, err = cert.ToPEM(file); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	block, _ := pem.Decode(file)
	if block == nil || block.Type != "CERTIFICATE" {
		return nil, fmt.Errorf("%s must start with a PEM certificate; do not include the private key", path)
	}
	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil && forwarded {
		c, err = cert.ParsePinned(block.Bytes)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w; TLS takes P-256 or RSA here; an SM2 certificate needs a gateway and "+
			"web.proxy_cert_header, and an SM2 public key goes under key", path, err)
	}
	return c, nil
}
