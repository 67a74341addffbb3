package assemble

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/citizen/ownrecord"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/exchange/internal/privacy/relationship"
	"xinqiao/policy/authority"
)

// newOwnRequests wires people's own requests and relationships, for the portal and for this department's decisions.
func newOwnRequests(b Base, network *inquiry.Service, members func() []exchange.Dept,
	blocked func(ctx context.Context, subject, actor exchange.Subject, onPaper bool) (bool, error),
) (*ownrecord.Service, *ownrecord.Representation) {
	p := b.Member
	consents := b.Consents
	exchanges := broker.OwnRequestsOf(b.Broker)
	requests := ownrequest.New(ownrequest.Config{Member: p, Consents: consents, Ask: exchanges.Ask, Send: network.Send})
	registers := relationship.New(relationship.Config{Member: p, Requests: requests, Send: network.Send,
		StillRelated: exchanges.StillRelated, Blocked: blocked, Record: b.Views.Record})
	network.HandleMember(ownrequest.OpRelay, requests.Relay)
	network.HandleMember(relationship.OpStatus, registers.Status)
	consents.Registers = registers
	consents.CheckBlocks = registers.Unblocked
	consents.VerifyProof = func(ctx context.Context, r authority.Record) error {
		if r.Request.Login == "" {
			return registers.VerifyToken(r)
		}
		return network.VerifyRequest(ctx, r)
	}
	records := ownrecord.New(ownrecord.Config{Member: p, Members: members, Proofs: network, Requests: requests,
		CompleteCertificate: b.Query.CompleteCertificate})
	return records, ownrecord.NewRepresentation(p, network, registers)
}
