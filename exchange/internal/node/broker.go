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
	told, err := host.ReadNotices(h.ID.Engine, h.Config.Notices)
	if err != nil {
		return err
	}
	n.broker = broker.New(broker.Config{Self: h.Config.Department, Population: h.Config.Population,
		Engine: h.ID.Engine, Ledger: h.Ledger, Keys: h.ID.Keys, Signers: h.ID.Own.Signer, Openers: h.ID.Own.Openers,
		AuthorityKey: h.AuthorityKey, SigningCert: h.ID.SigningKey, SealingCert: h.ID.SealingKey,
		PersonRevoked: n.restored.checkPerson, Source: n.sources, Vault: n.sources, Stage: stage, Peer: h.Peers,
		Store: n.pair.records(), Contact: h.Config.Contact, Notices: told, CallBacks: host.CallBackPercent(h.Config),
		Clock: h.Clock, Log: h.Log, Observe: n.metrics.ObserveExchange, Crash: h.Crash, Stopping: ctx.Done(),
		ObserveAsk: peers.Asked, ObserveAnswer: peers.Answered, Limits: &h.Limits,
		// The publisher and the query need the broker, so these look them up when called.
		BodyOpened: func(author exchange.Dept, entry ledger.ID, d broker.Detail) {
			noCase := author != h.Config.Department && n.domains.casework.Cases.Unknown(d.Case) &&
				!ownrequest.Is(d.Case, d.Request)
			n.query.DetailOpened(author, entry, d, noCase, func() {
				n.domains.oversight.Flags.Opened(author, entry, ledger.Body{Item: d.Item, Subject: d.Subject,
					Case: d.Case, Operator: d.Operator, Unit: d.Unit, Supervisor: d.Supervisor, Authority: d.Authority,
					Signed: d.Signed, Reasons: d.Reasons, Request: d.Request}, d.System)
			})
		},
		BodyErased: func(author exchange.Dept, entry ledger.ID) { n.query.DetailDeleted(author, entry) },
		Roster:     func() []authority.Ticket { return n.publisher.Tickets() },
		Answers: func(s exchange.Subject, item exchange.Item, upTo ledger.ID) ([]ledger.ID, error) {
			return n.query.AnswersAbout(s, item, upTo)
		},
		ClockAgreed: n.cluster.Clock.Agreed,
		MayAsk:      n.mayAsk, CatchUp: n.cluster.SyncWithLeader, KeepFiles: h.Config.Retention.FilesKept(),
		LogsKept: h.Config.Retention.LogsUntil, Yield: h.Priority.Yield, SendDisposals: h.Peers.Disposals})
	n.sources.RecordAs(n.broker.Party(), n.newDB(), n.broker.Recovery())
	n.pair.active.InDoubt = n.sources.InDoubt
	if n.query, err = query.Open(h, n.cluster, n.broker); err != nil {
		return err
	}
	n.publisher = publish.New(h, n.cluster, n.broker, n.sources, n.newDB(), items)
	n.publisher.SystemsDraft = signedSystems{n}.draft
	n.publisher.Matters().Endpoints = systemEndpoints{n}.uses
	n.service = service.New(h, n.cluster, n.broker, n.query, n.publisher)
	n.backlog = newBacklog(h, n.broker, n.publisher)
	return nil
}
