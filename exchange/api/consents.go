package api

import (
	"encoding/asn1"
	"encoding/pem"
	"strings"
	"time"

	"xinqiao/exchange"
)

// GivenSearch is exchange.GivenSearch in JSON, and the body of POST /api/v1/authorities/search.
type GivenSearch struct {
	Subject  exchange.Subject  `json:"subject"`
	Channel  string            `json:"channel"`
	Officer  exchange.Operator `json:"officer,omitempty"`
	Evidence []string          `json:"evidence,omitempty"`
}

// Given is exchange.Given in JSON.
type Given struct {
	Authority Authority          `json:"authority"`
	Matter    exchange.Matter    `json:"matter"`
	Case      exchange.Case      `json:"case"`
	Purposes  []exchange.Purpose `json:"purposes"`
	Views     []ConsentView      `json:"views"`
}

// GivenList is what a search for a person's consents finds.
type GivenList struct {
	Consents []Given `json:"consents"`
}

// ToShow is the body of POST /api/v1/authorities/notice.
type ToShow struct {
	Covered
	Template string `json:"template,omitempty"`
}

// Shown is what to show a person, and how their consent refers to it.
type Shown struct {
	Notice exchange.Notice `json:"notice"`
	Text   string          `json:"text"`
}

// OwnSignature is exchange.OwnSignature in JSON. The certificates are PEM, one after the other.
type OwnSignature struct {
	Certificate string `json:"certificate"`
	Nonce       string `json:"nonce"`
	Value       []byte `json:"value"`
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

// Domain is the reverse of SignedBy, for what check has passed.
func (s *OwnSignature) Domain() *exchange.OwnSignature {
	if s == nil {
		return nil
	}
	out := &exchange.OwnSignature{Nonce: s.Nonce, Value: SignatureDER(s.Value)}
	for block, rest := pem.Decode([]byte(s.Certificate)); block != nil; block, rest = pem.Decode(rest) {
		out.Certificate = append(out.Certificate, block.Bytes...)
	}
	return out
}

// InquiryPage is a page of the consents about which people have to be asked.
type InquiryPage struct {
	Inquiries []Inquiry `json:"inquiries"`
	Next      string    `json:"next,omitempty"`
}

// Inquiry is exchange.Inquiry in JSON.
type Inquiry struct {
	ID string `json:"id"`
	Covered
	Requester exchange.Dept     `json:"requester"`
	Assurance string            `json:"assurance"`
	Deputy    *exchange.Subject `json:"deputy,omitempty"`
	Blocked   bool              `json:"blocked,omitempty"`
	AskBy     time.Time         `json:"askBy"`
	Given     bool              `json:"given"`
	Text      string            `json:"text"`
	TextEN    string            `json:"textEn"`
}

// Reconsidered is the body of POST /api/v1/refusals/end: a refusal that ends, and who has heard it.
type Reconsidered struct {
	exchange.Refusal
	Officer exchange.Operator `json:"officer"`
}

// Silence is until when a person may not be asked; without a time, they may.
type Silence struct {
	Until time.Time `json:"until,omitzero"`
}

// Reply is exchange.Reply in JSON, and the body of POST /api/v1/confirmations/{id}.
type Reply struct {
	Given   *bool             `json:"given"`
	Channel string            `json:"channel"`
	Officer exchange.Operator `json:"officer,omitempty"`
}
