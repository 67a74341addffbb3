package rfc3161

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"math/big"
	"time"

	"github.com/emmansun/gmsm/pkcs7"
)

// A Token is a parsed time-stamp token. Its fields are only claims until Verify succeeds.
type Token struct {
	DER      []byte
	Time     time.Time     // genTime, in UTC
	Accuracy time.Duration // zero if the token states none
	Policy   string        // a dotted object identifier
	Hash     Hash          // of the stamped data

	digest []byte
	nonce  *big.Int
	signed *pkcs7.PKCS7
}

type tstInfo struct {
	Version  int
	Policy   asn1.RawValue // an arc may exceed an int
	Imprint  imprint
	Serial   *big.Int
	Time     asn1.RawValue // encoding/asn1 refuses a fraction that ends in zero, which authorities write
	Accuracy struct {
		Seconds int32 `asn1:"optional"`
		Millis  int32 `asn1:"optional,tag:0"`
		Micros  int32 `asn1:"optional,tag:1"`
	} `asn1:"optional"`
	Ordering   bool             `asn1:"optional"`
	Nonce      *big.Int         `asn1:"optional"`
	Name       asn1.RawValue    `asn1:"optional,tag:0"`
	Extensions []pkix.Extension `asn1:"optional,tag:1"`
}

// Parse reads a token in DER or BER, with the content types of CMS or of GM/T 0010. Errors are ErrInvalid or
// ErrUnsupported.
func Parse(token []byte) (*Token, error) {
	der, err := toDER(token)
	if err != nil {
		return nil, err
	}
	signed, err := parseSignedData(der)
	if err != nil {
		return nil, err
	}
	t := &Token{DER: der, signed: signed}
	if err := t.readInfo(); err != nil {
		return nil, err
	}
	return t, nil
}

func parseSignedData(der []byte) (signed *pkcs7.PKCS7, err error) {
	defer func() {
		if recover() != nil { // pitfall 9 in DESIGN.md
			err = failure(ErrInvalid, "malformed CMS")
		}
	}()
	signed, err = pkcs7.Parse(der)
	if err != nil {
		return nil, failure(ErrInvalid, "malformed CMS or certificate: %.200q", err.Error())
	}
	if len(signed.Signers) != 1 {
		return nil, failure(ErrInvalid, "want signed data with one signer, named by issuer and serial number")
	}
	return signed, nil
}

func (t *Token) readInfo() error {
	var info tstInfo
	rest, err := asn1.Unmarshal(t.signed.Content, &info)
	var policy x509.OID
	if err != nil || len(rest) > 0 || info.Version != 1 || policy.UnmarshalBinary(info.Policy.Bytes) != nil {
		return failure(ErrInvalid, "its content is not a TSTInfo of version 1")
	}
	issued, err := time.Parse("20060102150405Z0700", string(info.Time.Bytes))
	if err != nil || info.Time.Tag != asn1.TagGeneralizedTime || issued.Unix() <= 0 {
		return failure(ErrInvalid, "malformed time %.40q", info.Time.Bytes)
	}
	accuracy := info.Accuracy
	if min(accuracy.Seconds, accuracy.Millis, accuracy.Micros) < 0 {
		return failure(ErrInvalid, "negative accuracy")
	}
	for _, extension := range info.Extensions {
		if extension.Critical {
			return failure(ErrUnsupported, "critical extension %s", extension.Id)
		}
	}
	t.Time = issued.UTC()
	t.Accuracy = time.Duration(accuracy.Seconds)*time.Second + time.Duration(accuracy.Millis)*time.Millisecond +
		time.Duration(accuracy.Micros)*time.Microsecond
	t.Policy = policy.String()
	t.digest = info.Imprint.Digest
	t.nonce = info.Nonce
	t.Hash, err = hashOf(info.Imprint.Algorithm.Algorithm)
	return err
}
