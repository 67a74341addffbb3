package export_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/export"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func side(x *Exports) Side {
	of := func(s exchange.Subject, status string) []string { return []string{s.ID, "1", status, "2017-05-20", ""} }
	away := x.Dir + " is away"
	return Side{
		Put: func(s exchange.Subject, m material.Material) {
			if head, err := m.Head(); err == nil && head.Item == Marriage {
				x.Set(s.ID, of(s, m.Disclosures[0].Value))
			}
		},
		Twice: func(s exchange.Subject) { x.Set(s.ID, of(s, "canary"), of(s, "another")) },
		Flood: func(s exchange.Subject) { x.Set(s.ID, of(s, strings.Repeat("canary", 1<<20))) },
		Stop:  func() { _ = os.Rename(x.Dir, away) },
		Start: func() { _ = os.Rename(away, x.Dir) },
	}
}

func TestTablesContract(t *testing.T) {
	t.Parallel()
	x, k := NewExports(t), NewKeys(t)
	d, err := Attach(t, k, x.Config(), &Clock{Now: Now()})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Probe(t.Context()); err != nil {
		t.Errorf("the directory: %v", err)
	}
	CheckContract(t, k, d, side(x))
}

// TestTablesAreWhole: what was not exported whole is an error, and neither a record nor
// "no record". Until the hash of a new export is there, the old one stands.
func TestTablesAreWhole(t *testing.T) {
	t.Parallel()
	row := Wife().ID + ",1,canary,2017-05-20,\r\n"
	for name, c := range map[string]struct {
		file, hashed string
		is           error
	}{
		"whole":        {Columns + row, Columns + row, nil},
		"nobody in it": {Columns, Columns, source.ErrHeld},
		"half":         {Columns, Columns + row, source.ErrResponse},
		"empty":        {"", "", source.ErrResponse},
		"a column less": {strings.Replace(Columns+row, "备注", "其他", 1),
			strings.Replace(Columns+row, "备注", "其他", 1), source.ErrResponse},
		"a column twice": {strings.Replace(Columns+row, "序号", "备注", 1),
			strings.Replace(Columns+row, "序号", "备注", 1), source.ErrResponse},
		"a cell less": {Columns + Wife().ID + ",canary\r\n", Columns + Wife().ID + ",canary\r\n",
			source.ErrQuarantined},
		"a quote in the open": {Columns + Wife().ID + `,1,"can"ary",,` + "\r\n",
			Columns + Wife().ID + `,1,"can"ary",,` + "\r\n", source.ErrQuarantined},
		"GB 18030": {"\xc9\xed\xb7\xdd", "\xc9\xed\xb7\xdd", source.ErrResponse},
		"a date with slashes": {strings.Replace(Columns+row, "2017-05-20", "2017/5/20", 1),
			strings.Replace(Columns+row, "2017-05-20", "2017/5/20", 1), nil},
	} {
		x := NewExports(t)
		d, err := Attach(t, NewKeys(t), x.Config(), &Clock{Now: Now()})
		if err != nil {
			t.Fatal(err)
		}
		x.Write(c.file, []byte(c.hashed))
		_, err = d.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife())
		if !errors.Is(err, c.is) {
			t.Errorf("%s: %v, want %v", name, err, c.is)
		}
		if err != nil {
			QuotesNobody(t, err)
		}
		if c.is != nil {
			continue
		}
		if err := os.WriteFile(filepath.Join(x.Dir, "marriage.csv"), []byte(Columns), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := d.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife()); err != nil {
			t.Errorf("while a new export is written: %v", err)
		}
	}
}

// TestTablesInGB18030: registers export so by default. A file in another encoding than the one that
// is named is no record with other characters in it, and no "no record".
func TestTablesInGB18030(t *testing.T) {
	t.Parallel()
	text := Columns + Wife().ID + ",1,已婚,2017-05-20,𠮷\r\n" // in GB 18030 alone, of four bytes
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
		"UTF-8 after all": {"gb18030", text, source.ErrResponse},
		"neither":         {"gb18030", gb + "\xff\xff", source.ErrResponse},
		"UTF-8":           {"utf-8", text, nil},
	} {
		x := NewExports(t)
		config := x.Config()
		table := config.Tables.Items[Marriage]
		table.Encoding = c.encoding
		config.Tables.Items[Marriage] = table
		d, err := Attach(t, NewKeys(t), config, &Clock{Now: Now()})
		if err != nil {
			t.Fatal(err)
		}
		x.Write(c.file, []byte(c.file))
		m, err := d.Fetch(t.Context(), Permit(t, "minzheng", Marriage), Wife())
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
	for name, change := range map[string]func(*export.Table){
		"a field less":     func(t *export.Table) { delete(t.Fields, "remarks") },
		"a field too many": func(t *export.Table) { t.Fields["photo"] = "照片" },
		"nobody's":         func(t *export.Table) { t.Subject = "" },
		"a file elsewhere": func(t *export.Table) { t.File = "../marriage.csv" },
		"no file":          func(t *export.Table) { t.File = "" },
		"about nobody":     func(t *export.Table) { t.About = "" },
		"another encoding": func(t *export.Table) { t.Encoding = "big5" },
	} {
		c := NewExports(t).Config()
		table := c.Tables.Items[Marriage]
		change(&table)
		c.Tables.Items[Marriage] = table
		if _, err := Attach(t, NewKeys(t), c, &Clock{Now: Now()}); !errors.Is(err, source.ErrMapping) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
