package api

import "time"

// EndpointResult is the response of an endpoint without templates.
type EndpointResult struct {
	ID      string           `json:"id"`
	Outcome string           `json:"outcome"` // allowed or no_record
	AsOf    time.Time        `json:"asOf,omitzero"`
	Record  map[string]any   `json:"record,omitempty"`
	Rows    []map[string]any `json:"rows,omitzero"`
	Retain  string           `json:"retain,omitempty"`
	Receipt *Receipt         `json:"receipt"`
}

// The headers of a response.
const (
	ExchangeHeader  = "Xinqiao-Exchange-Id"
	OutcomeHeader   = "Xinqiao-Outcome"
	ReceiptHeader   = "Xinqiao-Receipt"
	AuthorityHeader = "Xinqiao-Authority"
	ErrorHeader     = "Xinqiao-Error-Code"
)

// PlainCall is the value of the header Prefer (RFC 7240) with which a caller says that its body is plain JSON. An
// endpoint with a request template then refuses the call, because it would ignore the values that the template lacks.
const PlainCall = "handling=strict"
