package itemdraft

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
	"xinqiao/exchange/table"
)

// export is an item's data in a file.
type export struct {
	item       exchange.Item
	at         location
	options    table.Options
	data, hash file
	missing    []file // those of data and hash that the exports directory lacks
}

func readExport(r Request) (origin, []*column, error) {
	data, err := readBounded(r.File)
	if err != nil {
		return nil, nil, err
	}
	x := &export{item: r.Item, options: table.Options{Sheet: r.Sheet, Encoding: r.Encoding}}
	columns, err := surveyTable(data, x.options, r.Config.Population)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", r.File, err)
	}
	var dir string
	x.at, dir = exportsDirectory(r)
	path, sum := filepath.Join(dir, filepath.Base(r.File)), sm3(data)
	x.data, x.hash = file{path: path, content: data}, file{path: path + ".sm3", content: []byte(sum + "\n")}
	info, err := os.Stat(r.File)
	if err != nil {
		return nil, nil, err
	}
	x.data.modified, x.hash.modified = info.ModTime(), info.ModTime() // responses state it as the time of the data
	for _, f := range []file{x.data, x.hash} {
		switch old, err := readBounded(f.path); {
		case errors.Is(err, fs.ErrNotExist):
			x.missing = append(x.missing, f)
		case err != nil:
			return nil, nil, err
		case f.path == path && !bytes.Equal(old, data):
			return nil, nil, fmt.Errorf("%s exists with other content: rename your file", path)
		case f.path != path && !bytes.Contains(bytes.ToLower(old), []byte(sum)):
			return nil, nil, fmt.Errorf("%s does not match the export: if the export is complete, delete the hash file", f.path)
		}
	}
	return x, columns, nil
}

func readBounded(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, table.MaxSize+1))
}

func surveyTable(data []byte, o table.Options, p exchange.Population) ([]*column, error) {
	r, err := table.Open(data, o)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	columns := newColumns(r.Columns())
	for {
		switch row, err := r.Next(); {
		case err == io.EOF:
			return columns, nil
		case err != nil:
			return nil, err
		case row.Err == nil: // the source check reports the others
			for i, c := range columns {
				c.observe(row.Cells[i], p)
			}
		}
	}
}

// exportsDirectory picks the source whose directory has the file, else the first with tables, else a new one.
func exportsDirectory(r Request) (at location, dir string) {
	at = location{kind: "tables", list: "items"}
	for _, name := range slices.Sorted(maps.Keys(r.Config.Sources)) {
		if t := r.Config.Sources[name].Tables; t != nil && (at.source == "" || sameFile(t.Dir, filepath.Dir(r.File))) {
			at.source, dir = name, t.Dir
		}
	}
	if at.source == "" {
		at.source, at.settings = unusedSourceName(r.Config.Sources, "exports"), mapping{{"dir", "exports"}}
		dir = filepath.Join(filepath.Dir(r.ConfigPath), "exports")
	}
	return at, dir
}

func (x *export) format() string     { return "spreadsheet" }
func (x *export) location() location { return x.at }
func (x *export) files() []file      { return x.missing }

func (x *export) mapping(subject *column, fields []*field) mapping {
	var columns mapping
	for _, f := range fields {
		columns = append(columns, pair{string(f.Name), f.column.name})
	}
	m := mapping{{"file", filepath.Base(x.data.path)}}.with("sheet", x.options.Sheet).with("encoding", x.options.Encoding)
	return append(m, pair{"subject", subject.name}, pair{"fields", columns})
}

func (x *export) stage(c source.Config, dir string) error {
	dir = filepath.Join(dir, "exports")
	*c.Tables = source.Tables{Dir: dir, Items: map[exchange.Item]source.Table{x.item: c.Tables.Items[x.item]}}
	path := filepath.Join(dir, filepath.Base(x.data.path))
	return errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(path, x.data.content, 0o600),
		os.WriteFile(path+".sm3", x.hash.content, 0o600), os.Chtimes(path, x.data.modified, x.data.modified))
}
