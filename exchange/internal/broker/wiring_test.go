package broker

import (
	"context"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/envelope"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/exchange/internal/privacy/disposal"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/policy/authority"
)

// siteConfig is what a test can change when it restarts a node.
type siteConfig struct {
	local.Config
	Broker          Config
	Contact         string
	Notices         []notice.ConsentNotice
	FollowUpPercent uint8
	Send            func(ctx context.Context, holder exchange.Dept, message []byte) ([]byte, error) // disposals
}

// restart puts a new Broker over the same ledger and store.
func (s *site) restart() {
	c := s.w.cast
	s.config = siteConfig{
		Config: local.Config{Self: s.dept, Population: exchange.Synthetic, Engine: c.engine, Ledger: s.ledger,
			Keys: s.keys, Signers: s.signers, Openers: s.openers,
			Authority:   envelope.Recipient{ID: c.engine.Sum(c.authority.enc), Key: c.authority.keys.EncPublic()},
			SigningCert: c.identify(cert.Signing), SealingCert: c.identify(cert.Encryption),
			Roster:  func() []authority.Ticket { return s.tickets },
			CatchUp: func(context.Context) error { return nil }, // tests say what is delivered
			Clock:   s.w.now, ClockAgreed: func(context.Context) bool { return true }, Log: s.w.logger(),
			Crash: func(point string) {
				if fn := s.crash.Load(); fn != nil {
					(*fn)(point)
				}
			}},
		Broker: Config{Source: s.source, Vault: s.source, Peer: carrier{s.w, s.dept},
			MayAsk: func(string) bool { return true }, Observe: func(bool, time.Duration, time.Duration) {}},
	}
	s.reconfigure(func(*siteConfig) {})
}

// reconfigure restarts the node with a changed configuration and returns its new Broker.
func (s *site) reconfigure(change func(*siteConfig)) *Broker {
	change(&s.config)
	s.config.DB = records.NewDB(s.store, s.config.Keys)
	s.config.Broker.Member = local.New(s.config.Config)
	s.broker = New(s.config.Broker, s.connect)
	return s.broker
}

// connect builds the services as package assemble does, which these tests cannot import.
func (s *site) connect(hooks Hooks) Services {
	cfg, p := s.config, s.config.Broker.Member
	x := Services{Member: p, Deliveries: delivery.New(p), Notices: notice.New(p, cfg.Contact, cfg.Notices),
		Views: viewlog.New(p, keepLogs, cfg.Broker.BodyErased)}
	hooks.Disposal.Send = cfg.Send
	x.Disposals = disposal.New(p, hooks.Disposal)
	x.Rolls = match.NewHolder(match.HolderConfig{Member: p, Index: x.Deliveries, Permitted: hooks.MayReceiveRoll})
	x.Licences = licence.New(p, s.source, s.source, keepFiles,
		func() error { return x.Recovery.CheckHold(recovery.HoldIssuing) })
	x.Consents = consent.New(p, consent.Config{Notices: x.Notices, Views: x.Views, Denials: hooks.Denials,
		FollowUpPercent: cfg.FollowUpPercent, PersonRevoked: s.w.people.revoked,
		AwaitRecovery: func(ctx context.Context, holder exchange.Dept) error { return x.Recovery.Await(ctx, holder) }})
	x.Recovery = recovery.New(p, recovery.Config{Adopt: x.Consents.Adopt, Stored: hooks.DetailRecovered,
		Revisit: func(ctx context.Context, first uint64) error { return x.Corrections.Revisit(ctx, first) },
		Tables:  x.Deliveries})
	x.Corrections = correction.New(p, cfg.Broker.Peer, s.answersAbout, x.Recovery, hooks.Rows)
	x.Notices.CheckHold = x.Recovery.CheckHold
	x.Notices.Unblocked = x.Consents.Unblocked
	p.Lifecycle.Add(x.Disposals.Owner(), x.Notices.Owner(), x.Views.Owner(), x.Deliveries.Owner())
	p.Lifecycle.Add(x.Corrections.Owners()...)
	p.Lifecycle.Add(x.Consents.Owners()...)
	p.Lifecycle.Add(x.Licences.Owner(recovery.HoldItem, recovery.HoldIssuing), x.Rolls.Owner(hooks.EraseRoll),
		x.Recovery.Owner())
	return x
}

// noticeStats counts a department's undelivered notices and unconfirmed consents.
type noticeStats struct {
	notice.Stats
	Unconfirmed consent.Unconfirmed
}

func countNotices(t *testing.T, b *Broker) noticeStats {
	t.Helper()
	return noticeStats{must[notice.Stats](t)(b.notices.Stats()),
		must[consent.Unconfirmed](t)(b.consents.CountUnconfirmed(t.Context()))}
}
