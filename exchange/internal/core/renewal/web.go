package renewal

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"slices"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
)

// parseWeb reads exactly one HTTPS certificate.
func parseWeb(text string) (*x509.Certificate, error) {
	der, err := cert.DecodePEM([]byte(text))
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

// HostsOf returns the names and addresses in an HTTPS certificate.
func HostsOf(c *x509.Certificate) []string {
	hosts := slices.Clone(c.DNSNames)
	for _, ip := range c.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return hosts
}

// WebIssuer returns the CA in a PEM file that has signed an HTTPS certificate (DER), or nil. The certificate may have
// expired. A department refuses a reply unless one CA has signed both Request.PresentWeb and the new certificate.
func WebIssuer(cas, certificate []byte) *x509.Certificate {
	leaf, err := x509.ParseCertificate(certificate)
	if err != nil {
		return nil
	}
	cas, _ = cert.ToPEM(cas) // an unreadable file has no CA
	for block, rest := pem.Decode(cas); block != nil; block, rest = pem.Decode(rest) {
		ca, err := x509.ParseCertificate(block.Bytes)
		if err == nil && leaf.CheckSignatureFrom(ca) == nil {
			return ca
		}
	}
	return nil
}

// checkWeb checks the reply's HTTPS certificate against the request and the certificate that it would replace.
func (r Reply) checkWeb(req Request, t Trust) error {
	if len(req.WebKey) == 0 && r.Web == nil {
		return nil
	}
	key, _ := pem.Decode(req.WebKey)
	if r.Web == nil || key == nil || !bytes.Equal(key.Bytes, r.Web.RawSubjectPublicKeyInfo) {
		return exchange.Errorf("the reply has no HTTPS certificate for the requested key")
	}
	ca := WebIssuer(t.WebCA, t.Web.Raw)
	if ca == nil {
		return exchange.Errorf("web-ca.pem is missing, or is not the CA of the present HTTPS certificate")
	}
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	if _, err := r.Web.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: t.Now}); err != nil {
		return exchange.Errorf("the new HTTPS certificate is not from the present web CA, or is not valid now")
	}
	return keepsHosts(HostsOf(r.Web), slices.Concat(HostsOf(t.Web), req.WebHosts))
}
