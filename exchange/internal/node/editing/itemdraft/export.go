package itemdraft

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/table"
)

// exportOrigin is an item's data in a file.
type exportOrigin struct {
	item       exchange.Item
	at         location
	options    table.Options
	data, hash fileedit.File
	// observed are the further sheets whose rows the columns have seen. sheetNames then has the sheet of each row.
	observed   []string
	sheetNames *column
	missing    []fileedit.File // those of data and hash that the exports directory lacks
}

func readExport(r Request) (origin, []*column, error) {
	info, err := os.Stat(r.File)
	if err != nil {
		return nil, nil, err
	}
	x := &exportOrigin{item: r.Item, options: table.Options{Sheet: r.Sheet, Encoding: r.Encoding, MarkBadCells: true}}
	columns, err := surveyTable(r.File, x.options, r.Config.Population, nil)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", r.File, err)
	}
	sum, err := fileedit.CopyHashed(io.Discard, r.File)
	if err != nil {
		return nil, nil, err
	}
	var dir string
	x.at, dir = exportsDirectory(r)
	path := filepath.Join(dir, filepath.Base(r.File))
	if old, err := fileedit.CopyHashed(io.Discard, path); r.Replace && err == nil && old != sum {
		path = filepath.Join(dir, sum[:8]+"-"+filepath.Base(r.File)) // the node reads the old one until it publishes
	}
	x.data = fileedit.File{Path: path, From: r.File, Sum: sum}
	x.hash = fileedit.File{Path: path + ".sm3", Content: []byte(sum + "\n")}
	x.data.Modified, x.hash.Modified = info.ModTime(), info.ModTime() // responses state it as the time of the data
	switch old, err := fileedit.CopyHashed(io.Discard, path); {
	case errors.Is(err, fs.ErrNotExist):
		x.hash.Content = fileedit.MarkedHash(sum, x.data.Modified)
		x.missing = append(x.missing, x.data)
	case err != nil:
		return nil, nil, err
	case old != sum:
		return nil, nil, fmt.Errorf("%s exists with other content: rename your file", path)
	}
	switch old, err := os.ReadFile(x.hash.Path); {
	case errors.Is(err, fs.ErrNotExist):
		x.missing = append(x.missing, x.hash)
	case err != nil:
		return nil, nil, err
	case !bytes.Contains(bytes.ToLower(old), []byte(sum)):
		return nil, nil, fmt.Errorf("%s does not match the export: if the export is complete, delete the hash file",
			x.hash.Path)
	case len(x.missing) > 0: // left over, without the export
		x.hash.Old = old
		x.missing = append(x.missing, x.hash)
	}
	return x, columns, nil
}

// CheckTable returns the reason why a file cannot be read as a table with these columns.
func CheckTable(path string, t export.Table, columns []string) error {
	o := table.Options{Sheet: t.Sheet, Encoding: t.Encoding, MarkBadCells: true}
	o.Columns = slices.DeleteFunc(slices.Clone(columns), reading.IsPseudoColumn)
	_, err := surveyTable(path, o, exchange.Real, nil)
	return err
}

// observeSheets adds the rows of further sheets to the columns of the first.
func (x *exportOrigin) observeSheets(columns []*column, sheets []string, p exchange.Population) error {
	columns = slices.DeleteFunc(slices.Clone(columns), func(c *column) bool { return c == x.sheetNames })
	noteRows := func(sheet string) {
		for len(x.sheetNames.fingerprints) < len(columns[0].fingerprints) {
			x.sheetNames.observe(sheet, p)
		}
	}
	for _, sheet := range sheets {
		if sheet == x.options.Sheet || slices.Contains(x.observed, sheet) {
			continue
		}
		if x.observed == nil {
			x.sheetNames = newColumns([]string{reading.SheetColumn})[0]
			noteRows(x.options.Sheet)
		}
		x.observed = append(x.observed, sheet)
		o := x.options
		o.Sheet = sheet
		if _, err := surveyTable(x.data.From, o, p, columns); err != nil {
			return err
		}
		noteRows(sheet)
	}
	return nil
}

// surveyTable adds the rows to the columns, or to new ones if they are nil.
func surveyTable(path string, o table.Options, p exchange.Population, columns []*column) ([]*column, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	size, err := in.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	r, err := table.Stream(in, size, o)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if columns == nil {
		columns = newColumns(r.Columns())
	}
	for {
		switch row, err := r.Next(); {
		case err == io.EOF:
			return columns, nil
		case err != nil:
			return nil, err
		case row.Err == nil && len(row.Cells) >= len(columns): // the source check reports the others
			for i, c := range columns {
				c.observe(row.Cells[i], p)
			}
		}
	}
}

// exportsDirectory picks the source whose directory has the file, else the item's, the first or a new one.
func exportsDirectory(r Request) (at location, dir string) {
	at = location{kind: "tables", list: "items"}
	for _, name := range slices.Sorted(maps.Keys(r.Config.Sources)) {
		if t := r.Config.Sources[name].Tables; t != nil && (at.source == "" || sameFile(t.Dir, filepath.Dir(r.File))) {
			at.source, dir = name, t.Dir
		}
	}
	if old := r.oldLocation(); old.kind == at.kind && !sameFile(dir, filepath.Dir(r.File)) {
		return old, r.Config.Sources[old.source].Tables.Dir
	} else if at.source == "" {
		at.source, at.settings = unusedSourceName(r.Config.Sources, "exports"), fileedit.Mapping{pair("dir", "exports")}
		dir = filepath.Join(filepath.Dir(r.ConfigPath), "exports")
	}
	return at, dir
}

func (x *exportOrigin) format() string         { return "spreadsheet" }
func (x *exportOrigin) location() location     { return x.at }
func (x *exportOrigin) files() []fileedit.File { return x.missing }

func (x *exportOrigin) nameOf(_ *draft, c *column) string { return normalize.Trim(c.name) }

func (x *exportOrigin) mapping(d *draft) fileedit.Mapping {
	var columns fileedit.Mapping
	for _, f := range d.fields {
		columns = append(columns, pair(string(f.Name), f.column.name))
	}
	m := fileedit.Mapping{pair("file", filepath.Base(x.data.Path))}.With("sheet", x.options.Sheet).
		With("encoding", x.options.Encoding)
	return slices.Concat(m, fileedit.Mapping{pair("subject", d.subject.name)},
		d.settings(func(c *column) string { return c.name }),
		fileedit.Mapping{pair("fields", columns)})
}

func (x *exportOrigin) check(ctx context.Context, d *draft, c department.Config) (quality.Report, error) {
	dir, err := os.MkdirTemp(d.scratch, ".item-add-")
	if err == nil {
		defer os.RemoveAll(dir)
		err = x.stage(c, dir)
	}
	if err != nil {
		return quality.Report{}, err
	}
	return d.scan(ctx, c)
}

func (x *exportOrigin) stage(c department.Config, dir string) error {
	*c.Tables = export.Config{Dir: dir, Items: map[exchange.Item]export.Table{x.item: c.Tables.Items[x.item]}}
	path := filepath.Join(dir, filepath.Base(x.data.Path))
	original, err := filepath.Abs(x.data.From)
	if err := errors.Join(err, os.WriteFile(path+".sm3", x.hash.Content, 0o600)); err != nil {
		return err
	}
	if os.Symlink(original, path) == nil {
		return nil
	}
	copied := x.data // Windows allows links only with a privilege
	copied.Path = path
	return fileedit.WriteAll([]fileedit.File{copied}, path+".sm3")
}
