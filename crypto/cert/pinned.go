package cert

import "crypto/x509"

// ParsePinned reads an SM2 certificate, which crypto/x509 refuses, for comparison with others.
// The result has the raw encodings and the validity period, and no public key.
func ParsePinned(der []byte) (*x509.Certificate, error) {
	c, _, err := readExternal(der)
	if err != nil {
		return nil, err
	}
	return &x509.Certificate{Raw: c.Raw, RawIssuer: c.RawIssuer, RawSubjectPublicKeyInfo: c.RawSubjectPublicKeyInfo,
		NotBefore: c.NotBefore, NotAfter: c.NotAfter}, nil
}
