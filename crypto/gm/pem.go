package gm

import (
	stdasn1 "encoding/asn1"
	"encoding/pem"
	"errors"

	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/crypto/cryptobyte/asn1"
)

// PEM block types of the key files that openssl 3 writes.
const (
	pemPrivate   = "PRIVATE KEY"
	pemEncrypted = "ENCRYPTED PRIVATE KEY"
	pemPublic    = "PUBLIC KEY"
)

// MaxKeyFile bounds a key file, in bytes. Even with a page of text around the key
// it is far from that; a parser of PEM looks at all of a file for its first block.
const MaxKeyFile = 64 << 10

// ErrKeyFile reports a file that is no SM2 key in the form that is asked for.
var ErrKeyFile = errors.New("not an SM2 key file")

// oidECPublicKey is id-ecPublicKey (RFC 5480).
func oidECPublicKey() stdasn1.ObjectIdentifier {
	return stdasn1.ObjectIdentifier{1, 2, 840, 10045, 2, 1}
}

// oidSM2 is the curve sm2p256v1 (GM/T 0006).
func oidSM2() stdasn1.ObjectIdentifier {
	return stdasn1.ObjectIdentifier{1, 2, 156, 10197, 1, 301}
}

// MarshalPrivatePEM returns key as plain PKCS #8 (RFC 5208, RFC 5915), the form
// `openssl genpkey -algorithm SM2` writes. The result is the key in the clear:
// it is for tools, never for a node.
func MarshalPrivatePEM(key *PrivateKey) []byte {
	scalar := key.Scalar()
	defer clear(scalar)
	var b cryptobyte.Builder
	b.AddASN1(asn1.SEQUENCE, func(b *cryptobyte.Builder) {
		b.AddASN1Int64(0)
		addAlgorithm(b)
		b.AddASN1(asn1.OCTET_STRING, func(b *cryptobyte.Builder) {
			b.AddASN1(asn1.SEQUENCE, func(b *cryptobyte.Builder) {
				b.AddASN1Int64(1)
				b.AddASN1OctetString(scalar)
				b.AddASN1(asn1.Tag(1).ContextSpecific().Constructed(), func(b *cryptobyte.Builder) {
					b.AddASN1BitString(key.public.point[:])
				})
			})
		})
	})
	return pem.EncodeToMemory(&pem.Block{Type: pemPrivate, Bytes: b.BytesOrPanic()})
}

// MarshalPublicPEM returns key as SubjectPublicKeyInfo (RFC 5480), the form
// `openssl pkey -pubout` writes.
func MarshalPublicPEM(key PublicKey) []byte {
	var b cryptobyte.Builder
	b.AddASN1(asn1.SEQUENCE, func(b *cryptobyte.Builder) {
		addAlgorithm(b)
		b.AddASN1BitString(key.point[:])
	})
	return pem.EncodeToMemory(&pem.Block{Type: pemPublic, Bytes: b.BytesOrPanic()})
}

func addAlgorithm(b *cryptobyte.Builder) {
	b.AddASN1(asn1.SEQUENCE, func(b *cryptobyte.Builder) {
		b.AddASN1ObjectIdentifier(oidECPublicKey())
		b.AddASN1ObjectIdentifier(oidSM2())
	})
}
