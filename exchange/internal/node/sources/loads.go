package sources

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/supply/loads"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/source/service"
	"xinqiao/ledger"
)

// recordWithin bounds the wait for one load's entry.
const recordWithin = 15 * time.Second

func newLoadHost(h *host.Host) *loads.Host {
	history := &loads.History{Self: h.Config.Department, Ledger: h.Ledger, Keys: h.ID.Keys, Engine: h.ID.Engine}
	return &loads.Host{History: history, Uploads: loads.NewUploads(h.Config.Vault, h.ID.Keys, h.ChangeVault),
		Dir: filepath.Join(h.Config.Data, "loads-seen"), FileClock: time.Now}
}

// RecordAs has the set record its loads. Call it before the first request or probe.
func (s *Set) RecordAs(p *local.Member, db *records.DB, restore *recovery.Service) {
	s.member = p
	s.Loads = &loads.Recorder{Host: s.disk, Sources: loadSources{s}, Sync: p.Sync, Append: s.appendLoad, Log: p.Log,
		Approvals:  records.NewTable[loads.Approval](db, "statement", records.Indefinite, records.Kept),
		Known:      records.NewTable[loads.KnownContract](db, "statement", records.Indefinite, records.Kept),
		Earlier:    records.NewTable[loads.ContractHistory](db, "statement", records.Indefinite, records.Kept),
		AwaitCheck: func() error { return restore.AwaitCheck() }, // the node sets it later
		RestoredAt: func() (int64, error) {
			state, err := restore.State()
			return state.RestoredAt, err
		}}
}

func (s *Set) appendLoad(ctx context.Context, c ledger.FactChange) error {
	const op = "sources.Record"
	ctx, cancel := context.WithTimeout(ctx, recordWithin)
	defer cancel()
	entry := s.member.FactEntry(c)
	if err := s.member.Append(ctx, op, entry); err != nil {
		return err
	}
	_, _, _, err := s.host.Ledger.Await(ctx, entry.Author, entry.ID)
	return local.LedgerError(op, err)
}

// RecordLoads records the data of the published items. What it cannot record is not served, and a request tries again.
func (s *Set) RecordLoads(ctx context.Context) {
	mappings := s.mappings()
	if len(mappings) == 0 || s.host.Upgrade.Active() {
		return
	}
	listed, _ := s.member.Listed(ctx) // fails only if the ledger has halted
	for _, l := range listed {
		if _, configured := mappings[l.Item]; !configured || l.Holder != s.member.Self {
			continue
		}
		err := s.Loads.Reinstate(ctx, l.Item)
		if err == nil {
			err = s.Loads.Record(ctx, l.Item)
		}
		if err == nil {
			continue
		}
		s.host.Log.Debug("a load is not recorded", "item", l.Item, "err", err)
		if ctx.Err() != nil || local.IsTransient(err) && exchange.AsError(err).Code != exchange.CodeSource {
			return // each further item would wait for the ledger too
		}
	}
}

// InDoubt returns the items whose export is not served because it may have been replaced.
func (s *Set) InDoubt() (items []string) {
	for item := range s.mappings() {
		if s.Loads.Doubt(item) != nil {
			items = append(items, string(item))
		}
	}
	slices.Sort(items)
	return items
}

// HeldContracts returns the items that are off because their contract may be older than the ledger's.
func (s *Set) HeldContracts(ctx context.Context) (items []exchange.Item, err error) {
	for item, m := range s.mappings() {
		held, err := s.Loads.IsHeld(ctx, item, m.contract)
		if err != nil {
			return nil, err
		}
		if held {
			items = append(items, item)
		}
	}
	slices.Sort(items)
	return items, nil
}

// ConfirmContract ends the hold on an item's contract. If the source is down, a later request records the contract.
func (s *Set) ConfirmContract(ctx context.Context, item exchange.Item, by string) error {
	defer s.Loads.ApproveContract(item, []string{by})()
	if err := s.Loads.ConfirmContract(ctx, item, s.Contract(item)); err != nil {
		return err
	}
	s.RecordLoads(ctx)
	return nil
}

// Reread returns an item's report after loading a new export, if there is one.
func (s *Set) Reread(ctx context.Context, item exchange.Item) (quality.Report, error) {
	if _, err := (loadSources{s}).Loaded(ctx, item); err != nil {
		return quality.Report{}, err
	}
	for _, r := range s.Reports() {
		if r.Item == item {
			return r, nil
		}
	}
	return quality.Report{}, source.ErrCircuitOpen
}

// CompareExport is department.Sources.CompareExport. It fails if the export at hand may not be the one in force.
func (s *Set) CompareExport(ctx context.Context, item exchange.Item, path string, hash gm.Digest) (
	export.Difference, error) {
	if doubt := s.Loads.Doubt(item); doubt != nil {
		return export.Difference{}, doubt
	}
	now, done, err := s.take()
	if err != nil {
		return export.Difference{}, err
	}
	defer done()
	return now.CompareExport(ctx, item, path, hash)
}

