package api

import (
	"time"

	"xinqiao/exchange"
)

// ConsentView is one view of one item in a consent.
type ConsentView struct {
	Item exchange.Item `json:"item"`
	exchange.View
}

// Covered is what an authority record opens: whose records, which and for what.
type Covered struct {
	Provider exchange.Dept      `json:"provider"`
	Subject  exchange.Subject   `json:"subject"`
	Matter   exchange.Matter    `json:"matter"`
	Case     exchange.Case      `json:"case"`
	Purposes []exchange.Purpose `json:"purposes"`
	Views    []ConsentView      `json:"views"`
	Periodic bool               `json:"periodic,omitempty"`
	NotAfter time.Time          `json:"notAfter"`
	MaxReads uint32             `json:"maxReads"`

	Params map[exchange.Item]exchange.Params `json:"params,omitempty"`
}

// CoveredBy returns c in JSON. No list is nil: an absent one is written as [], and refused
// as such.
func CoveredBy(c exchange.Covered) Covered {
	views := make([]ConsentView, len(c.Views))
	for i, v := range c.Views {
		views[i] = ConsentView{Item: v.Item, View: v.View}
	}
	return Covered{Provider: c.Provider, Subject: c.Subject, Matter: c.Matter, Case: c.Case,
		Periodic: c.Periodic,
		Purposes: append([]exchange.Purpose{},
			c.Purposes...), Views: views, Params: c.Params, NotAfter: c.NotAfter, MaxReads: c.MaxReads}
}

// Domain is the reverse of CoveredBy.
func (c Covered) Domain() exchange.Covered {
	views := make([]exchange.ItemView, len(c.Views))
	for i, v := range c.Views {
		views[i] = exchange.ItemView{Item: v.Item, View: v.View}
	}
	return exchange.Covered{Provider: c.Provider, Subject: c.Subject, Matter: c.Matter, Case: c.Case,
		Periodic: c.Periodic,
		Purposes: c.Purposes, Views: views, Params: c.Params, NotAfter: c.NotAfter, MaxReads: c.MaxReads}
}

// Consent is the body of POST /api/v1/authorities.
type Consent struct {
	Covered
	NotBefore      time.Time           `json:"notBefore,omitzero"`
	Notice         exchange.Notice     `json:"notice"`
	Channel        string              `json:"channel"`
	Signature      *OwnSignature       `json:"signature,omitempty"`
	Evidence       []string            `json:"evidence,omitempty"`
	Officers       []exchange.Operator `json:"officers,omitempty"`
	Guardian       *Deputy             `json:"guardian,omitempty"`
	Agent          *Deputy             `json:"agent,omitempty"`
	Representative *Deputy             `json:"representative,omitempty"`
}

// Domain returns the exchange.ConsentForm that the JSON stands for.
func (c Consent) Domain() exchange.ConsentForm {
	return exchange.ConsentForm{Covered: c.Covered.Domain(), NotBefore: c.NotBefore, Notice: c.Notice, Channel: c.Channel, Signature: c.Signature.Domain(),
		Evidence: c.Evidence, Officers: c.Officers, Guardian: c.Guardian.Domain(), Agent: c.Agent.Domain(), Representative: c.Representative.Domain()}
}

// Duty is the body of POST /api/v1/duties.
type Duty struct {
	Covered
	Statutes []exchange.Statute `json:"statutes"`
}

// Domain returns the exchange.DutyForm that the JSON stands for.
func (d Duty) Domain() exchange.DutyForm {
	return exchange.DutyForm{Covered: d.Covered.Domain(), Statutes: d.Statutes}
}

// Emergency is the body of POST /api/v1/emergencies.
type Emergency struct {
	Covered
	Incident exchange.Case     `json:"incident"`
	Reason   exchange.Purpose  `json:"reason"`
	Officer  exchange.Operator `json:"officer"`
	Second   exchange.Operator `json:"second"`
}

