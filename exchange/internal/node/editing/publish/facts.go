// Package publish puts a department's catalogue, rules, roster, reviews and share steps on the ledger, and builds the
// governance snapshots that they are based on.
package publish

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/casework/definition"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// Publisher keeps this department's facts on the ledger in line with its files.
type Publisher struct {
	// SystemsDraft returns the configured calling systems as they would be signed. Set it before the first call.
	SystemsDraft func() ([]byte, error)
	Withdrawals  *Withdrawals

	host     *host.Host
	cluster  *cluster.Cluster
	services broker.Services
	sources  *sources.Set
	matters  *definition.Registry
	held     heldDocuments
	former   *formerProvisions

	staff      atomic.Pointer[[]authority.Ticket] // the operators whom a request may name
	published  atomic.Bool                        // PublishInitial has succeeded
	blocker    atomic.Pointer[error]              // why its first step failed last time, if it did
	sharing    sync.Mutex                         // held while share requests are read and acted upon
	catalogues sync.Mutex                         // held while the catalogue or the sources change
	inForce    []exchange.CatalogueItem           // the published items; protected by catalogues
	exports    sources.Exports                    // those of inForce when they were published; protected by catalogues

	steps shareSteps
}

// New returns a publisher for the catalogue items that s was opened with, and loads the signed roster.
func New(h *host.Host, c *cluster.Cluster, services broker.Services, s *sources.Set, db *records.DB,
	items []exchange.CatalogueItem) *Publisher {
	p := &Publisher{host: h, cluster: c, services: services, sources: s, matters: definition.New(services.Member),
		inForce: items}
	p.Withdrawals = &Withdrawals{host: h,
		table: records.NewTable[offered](db, "restore", records.Indefinite, records.Kept)}
	p.former = &formerProvisions{host: h, cached: map[rule.Kind]provisions{},
		table: records.NewTable[provisions](db, "restore", records.Indefinite, records.Kept)}
	p.exports = sources.ExportsOf(h.Config, items)
	if err := p.openRoster(); err != nil {
		h.Log.Warn("nobody can ask", "err", err)
	}
	return p
}

// ownFact is one fact that this department itself puts on the ledger. Without
// content it has none, and withdraws an earlier one.
type ownFact struct {
	typ     ledger.FactType
	content []byte
	key     string // the department's name when empty
	first   bool   // content is only what there is to begin with: the ledger knows better
}

// Initial is what a node publishes when it starts, beside the signed bundles.
type Initial struct {
	own   []ownFact
	items []exchange.CatalogueItem
}

// ReadInitial reads the catalogue and checks that the rules directory is readable.
func ReadInitial(c host.Config) (Initial, error) {
	if _, _, err := governance.ReadRules(c.Rules); err != nil {
		return Initial{}, err
	}
	standings, err := licence.EmptyStatusList()
	if err != nil {
		return Initial{}, err
	}
	items, _, err := governance.ReadCatalogue(c.Catalogue, c.Department)
	return Initial{[]ownFact{{typ: ledger.FactStatus, content: standings, first: true}}, items}, err
}

// PublishInitial brings the ledger's copy of this department's own facts in line
// with its files once this node is current, until it has or ctx ends. It reports whether it has.
func (p *Publisher) PublishInitial(ctx context.Context, in Initial) bool {
	p.cluster.AwaitCurrent(ctx)
	for ctx.Err() == nil {
		err := p.publish(ctx, in.own)
		p.blocker.Store(new(err))
		if err == nil {
			err = p.publishAtStart(ctx, in.items)
		}
		if err == nil {
			err = p.publishSigned(ctx)
		}
		if err == nil {
			err = p.publishMattersAtStart(ctx)
		}
		if err == nil {
			p.published.Store(true)
			return true
		}
		p.host.Log.Debug("this department's facts are not published yet", "err", err)
		host.Sleep(ctx, 200*time.Millisecond)
	}
	return false
}

// Blocker says why the initial facts are not on the ledger yet.
func (p *Publisher) Blocker() string {
	if err := p.blocker.Load(); err != nil && *err != nil {
		return (*err).Error()
	}
	return "this department's rules and catalogue are not on the ledger yet"
}

func (p *Publisher) publish(ctx context.Context, own []ownFact) error {
	var changes []ledger.FactChange
	err := p.host.Ledger.Read(ctx, func(v *ledger.View) error {
		changes = nil
		if m := v.Fact(ledger.FactMember, string(p.host.Config.Department)); !m.In(v.Now()) {
			return errors.New("the ledger does not list this department as a member yet")
		}
		for _, f := range own {
			c := ledger.FactChange{Type: f.typ, Key: cmp.Or(f.key, string(p.host.Config.Department)), Action: ledger.Set, Content: f.content}
			old := v.Fact(f.typ, c.Key)
			if f.first && old != nil {
				c.Content, f.content = old.Content, old.Content
			}
			switch {
			case f.content == nil && (old == nil || !old.Active), old != nil && old.Active && bytes.Equal(old.Content, f.content):
				continue
			case f.content == nil:
				c.Action = ledger.Withdraw
			case old != nil:
				c.Replaces = old.Version
			}
			changes = append(changes, c)
		}
		return nil
	})
	if err == nil {
		_, err = p.host.RecordRenewal(ctx, false)
	}
	if err != nil {
		return err
	}
	errs := make(chan error, len(changes))
	for i := range changes { // together, so that they share a frame
		go func() { errs <- p.host.AppendFact(ctx, &changes[i]) }()
	}
	for range changes {
		err = errors.Join(err, <-errs)
	}
	return err
}
