package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/exchange"
)

// Tables is a directory into which a department exports its records: a CSV file or workbook
// for each item (see package table) and beside it, written last, a
// file FILE.sm3 with its SM3 hash. So half an export is never read, and nobody in its
// missing half is said to have no record.
type Tables struct {
	Dir   string                  `yaml:"dir"`
	Items map[exchange.Item]Table `yaml:"items"`
}

// Table is the file with the records of one item. Columns that it does not name are left
// alone.
type Table struct {
	About exchange.SubjectKind `yaml:"about"` // person, organisation, area (a delivered table) or roll (a match)
	File  string               `yaml:"file"`
	// Encoding of a text file is utf-8, utf-16 or gb18030, which includes GBK. It is detected when left out.
	Encoding string                    `yaml:"encoding,omitempty"`
	Subject  string                    `yaml:"subject"` // the column with the identifier of whom the record is about
	Fields   map[exchange.Field]string `yaml:"fields"`  // the column of each of the item's fields
	// Sheet names the worksheet of a workbook that has several tables.
	Sheet string `yaml:"sheet,omitempty"`

	Options *Options `yaml:",inline"`
}

// files implements kind.
func (t *Tables) files() map[string]*string { return map[string]*string{"tables.dir": &t.Dir} }

// specs implements kind.
func (t *Tables) specs() map[exchange.Item]itemSpec {
	all := map[exchange.Item]itemSpec{}
	for item, table := range t.Items {
		all[item] = itemSpec{About: table.About, Options: table.Options, Access: readsFile, Columns: table.Fields,
			Dated: true, NamesSheet: table.Sheet != ""}
	}
	return all
}

// open returns the finder of the items, and reads nothing yet. cache may be nil.
func (t *Tables) open(o Office, items []*mapping, cache *IndexCache) (finder, error) {
	d := directory{config: t, office: o, exports: map[exchange.Item]*export{}}
	for _, item := range items {
		table := t.Items[item.Item]
		if err := table.check(item); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrMapping, item.Item, err)
		}
		d.exports[item.Item] = &export{Table: table, item: item, office: o, cache: cache,
			path: filepath.Join(t.Dir, table.File)}
	}
	return d, nil
}

func (t Table) check(item *mapping) error {
	for _, f := range item.Fields {
		if t.Fields[f.Name] == "" {
			return fmt.Errorf("fields has no %s", f.Name)
		}
	}
	switch {
	case len(t.Fields) != len(item.Fields):
		return errors.New("fields has some that the catalogue does not have")
	case t.Subject == "" && item.Table == nil || t.File == "" || filepath.Base(t.File) != t.File:
		return errors.New("subject is missing, or file is not the name of a file in dir")
	case !slices.Contains([]string{"", "utf-8", "utf-16", "gb18030"}, t.Encoding):
		return errors.New("encoding must be utf-8, utf-16 or gb18030 (includes GBK)")
	}
	return nil
}

// directory is a directory of exports at work. Records name files in it, or in folders of it.
type directory struct {
	config  *Tables
	office  Office
	exports map[exchange.Item]*export
}

// open opens a file, and nothing outside of the directory, be it by a link.
func (d directory) open(name string) (*os.File, fs.FileInfo, error) {
	root, err := os.OpenRoot(d.config.Dir)
	if err != nil {
		return nil, nil, err
	}
	defer root.Close()
	info, err := root.Stat(name)
	if err != nil || !info.Mode().IsRegular() { // a pipe would never open
		return nil, nil, fmt.Errorf("%w: the directory has no such file", ErrNoRecord)
	}
	f, err := root.Open(name)
	return f, info, unnamed(err)
}

// unnamed leaves out the name of a file, which can be a person's number.
func unnamed(err error) error {
	if at := (*fs.PathError)(nil); errors.As(err, &at) {
		return at.Err
	}
	return err
}

func (d directory) version(_ context.Context, name string) (string, error) {
	f, info, err := d.open(name)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano()), f.Close()
}

func (d directory) whole(_ context.Context, name string) (io.ReadCloser, error) {
	f, _, err := d.open(name)
	return f, err
}

func (d directory) stretch(_ context.Context, name string, b []byte, from int64) error {
	f, _, err := d.open(name)
	if err != nil {
		return err
	}
	_, err = f.ReadAt(b, from)
	return errors.Join(unnamed(err), f.Close())
}

func (d directory) close() error {
	for _, x := range d.exports {
		x.close()
	}
	return nil
}

func (d directory) findAll(ctx context.Context, item exchange.CatalogueItem, id string) (recordSet, error) {
	if err := ctx.Err(); err != nil {
		return recordSet{}, err
	}
	return d.exports[item.Item].findAll(ctx, id)
}

func (d directory) currentIndex(ctx context.Context, item exchange.Item) (x *index, asOf time.Time, err error) {
	d.exports[item].await(ctx) // a result from the previous version would be overtaken
	err = d.exports[item].read(func(s *snapshot) error {
		s.noteOrigin(ctx)
		x = s.index.retain()
		asOf = s.asOf()
		return nil
	})
	return x, asOf, err
}

func (d directory) report(item exchange.Item) Report { return d.exports[item].report() }

// await implements loader.
func (d directory) await(ctx context.Context, item exchange.Item) { d.exports[item].await(ctx) }

// load describes an item's data, after reading a new export as a request would.
func (d directory) load(item exchange.Item) (load Load, err error) {
	x := d.exports[item]
	err = x.read(func(s *snapshot) error {
		load = s.version.describe(x.reportOf(s), s.modified)
		return nil
	})
	return load, err
}
