package node

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/definition"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/accesslist"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/privacy/block"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/ledger/verify"
)

// CitizenServices returns what the portal of a node uses.
func CitizenServices(n *Node) (citizen.Logins, citizen.Network, citizen.Accesses) {
	return n.front.Portal.Logins, n.domains.citizen.Network, n.front.Portal.Accesses
}

// Deliveries returns a node's records of delivered tables.
func Deliveries(n *Node) *delivery.Log { return n.services.Deliveries }

// AlterStatements makes a node dishonest: it changes each of its list statements before it signs it.
func AlterStatements(n *Node, alter func(*verify.ListStatement)) {
	accesslist.New(accesslist.Config{Member: n.services.Member, Index: n.query.Subjects(),
		Sync:       n.cluster.SyncWithLeader,
		Deliveries: n.services.Deliveries.About, Network: alteringNetwork{n.domains.citizen.Network, n.services.Member,
			alter}, Misused: n.domains.oversight.Misused, Predecessor: host.NewPredecessors(n.host).Keys})
}

// AlteredDownloads returns the lists of a dishonest service centre, which changes each one before it signs the file.
func AlteredDownloads(n *Node, alter func(*verify.ListSelection)) citizen.Accesses {
	return accesslist.New(accesslist.Config{Member: n.services.Member, Network: n.domains.citizen.Network,
		Index: alteringIndex{n.query.Subjects(), alter}, Sync: n.cluster.SyncWithLeader,
		Deliveries: n.services.Deliveries.About, Misused: n.domains.oversight.Misused,
		Predecessor: host.NewPredecessors(n.host).Keys})
}

// InterruptedAccesses returns the lists of a service centre that loses a member after it has got its statement.
func InterruptedAccesses(n *Node, lost exchange.Dept) citizen.Accesses {
	return accesslist.New(accesslist.Config{Member: n.services.Member, Index: n.query.Subjects(),
		Network: interruptedNetwork{n.domains.citizen.Network, lost}, Sync: n.cluster.SyncWithLeader})
}

type interruptedNetwork struct {
	citizen.Network
	lost exchange.Dept
}

// The node keeps its own handlers.
func (interruptedNetwork) Handle(string, citizen.Handler)             {}
func (interruptedNetwork) HandleMember(string, citizen.MemberHandler) {}

func (i interruptedNetwork) Send(ctx context.Context, to exchange.Dept, op string, request []byte) ([]byte, error) {
	if to == i.lost {
		return nil, context.DeadlineExceeded
	}
	return i.Network.Send(ctx, to, op, request)
}

type alteringIndex struct {
	accesslist.Index
	alter func(*verify.ListSelection)
}

func (a alteringIndex) Prove(ctx context.Context, indices []uint64, list verify.ListSelection) ([]byte, error) {
	a.alter(&list)
	return a.Index.Prove(ctx, indices, list)
}

type alteringNetwork struct {
	citizen.Network
	member *local.Member
	alter  func(*verify.ListStatement)
}

func (a alteringNetwork) Handle(op string, honest citizen.Handler) {
	a.Network.Handle(op, func(ctx context.Context, who citizen.Login, request []byte) ([]byte, error) {
		signed, err := honest(ctx, who, request)
		if err != nil {
			return nil, err
		}
		var statement verify.ListStatement
		if _, err := decision.ReadSigned(signed, &statement); err != nil {
			return nil, err
		}
		a.alter(&statement)
		_, key, err := a.member.Signer("test")
		if err != nil {
			return nil, err
		}
		return local.Sign(key, verify.DomainListStatement, statement)
	})
}

// Matters returns a node's registry of matter definitions.
func Matters(n *Node) *definition.Registry { return n.publisher.Matters() }

// Blocks returns a node's service for blocks.
func Blocks(n *Node) *block.Service { return n.front.API.Blocks.(*block.Service) }

// Party returns what writes to the ledger for a node.
func Party(n *Node) *local.Member { return n.services.Member }
