package tsatest

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/asn1"
	"io"
	"math/big"
	"net/http"
	"time"

	"github.com/emmansun/gmsm/pkcs7"

	"xinqiao/crypto/rfc3161"
)

type request struct {
	Version int
	Imprint asn1.RawValue
	Policy  asn1.ObjectIdentifier `asn1:"optional"`
	Nonce   *big.Int              `asn1:"optional"`
}

type accuracy struct {
	Seconds int `asn1:"optional"`
	Millis  int `asn1:"optional,tag:0"`
}

type tstInfo struct {
	Version  int
	Policy   asn1.ObjectIdentifier
	Imprint  asn1.RawValue
	Serial   *big.Int
	Time     asn1.RawValue
	Accuracy accuracy `asn1:"optional"`
	Nonce    *big.Int `asn1:"optional"`
}

// ServeHTTP responds to a time-stamp request.
func (a *Authority) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(io.LimitReader(r.Body, rfc3161.MaxSize))
	if err != nil || r.Method != http.MethodPost || r.Header.Get("Content-Type") != rfc3161.RequestType {
		http.Error(w, "want a POST of "+rfc3161.RequestType, http.StatusBadRequest)
		return
	}
	w.Header().Set("Content-Type", rfc3161.ReplyType)
	w.Write(a.Reply(body))
}

// Stamp returns a token for data, in DER.
func (a *Authority) Stamp(h rfc3161.Hash, data []byte) []byte {
	r := must(rfc3161.NewRequest(h, data, ""))
	return must(r.Accept(a.Reply(r.DER))).DER
}

// Reply returns the reply to a request. It signs even when its certificate has expired.
func (a *Authority) Reply(der []byte) []byte {
	var r request
	if _, err := asn1.Unmarshal(der, &r); err != nil {
		return Rejection("malformed request")
	}
	if r.Policy == nil {
		r.Policy = asn1.ObjectIdentifier{1, 2, 3, 4, 1}
	}
	now := a.config.Now().UTC().Format("20060102150405.999999Z")
	info := must(asn1.Marshal(tstInfo{
		Version:  1,
		Policy:   r.Policy,
		Imprint:  r.Imprint,
		Serial:   must(rand.Int(rand.Reader, big.NewInt(1<<62))),
		Time:     asn1.RawValue{Tag: asn1.TagGeneralizedTime, Bytes: []byte(now)},
		Accuracy: accuracy{int(a.config.Accuracy / time.Second), int(a.config.Accuracy.Milliseconds() % 1000)},
		Nonce:    r.Nonce,
	}))
	type status struct{ Granted int }
	return must(asn1.Marshal([]any{status{}, asn1.RawValue{FullBytes: a.Sign(info)}}))
}

// Rejection returns a reply that refuses a request with the reason badRequest.
func Rejection(text string) []byte {
	texts := []asn1.RawValue{{Tag: asn1.TagUTF8String, Bytes: []byte(text)}}
	return must(asn1.Marshal([]any{[]any{2, texts, asn1.BitString{Bytes: []byte{0x20}, BitLength: 3}}}))
}

// Sign returns a token with any content as its TSTInfo.
func (a *Authority) Sign(info []byte) []byte {
	signed := must(pkcs7.NewSignedData(info))
	signed.SetDigestAlgorithm(pkcs7.OIDDigestAlgorithmSHA256)
	if a.config.Algorithm == SM2 {
		signed = must(pkcs7.NewSMSignedData(info)) // with the content type of GM/T 0010
	}
	signed.GetSignedData().Version = 3
	signed.GetSignedData().ContentInfo.ContentType = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 16, 1, 4}
	digest := sha256.Sum256(a.chain[0].Raw)
	signingCertificate := pkcs7.Attribute{
		Type:  asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 16, 2, 47},
		Value: []any{[]any{[]any{digest[:]}}}, // one ESSCertIDv2 in a list
	}
	check(signed.AddSignerChain(a.chain[0], a.key, a.chain[1:],
		pkcs7.SignerInfoConfig{ExtraSignedAttributes: []pkcs7.Attribute{signingCertificate}}))
	return must(signed.Finish())
}
