package exchange

import "time"

// MaxEndpoints bounds the endpoints of one calling system.
const MaxEndpoints = 64

// An Endpoint is a prepared request of one calling system: the part of a Question that is the same in every call. It
// has no place for a subject, an operator or a case, because each call must supply those.
//
// Its CBOR encoding is hashed into the signed list of systems, so a new field must be omitted while it is empty.
type Endpoint struct {
	Name    string          `yaml:"name" cbor:"1,keyasint"` // the last part of its URL
	Holder  Dept            `yaml:"holder" cbor:"2,keyasint"`
	Item    Item            `yaml:"item" cbor:"3,keyasint"`
	Fields  []EndpointField `yaml:"fields" cbor:"4,keyasint"`
	Purpose Purpose         `yaml:"purpose" cbor:"5,keyasint"`
	Matter  Matter          `yaml:"matter" cbor:"6,keyasint"`
	// Basis is the kind of legal basis: consent, which each call names, or statutory_duty, which the node registers.
	Basis    string    `yaml:"basis" cbor:"7,keyasint"`
	Statutes []Statute `yaml:"statutes,omitempty" cbor:"8,keyasint,omitempty"` // of a statutory duty
	// About is the kind of subject; a person if it is empty.
	About SubjectKind `yaml:"about,omitempty" cbor:"9,keyasint,omitempty"`
	// Params fixes parameters of the item. Calls supply the others.
	Params Params `yaml:"params,omitempty" cbor:"10,keyasint,omitempty"`

	// The templates are JSON, XML or a form, with placeholders. Without them, calls and responses are plain JSON.
	Request  string `yaml:"request,omitempty" cbor:"11,keyasint,omitempty"`
	Allowed  string `yaml:"allowed,omitempty" cbor:"12,keyasint,omitempty"`
	NoRecord string `yaml:"no_record,omitempty" cbor:"13,keyasint,omitempty"`
	Error    string `yaml:"error,omitempty" cbor:"14,keyasint,omitempty"` // also of a denial
	// ErrorAt is the path of the value by which the caller recognises the Error template.
	ErrorAt string `yaml:"error_at,omitempty" cbor:"15,keyasint,omitempty"`
	// Encoding is that of the templates' messages: utf-8, which is the default, gbk or gb18030.
	Encoding string `yaml:"encoding,omitempty" cbor:"16,keyasint,omitempty"`
}

// An EndpointField is one view that an endpoint requests.
type EndpointField struct {
	Field     Field  `yaml:"field" cbor:"1,keyasint"`
	Mode      Mode   `yaml:"mode" cbor:"2,keyasint"`
	Predicate string `yaml:"predicate,omitempty" cbor:"3,keyasint,omitempty"`
	// As is its name in the record and in templates, if that is not the field's own.
	As Field `yaml:"as,omitempty" cbor:"4,keyasint,omitempty"`
}

// View returns the field in its mode.
func (f EndpointField) View() View { return View{Field: f.Field, Mode: f.Mode, Predicate: f.Predicate} }

// Views returns what the endpoint requests.
func (e Endpoint) Views() []View {
	views := make([]View, len(e.Fields))
	for i, f := range e.Fields {
		views[i] = f.View()
	}
	return views
}

// An EndpointCall has the values that one call adds to an endpoint without a request template.
type EndpointCall struct {
	Subject     string   `json:"subject,omitempty"`     // a citizen number or a credit code
	SubjectName string   `json:"subjectName,omitempty"` // optional; the holder then checks it
	Operator    Operator `json:"operator,omitempty"`
	Case        Case     `json:"case,omitempty"`
	Authority   string   `json:"authority,omitempty"`  // the consent's ID, if the endpoint's basis is consent
	Supervisor  Operator `json:"supervisor,omitempty"` // needed for a minor
	// Params has the item's parameters that the endpoint does not fix.
	Params map[string]string `json:"params,omitempty"`
	// Expect has the value for each field in the mode Compare.
	Expect map[string]string `json:"expect,omitempty"`
}

// An EndpointResult is how a call to an endpoint ended.
type EndpointResult struct {
	ID      string  // of the exchange
	Outcome Outcome // Allowed, NoRecord or Refused
	AsOf    time.Time
	// Record has each field under its name in the endpoint: a string, a bool in the modes that disclose a truth, or
	// nil for a missing value. A list has its totals here, and its rows in Rows.
	Record    map[string]any
	Rows      []map[string]any
	Retain    string   // how long the values may be kept, as an ISO 8601 duration
	Authority string   // the ID of the consent, or of the duty that the node registered
	Reasons   []Reason // of a denial
	Receipt   Receipt
}
