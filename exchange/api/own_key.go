package api

import (
	"encoding/asn1"
	"encoding/pem"
	"strings"
	"time"

	"xinqiao/exchange"
)

// OwnSignature is exchange.OwnSignature in JSON. The certificates are PEM, one after the other.
type OwnSignature struct {
	Certificate string `json:"certificate"`
	Nonce       string `json:"nonce"`
	Value       []byte `json:"value"`
}

// ToSign is exchange.ToSign in JSON.
type ToSign struct {
	Nonce      string    `json:"nonce"`
	NotBefore  time.Time `json:"notBefore"`
	Consent    []byte    `json:"consent"`
	Withdrawal []byte    `json:"withdrawal"`
}

const pemCertificate = "CERTIFICATE"

// SignedBy returns s in JSON, nil when there is none.
func SignedBy(s *exchange.OwnSignature) *OwnSignature {
	if s == nil {
		return nil
	}
	var file strings.Builder
	for rest := s.Certificate; len(rest) > 0; {
		var one asn1.RawValue
		after, err := asn1.Unmarshal(rest, &one)
		if err != nil {
			one.FullBytes = rest // for the node to refuse
		}
		file.Write(pem.EncodeToMemory(&pem.Block{Type: pemCertificate, Bytes: one.FullBytes}))
		rest = after
	}
	return &OwnSignature{Certificate: file.String(), Nonce: s.Nonce, Value: s.Value}
}

// noun is the reverse of SignedBy, for what check has passed.
func (s *OwnSignature) noun() *exchange.OwnSignature {
	if s == nil {
		return nil
	}
	out := &exchange.OwnSignature{Nonce: s.Nonce, Value: signatureDER(s.Value)}
	for block, rest := pem.Decode([]byte(s.Certificate)); block != nil; block, rest = pem.Decode(rest) {
		out.Certificate = append(out.Certificate, block.Bytes...)
	}
	return out
}

func (s *OwnSignature) check() error {
	if s == nil {
		return nil
	}
	block, _ := pem.Decode([]byte(s.Certificate))
	switch {
	case block == nil || block.Type != pemCertificate:
		return bad("/signature/certificate", "certificate is not one in PEM, -----BEGIN CERTIFICATE-----")
	case !exchange.ValidID(s.Nonce):
		return bad("/signature/nonce", "nonce is not 32 hexadecimal digits in lower case")
	case len(s.Value) == 0:
		return bad("/signature/value", "value is missing")
	}
	return nil
}

// toSign answers with what a subject signs to give the consent in the body. It is the body of
// the registration, still without the signature.
func (s *server) toSign(r call, c Consent) (any, error) {
	if c.Channel != "subject_key" || c.Signature != nil {
		return nil, bad("/channel", "want the channel subject_key, and no signature yet")
	}
	if err := c.checkForm(s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	out, err := s.cfg.Authorities.ToSign(r.Context(), r.sys.Name, c.noun())
	return ToSign(out), err
}
