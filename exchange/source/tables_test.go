package source_test

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/material"
	"xinqiao/exchange/source"
)

// exports is a directory into which a department writes its marriages.
type exports struct {
	t    *testing.T
	dir  string
	rows map[string][][]string
}

func newExports(t *testing.T) *exports {
	x := &exports{t: t, dir: filepath.Join(t.TempDir(), "exports"), rows: map[string][][]string{}}
	if err := os.Mkdir(x.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	x.set("")
	return x
}

func (x *exports) write(file string, hashed []byte) {
	x.t.Helper()
	// As `openssl dgst -sm3 -r marriage.csv` writes it.
	hash := fmt.Sprintf("%x *marriage.csv\n", gm.Emmansun().Sum(hashed))
	if err := errors.Join(os.WriteFile(filepath.Join(x.dir, "marriage.csv"), []byte(file), 0o600),
		os.WriteFile(filepath.Join(x.dir, "marriage.csv.sm3"), []byte(hash), 0o600)); err != nil {
		x.t.Fatal(err)
	}
}

const columns = "身份证号,序号,婚姻状况,登记日期,备注\r\n"

func (x *exports) set(id string, rows ...[]string) {
	x.t.Helper()
	x.rows[id] = rows
	file := bytes.NewBufferString("\ufeff" + columns)
	w := csv.NewWriter(file)
	for _, id := range slices.Sorted(maps.Keys(x.rows)) {
		if err := w.WriteAll(x.rows[id]); err != nil {
			x.t.Fatal(err)
		}
	}
	x.write(file.String(), file.Bytes())
}

func (x *exports) side() side {
	of := func(s exchange.Subject, status string) []string { return []string{s.ID, "1", status, "2017-05-20", ""} }
	away := x.dir + " is away"
	return side{
		put: func(s exchange.Subject, m material.Material) {
			if head, err := m.Head(); err == nil && head.Item == marriage {
				x.set(s.ID, of(s, m.Disclosures[0].Value))
			}
		},
		twice: func(s exchange.Subject) { x.set(s.ID, of(s, "canary"), of(s, "another")) },
		flood: func(s exchange.Subject) { x.set(s.ID, of(s, strings.Repeat("canary", 1<<20))) },
		stop:  func() { _ = os.Rename(x.dir, away) },
		start: func() { _ = os.Rename(away, x.dir) },
	}
}

func (x *exports) config() source.Config {
	return source.Config{Tables: &source.Tables{Dir: x.dir, Items: map[exchange.Item]source.Table{marriage: {About: exchange.Person, File: "marriage.csv", Subject: "身份证号",
		Fields: map[exchange.Field]string{"marital_status": "婚姻状况", "registered_on": "登记日期", "remarks": "备注"}}}}}
}

func TestTablesContract(t *testing.T) {
	t.Parallel()
	x, k := newExports(t), newKeys(t)
	d, err := attach(t, k, x.config(), &clock{now: now()})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Probe(t.Context()); err != nil {
		t.Errorf("the directory: %v", err)
	}
	contract(t, k, d, x.side())
}

// TestTablesAreWhole: what was not exported whole is an error, and neither a record nor
// "no record". Until the hash of a new export is there, the old one stands.
func TestTablesAreWhole(t *testing.T) {
	t.Parallel()
	row := wife().ID + ",1,canary,2017-05-20,\r\n"
	for name, c := range map[string]struct {
		file, hashed string
		is           error
	}{
		"whole":               {columns + row, columns + row, nil},
		"nobody in it":        {columns, columns, source.ErrHeld},
		"half":                {columns, columns + row, source.ErrAnswer},
		"empty":               {"", "", source.ErrAnswer},
		"a column less":       {strings.Replace(columns+row, "备注", "其他", 1), strings.Replace(columns+row, "备注", "其他", 1), source.ErrAnswer},
		"a column twice":      {strings.Replace(columns+row, "序号", "备注", 1), strings.Replace(columns+row, "序号", "备注", 1), source.ErrAnswer},
		"a cell less":         {columns + wife().ID + ",canary\r\n", columns + wife().ID + ",canary\r\n", source.ErrQuarantined},
		"a quote in the open": {columns + wife().ID + `,1,"can"ary",,` + "\r\n", columns + wife().ID + `,1,"can"ary",,` + "\r\n", source.ErrQuarantined},
		"GB 18030":            {"\xc9\xed\xb7\xdd", "\xc9\xed\xb7\xdd", source.ErrAnswer},
		"a date with slashes": {strings.Replace(columns+row, "2017-05-20", "2017/5/20", 1), strings.Replace(columns+row, "2017-05-20", "2017/5/20", 1), nil},
	} {
		x := newExports(t)
		d, err := attach(t, newKeys(t), x.config(), &clock{now: now()})
		if err != nil {
			t.Fatal(err)
		}
		x.write(c.file, []byte(c.hashed))
		_, err = d.Fetch(t.Context(), permit(t, "minzheng", marriage), wife())
		if !errors.Is(err, c.is) {
			t.Errorf("%s: %v, want %v", name, err, c.is)
		}
		if err != nil {
			quotesNobody(t, err)
		}
		if c.is != nil {
			continue
		}
		if err := os.WriteFile(filepath.Join(x.dir, "marriage.csv"), []byte(columns), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := d.Fetch(t.Context(), permit(t, "minzheng", marriage), wife()); err != nil {
			t.Errorf("while a new export is written: %v", err)
		}
	}
}

// TestTablesInGB18030: registers export so by default. A file in another encoding than the one that
// is named is no record with other characters in it, and no "no record".
func TestTablesInGB18030(t *testing.T) {
	t.Parallel()
	text := columns + wife().ID + ",1,已婚,2017-05-20,𠮷\r\n" // in GB 18030 alone, of four bytes
	gb, err := simplifiedchinese.GB18030.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		encoding, file string
		is             error
	}{
		"as named":        {"gb18030", gb, nil},
		"with its mark":   {"gb18030", "\x84\x31\x95\x33" + gb, nil},
		"not named":       {"", gb, nil},
		"UTF-8 after all": {"gb18030", text, source.ErrAnswer},
		"neither":         {"gb18030", gb + "\xff\xff", source.ErrAnswer},
		"UTF-8":           {"utf-8", text, nil},
	} {
		x := newExports(t)
		config := x.config()
		table := config.Tables.Items[marriage]
		table.Encoding = c.encoding
		config.Tables.Items[marriage] = table
		d, err := attach(t, newKeys(t), config, &clock{now: now()})
		if err != nil {
			t.Fatal(err)
		}
		x.write(c.file, []byte(c.file))
		m, err := d.Fetch(t.Context(), permit(t, "minzheng", marriage), wife())
		if !errors.Is(err, c.is) {
			t.Errorf("%s: %v, want %v", name, err, c.is)
		}
		if err == nil && (m.Disclosures[0].Value != "已婚" || m.Disclosures[2].Value != "𠮷") {
			t.Errorf("%s: other characters are signed", name)
		}
	}
}

// TestTablesRefuse: a mapping that cannot work keeps the node from starting.
func TestTablesRefuse(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*source.Table){
		"a field less":     func(t *source.Table) { delete(t.Fields, "remarks") },
		"a field too many": func(t *source.Table) { t.Fields["photo"] = "照片" },
		"nobody's":         func(t *source.Table) { t.Subject = "" },
		"a file elsewhere": func(t *source.Table) { t.File = "../marriage.csv" },
		"no file":          func(t *source.Table) { t.File = "" },
		"about nobody":     func(t *source.Table) { t.About = "" },
		"another encoding": func(t *source.Table) { t.Encoding = "big5" },
	} {
		c := newExports(t).config()
		table := c.Tables.Items[marriage]
		change(&table)
		c.Tables.Items[marriage] = table
		if _, err := attach(t, newKeys(t), c, &clock{now: now()}); !errors.Is(err, source.ErrMapping) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
