package rfc3161

import (
	"crypto"
	_ "crypto/sha256" // for crypto.SHA256
	_ "crypto/sha512" // for crypto.SHA384 and crypto.SHA512
	"encoding/asn1"

	"github.com/emmansun/gmsm/pkcs7"

	"xinqiao/crypto/gm"
)

// A Hash names a hash function, as OpenSSL does.
type Hash string

// The supported hash functions.
const (
	SHA256 Hash = "sha256"
	SHA384 Hash = "sha384"
	SHA512 Hash = "sha512"
	SM3    Hash = "sm3"
)

// Valid reports whether h is supported.
func (h Hash) Valid() bool { return h.oid() != nil }

func (h Hash) oid() asn1.ObjectIdentifier {
	return map[Hash]asn1.ObjectIdentifier{
		SHA256: pkcs7.OIDDigestAlgorithmSHA256,
		SHA384: pkcs7.OIDDigestAlgorithmSHA384,
		SHA512: pkcs7.OIDDigestAlgorithmSHA512,
		SM3:    pkcs7.OIDDigestAlgorithmSM3,
	}[h]
}

// standard returns zero for SM3, which the standard library lacks.
func (h Hash) standard() crypto.Hash {
	return map[Hash]crypto.Hash{SHA256: crypto.SHA256, SHA384: crypto.SHA384, SHA512: crypto.SHA512}[h]
}

func (h Hash) sum(data []byte) []byte {
	if h == SM3 {
		digest := gm.Emmansun().Sum(data)
		return digest[:]
	}
	state := h.standard().New()
	state.Write(data)
	return state.Sum(nil)
}

func hashOf(oid asn1.ObjectIdentifier) (Hash, error) {
	for _, h := range []Hash{SHA256, SHA384, SHA512, SM3} {
		if oid.Equal(h.oid()) {
			return h, nil
		}
	}
	return "", failure(ErrUnsupported, "hash function %s", oid)
}
