// Package sources holds a running node's open data sources, and replaces them without interrupting requests.
package sources

import (
	"cmp"
	"context"
	"errors"
	"io"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/loads"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/source/quality"
)

// Set is the sources in use. When they are replaced, requests in progress finish on the old ones.
type Set struct {
	Loads  *loads.Recorder // set by RecordAs
	member *local.Member
	disk   *loads.Host

	Failures Failures
	Servers  Servers

	mu     sync.Mutex // protects now, and its count against one that goes up while it is waited for
	now    *asked
	silent atomic.Bool // one of them did not answer when it was asked last, or not as described

	configs func() (map[string]department.Config, error)
	opened  *asked // by the last Open, whose callers take turns
	host    *host.Host
	counts  *source.RowCounts  // in the vault's directory, so that backups have them
	indexes *export.IndexCache // in the data directory, so that backups do not
	exports sync.Mutex         // held while the ExportsFile changes
	logins  database.Logins
	indexed chan struct{} // signals that a large export has been loaded or has failed
}

// New returns a set without sources. Pass the result of Open to Use.
func New(h *host.Host) *Set {
	disk := newLoadHost(h)
	disk.Activate(ExportPaths(h.Config))
	counts := source.OpenRowCounts(h.Config.Vault, h.Log).WithKeys(h.ID.Keys)
	counts.Intercept(h.ChangeVault)
	s := &Set{host: h, disk: disk, configs: sourceConfigs(h), indexed: make(chan struct{}, 1), counts: counts,
		indexes: newIndexCache(h)}
	s.Servers.set = s
	return s
}

// Silent reports whether a source failed the last probe.
func (s *Set) Silent() bool {
	return s.silent.Load() || len(s.InDoubt()) > 0 || len(s.Servers.Held()) > 0
}

// Open opens the vault and the department's own systems. A description that does
// not give what the catalogue lists keeps the node from starting; a system that cannot be
// reached does not, since it may come later. While other sources are in use, Open waits for large exports, so that
// replacing those interrupts nothing. At start it does not wait.
func (s *Set) Open(ctx context.Context, items []exchange.CatalogueItem) (_ *department.Sources, err error) {
	configs, err := s.configs()
	if err != nil {
		return nil, err
	}
	mappings, err := readMappings(s.host.ID.Engine, configs)
	if err != nil {
		return nil, err
	}
	vault, err := s.host.OpenVault()
	if err != nil {
		return nil, err
	}
	all := &department.Sources{Vault: vault, Logins: &s.logins, IndexCache: s.indexes}
	defer func() {
		if err != nil {
			err = errors.Join(err, all.Close())
		}
	}()
	office := source.Office{Items: items, Engine: s.host.ID.Engine, Signer: s.issuer, Clock: s.host.Clock,
		Population: s.host.Config.Population, IndexDir: s.host.Config.Data, Indexed: s.noteIndexed, RowCounts: s.counts,
		Yield: s.host.Priority.Yield, UseExport: s.useExport(mappings)}
	for name, own := range configs {
		if err := all.Attach(name, own, office); err != nil {
			return nil, err
		}
	}
	c := s.host.Config
	c.Sources = configs
	all.Retire(Retired(c))
	if left, err := all.Unattached(items); err != nil || len(left) > 0 {
		s.host.Log.Warn("some catalogue items have no source; requests for them will fail", "items", left, "err", err)
	}
	if s.inUse() {
		if err = all.Probe(ctx); errors.Is(err, source.ErrIndexFile) || err != nil && ctx.Err() != nil {
			return nil, err // the indexes in use are better than none
		}
	} else {
		err = all.Poll(ctx)
	}
	if errors.Is(err, source.ErrMapping) {
		return nil, err
	}
	s.noteSilence(err)
	s.opened = &asked{configs: configs, mappings: mappings}
	return all, nil
}

// Configs describes the sources in use. The caller must not change the result.
func (s *Set) Configs() map[string]department.Config {
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(s.now, &asked{}).configs
}

func (s *Set) inUse() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now != nil
}

func (s *Set) noteIndexed(item exchange.Item, err error) {
	if err != nil {
		s.host.Log.Warn("failed to index an export", "item", item, "err", err)
	} else {
		s.host.Log.Info("export indexed", "item", item)
	}
	s.ProbeSoon()
}

