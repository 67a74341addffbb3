package rfc3161

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/x509/pkix"
	"encoding/asn1"
	"slices"

	"github.com/emmansun/gmsm/pkcs7"
	"github.com/emmansun/gmsm/smx509"

	"xinqiao/crypto/gm"
)

const (
	oidTSTInfo     = "1.2.840.113549.1.9.16.1.4"
	oidRSAPSS      = "1.2.840.113549.1.1.10"
	oidExtKeyUsage = "2.5.29.37"
	minRSABits     = 2048
)

// signer returns the certificate that the signed attributes name by its hash (RFC 2634 or RFC 5035).
func (t *Token) signer(roots Roots) (*smx509.Certificate, error) {
	var attribute struct {
		IDs []struct {
			Algorithm pkix.AlgorithmIdentifier `asn1:"optional"`
			Digest    []byte
		}
	}
	read := func(arc int) bool {
		oid := asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 16, 2, arc}
		return t.signed.UnmarshalSignedAttribute(oid, &attribute) == nil && len(attribute.IDs) > 0
	}
	const version1, version2 = 12, 47
	sum := SHA256.sum
	switch {
	case read(version2):
		if oid := attribute.IDs[0].Algorithm.Algorithm; oid != nil {
			h, err := hashOf(oid)
			if err != nil {
				return nil, err
			}
			sum = h.sum
		}
	case read(version1):
		sum = func(der []byte) []byte {
			digest := sha1.Sum(der)
			return digest[:]
		}
	default:
		return nil, failure(ErrInvalid, "it has no signing-certificate attribute")
	}
	for _, c := range slices.Concat(t.signed.Certificates, roots.certificates) {
		if bytes.Equal(sum(c.Raw), attribute.IDs[0].Digest) {
			return c, nil
		}
	}
	return nil, failure(ErrUntrusted, "the signer's certificate is neither in the token nor among the roots")
}

// checkSignature replaces PKCS7.Verify, which ignores the content type and knows neither RSA-PSS nor the identifier
// SM2-with-SM3.
func (t *Token) checkSignature(signer *smx509.Certificate) error {
	info := t.signed.Signers[0]
	h, err := hashOf(info.DigestAlgorithm.Algorithm)
	if err != nil {
		return err
	}
	var contentType asn1.ObjectIdentifier
	err = t.signed.UnmarshalSignedAttribute(pkcs7.OIDAttributeContentType, &contentType)
	if err != nil || contentType.String() != oidTSTInfo {
		return failure(ErrInvalid, "its content was not signed as a time-stamp")
	}
	var digest []byte
	err = t.signed.UnmarshalSignedAttribute(pkcs7.OIDAttributeMessageDigest, &digest)
	if err != nil || !bytes.Equal(digest, h.sum(t.signed.Content)) {
		return failure(ErrInvalid, "its content differs from what was signed")
	}
	message, err := asn1.MarshalWithParams(info.AuthenticatedAttributes, "set")
	if err != nil {
		return failure(ErrInvalid, "malformed signed attributes")
	}
	var valid bool
	rsaKey, isRSA := signer.PublicKey.(*rsa.PublicKey)
	ecKey, isEC := signer.PublicKey.(*ecdsa.PublicKey)
	switch {
	case isEC && h == SM3:
		valid = verifySM2(signer, message, info.EncryptedDigest)
	case isEC && ecKey.Params().Name != "sm2p256v1":
		valid = ecdsa.VerifyASN1(ecKey, h.sum(message), info.EncryptedDigest)
	case !isRSA || h == SM3:
		return failure(ErrUnsupported, "this kind of key with %s", h)
	case rsaKey.N.BitLen() < minRSABits:
		return failure(ErrUnsupported, "an RSA key of fewer than %d bits", minRSABits)
	case info.DigestEncryptionAlgorithm.Algorithm.String() == oidRSAPSS:
		valid = rsa.VerifyPSS(rsaKey, h.standard(), h.sum(message), info.EncryptedDigest, nil) == nil
	default:
		valid = rsa.VerifyPKCS1v15(rsaKey, h.standard(), h.sum(message), info.EncryptedDigest) == nil
	}
	if !valid {
		return failure(ErrInvalid, "its signature is wrong")
	}
	return nil
}

// verifySM2 asks both engines, as for every SM2 signature in evidence.
func verifySM2(signer *smx509.Certificate, message, signature []byte) bool {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Point     asn1.BitString
	}
	if _, err := asn1.Unmarshal(signer.RawSubjectPublicKeyInfo, &info); err != nil {
		return false
	}
	key, err := gm.ParsePublicKey(info.Point.Bytes)
	if err != nil {
		return false
	}
	sig, err := gm.ParseClientSignature(signature)
	return err == nil && gm.VerifyBoth(gm.Emmansun(), gm.Tjfoc(), key, message, sig).Valid()
}
