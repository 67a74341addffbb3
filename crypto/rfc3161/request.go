package rfc3161

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"math/big"
	"strings"
)

// The media types of RFC 3161 over HTTP.
const (
	RequestType = "application/timestamp-query"
	ReplyType   = "application/timestamp-reply"
)

type imprint struct {
	Algorithm pkix.AlgorithmIdentifier
	Digest    []byte
}

type timeStampReq struct {
	Version int
	Imprint imprint
	Policy  asn1.RawValue `asn1:"optional"`
	Nonce   *big.Int
	CertReq bool
}

type statusInfo struct {
	Status  int
	Text    []string       `asn1:"optional"`
	Failure asn1.BitString `asn1:"optional"`
}

// A Request asks for a token with the authority's certificate in it.
type Request struct {
	DER    []byte // what to send; it has only the hash of the data
	fields timeStampReq
	policy string
}

// NewRequest returns a request for data, with a random nonce. policy is a dotted object identifier, or empty for the
// authority's default.
func NewRequest(h Hash, data []byte, policy string) (*Request, error) {
	if !h.Valid() {
		return nil, fmt.Errorf("unknown hash function %q: want sha256, sha384, sha512 or sm3", h)
	}
	nonce := make([]byte, 8)
	rand.Read(nonce)
	r := &Request{fields: timeStampReq{
		Version: 1,
		Imprint: imprint{pkix.AlgorithmIdentifier{Algorithm: h.oid(), Parameters: asn1.NullRawValue}, h.sum(data)},
		Nonce:   new(big.Int).SetBytes(nonce),
		CertReq: true,
	}}
	var err error
	if policy != "" {
		oid, err := x509.ParseOID(policy)
		if err != nil {
			return nil, fmt.Errorf("the policy %q is not an object identifier such as 1.2.3.4", policy)
		}
		r.policy = oid.String()
		r.fields.Policy.Tag = asn1.TagOID
		if r.fields.Policy.Bytes, err = oid.MarshalBinary(); err != nil {
			return nil, err
		}
	}
	r.DER, err = asn1.Marshal(r.fields)
	return r, err
}

// Accept returns the token of a reply, if it responds to this request. The caller must still Verify the token.
func (r *Request) Accept(reply []byte) (*Token, error) {
	der, err := toDER(reply)
	if err != nil {
		return nil, err
	}
	var response struct {
		Status statusInfo
		Token  asn1.RawValue `asn1:"optional"`
	}
	if _, err := asn1.Unmarshal(der, &response); err != nil {
		return nil, failure(ErrInvalid, "the reply is not a TimeStampResp")
	}
	const granted, grantedWithMods = 0, 1
	if status := response.Status; status.Status != granted && status.Status != grantedWithMods {
		return nil, failure(ErrRejected, "%s", status.describe())
	}
	if len(response.Token.FullBytes) == 0 {
		return nil, failure(ErrInvalid, "the reply has no token")
	}
	t, err := Parse(response.Token.FullBytes)
	if err != nil {
		return nil, err
	}
	switch asked := r.fields.Imprint; {
	case !t.Hash.oid().Equal(asked.Algorithm.Algorithm) || !bytes.Equal(t.digest, asked.Digest):
		return nil, failure(ErrInvalid, "it is for other data")
	case t.nonce == nil || t.nonce.Cmp(r.fields.Nonce) != 0:
		return nil, failure(ErrInvalid, "it lacks the request's nonce")
	case r.policy != "" && t.Policy != r.policy:
		return nil, failure(ErrInvalid, "its policy is %.100s, not %s", t.Policy, r.policy)
	}
	return t, nil
}

func (s statusInfo) describe() string {
	reasons := []string{0: "badAlg", 2: "badRequest", 5: "badDataFormat", 14: "timeNotAvailable",
		15: "unacceptedPolicy", 16: "unacceptedExtension", 17: "addInfoNotAvailable", 25: "systemFailure"}
	parts := []string{fmt.Sprintf("status %d", s.Status)}
	for bit, reason := range reasons {
		if reason != "" && s.Failure.At(bit) == 1 {
			parts = append(parts, reason)
		}
	}
	if len(s.Text) > 0 {
		parts = append(parts, fmt.Sprintf("%.200q", strings.Join(s.Text, " ")))
	}
	return strings.Join(parts, ", ")
}
