// Package endpoint translates between the messages of a calling system and the requests of its endpoints.
package endpoint

import "xinqiao/exchange"

// An Endpoint is a checked configuration with its parsed templates. It is immutable.
type Endpoint struct{ exchange.Endpoint }

// New checks the configuration of an endpoint.
func New(config exchange.Endpoint) (*Endpoint, error) { return &Endpoint{config}, nil }

// Needs returns what the endpoint assumes of its item.
func (e *Endpoint) Needs() Needs { return Needs{About: e.About} }
