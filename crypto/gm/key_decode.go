package gm

import (
	"bytes"
	"crypto/elliptic"
	stdasn1 "encoding/asn1"
	"encoding/pem"
	"fmt"
	"math/big"
	"slices"
	"strings"

	esm2 "github.com/emmansun/gmsm/sm2"
	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/crypto/cryptobyte/asn1"

	"xinqiao/crypto/internal/armor"
)

// scalarSize is the size of a private key or a coordinate, in bytes.
const scalarSize = 32

var errEncryptedKey = fmt.Errorf("%w: it is encrypted; decrypt it with "+
	"`openssl pkcs8 -topk8 -nocrypt -in KEY -out PLAIN`", ErrKeyFile)

// ParsePrivatePEM reads an unencrypted private key file: PKCS #8 or SEC 1 as PEM, DER, base64 or hex, or the bare
// scalar as base64 or hex. It refuses other curves, scalars out of range, and a public key that does not belong to
// the private one. Its errors are ErrKeyFile and ErrKey.
func ParsePrivatePEM(file []byte) (*PrivateKey, error) {
	data, bareText, err := decodeKeyFile(file, pemPrivate)
	if err != nil {
		return nil, err
	}
	if bareText && (len(data) == scalarSize || len(data) == scalarSize+1 && data[0] == 0) {
		return parseScalar(data)
	}
	var seq, inner cryptobyte.String
	var version int
	in := cryptobyte.String(data)
	if !in.ReadASN1(&seq, asn1.SEQUENCE) || !in.Empty() {
		return nil, fmt.Errorf("%w: want PKCS #8 or SEC 1 (PEM, DER or base64), or 64 hexadecimal digits "+
			"including leading zeros", ErrKeyFile)
	}
	if rest := seq; rest.SkipASN1(asn1.SEQUENCE) && rest.PeekASN1Tag(asn1.OCTET_STRING) {
		return nil, errEncryptedKey
	}
	hasVersion := seq.ReadASN1Integer(&version)
	if hasVersion && seq.PeekASN1Tag(asn1.OCTET_STRING) {
		return parseECPrivateKey(data, false)
	}
	// RFC 5208 allows attributes after the key; they are not read.
	if !hasVersion || version != 0 || !readAlgorithm(&seq) || !seq.ReadASN1(&inner, asn1.OCTET_STRING) ||
		!seq.SkipOptionalASN1(asn1.Tag(0).ContextSpecific().Constructed()) || !seq.Empty() {
		return nil, fmt.Errorf("%w: not PKCS #8 for the SM2 curve", ErrKeyFile)
	}
	return parseECPrivateKey(inner, true)
}

// ParsePublicPEM reads a public key file: SubjectPublicKeyInfo as PEM, DER, base64 or hex, or the bare point
// (uncompressed, compressed, or x and y alone). Its errors are ErrKeyFile and ErrKey.
func ParsePublicPEM(file []byte) (PublicKey, error) {
	data, _, err := decodeKeyFile(file, pemPublic)
	if err != nil {
		return PublicKey{}, err
	}
	var point []byte
	in, seq := cryptobyte.String(data), cryptobyte.String(nil)
	if in.ReadASN1(&seq, asn1.SEQUENCE) && in.Empty() && readAlgorithm(&seq) &&
		seq.ReadASN1BitStringAsBytes(&point) && seq.Empty() {
		return parsePoint(point)
	}
	if len(data) == 2*scalarSize {
		data = slices.Concat([]byte{4}, data)
	}
	key, err := parsePoint(data)
	if err != nil {
		return key, fmt.Errorf("%w: not a public key on the SM2 curve (as PEM, DER, base64 or hex)", ErrKeyFile)
	}
	return key, nil
}

// decodeKeyFile returns the binary content of a key file, and whether it was hex or base64 without a PEM frame.
// Curve parameters and certificates before the key are skipped: `openssl ecparam` and `openssl pkcs12` write them.
func decodeKeyFile(file []byte, label string) (data []byte, bareText bool, err error) {
	if len(file) > MaxKeyFile {
		return nil, false, fmt.Errorf("%w: it has %d bytes, the limit is %d", ErrKeyFile, len(file), MaxKeyFile)
	}
	text := armor.Text(file)
	defer clear(text)
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		err = fmt.Errorf("%w: it begins with %q, want %q", ErrKeyFile, block.Type, label)
		switch {
		case label == pemPrivate && (block.Type == pemEncrypted || block.Headers["DEK-Info"] != ""):
			return nil, false, errEncryptedKey
		case slices.Contains([]string{label, "EC " + label, "SM2 " + label}, block.Type):
			return block.Bytes, false, nil
		case block.Type == "CERTIFICATE" && label == pemPublic:
			err = fmt.Errorf("%w; extract the key with `openssl x509 -in FILE -pubkey -noout`", err)
		case block.Type != "CERTIFICATE" && !strings.HasSuffix(block.Type, " PARAMETERS"):
			return nil, false, err
		}
	}
	if err != nil {
		return nil, false, err
	}
	if data, bareText = armor.Decode(file); armor.IsPKCS12(data) {
		return nil, false, fmt.Errorf("%w: %w", ErrKeyFile, armor.ErrPKCS12)
	}
	return data, bareText, nil
}