// mapping is how an item is configured.
type mapping struct {
	contract gm.Digest // of all its settings
	path     string    // of its export
	source   string    // its name
	server   []string  // see host.ServerOf

	provisions loads.Provisions
}

func (s *Set) mappings() map[exchange.Item]mapping {
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(s.now, &asked{}).mappings
}

// Contract returns the hash of an item's settings in use.
func (s *Set) Contract(item exchange.Item) gm.Digest { return s.mappings()[item].contract }

// withoutConcurrency leaves out the setting that says nothing about the data.
func withoutConcurrency(o *source.Options) *source.Options {
	if o == nil {
		return nil
	}
	rest := *o
	rest.Concurrency = nil
	return &rest
}

func readMappings(e gm.Engine, configs map[string]department.Config) (all map[exchange.Item]mapping, err error) {
	all = map[exchange.Item]mapping{}
	paths := ExportPaths(host.Config{Sources: configs})
	for name, c := range configs {
		server := host.ServerOf(e, c)
		add := func(item exchange.Item, settings any) {
			// The names are those of the configuration, and a release's new optional setting changes nothing.
			text, failed := yaml.MarshalWithOptions(settings, yaml.JSON())
			provisions, unread := provisionsOf(settings)
			err = errors.Join(err, failed, unread)
			all[item] = mapping{e.Sum(text), paths[item], name, server, provisions}
		}
		for item, table := range cmp.Or(c.Tables, &export.Config{}).Items {
			table.Options = withoutConcurrency(table.Options)
			add(item, table)
		}
		for item, query := range cmp.Or(c.Database, &database.Config{}).Queries {
			query.Options = withoutConcurrency(query.Options)
			add(item, query)
		}
		for item, question := range cmp.Or(c.Service, &service.Config{}).Items {
			question.Options = withoutConcurrency(question.Options)
			add(item, question)
		}
	}
	return all, err
}

func (a *asked) describe(item exchange.Item, l source.Load) loads.Loaded {
	m := a.mappings[item]
	out := loads.Loaded{Data: loads.Data{Version: l.Version, Contract: m.contract},
		Export: loads.Export{Hash: l.Hash, Hashed: l.Hashed, Modified: l.Modified}, AsOf: l.Report.AsOf,
		Rows: l.Report.Rows, Irregular: l.Report.Irregular(), Held: l.Report.Held}
	if m.path != "" {
		out.Owner = fileedit.Owner(m.path + ".sm3")
	}
	return out
}

// loadSources implements loads.Sources.
type loadSources struct{ set *Set }

func (s loadSources) Loaded(ctx context.Context, item exchange.Item) (loads.Loaded, error) {
	now, done, err := s.set.take()
	if err != nil {
		return loads.Loaded{}, err
	}
	defer done()
	l, err := now.Load(ctx, item)
	return now.describe(item, l), err
}

func (s loadSources) Adopt(ctx context.Context, item exchange.Item, l loads.Loaded) error {
	now, done, err := s.set.take()
	if err != nil {
		return err
	}
	defer done()
	return now.AcceptAfter(ctx, item, l.Rows, func() error {
		present, err := s.Loaded(ctx, item)
		return cmp.Or(err, present.Check(l.Rows, hex.EncodeToString(l.Hash[:])))
	})
}

func (s loadSources) GoBack(ctx context.Context, item exchange.Item, l loads.Loaded) (held bool, err error) {
	now, done, err := s.set.take()
	if err != nil {
		return true, err
	}
	defer done()
	if err := now.GoBack(ctx, item, l.Hash); err != nil {
		return true, err
	}
	present, err := s.Loaded(ctx, item)
	return present.Held, cmp.Or(err, present.Check(l.Rows, hex.EncodeToString(l.Hash[:])))
}

func (s loadSources) Path(item exchange.Item) string { return s.set.mappings()[item].path }

func (s loadSources) Install(item exchange.Item, x loads.Export) error {
	return install(s.set.host, s.set.disk.Uploads, s.Path(item), x)
}

// install writes a stored upload and its hash file.
func install(h *host.Host, uploads *loads.Uploads, path string, x loads.Export) (err error) {
	defer func() {
		if err != nil {
			h.Log.Warn("failed to install an uploaded export", "path", path, "err", err)
		}
	}()
	if err := os.MkdirAll(UploadsDir(h.Config), 0o700); err != nil {
		return err
	}
	plain, err := os.CreateTemp(UploadsDir(h.Config), "install-")
	if err != nil {
		return err
	}
	defer os.Remove(plain.Name())
	if err := errors.Join(uploads.Copy(plain, x.Hash), plain.Close()); err != nil {
		return err
	}
	sum := hex.EncodeToString(x.Hash[:])
	return fileedit.WriteAll([]fileedit.File{
		{Path: path, From: plain.Name(), Sum: sum, Modified: x.Modified, Overwrite: true},
		{Path: path + ".sm3", Content: fileedit.MarkedHash(sum, x.Modified), Overwrite: true},
	}, host.ConfigFile(h.Config))
}
