package assemble

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// BrokerConfig is what the broker and its services need beside the host.
type BrokerConfig struct {
	broker.Config
	Stage   licence.Stage
	Notices []notice.ConsentNotice // the department's own consent texts
	// PersonRevoked fails unless a personal certificate chain is known not to have been revoked when it was relied on.
	PersonRevoked func(chain []byte, relied time.Time) error
	// Answers lists this department's responses about a subject's item. It fails until the index has reached upTo.
	Answers func(s exchange.Subject, item exchange.Item, upTo ledger.ID) ([]ledger.ID, error)
}

// NewParty returns the department's identity on the ledger, with its records in store.
func NewParty(h *host.Host, c *cluster.Cluster, store records.Store, roster func() []authority.Ticket) *local.Member {
	return local.New(local.Config{Self: h.Config.Department, Population: h.Config.Population, Engine: h.ID.Engine,
		Ledger: h.Ledger, DB: records.NewDB(store, h.ID.Keys), Keys: h.ID.Keys, Signers: h.ID.Own.Signer,
		Openers: h.ID.Own.Openers, AuthorityKey: h.AuthorityKey, SigningCert: h.ID.SigningKey,
		SealingCert: h.ID.SealingKey, Roster: roster, CatchUp: c.SyncWithLeader, Clock: h.Clock,
		ClockAgreed: c.Clock.Agreed, Log: h.Log, Crash: h.Crash})
}

// NewBroker returns the broker, and the services of other domains that take part in an exchange.
func NewBroker(h *host.Host, cfg BrokerConfig) (*broker.Broker, broker.Services) {
	var s broker.Services
	b := broker.New(cfg.Config, func(hooks broker.Hooks) broker.Services {
		s = newServices(h, cfg, hooks)
		return s
	})
	return b, s
}

// newServices builds the services and registers their records. Some use one that is built later, through a closure.
func newServices(h *host.Host, cfg BrokerConfig, hooks broker.Hooks) broker.Services {
	p := cfg.Member
	s := broker.Services{Member: p}
	hooks.Disposal.Send = h.Peers.Disposals
	s.Disposals = disposal.New(p, hooks.Disposal)
	s.Deliveries = delivery.New(p)
	s.Rolls = match.NewHolder(match.HolderConfig{Member: p, Index: s.Deliveries, Permitted: hooks.MayReceiveRoll,
		Yield: h.Priority.Yield})
	s.Views = viewlog.New(p, h.Config.Retention.LogsUntil, cfg.BodyErased)
	s.Licences = licence.New(p, cfg.Vault, cfg.Stage, h.Config.Retention.FilesKept(),
		func() error { return s.Recovery.CheckHold(recovery.HoldIssuing) })
	s.Notices = notice.New(p, h.Config.Contact, cfg.Notices)
	s.Consents = consent.New(p, consent.Config{Notices: s.Notices, Views: s.Views, Denials: hooks.Denials,
		FollowUpPercent: host.FollowUpPercent(h.Config), PersonRevoked: cfg.PersonRevoked,
		AwaitRecovery: func(ctx context.Context, holder exchange.Dept) error { return s.Recovery.Await(ctx, holder) }})
	s.Recovery = recovery.New(p, recovery.Config{Adopt: s.Consents.Adopt, Stored: hooks.DetailRecovered,
		Revisit: func(ctx context.Context, first uint64) error { return s.Corrections.Revisit(ctx, first) },
		Tables:  s.Deliveries})
	s.Corrections = correction.New(p, cfg.Peer, cfg.Answers, s.Recovery, hooks.Rows)
	s.Notices.CheckHold = s.Recovery.CheckHold
	s.Notices.Unblocked = s.Consents.Unblocked

	p.Lifecycle.Add(s.Disposals.Owner(), s.Notices.Owner(), s.Views.Owner(), s.Deliveries.Owner())
	p.Lifecycle.Add(s.Corrections.Owners()...)
	p.Lifecycle.Add(s.Consents.Owners()...)
	p.Lifecycle.Add(s.Licences.Owner(recovery.HoldItem, recovery.HoldIssuing))
	p.Lifecycle.Add(s.Rolls.Owner(hooks.EraseRoll), s.Recovery.Owner())
	return s
}