// parseECPrivateKey reads the ECPrivateKey of RFC 5915. Unless the caller knows that the curve is SM2, the
// parameters or the public key must show it.
func parseECPrivateKey(in cryptobyte.String, knownCurve bool) (*PrivateKey, error) {
	var seq, scalar, params, public cryptobyte.String
	var version int
	var hasParams, hasPublic bool
	if !in.ReadASN1(&seq, asn1.SEQUENCE) || !in.Empty() || !seq.ReadASN1Integer(&version) || version != 1 ||
		!seq.ReadASN1(&scalar, asn1.OCTET_STRING) ||
		!seq.ReadOptionalASN1(&params, &hasParams, asn1.Tag(0).ContextSpecific().Constructed()) ||
		!seq.ReadOptionalASN1(&public, &hasPublic, asn1.Tag(1).ContextSpecific().Constructed()) || !seq.Empty() {
		return nil, fmt.Errorf("%w: malformed ECPrivateKey", ErrKeyFile)
	}
	if hasParams && !isSM2Curve(params) || !knownCurve && !hasParams && !hasPublic {
		return nil, fmt.Errorf("%w: another curve", ErrKeyFile)
	}
	key, err := parseScalar(scalar)
	if err != nil || !hasPublic {
		return key, err
	}
	var point []byte
	if public.ReadASN1BitStringAsBytes(&point) && public.Empty() {
		if stated, err := parsePoint(point); err == nil && stated == key.public {
			return key, nil
		}
	}
	return nil, fmt.Errorf("%w: the public key is not that of the private key", ErrKeyFile)
}

// parseScalar also accepts the output of Java's BigInteger, which adds a sign byte or drops leading zeros.
func parseScalar(b []byte) (*PrivateKey, error) {
	if len(b) == scalarSize+1 && b[0] == 0 {
		b = b[1:]
	}
	scalar := slices.Concat(make([]byte, max(0, scalarSize-len(b))), b)
	defer clear(scalar)
	return NewPrivateKey(scalar)
}

// parsePoint reads a compressed or uncompressed point (SEC 1, section 2.3.4).
func parsePoint(b []byte) (PublicKey, error) {
	if len(b) != 1+scalarSize {
		return ParsePublicKey(b)
	}
	x, y := elliptic.UnmarshalCompressed(esm2.P256(), b)
	if x == nil {
		return PublicKey{}, fmt.Errorf("%w: the point is not on the curve", ErrKey)
	}
	return ParsePublicKey(slices.Concat([]byte{4}, b[1:], y.FillBytes(make([]byte, scalarSize))))
}

// readAlgorithm reads the AlgorithmIdentifier of an SM2 key. Some OpenSSL versions write the curve's OID in place of
// id-ecPublicKey.
func readAlgorithm(in *cryptobyte.String) bool {
	var params cryptobyte.String
	var algorithm stdasn1.ObjectIdentifier
	if !in.ReadASN1(&params, asn1.SEQUENCE) || !params.ReadASN1ObjectIdentifier(&algorithm) {
		return false
	}
	if algorithm.Equal(oidSM2()) {
		return emptyParameters(params) || isSM2Curve(params)
	}
	return algorithm.Equal(oidECPublicKey()) && isSM2Curve(params)
}

// isSM2Curve reports whether ECParameters (RFC 3279) name the SM2 curve or list exactly its parameters.
func isSM2Curve(der cryptobyte.String) bool {
	if der.PeekASN1Tag(asn1.OBJECT_IDENTIFIER) {
		var name stdasn1.ObjectIdentifier
		return der.ReadASN1ObjectIdentifier(&name) && der.Empty() && name.Equal(oidSM2())
	}
	var got struct {
		Version int
		Field   struct {
			Type  stdasn1.ObjectIdentifier
			Prime *big.Int
		}
		Curve    struct{ A, B []byte }
		Base     []byte
		Order    *big.Int
		Cofactor int `asn1:"optional,default:1"`
	}
	if rest, err := stdasn1.Unmarshal(der, &got); err != nil || len(rest) > 0 {
		return false
	}
	base, err := parsePoint(got.Base)
	x, y := base.xy()
	want, primeField := esm2.P256().Params(), stdasn1.ObjectIdentifier{1, 2, 840, 10045, 1, 1}
	a := new(big.Int).Sub(want.P, big.NewInt(3))
	return err == nil && got.Version == 1 && got.Field.Type.Equal(primeField) && got.Field.Prime.Cmp(want.P) == 0 &&
		bytes.Equal(got.Curve.A, a.Bytes()) && bytes.Equal(got.Curve.B, want.B.Bytes()) &&
		x.Cmp(want.Gx) == 0 && y.Cmp(want.Gy) == 0 && got.Order.Cmp(want.N) == 0 && got.Cofactor == 1
}