// Domain returns the exchange.EmergencyForm that the JSON stands for.
func (e Emergency) Domain() exchange.EmergencyForm {
	return exchange.EmergencyForm{Covered: e.Covered.Domain(), Incident: e.Incident, Reason: e.Reason, Officer: e.Officer, Second: e.Second}
}

// Deceased is the body of POST /api/v1/deceased.
type Deceased struct {
	Covered
	Relative Deputy              `json:"relative"`
	Kinship  exchange.Kinship    `json:"kinship"`
	Interest exchange.Purpose    `json:"interest"`
	Evidence []string            `json:"evidence"`
	Officers []exchange.Operator `json:"officers"`
}

// Domain returns the exchange.DeceasedForm that the JSON stands for.
func (d Deceased) Domain() exchange.DeceasedForm {
	return exchange.DeceasedForm{Covered: d.Covered.Domain(), Relative: *d.Relative.Domain(), Kinship: d.Kinship, Interest: d.Interest, Evidence: d.Evidence, Officers: d.Officers}
}

// CourtOrder is exchange.CourtOrderForm in JSON.
type CourtOrder struct {
	Covered
	Number     string                      `json:"number"`
	Document   string                      `json:"document"`
	Signatures []exchange.OfficerSignature `json:"signatures,omitempty"`
}

// Domain returns the exchange.CourtOrderForm that the JSON stands for.
func (o CourtOrder) Domain() exchange.CourtOrderForm {
	return exchange.CourtOrderForm{Covered: o.Covered.Domain(), Number: o.Number, Document: o.Document,
		Signatures: o.Signatures}
}

// OfficersStatement is what two officers sign.
type OfficersStatement struct {
	Message []byte `json:"message"` // the bytes themselves, domain included
}

// Deputy is exchange.Deputy in JSON.
type Deputy struct {
	Subject  exchange.Subject  `json:"subject"`
	Evidence []string          `json:"evidence,omitempty"`
	Mandate  *exchange.Mandate `json:"mandate,omitempty"`

	MinorsView exchange.MinorsView `json:"minorsView,omitempty"`
}

// Domain returns the exchange.Deputy that the JSON stands for.
func (d *Deputy) Domain() *exchange.Deputy {
	if d == nil {
		return nil
	}
	return &exchange.Deputy{Subject: d.Subject, Evidence: d.Evidence, Mandate: d.Mandate, MinorsView: d.MinorsView}
}

// Authority is exchange.AuthorityInfo in JSON.
type Authority struct {
	ID        string        `json:"id"`
	State     string        `json:"state"`
	Basis     string        `json:"basis"`
	Provider  exchange.Dept `json:"provider"`
	Grantee   exchange.Dept `json:"grantee"`
	NotBefore time.Time     `json:"notBefore,omitzero"`
	NotAfter  time.Time     `json:"notAfter"`
	MaxReads  uint32        `json:"maxReads"`
	Reads     uint32        `json:"reads"`
	// Confirmation is "confirmed" or "denied" once the person has told the provider.
	Confirmation string   `json:"confirmation,omitempty"`
	Receipt      *Receipt `json:"receipt,omitempty"`
}

// Withdrawal is the body of POST /api/v1/authorities/{id}/withdrawal. The
// reason is a code of the department's own list, never free text: free text
// ends up holding names. A subject who signs says enough.
type Withdrawal struct {
	Officer   exchange.Operator `json:"officer,omitempty"`
	Reason    string            `json:"reason,omitempty"`
	Signature *OwnSignature     `json:"signature,omitempty"`
}

// Narrowing is the body of POST /api/v1/authorities/{id}/narrowing: exchange.Narrowing in
// JSON, and who has heard it from the person.
type Narrowing struct {
	Officer  exchange.Operator  `json:"officer,omitempty"`
	Purposes []exchange.Purpose `json:"purposes,omitempty"`
	Views    []ConsentView      `json:"views,omitempty"`
	NotAfter time.Time          `json:"notAfter,omitzero"`
	MaxReads uint32             `json:"maxReads,omitempty"`
}
