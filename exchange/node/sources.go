package node

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/jobs"
	"xinqiao/exchange/material"
	"xinqiao/exchange/source"
	"xinqiao/policy"
)

// openSources opens the vault and the department's own systems. A description that does
// not give what the catalogue lists keeps the node from starting; a system that cannot be
// reached does not, since it may come later.
func (n *Node) openSources(ctx context.Context, items []exchange.CatalogueItem) (_ *source.Department, err error) {
	configs, err := n.sources.configs()
	if err != nil {
		return nil, err
	}
	vault, err := source.OpenVault(n.host.Config.Vault, n.host.ID.Keys, n.host.ID.Engine)
	if err != nil {
		return nil, err
	}
	all := &source.Department{Vault: vault}
	defer func() {
		if err != nil {
			err = errors.Join(err, all.Close())
		}
	}()
	office := source.Office{Items: items, Engine: n.host.ID.Engine, Signer: n.issuer, Clock: n.host.Clock, Population: n.host.Config.Population}
	for name, own := range configs {
		if err := all.Attach(name, own, office); err != nil {
			return nil, err
		}
	}
	if left, err := all.Unattached(items); err != nil || len(left) > 0 {
		n.host.Log.Warn("the catalogue has items that no source has: no question about them is answered", "items", left, "err", err)
	}
	if err = all.Probe(ctx); errors.Is(err, source.ErrMapping) {
		return nil, err
	}
	n.noteSilence(err)
	return all, nil
}

// noteSilence takes what became of asking all systems, and logs when that has changed.
func (n *Node) noteSilence(err error) {
	switch was := n.sources.silent.Swap(err != nil); {
	case err != nil && !was:
		n.host.Log.Warn("items of the catalogue are not attached now: questions about them will fail", "err", err)
	case err == nil && was:
		n.host.Log.Info("all items of the department's own systems are attached again")
	}
}

// sources are those that questions are asked of now. Another catalogue brings others, and who
// has asked the ones before has their answer first.
type sources struct {
	mu     sync.Mutex // protects now, and its count against one that goes up while it is waited for
	now    *asked
	silent atomic.Bool // one of them did not answer when it was asked last, or not as described

	configs func() (map[string]source.Config, error)
	inForce []exchange.CatalogueItem // the published items; protected by Node.catalogues
}

type asked struct {
	*source.Department
	questions sync.WaitGroup
}

// take returns them for one question, and what to call when it is answered.
func (s *sources) take() (*source.Department, func(), error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.now == nil { // the node stops
		return nil, nil, source.ErrResting
	}
	s.now.questions.Add(1)
	return s.now.Department, s.now.questions.Done, nil
}

// Fetch implements broker.Source.
func (s *sources) Fetch(ctx context.Context, permit policy.Permit, subject exchange.Subject) (material.Material, error) {
	now, done, err := s.take()
	if err != nil {
		return material.Material{}, err
	}
	defer done()
	return now.Fetch(ctx, permit, subject)
}

// FetchDated is Fetch with the time of the data.
func (s *sources) FetchDated(
	ctx context.Context, permit policy.Permit, subject exchange.Subject,
) (material.Material, time.Time, error) {
	now, done, err := s.take()
	if err != nil {
		return material.Material{}, time.Time{}, err
	}
	defer done()
	return now.FetchDated(ctx, permit, subject)
}

// reports returns the counts of what is loaded, without the single findings.
func (s *sources) reports() []source.Report {
	now, done, err := s.take()
	if err != nil {
		return nil
	}
	defer done()
	reports := now.Reports()
	for i := range reports {
		reports[i].Findings = nil
	}
	return reports
}

// Place implements broker.Vault.
func (s *sources) Place(subject exchange.Subject, m material.Material) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.Place(subject, m)
}

// PlacePart implements broker.Vault.
func (s *sources) PlacePart(subject exchange.Subject, item exchange.Item, p exchange.Part, content io.Reader) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.PlacePart(subject, item, p, content)
}

// Piece implements broker.Vault.
func (s *sources) Piece(subject exchange.Subject, item exchange.Item, p exchange.Part, n int) ([]byte, error) {
	now, done, err := s.take()
	if err != nil {
		return nil, err
	}
	defer done()
	return now.Piece(subject, item, p, n)
}

// DropPart implements broker.Vault.
func (s *sources) DropPart(subject exchange.Subject, item exchange.Item, p exchange.Part) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.DropPart(subject, item, p)
}

// use puts others in their place, or none, and closes those once nobody waits for them.
func (s *sources) use(next *source.Department) error {
	s.mu.Lock()
	before := s.now
	if s.now = nil; next != nil {
		s.now = &asked{Department: next}
	}
	s.mu.Unlock()
	if before == nil {
		return nil
	}
	before.questions.Wait()
	return before.Close()
}

// issuer returns what this department issues materials with: the certificate in force
// here and its key.
func (n *Node) issuer() (cert gm.Digest, key source.Signer, err error) {
	certs, ok := n.host.Ledger.AppliedCerts(n.host.Config.Department)
	if ok {
		cert = n.host.ID.Engine.Sum(certs.Sign)
		if signer, ok := n.host.ID.Own.Signer(cert); ok {
			return cert, signer.Signer, nil
		}
	}
	return cert, nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys, Op: "node.issuer",
		Msg: "this node has no key for the certificate that the ledger holds for its department"}
}

// Watch probes the sources every minute until ctx ends, so that an outage is known before a request depends on it.
func (n *Node) Watch(ctx context.Context) {
	jobs.Every(ctx, n.host.Log, time.Minute, "failed to probe the sources", func(ctx context.Context) error {
		_, err := n.Probe(ctx)
		return err
	})
}
