package broker

import (
	"xinqiao/exchange/internal/consent"
	"xinqiao/exchange/internal/party"
)

// Party returns the broker's access to the ledger, for feature packages that the node assembles itself.
func (b *Broker) Party() *party.Party { return b.party }

// Consents returns the department's legal bases.
func (b *Broker) Consents() *consent.Manager { return b.consents }
