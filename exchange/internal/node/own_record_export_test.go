package node

import (
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/ownrequest"
)

// OwnRecordServices returns what the portal of a node uses for records and representatives.
func OwnRecordServices(n *Node) (citizen.OwnRecords, citizen.Representation) {
	return n.domains.citizen.OwnRecords, n.domains.citizen.Representation
}

// OwnCorrections returns what the portal of a node uses for corrections.
func OwnCorrections(n *Node) citizen.Corrections { return n.front.Portal.Corrections }

// UncheckedRequests lets a dishonest node send any request in a person's name.
func UncheckedRequests(n *Node) *ownrequest.Service {
	return ownrequest.New(ownrequest.Config{Member: n.services.Member, Consents: n.services.Consents,
		Ask: broker.OwnRequestsOf(n.broker).Ask, Send: n.domains.citizen.Network.Send})
}

// Registers returns what a node asks about representatives.
func Registers(n *Node) consent.Registers { return n.services.Consents.Registers }
