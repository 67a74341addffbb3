package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// openBroker opens what the broker works with, the broker, and the components that use it.
func (n *Node) openBroker(ctx context.Context) error {
	h := n.host
	n.metrics = metrics.New(h.ID.Engine.Name(), n.sample)
	peers := n.metrics.MeasurePeers(func() []exchange.Dept { return otherMembers(h) })
	items, drafts, err := governance.ReadCatalogue(h.Config.Catalogue, h.Config.Department)
	if err != nil {
		return err
	}
	h.OpenManifest(n.newDB())
	n.sources = sources.New(h)
	opened, err := n.sources.Open(ctx, slices.Concat(items, drafts))
	if err != nil {
		return err
	}
	n.sources.Use(opened)
	h.OnClose("sources", func(context.Context) error { return n.sources.Use(nil) })
	stage, err := h.OpenVault()
	if err != nil {
		return err
	}
	if err := vaultdir.New(h.Config.Vault).Migrate(ctx, h.Log); err != nil {
		h.Log.Warn("failed to migrate the vault; its files are used where they are", "err", err)
	}
	n.people, err = host.OpenPersonLists(h.Config.PersonCRL, h.Log, h.Clock)
	if err != nil && (len(h.Config.PersonCRLFrom) == 0 || !errors.Is(err, os.ErrNotExist)) {
		return fmt.Errorf("person_crl: %w", err)
	}
	notices, err := host.ReadNotices(h.ID.Engine, h.Config.Notices)
	if err != nil {
		return err
	}
	// The publisher and the query need the broker, so the closures look them up when they are called.
	p := assemble.NewParty(h, n.cluster, n.pair.records(), func() []authority.Ticket { return n.publisher.Tickets() })
	n.broker, n.services = assemble.NewBroker(h, assemble.BrokerConfig{
		Config: broker.Config{Member: p, Source: n.sources, Vault: n.sources, Peer: h.Peers, Stopping: ctx.Done(),
			Observe: n.metrics.ObserveExchange, ObserveAsk: peers.Asked, ObserveAnswer: peers.Answered,
			Limits: &h.Limits, MayAsk: n.mayAsk, BodyOpened: detailIndexer{n}.opened,
			BodyErased: func(author exchange.Dept, entry ledger.ID) { n.query.DetailDeleted(author, entry) }},
		Stage: stage, Notices: notices, PersonRevoked: n.restored.checkPerson,
		Answers: func(s exchange.Subject, item exchange.Item, upTo ledger.ID) ([]ledger.ID, error) {
			return n.query.AnswersAbout(s, item, upTo)
		}})
	n.sources.RecordAs(p, n.newDB(), n.services.Recovery)
	n.pair.active.InDoubt = n.sources.InDoubt
	if n.query, err = query.Open(h, n.cluster, n.broker, n.services); err != nil {
		return err
	}
	n.publisher = publish.New(h, n.cluster, n.services, n.sources, n.newDB(), items)
	n.publisher.SystemsDraft = signedSystems{n}.draft
	n.publisher.Matters().Endpoints = systemEndpoints{n}.uses
	n.service = service.New(h, n.cluster, n.broker, n.services, n.query, n.publisher)
	n.backlog = newBacklog(h, n.broker, n.services, n.publisher)
	return nil
}

// detailIndexer indexes the detail of an access, and screens it for misuse.
type detailIndexer struct{ node *Node }

func (x detailIndexer) opened(author exchange.Dept, entry ledger.ID, d broker.Detail) {
	n := x.node
	noCase := author != n.host.Config.Department && n.domains.casework.Cases.Unknown(d.Case) &&
		!ownrequest.Is(d.Case, d.Request)
	n.query.DetailOpened(author, entry, d, noCase, func() {
		n.domains.oversight.Flags.Opened(author, entry, ledger.Body{Item: d.Item, Subject: d.Subject, Case: d.Case,
			Operator: d.Operator, Unit: d.Unit, Supervisor: d.Supervisor, Authority: d.Authority, Signed: d.Signed,
			Reasons: d.Reasons, Request: d.Request}, d.System)
	})
}
