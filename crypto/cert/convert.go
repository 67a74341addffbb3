package cert

import (
	"bytes"
	"crypto/tls"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"math"
	"slices"

	"github.com/emmansun/gmsm/pkcs7"
	"golang.org/x/crypto/cryptobyte"
	cbasn1 "golang.org/x/crypto/cryptobyte/asn1"

	"xinqiao/crypto/internal/armor"
)

// maxPKCS7 bounds a PKCS #7 file, in bytes: the BER parser is quadratic in the nesting depth.
const maxPKCS7 = 64 << 10

var errEncoding = fmt.Errorf("%w: want PEM, DER, base64, hex or PKCS #7 (.p7b)", ErrFile)

// ToPEM converts a file of certificates, CRLs or signing requests to PEM. It reads PEM, DER, base64, hex and
// PKCS #7, and never changes signed bytes. Certificates from PKCS #7 are sorted so that each precedes its issuer.
// Errors are ErrFile.
func ToPEM(file []byte) ([]byte, error) {
	// Binary first: a DER certificate can contain PEM text in one of its fields.
	data, _ := armor.Decode(file)
	switch {
	case armor.IsPKCS12(data):
		return nil, fmt.Errorf("%w: %w", ErrFile, armor.ErrPKCS12)
	case armor.IsPKCS7(data):
		return pkcs7ToPEM(data)
	}
	if converted, ok := derToPEM(data); ok {
		return converted, nil
	}
	text := armor.Text(file)
	switch block, rest := pem.Decode(text); {
	case block == nil:
		return nil, errEncoding
	case armor.IsPKCS7(block.Bytes) && len(bytes.TrimSpace(rest)) == 0: // Windows labels it CERTIFICATE
		return pkcs7ToPEM(block.Bytes)
	}
	return bytes.ReplaceAll(text, []byte("NEW "+pemCSR), []byte(pemCSR)), nil // keytool's label
}

// derToPEM converts one or more concatenated signed objects.
func derToPEM(in cryptobyte.String) (file []byte, ok bool) {
	for !in.Empty() {
		var der cryptobyte.String
		if !in.ReadASN1Element(&der, cbasn1.SEQUENCE) {
			return nil, false
		}
		object, ok := splitSigned(der)
		if !ok {
			return nil, false
		}
		file = append(file, pem.EncodeToMemory(&pem.Block{Type: object.label(), Bytes: der})...)
	}
	return file, len(file) > 0
}

func pkcs7ToPEM(ber []byte) (file []byte, err error) {
	defer func() {
		if p := recover(); p != nil || err != nil || len(file) == 0 {
			file, err = nil, fmt.Errorf("%w: cannot read certificates from this PKCS #7 file; convert it with "+
				"`openssl pkcs7 -print_certs -in FILE` (add -inform DER for a binary file)", ErrFile)
		}
	}()
	if len(ber) > maxPKCS7 {
		return nil, ErrFile
	}
	parsed, err := pkcs7.Parse(ber)
	if err != nil {
		return nil, err
	}
	var certificates [][]byte
	for _, c := range parsed.Certificates {
		certificates = append(certificates, c.Raw)
	}
	for _, der := range leafFirst(certificates) {
		file = append(file, EncodePEM(der)...)
	}
	for _, list := range parsed.CRLs {
		der, err := asn1.Marshal(list) // the signed part keeps its raw bytes
		if err != nil {
			return nil, err
		}
		file = append(file, EncodeRevocations(der)...)
	}
	return file, nil
}

// leafFirst sorts certificates by the number of issuers that the list has above each, in descending order.
func leafFirst(list [][]byte) [][]byte {
	issuerOf := map[string]string{}
	for _, der := range list {
		if subject, issuer := rawNames(der); subject != issuer {
			issuerOf[subject] = issuer
		}
	}
	depth := func(der []byte) (n int) {
		for name, _ := rawNames(der); issuerOf[name] != "" && n < len(list); name = issuerOf[name] {
			n++
		}
		return n
	}
	slices.SortStableFunc(list, func(a, b []byte) int { return depth(b) - depth(a) })
	return list
}

// decodeFile is decodeBlocks for any encoding that ToPEM reads.
func decodeFile(file []byte, most int, types ...string) ([]*pem.Block, error) {
	text, err := ToPEM(file)
	if err != nil {
		return nil, err
	}
	return decodeBlocks(text, most, types...)
}

// DecodeAll returns every certificate, CRL and signing request of a file (see ToPEM). Errors are ErrFile.
func DecodeAll(file []byte) ([]*pem.Block, error) {
	return decodeFile(file, math.MaxInt, pemCertificate, pemCRL, pemCSR)
}

// DecodeChain is DecodePEM for a file supplied by a user, in any encoding that ToPEM reads. A root at the end of
// the chain, as PKCS #7 files have it, is dropped. Errors are ErrFile.
func DecodeChain(file []byte) ([]byte, error) {
	blocks, err := decodeFile(file, maxLinks+maxRollovers+1, pemCertificate)
	if err != nil {
		return nil, err
	}
	if last := len(blocks) - 1; selfIssued(blocks[last].Bytes) && !selfIssued(blocks[0].Bytes) {
		blocks = blocks[:last]
	}
	return joinChain(blocks)
}

// WebKeyPair is tls.X509KeyPair for a certificate in any encoding that ToPEM reads, and a key as PEM, DER, base64
// or hex.
func WebKeyPair(certFile, keyFile []byte) (tls.Certificate, error) {
	certPEM, err := ToPEM(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	keyPEM := armor.Text(keyFile)
	if block, _ := pem.Decode(keyPEM); block == nil {
		der, _ := armor.Decode(keyFile)
		if armor.IsPKCS12(der) {
			return tls.Certificate{}, armor.ErrPKCS12
		}
		keyPEM = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	}
	return tls.X509KeyPair(certPEM, keyPEM)
}
