package export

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
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/attachment"
	"xinqiao/exchange/internal/supply/source/quality"
)

// Config is a directory into which a department exports its records: a CSV file or workbook
// for each item (see package table) and beside it, written last, a
// file FILE.sm3 with its SM3 hash. So half an export is never read, and nobody in its
// missing half is said to have no record.
type Config struct {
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

	Options *source.Options `yaml:",inline"`
}

// Files implements source.Kind.
func (t *Config) Files() map[string]*string { return map[string]*string{"tables.dir": &t.Dir} }

// Specs implements source.Kind.
func (t *Config) Specs() map[exchange.Item]source.ItemSpec {
	all := map[exchange.Item]source.ItemSpec{}
	for item, table := range t.Items {
		all[item] = source.ItemSpec{About: table.About, Options: table.Options, Access: source.ReadsFile,
			Columns: table.Fields,
			Dated:   true, NamesSheet: table.Sheet != ""}
	}
	return all
}

// Open returns the finder of the items, and reads nothing yet. cache may be nil.
func (t *Config) Open(o source.Office, items []*source.Mapping, cache *IndexCache) (source.Finder, error) {
	d := Directory{config: t, office: o, exports: map[exchange.Item]*itemFile{}}
	for _, item := range items {
		table := t.Items[item.Item]
		if err := table.check(item); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", source.ErrMapping, item.Item, err)
		}
		d.exports[item.Item] = &itemFile{Table: table, item: item, office: o, cache: cache,
			path: filepath.Join(t.Dir, table.File)}
	}
	return d, nil
}

func (t Table) check(item *source.Mapping) error {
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

// A Directory is an open directory of exports. Records may name attachments in it or below it.
type Directory struct {
	config  *Config
	office  source.Office
	exports map[exchange.Item]*itemFile
}

// The department finds these optional interfaces by type assertions.
var (
	_ source.Reporter    = Directory{}
	_ source.Loader      = Directory{}
	_ source.Matchable   = Directory{}
	_ source.TableOpener = Directory{}
	_ attachment.Store   = Directory{}
)

// open opens a file, and nothing outside of the directory, be it by a link.
func (d Directory) open(name string) (*os.File, fs.FileInfo, error) {
	root, err := os.OpenRoot(d.config.Dir)
	if err != nil {
		return nil, nil, err
	}
	defer root.Close()
	info, err := root.Stat(name)
	if err != nil || !info.Mode().IsRegular() { // a pipe would never open
		return nil, nil, fmt.Errorf("%w: the directory has no such file", source.ErrNoRecord)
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

// FileVersion implements attachment.Store.
func (d Directory) FileVersion(_ context.Context, name string) (string, error) {
	f, info, err := d.open(name)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano()), f.Close()
}

// OpenFile implements attachment.Store.
func (d Directory) OpenFile(_ context.Context, name string) (io.ReadCloser, error) {
	f, _, err := d.open(name)
	return f, err
}

// ReadRange implements attachment.Store.
func (d Directory) ReadRange(_ context.Context, name string, b []byte, from int64) error {
	f, _, err := d.open(name)
	if err != nil {
		return err
	}
	_, err = f.ReadAt(b, from)
	return errors.Join(unnamed(err), f.Close())
}

// Close implements source.Finder.
func (d Directory) Close() error {
	for _, x := range d.exports {
		x.close()
	}
	return nil
}

// FindAll implements source.Finder.
func (d Directory) FindAll(ctx context.Context, item exchange.CatalogueItem, id string) (source.RecordSet, error) {
	if err := ctx.Err(); err != nil {
		return source.RecordSet{}, err
	}
	return d.exports[item.Item].findAll(ctx, id)
}

// CurrentIndex implements source.Matchable.
func (d Directory) CurrentIndex(ctx context.Context, item exchange.Item) (x *source.Index, asOf time.Time, err error) {
	d.exports[item].await(ctx) // a result from the previous version would be overtaken
	err = d.exports[item].read(func(s *snapshot) error {
		s.noteOrigin(ctx)
		x = s.index.Retain()
		asOf = s.asOf()
		return nil
	})
	return x, asOf, err
}

// Report implements source.Reporter.
func (d Directory) Report(item exchange.Item) quality.Report { return d.exports[item].report() }

// Await implements source.Loader.
func (d Directory) Await(ctx context.Context, item exchange.Item) { d.exports[item].await(ctx) }

// Load describes an item's data, after reading a new export as a request would.
func (d Directory) Load(item exchange.Item) (load source.Load, err error) {
	x := d.exports[item]
	err = x.read(func(s *snapshot) error {
		load = s.version.describe(x.reportOf(s), s.modified)
		return nil
	})
	return load, err
}
