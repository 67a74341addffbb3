// Package service applies the checks between a front end and the broker: the node has caught up with erasures, a unit's
// systems see only that unit's records, and reads of personal data are audited.
package service

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/internal/server"
)

// Service is the broker as the API and the admin socket use it.
type Service struct {
	host      *host.Host
	cluster   *cluster.Cluster
	broker    *broker.Broker
	services  broker.Services
	query     *query.Ledger
	publisher *publish.Publisher
	onCopy    func(exchange.Part) error

	onCorrection func(ctx context.Context, response string) error
}

// New returns the service of a node.
func New(h *host.Host, c *cluster.Cluster, b *broker.Broker, s broker.Services, q *query.Ledger,
	p *publish.Publisher) *Service {
	return &Service{host: h, cluster: c, broker: b, services: s, query: q, publisher: p}
}

// WithBackends returns c with the implementations of the API's routes.
func (s *Service) WithBackends(c server.Config) server.Config {
	c.Exchanges, c.Notices, c.Corrections, c.Disposals = answers{s}, notices{s}, corrections{s}, disposals{s}
	c.Licences, c.Files, c.ReadableCopies = licences{s}, files{s}, files{s}
	c.Authorities = s.services.Consents
	c.Catalogue = s.services.Member
	c.Ledger = s.query.Reader(exchange.BySystem)
	c.PopulationOf, c.Read = s.services.Member.PopulationOf, s.cluster.Read
	c.CallDuties = consent.NewCallDuties(s.services.Consents)
	c.Limits = &s.host.Limits
	c.Unit = func(u exchange.Unit) server.Unit { return within{s, u} }
	return c
}

// answers is the broker towards this department's systems.
type answers struct{ service *Service }

// Ask conducts one exchange.
func (a answers) Ask(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	if !a.service.cluster.CaughtUp() {
		return exchange.Answer{}, cluster.NotCaughtUp("node.Ask")
	}
	a.service.host.Priority.NoteExchange()
	return a.service.broker.Ask(ctx, system, key, q)
}

// Answered returns an earlier answer.
func (a answers) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	if !a.service.cluster.CaughtUp() {
		return exchange.Answer{}, cluster.NotCaughtUp("node.Answered")
	}
	return a.service.broker.Outcome(ctx, system, id)
}

// AskLater is Ask for a system that does not wait.
func (a answers) AskLater(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	if !a.service.cluster.CaughtUp() {
		return exchange.Answer{}, cluster.NotCaughtUp("node.AskLater")
	}
	return a.service.broker.AskLater(ctx, system, key, q)
}

// Cancel takes back a question that is still open.
func (a answers) Cancel(ctx context.Context, system, id string) error {
	return a.service.broker.Cancel(ctx, system, id)
}
