package broker

import (
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/licence"
)

// Party returns the broker's access to the ledger, for feature packages that the node assembles itself.
func (b *Broker) Party() *party.Party { return b.party }

// Consents returns the department's legal bases.
func (b *Broker) Consents() *consent.Manager { return b.consents }

// Deliveries returns the records of the tables that the department has delivered and received.
func (b *Broker) Deliveries() *delivery.Log { return b.deliveries }

// Recovery returns the service that fetches details after a restore, and serves them to other restored nodes.
func (b *Broker) Recovery() *recovery.Service { return b.recovery }

// Licences returns the department's register of licences, in which deposits are kept too.
func (b *Broker) Licences() *licence.Registry { return b.licences }