// ProbeSoon has Watch probe the sources.
func (s *Set) ProbeSoon() {
	select {
	case s.indexed <- struct{}{}:
	default:
	}
}

// noteSilence takes what became of asking all systems, and logs when that has changed.
func (s *Set) noteSilence(err error) {
	switch was := s.silent.Swap(err != nil); {
	case err != nil && !was:
		s.host.Log.Warn("some catalogue items are not loaded; requests for them will fail", "err", err)
	case err == nil && was:
		s.host.Log.Info("all catalogue items are loaded again")
	}
}

type asked struct {
	*department.Sources
	configs   map[string]department.Config
	mappings  map[exchange.Item]mapping
	questions sync.WaitGroup
	inUse     context.Context // ends when they are replaced
	retire    context.CancelFunc
}

// take returns them for one question, and what to call when it is answered.
func (s *Set) take() (*asked, func(), error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.now == nil { // the node stops
		return nil, nil, source.ErrCircuitOpen
	}
	s.now.questions.Add(1)
	return s.now, s.now.questions.Done, nil
}

// PlaceRow stores one of a subject's several licences.
func (s *Set) PlaceRow(subject exchange.Subject, slot []byte, m material.Material) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.PlaceRow(subject, slot, m)
}

// DropRow deletes one of a subject's several licences.
func (s *Set) DropRow(subject exchange.Subject, item exchange.Item, slot []byte) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.Vault.DropRow(subject, item, slot)
}

// HasLicence is vault.Vault.HasLicence.
func (s *Set) HasLicence(subject exchange.Subject, item exchange.Item, slot []byte, id [16]byte,
	parts []exchange.Part) (bool, error) {
	now, done, err := s.take()
	if err != nil {
		return false, err
	}
	defer done()
	return now.Vault.HasLicence(subject, item, slot, id, parts)
}

// RepairRows is vault.Vault.RepairRows.
func (s *Set) RepairRows(subject exchange.Subject, item exchange.Item, slot []byte, m *material.Material,
	others [][16]byte) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.Vault.RepairRows(subject, item, slot, m, others)
}

// Reports returns the counts of what is loaded, and the single findings only of the items detailed.
func (s *Set) Reports(detailed ...exchange.Item) []quality.Report {
	now, done, err := s.take()
	if err != nil {
		return nil
	}
	defer done()
	reports := now.Reports()
	for i := range reports {
		if !slices.Contains(detailed, reports[i].Item) {
			reports[i].Findings = nil
		}
		item := reports[i].Item
		doubt := cmp.Or(s.Servers.hold(item, now.mappings[item]), s.Loads.Hold(item), s.Loads.Doubt(item))
		if doubt != nil && reports[i].Error == "" {
			reports[i].Error = doubt.Error()
			reports[i].Incomplete = doubt.Error()
			reports[i].IncompleteKey = doubt
		}
	}
	return reports
}

// Attached reports whether an item has a source, or records in the vault. It is false if that cannot be checked.
func (s *Set) Attached(item exchange.CatalogueItem) bool {
	now, done, err := s.take()
	if err != nil {
		return false
	}
	defer done()
	left, err := now.Unattached([]exchange.CatalogueItem{item})
	return err == nil && left == nil
}

// Place implements broker.Vault.
func (s *Set) Place(subject exchange.Subject, m material.Material) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.Place(subject, m)
}

// PlacePart implements broker.Vault.
func (s *Set) PlacePart(subject exchange.Subject, item exchange.Item, p exchange.Part, content io.Reader) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.PlacePart(subject, item, p, content)
}

// Piece implements broker.Vault.
func (s *Set) Piece(subject exchange.Subject, item exchange.Item, p exchange.Part, n int) ([]byte, error) {
	now, done, err := s.take()
	if err != nil {
		return nil, err
	}
	defer done()
	return now.Piece(subject, item, p, n)
}

// DropPart implements broker.Vault.
func (s *Set) DropPart(subject exchange.Subject, item exchange.Item, p exchange.Part) error {
	now, done, err := s.take()
	if err != nil {
		return err
	}
	defer done()
	return now.DropPart(subject, item, p)
}

// Use puts others in their place, or none, and closes those once nobody waits for them.
func (s *Set) Use(next *department.Sources) error {
	s.mu.Lock()
	before := s.now
	if s.now = nil; next != nil {
		s.now = &asked{Sources: next, configs: s.opened.configs, mappings: s.opened.mappings}
		s.now.inUse, s.now.retire = context.WithCancel(context.Background())
	}
	s.mu.Unlock()
	if next != nil {
		defer s.prune(next)
		defer s.Servers.Note() // after the requests in progress, which would find their server replaced
	}
	if before == nil {
		return nil
	}
	before.retire()
	before.questions.Wait()
	return before.Close()
}

