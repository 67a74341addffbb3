// Package public builds the public site from the ledger, and declares the monthly totals that the ledger cannot
// recompute. The site depends only on the entries up to one checkpoint and on the portal's address: it has no wall
// clock and no node's name.
package public

import (
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"log/slog"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/ledger/parts"
	"xinqiao/policy/matter"
)

//go:embed templates i18n site.css search.js
var files embed.FS

var messages = lang.Load(files)

// OpPortal is the member operation that returns the address of the citizen portal.
const OpPortal = "portal-address"

// pageRows bounds the entries on one page of a list.
const pageRows = 50

// A Source is a node's ledger and its copies of the register's texts. Every field but Parts and Yield is required.
type Source struct {
	Origin  string
	Engine  gm.Engine
	Leaves  func(from, to uint64, fn func(index uint64, leaf []byte) error) error
	Root    func(size uint64) (gm.Digest, error)
	Parts   parts.Source // of a large baseline and large bundles
	Matters func(*ledger.View) []matter.Definition
	Text    func(context.Context, disclosure.Item, disclosure.Version) ([]byte, error)
	Send    func(ctx context.Context, to exchange.Dept, op string, request []byte) ([]byte, error)
	Log     *slog.Logger
	Yield   func(context.Context) // called after each entry; it may pause the build
}

// A site is one build in progress.
type site struct {
	*snapshot
	src       Source
	report    Report
	write     func(name string, content []byte) error
	templates *template.Template
	scanner   *disclosure.Scanner
	names     map[exchange.Dept]lang.Text
	portal    string
}

// Build passes each file of the site for the first size entries to write. File names have no directory.
func Build(
	ctx context.Context, src Source, size uint64, write func(name string, content []byte) error,
) (Report, error) {
	s := &site{src: src, write: write, scanner: disclosure.NewScanner(), names: map[exchange.Dept]lang.Text{}}
	root, err := src.Root(size)
	if err != nil {
		return Report{}, err
	}
	if s.templates, err = template.ParseFS(files, "templates/*.html"); err != nil {
		return Report{}, err
	}
	if s.snapshot, err = readSnapshot(ctx, src, size); err != nil {
		return Report{}, err
	}
	timely, refusals, err := s.followShares()
	if err != nil {
		return Report{}, err
	}
	if s.report, err = s.snapshot.report(src.Origin, size, root, timely); err != nil {
		return Report{}, err
	}
	for _, d := range s.report.Departments {
		s.names[d.ID] = lang.Text{ZH: d.Name, EN: d.NameEN}
	}
	if centre := s.baseline().Portal.Centre; centre != "" { // its outage must not delay a takedown
		if address, err := src.Send(ctx, centre, OpPortal, nil); bytes.HasPrefix(address, []byte("https://")) {
			s.portal = string(address)
		} else {
			src.Log.Warn("the public site has no link to the portal", "centre", string(centre), "err", err)
		}
	}
	for _, part := range []func() error{
		s.writeIndicators,
		func() error { return s.writeCatalogue(refusals) },
		func() error { return writeList(s, "matters", src.Matters(s.view())) },
		func() error { return s.writeRegister(ctx) },
	} {
		if err := part(); err != nil {
			return Report{}, err
		}
	}
	return s.report, nil
}

func (s *site) writeIndicators() error {
	css, cssErr := files.ReadFile("site.css")
	script, scriptErr := files.ReadFile("search.js")
	data, err := json.MarshalIndent(s.report, "", "  ")
	if err = errors.Join(err, cssErr, scriptErr); err != nil {
		return err
	}
	if err := errors.Join(s.write("site.css", css), s.write("search.js", script),
		s.write("indicators.json", append(data, '\n'))); err != nil {
		return err
	}
	for _, d := range s.report.Departments {
		err := s.writePage(page{Template: "department", Section: "index", Name: "department-" + string(d.ID), V: d})
		if err != nil {
			return err
		}
	}
	return s.writePage(page{Template: "index", Section: "index", Name: "index", V: s.report})
}

// A refusalRow is a refused share request, or a catalogue item that is not shared at all.
type refusalRow struct {
	Request *refusal
	Items   []exchange.CatalogueItem
}

