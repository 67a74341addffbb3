package source

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// Tables is a directory into which a department exports its records: a CSV file for each
// item (RFC 4180, the first line names the columns) and beside it, written last, a
// file FILE.sm3 with its SM3 hash. So half an export is never read, and nobody in its
// missing half is said to have no record.
type Tables struct {
	Dir   string                  `yaml:"dir"`
	Items map[exchange.Item]Table `yaml:"items"`
}

// Table is the file with the records of one item. Columns that it does not name are left
// alone.
type Table struct {
	About exchange.SubjectKind `yaml:"about"` // person or organisation
	File  string               `yaml:"file"`
	// Encoding of the file is utf-8, as when left out, or gb18030, which has GBK and GB 2312 in it.
	Encoding string                    `yaml:"encoding,omitempty"`
	Subject  string                    `yaml:"subject"` // the column with the identifier of whom the record is about
	Fields   map[exchange.Field]string `yaml:"fields"`  // the column of each of the item's fields
}

const (
	encodingUTF8 = "utf-8"
	encodingGB   = "gb18030"
)

// maxTable bounds a file, in bytes: it is kept in memory.
const maxTable = 256 << 20

func (t *Tables) files() map[string]*string { return map[string]*string{"tables.dir": &t.Dir} }

func (t *Tables) about() map[exchange.Item]exchange.SubjectKind {
	all := map[exchange.Item]exchange.SubjectKind{}
	for item, table := range t.Items {
		all[item] = table.About
	}
	return all
}

func (t *Tables) open(e gm.Engine, items []exchange.CatalogueItem) (finder, error) {
	d := directory{dir: t.Dir, exports: map[exchange.Item]*export{}}
	for _, item := range items {
		table := t.Items[item.Item]
		for _, f := range item.Fields {
			if table.Fields[f.Name] == "" {
				return nil, fmt.Errorf("%w: %s: fields has no %s", ErrMapping, item.Item, f.Name)
			}
		}
		switch {
		case len(table.Fields) != len(item.Fields):
			return nil, fmt.Errorf("%w: %s: fields has some that the catalogue does not have", ErrMapping, item.Item)
		case table.Subject == "" || table.File == "" || filepath.Base(table.File) != table.File:
			return nil, fmt.Errorf("%w: %s: subject is missing, or file is not the name of a file in dir", ErrMapping, item.Item)
		case table.Encoding != "" && table.Encoding != encodingUTF8 && table.Encoding != encodingGB:
			return nil, fmt.Errorf("%w: %s: encoding is neither %s nor %s", ErrMapping, item.Item, encodingUTF8, encodingGB)
		}
		d.exports[item.Item] = &export{Table: table, engine: e, path: filepath.Join(t.Dir, table.File)}
	}
	return d, nil
}

// directory is a directory of exports at work. Records name files in it, or in folders of it.
type directory struct {
	dir     string
	exports map[exchange.Item]*export
}

// open opens a file, and nothing outside of the directory, be it by a link.
func (d directory) open(name string) (*os.File, fs.FileInfo, error) {
	root, err := os.OpenRoot(d.dir)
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

// export is one file as it was read last.
type export struct {
	Table
	engine gm.Engine
	path   string

	mu   sync.Mutex // protects what follows
	hash gm.Digest  // of the file that rows are from
	rows map[string][]record
}

func (directory) close() error { return nil }

func (d directory) find(ctx context.Context, item exchange.CatalogueItem, id string) (record, error) {
	if err := ctx.Err(); err != nil {
		return record{}, err
	}
	rows, err := d.exports[item.Item].read()
	switch found := rows[id]; {
	case err != nil:
		return record{}, err
	case len(found) == 0:
		return record{}, ErrNoRecord
	case len(found) > 1:
		return record{}, ErrAmbiguous
	default:
		return found[0], nil
	}
}

// read returns the rows by identifier. While a new export is being written, its hash is still
// the old one's, and so are the rows.
func (x *export) read() (map[string][]record, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	text, err := os.ReadFile(x.path + ".sm3")
	if err != nil {
		return nil, err
	}
	var want gm.Digest
	if n, err := hex.Decode(want[:], text[:min(len(text), 2*gm.HashSize)]); err != nil || n != gm.HashSize {
		return nil, fmt.Errorf("%w: %s.sm3 does not begin with an SM3 hash in hexadecimal", ErrAnswer, x.File)
	}
	if x.rows != nil && x.hash == want {
		return x.rows, nil
	}
	raw, err := x.load()
	if err != nil {
		return nil, err
	}
	if x.engine.Sum(raw) != want {
		return nil, fmt.Errorf("%w: %s is not the file that %s.sm3 was made of: write the hash when the export is whole", ErrAnswer, x.File, x.File)
	}
	rows, err := x.parse(raw)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrAnswer, x.File, err)
	}
	x.hash, x.rows = want, rows
	return rows, nil
}

func (x *export) load() ([]byte, error) {
	f, err := os.Open(x.path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	raw, err := io.ReadAll(io.LimitReader(f, maxTable+1))
	if err == nil && len(raw) > maxTable {
		err = fmt.Errorf("%w: %s has more than %d bytes", ErrAnswer, x.File, maxTable)
	}
	return raw, err
}

// text returns the file in UTF-8. An encoding is never guessed, and a wrong one is an error where it
// shows: what is signed would have other characters than the register.
func (t Table) text(raw []byte) ([]byte, error) {
	inUTF8 := utf8.Valid(raw)
	switch {
	case t.Encoding != encodingGB && inUTF8:
		return exchange.Typed(raw), nil
	case t.Encoding != encodingGB:
		return nil, fmt.Errorf("it is not in UTF-8: choose that when exporting, or write encoding: %s beside file if it is in that", encodingGB)
	case inUTF8 && slices.ContainsFunc(raw, func(b byte) bool { return b >= utf8.RuneSelf }):
		return nil, fmt.Errorf("it is in UTF-8 and not in %s: take encoding out", encodingGB)
	}
	text, err := simplifiedchinese.GB18030.NewDecoder().Bytes(raw)
	if err == nil && bytes.ContainsRune(text, utf8.RuneError) {
		err = fmt.Errorf("it is not in %s", encodingGB)
	}
	return exchange.Typed(text), err
}

// parse reads the rows. Its errors quote no cell.
func (x *export) parse(raw []byte) (map[string][]record, error) {
	text, err := x.text(raw)
	if err != nil {
		return nil, err
	}
	table := csv.NewReader(bytes.NewReader(text))
	head, err := table.Read()
	if err != nil {
		return nil, fmt.Errorf("the line that names the columns: %w", err)
	}
	column := func(name string) (int, error) {
		at := slices.Index(head, name)
		if at < 0 || slices.Contains(head[at+1:], name) {
			return 0, fmt.Errorf("column %s is missing or stands twice", name)
		}
		return at, nil
	}
	subject, err := column(x.Subject)
	if err != nil {
		return nil, err
	}
	at := map[exchange.Field]int{}
	for field, name := range x.Fields {
		if at[field], err = column(name); err != nil {
			return nil, err
		}
	}
	rows := map[string][]record{}
	for {
		cells, err := table.Read()
		if err == io.EOF {
			return rows, nil
		}
		if err != nil {
			return nil, err
		}
		found := record{subject: strings.Clone(cells[subject]), values: map[exchange.Field]string{}}
		for field, i := range at {
			found.values[field] = strings.Clone(cells[i])
		}
		rows[found.subject] = append(rows[found.subject], found)
	}
}
