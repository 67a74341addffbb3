package itemdraft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/source/service"
)

// serviceOrigin is an item's data behind a configured service, of which one response has been saved.
type serviceOrigin struct {
	name, record string
	response     []byte
	request      fileedit.Mapping
	paging       fileedit.Mapping
	rows         []map[string]string // by path
}

func (d *draft) readResponse() (_ origin, _ []*column, err error) {
	s := &serviceOrigin{}
	if s.response, err = os.ReadFile(d.Response); err != nil {
		return nil, nil, err
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(d.Config.Sources)),
		func(name string) bool { return d.Config.Sources[name].Service == nil })
	if len(names) == 0 {
		return nil, nil, errors.New("no service is configured: add its url, none and items: {} under sources " +
			"(xinqiao manual integrate/services)")
	} else if len(names) == 1 {
		d.assume("service", names[0])
	}
	if s.name = d.oneOf("service", names...); d.err() != nil {
		return nil, nil, d.err()
	}
	if err := s.findRows(d); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", d.Response, err)
	}
	s.request = fileedit.Mapping{pair("path", d.text("path"))}.With("body", strings.Join(d.answers["body"], ","))
	found := map[string]bool{}
	for _, row := range s.rows {
		for at := range row {
			found[strings.TrimPrefix(at, "/")] = true
		}
	}
	columns := newColumns(slices.Sorted(maps.Keys(found)))
	for _, c := range columns {
		for _, row := range s.rows {
			c.observe(row[pathOf(c)], d.Config.Population)
		}
	}
	return s, columns, nil
}

// findRows takes the record to be the one object with an identifier, and asks if there are several.
func (s *serviceOrigin) findRows(d *draft) error {
	config, p := d.Config.Sources[s.name].Service, d.Config.Population
	whole, err := config.Sample(s.response, "")
	if err != nil || len(whole) == 0 {
		return cmp.Or(err, errNoSubject)
	}
	identifiers, parents := whole[0], map[string]bool{}
	maps.DeleteFunc(identifiers, func(_, text string) bool {
		return normalize.FindIDs(exchange.Person, text, p) == nil &&
			normalize.FindIDs(exchange.Organisation, text, p) == nil
	})
	for at := range identifiers {
		parents[strings.TrimSuffix(path.Dir(at), "/*")] = true
	}
	choices := slices.Sorted(maps.Keys(parents))
	if len(choices) == 0 {
		return errNoSubject
	} else if len(choices) == 1 {
		d.assume("record", choices[0])
	}
	d.ask("record", d.sprintf("with identifiers: %s", strings.Join(choices, ", ")), func(answer string) (err error) {
		s.record = strings.TrimSuffix(answer, "/")
		s.rows, err = config.Sample(s.response, s.record)
		return err
	})
	for _, row := range s.rows {
		for at, id := range identifiers {
			if !strings.HasPrefix(at, s.record+"/") {
				row["$"+at] = id
			}
		}
	}
	return d.err()
}

// askPaging keeps the first page of a list from passing for all of it.
func (s *serviceOrigin) askPaging(d *draft) {
	if d.rows == nil && d.params == nil && len(s.rows) < 2 && !d.given("total") {
		return
	}
	s.paging = fileedit.Mapping{pair("never_pages", fileedit.Encoded("true"))}
	if total := d.text("total"); total != "none" {
		s.paging = fileedit.Mapping{pair("paging", fileedit.Mapping{pair("total", total)})}
	}
}

func pathOf(c *column) string {
	if strings.HasPrefix(c.name, "$/") {
		return c.name
	}
	return "/" + c.name
}

func (s *serviceOrigin) format() string { return "database" }
func (s *serviceOrigin) location() location {
	return location{source: s.name, kind: "service", list: "items"}
}
func (s *serviceOrigin) files() []fileedit.File { return nil }

func (s *serviceOrigin) nameOf(_ *draft, c *column) string { return pathOf(c) }

func (s *serviceOrigin) mapping(d *draft) fileedit.Mapping {
	var fields fileedit.Mapping
	var optional, ignored []string
	used := d.subjects()
	for _, f := range d.fields {
		at := pathOf(f.column)
		fields, used = append(fields, pair(string(f.Name), at)), append(used, f.column)
		if slices.ContainsFunc(s.rows, func(row map[string]string) bool { _, has := row[at]; return !has }) {
			optional = append(optional, string(f.Name))
		}
	}
	for _, c := range d.columns {
		if !slices.Contains(used, c) && pathOf(c)[0] == '/' {
			ignored = append(ignored, pathOf(c))
		}
	}
	return slices.Concat(s.request, s.paging.With("record", s.record).With("subject", pathOf(d.subject)),
		d.settings(pathOf),
		fileedit.Mapping{pair("fields", fields), pair("optional", optional), pair("ignore", ignored)})
}

// check maps the saved response. It sends nothing.
func (s *serviceOrigin) check(ctx context.Context, d *draft, c department.Config) (quality.Report, error) {
	c.Service.Items = map[exchange.Item]service.Item{d.Item: c.Service.Items[d.Item]}
	office := source.Office{Items: []exchange.CatalogueItem{d.entry}, Clock: d.Clock, Population: d.Config.Population}
	trial, err := department.Try(ctx, map[string]department.Config{s.name: c}, office,
		service.TrialRequest{Item: d.Item, Response: s.response})
	if err == nil && trial.Profile == nil {
		err = errors.New(cmp.Or(trial.Error, `the service's none reads this response as "no record"`))
	}
	return quality.Report{Source: s.name, Item: d.Item, Profile: trial.Profile, Warning: trial.Warning}, err
}