func (s *site) writeCatalogue(refusals []refusal) error {
	var items []exchange.CatalogueItem
	var rows []refusalRow
	for _, r := range refusals {
		row := refusalRow{Request: &r}
		for _, wanted := range r.Wanted.Items {
			item, listed := s.reader.Holdings(s.view(), r.Wanted.Provider).Item(wanted.Item)
			if !listed {
				item = exchange.CatalogueItem{Title: string(wanted.Item)}
			}
			row.Items = append(row.Items, item)
		}
		rows = append(rows, row)
	}
	for _, d := range s.report.Departments {
		for _, l := range s.reader.Holdings(s.view(), d.ID).Items {
			if !l.InForce() {
				continue
			}
			if items = append(items, *l.CatalogueItem); l.Denial != nil {
				rows = append(rows, refusalRow{Items: []exchange.CatalogueItem{*l.CatalogueItem}})
			}
		}
	}
	// One page, so that both the script and a browser's own search find every item.
	if err := s.writePage(page{Template: "catalogue", Section: "catalogue", Name: "catalogue", V: items}); err != nil {
		return err
	}
	return writeList(s, "refusals", rows)
}

// A registerRow is a version of an item. Text is nil if it is not available.
type registerRow struct {
	disclosure.Item
	Version disclosure.Version
	Text    *disclosure.Text
}

// PageOf names the page of one of the item's versions. The current version keeps its address.
func (r registerRow) PageOf(v disclosure.Version) string {
	if v.Number == len(r.Versions) {
		return "item-" + r.ID
	}
	return fmt.Sprintf("item-%s-%d", r.ID, v.Number)
}

// File names the file with the bytes whose hash the ledger has.
func (r registerRow) File() string { return fmt.Sprintf("text-%s-%d.json", r.ID, r.Version.Number) }

// writeRegister holds one item's content in memory at a time.
func (s *site) writeRegister(ctx context.Context) error {
	var items, topics []registerRow
	for _, item := range s.register.Sorted() {
		var row registerRow
		for _, v := range item.Versions {
			row = registerRow{Item: item, Version: v}
			if err := s.writeVersion(ctx, &row); err != nil {
				return err
			}
		}
		if row.Text != nil {
			row.Text.Content = ""
		}
		if !item.Topic {
			items = append(items, row)
		} else if row.Text != nil {
			topics = append(topics, row)
		}
	}
	if err := writeList(s, "register", items); err != nil {
		return err
	}
	return writeList(s, "topics", topics)
}

func (s *site) writeVersion(ctx context.Context, row *registerRow) error {
	raw, err := s.src.Text(ctx, row.Item, row.Version)
	if err == nil {
		row.Text = new(disclosure.Text)
		if *row.Text, err = disclosure.ParseText(raw); err == nil {
			err = s.write(row.File(), raw)
		}
	}
	if err != nil && !errors.Is(err, disclosure.ErrNoText) {
		return err
	}
	if row.Topic {
		return nil
	}
	return s.writePage(page{Template: "item", Section: "register", Name: row.PageOf(row.Version), V: row})
}

// writeList writes rows on as many pages as they need, and at least one.
func writeList[T any](s *site, name string, rows []T) error {
	chunks := slices.Collect(slices.Chunk(rows, pageRows))
	if len(chunks) == 0 {
		chunks = [][]T{nil}
	}
	pages := []string{name}
	for n := 2; n <= len(chunks); n++ {
		pages = append(pages, fmt.Sprintf("%s-%d", name, n))
	}
	for i, chunk := range chunks {
		p := page{Template: name, Section: name, Name: pages[i], V: chunk, Number: i + 1, Count: len(pages)}
		if i > 0 {
			p.Previous = pages[i-1]
		}
		if i+1 < len(pages) {
			p.Next = pages[i+1]
		}
		if err := s.writePage(p); err != nil {
			return err
		}
	}
	return nil
}

func (s *site) writePage(p page) error {
	p.site, p.Portal = s, s.portal
	for _, p.Lang = range []lang.Language{lang.ZH, lang.EN} {
		var out bytes.Buffer
		if err := s.templates.ExecuteTemplate(&out, p.Template, p); err != nil {
			return fmt.Errorf("render the page %s: %w", p.Name, err)
		}
		if err := s.write(p.Link(p.Name), out.Bytes()); err != nil {
			return err
		}
	}
	return nil
}