// prune deletes what is kept about the exports that are no longer read.
func (s *Set) prune(inUse *department.Sources) {
	s.indexes.Prune(inUse.IndexedExports())
	if err := s.counts.Prune(inUse.Exports()); err != nil {
		s.host.Log.Warn("failed to delete the record of an export's rows", "err", err)
	}
}

// issuer returns what this department issues materials with: the certificate in force
// here and its key.
func (s *Set) issuer() (cert gm.Digest, key material.Signer, err error) {
	certs, ok := s.host.Ledger.AppliedCerts(s.host.Config.Department)
	if ok {
		cert = s.host.ID.Engine.Sum(certs.Sign)
		if signer, ok := s.host.ID.Own.Signer(cert); ok {
			return cert, signer.Signer, nil
		}
	}
	return cert, nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys, Op: "node.issuer",
		Msg: "the keyring lacks the key of this department's certificate in the ledger"}
}

// Watch probes the sources every minute until ctx ends, so that an outage is known before a request depends on it.
// It also probes after a large export is indexed, which updates the reports.
func (s *Set) Watch(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		for {
			select {
			case <-s.indexed:
				_, _ = s.Probe(ctx) // fails only if the node is stopping
			case <-ctx.Done():
				return
			}
		}
	})
	jobs.Every(ctx, s.host.Log, time.Minute, "failed to probe the sources", func(ctx context.Context) error {
		_, err := s.Probe(ctx)
		return err
	})
}

// Probe loads new exports, large ones in the background, and checks that each source responds. It fails only if the
// node is stopping.
func (s *Set) Probe(ctx context.Context) ([]quality.Report, error) {
	current, done, err := s.take()
	if err != nil {
		return nil, err
	}
	defer done()
	s.RecordLoads(ctx) // first, because it may install an upload
	if err := current.Poll(ctx); ctx.Err() == nil {
		s.noteSilence(err)
	}
	return s.Reports(), nil
}

// Accept ends the hold on an item or the doubt about its export, and returns its report.
func (s *Set) Accept(ctx context.Context, by admin.Principal, a admin.SourceAcceptance) ([]quality.Report, error) {
	current, done, err := s.take()
	if err != nil {
		return nil, err
	}
	defer done()
	if err := s.accept(ctx, current, by.Name, a); err != nil {
		return nil, err
	}
	if err := s.host.ReplicateFiles(); err != nil {
		return nil, err
	}
	s.host.Log.Info("source accepted", "item", a.Item, "rows", a.Rows, "by", by.Name)
	return slices.DeleteFunc(s.Reports(), func(r quality.Report) bool { return r.Item != a.Item }), nil
}

func (s *Set) accept(ctx context.Context, current *asked, by string, a admin.SourceAcceptance) error {
	if a.SM3 != "" {
		// A confirmation settles only the export's age: the owner has not been shown any other hold yet.
		if confirmed, err := s.Loads.Confirm(ctx, a.Item, a.Rows, a.SM3, by); confirmed || err != nil {
			return err
		}
	}
	return current.AcceptAfter(ctx, a.Item, a.Rows, func() error { return s.Loads.Accept(ctx, a.Item, a.Rows, by) })
}

// sourceConfigs returns a function that reads the sources from the file again. Sources that a program has set itself
// stay as they are.
func sourceConfigs(h *host.Host) func() (map[string]department.Config, error) {
	c := h.Config
	read := func() (map[string]department.Config, error) {
		now, err := h.Operators.Load(host.ConfigFile(c))
		return now.Sources, err
	}
	if onFile, err := read(); err == nil && reflect.DeepEqual(onFile, c.Sources) {
		return read
	}
	return func() (map[string]department.Config, error) { return c.Sources, nil }
}

// CheckLogin logs in to the named source if it is a database. Call it before opening other connections, so that their
// failed logins cannot lock the account.
func (s *Set) CheckLogin(ctx context.Context, name string) error {
	if db := s.Configs()[name].Database; db != nil {
		return s.logins.Check(ctx, db, s.host.Clock)
	}
	return nil
}
