package broker

import (
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/supply/delivery"
)

// Party returns the broker's access to the ledger, for feature packages that the node assembles itself.
func (b *Broker) Party() *party.Party { return b.party }

// Consents returns the department's legal bases.
func (b *Broker) Consents() *consent.Manager { return b.consents }

// Deliveries returns the records of the tables that the department has delivered and received.
func (b *Broker) Deliveries() *delivery.Log { return b.deliveries }
