package server

import (
	"encoding/pem"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

func checkOwnSignature(s *api.OwnSignature) error {
	if s == nil {
		return nil
	}
	block, _ := pem.Decode([]byte(s.Certificate))
	switch {
	case block == nil || block.Type != "CERTIFICATE":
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
func (s *server) toSign(r call, c api.Consent) (any, error) {
	if c.Channel != "subject_key" || c.Signature != nil {
		return nil, bad("/channel", "want the channel subject_key, and no signature yet")
	}
	if err := checkConsentForm(&c, s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	out, err := s.cfg.Authorities.ToSign(r.Context(), r.sys.Name, c.Domain())
	return out, err
}
