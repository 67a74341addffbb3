package governance

import (
	"bytes"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// An Endpoint is an endpoint of a calling system as it is signed. Every member can read the list, so the templates,
// which describe the department's own software, appear only as a hash.
type Endpoint struct {
	Config    exchange.Endpoint `cbor:"1,keyasint"`          // without the templates and their settings
	Templates Fingerprint       `cbor:"2,keyasint,omitzero"` // zero if there are none
}

// EndpointOf returns a configured endpoint in the form in which it is signed.
func EndpointOf(engine gm.Engine, config exchange.Endpoint) Endpoint {
	e := Endpoint{Config: config}
	var templates []string
	c := &e.Config
	for _, text := range []*string{&c.Request, &c.Allowed, &c.NoRecord, &c.Error, &c.ErrorAt, &c.Encoding} {
		templates = append(templates, *text)
		*text = ""
	}
	if slices.Max(templates) != "" {
		sum := engine.Sum(canon.MustMarshal(templates))
		e.Templates = Fingerprint(sum[:])
	}
	return e
}

// Equal reports whether two endpoints are signed alike.
func (e Endpoint) Equal(other Endpoint) bool {
	return bytes.Equal(canon.MustMarshal(e), canon.MustMarshal(other))
}

// texts returns every text that a signer is shown.
func (e Endpoint) texts() []string {
	c := e.Config
	texts := []string{c.Name, string(c.Holder), string(c.Item), string(c.Purpose), string(c.Matter), c.Basis,
		string(c.About), c.Params.String()}
	for _, f := range c.Fields {
		texts = append(texts, string(f.Field), f.Mode.String(), f.Predicate, string(f.As))
	}
	for _, s := range c.Statutes {
		texts = append(texts, s.Act, s.Article, s.Duty)
	}
	return texts
}
