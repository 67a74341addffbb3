package source_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/material"
	"xinqiao/exchange/source"
)

// Synthetic subjects, and results other than a value.
const (
	idA     = "990102198808080037"
	idX     = "99010219900101001X"
	idOther = "990205197101010011"
	idNone  = "990305197202020022"

	noRecord    = string(exchange.CodeNotFound)
	quarantined = string(exchange.DenyQuarantined)
	incomplete  = string(exchange.DenyIncomplete)
	held        = string(exchange.CodeSource)
	badValue    = string(exchange.DenyBadValue)
	ambiguous   = string(exchange.DenyIdentity)
)

// holder is a department with one item, configured in YAML as users do.
type holder struct {
	*source.Department
	t     testing.TB
	keys  *keyring.Keyring
	clock *clock
	dir   string
	about exchange.SubjectKind

	twin *source.Department // reads the same export as an item about rolls

	indexDir string
	cache    *source.IndexCache
	yields   atomic.Int64
	progress func(exchange.Item, int)
}

func newHolder(t testing.TB) *holder {
	return &holder{t: t, keys: newKeys(t), clock: &clock{now: now()}, dir: t.TempDir(), about: exchange.Person}
}

func (h *holder) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *holder) attach(config string, p exchange.Population, fields ...exchange.CatalogueField) error {
	var c source.Config
	if err := yaml.UnmarshalWithOptions([]byte(config), &c, yaml.Strict()); err != nil {
		return err
	}
	h.attachTwin(c, p)
	d := &source.Department{IndexCache: h.cache}
	h.Department = d
	h.t.Cleanup(func() { _ = d.Close() })
	item := exchange.CatalogueItem{Item: marriage, Holder: "minzheng", Version: 1, Fields: fields, NameField: "name"}
	return d.Attach("register", c, source.Office{Items: []exchange.CatalogueItem{item}, Engine: gm.Emmansun(),
		Clock: h.clock.read, Population: p, IndexDir: h.indexDir, Progress: h.progress,
		Yield:  func(context.Context) { h.yields.Add(1) },
		Signer: func() (gm.Digest, material.Signer, error) { return gm.Digest{7}, h.keys, nil }})
}

// attachExport maps the columns 号码 and 值 to the subject and to the field v.
func (h *holder) attachExport(p exchange.Population, fieldType, options string) error {
	return h.attach(fmt.Sprintf(
		"tables: {dir: %q, items: {%s: {about: %s, file: r.csv, subject: 号码, fields: {v: 值}, %s}}}",
		h.dir, marriage, h.about, options), p, exchange.CatalogueField{Name: "v", Title: "名称", Type: fieldType})
}

func (h *holder) export(content string) {
	h.must(os.WriteFile(filepath.Join(h.dir, "r.csv"), []byte(content), 0o600))
	hash := fmt.Appendf(nil, "%x\n", gm.Emmansun().Sum([]byte(content)))
	h.must(os.WriteFile(filepath.Join(h.dir, "r.csv.sm3"), hash, 0o600))
}

// get returns the signed value of a field, or the error's code, or its text.
func (h *holder) get(id string, field exchange.Field) string {
	h.t.Helper()
	permit := permitField(h.t, "zhujian", "minzheng", marriage, field)
	m, err := h.Fetch(h.t.Context(), permit, exchange.Subject{Kind: h.about, ID: id})
	h.compareWithMatch(id, err)
	if err != nil && strings.Contains(err.Error(), id[8:14]) {
		h.t.Errorf("the error quotes the identifier: %v", err)
	}
	if e, ok := errors.AsType[*exchange.Error](err); ok {
		return string(e.Code)
	}
	for _, d := range m.Disclosures {
		if d.Field == field {
			return d.Value
		}
	}
	return fmt.Sprint(err)
}

func (h *holder) want(id string, field exchange.Field, want string) {
	h.t.Helper()
	if got := h.get(id, field); got != want {
		h.t.Errorf("%s of %s: got %q, want %q", field, id, got, want)
	}
}

func TestRegisterIdentifiers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ rows, id, want string }{
		"lower-case x":    {"99010219900101001x,已婚", idX, "已婚"},
		"leading space":   {" " + idA + ",已婚", idA, "已婚"},
		"trailing space":  {idA + " ,已婚", idA, "已婚"},
		"tab":             {idA + "\t,已婚", idA, "已婚"},
		"apostrophe":      {"'" + idA + ",已婚", idA, "已婚"},
		"bare formula":    {`="` + idA + `",已婚`, idA, "已婚"},
		"quoted formula":  {`"=""` + idA + `""",已婚`, idA, "已婚"},
		"full width":      {"９９０１０２１９８８０８０８００３７,已婚", idA, "已婚"},
		"15 digits":       {"990102880808003,已婚", idA, "已婚"},
		"other century":   {"990102080808003,已婚", "990102200808080037", noRecord},
		"footer":          {idA + ",已婚\n共2条", idA, "已婚"},
		"scientific":      {"9.90102E+17,已婚", idA, quarantined},
		"zeroed":          {"990102198808080000,已婚", idA, quarantined},
		"masked":          {"990102********0037,已婚", idA, quarantined},
		"shifted cells":   {"测," + idA + ",已婚", idA, quarantined},
		"partial answer":  {idA + ",未婚\n9.90102E+17,已婚", idA, quarantined},
		"hidden twin":     {idA + ",未婚\n" + idA + " ,已婚", idA, ambiguous},
		"identical twins": {idA + ",已婚\n" + idA + ",已婚", idA, ambiguous},
		"long and short":  {idA + ",未婚\n990102880808003,已婚", idA, ambiguous},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHolder(t)
			h.must(h.attachExport(exchange.Synthetic, "text", ""))
			h.export("婚姻登记表,\n号码,值\n" + idOther + ",丧偶\n" + c.rows + "\n")
			h.want(c.id, "v", c.want)
			h.want(idOther, "v", "丧偶")
			h.want(idNone, "v", noRecord)
		})
	}
}

func TestRegisterOfOrganisations(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.about = exchange.Organisation
	h.must(h.attachExport(exchange.Synthetic, "text", ""))
	h.export("号码,值\n91990100ma1a000220,甲\nMA1A0003-3,乙\n91990100MA1B0O9990,丙\n")
	h.want("91990100MA1A000220", "v", "甲")
	h.want("91990100MA1A000330", "v", "乙")
	h.want("91990100MA1B009990", "v", quarantined)
	h.want("91990100MA1A000440", "v", noRecord)
}

func TestRegisterWithUserDefinedCharacter(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.must(h.attachExport(exchange.Synthetic, "text", "encoding: gb18030"))
	h.export("\xba\xc5\xc2\xeb,\xd6\xb5\n" + idA + ",\xd2\xd1\xbb\xe9\n" + idOther + ",\xb2\xe2\xaa\xa1\n")
	h.want(idA, "v", "已婚")
	h.want(idOther, "v", "测\ue000")
}

func TestRegisterValues(t *testing.T) {
	t.Parallel()
	const codes = "codes: {v: {1: 男, 02: 女, 010: 007, 1.0: true, 9: ''}}"
	for _, c := range []struct{ fieldType, options, cell, want string }{
		{"text", "", `\N`, ""}, {"text", "", "已婚  ", "已婚"}, {"number", "", `"1,450.00"`, "1450.00"},
		{"date", "", "2017/5/20", "2017-05-20"}, {"date", "", "20170520", "2017-05-20"},
		{"date", "", "03/04/2017", badValue}, {"date", "date_order: dmy", "03/04/2017", "2017-04-03"},
		{"date", "", "1988-08-07T15:00:00Z", "1988-08-08"}, {"date", "zone: '+06:00'", "2017-05-19T17:00:00Z", "2017-05-19"},
		{"date", "codes: {v: {长期: 9999-12-31}}", "长期", "9999-12-31"},
		{"code", codes, " 1", "男"}, {"code", codes, "02", "女"}, {"code", codes, "010", "007"}, {"code", codes, "1.0", "true"},
		{"code", codes, "女", "女"}, {"code", codes, "9", ""}, {"code", codes, "2", badValue}, {"code", codes, "8", badValue},
	} {
		h := newHolder(t)
		h.must(h.attachExport(exchange.Synthetic, c.fieldType, c.options))
		h.export("号码,值\n" + idA + "," + c.cell + "\n")
		if got := h.get(idA, "v"); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestBadOptionsAreNamed(t *testing.T) {
	t.Parallel()
	for _, option := range []string{"zone: Beijing", "date_order: ymd", "max_unidentified_percent: 101",
		"max_nobodys_percent: -1",
		"codes: {w: {1: a}}", "codes: {v: {1: soon}}", "allow_emtpy: true"} {
		key, _, _ := strings.Cut(option, ":")
		err := newHolder(t).attachExport(exchange.Real, "date", option)
		if err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s: got %v", option, err)
		}
	}
}

func TestNoRecordNeedsIdentifiedRows(t *testing.T) {
	t.Parallel()
	rows := func(n int) string { return strings.Repeat(idOther+",已婚\n", n) }
	for _, c := range []struct{ name, options, rows, want string }{
		{"empty", "", "", held},
		{"declared empty", "allow_empty: true", "", noRecord},
		{"at the limit", "max_nobodys_percent: 1", rows(99) + ",已婚\n", noRecord},
		{"above the limit", "max_nobodys_percent: 1", rows(98) + ",已婚\n", incomplete},
		{"no tolerance", "", rows(998) + "无,已婚\n", incomplete},
		{"swapped columns", "", "已婚," + idOther + "\n", incomplete},
		{"one swapped row", "", rows(998) + "已婚," + idA + "\n", quarantined},
	} {
		h := newHolder(t)
		h.must(h.attachExport(exchange.Synthetic, "text", c.options))
		h.export("号码,值\n" + c.rows)
		for range 5 { // final errors must not open the circuit breaker
			if got := h.get(idA, "v"); got != c.want {
				t.Errorf("%s: got %s, want %s", c.name, got, c.want)
			}
		}
	}
}

func TestReport(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.must(h.attachExport(exchange.Synthetic, "date", ""))
	h.export("表\n号码,值\n" + idA + ",2017/5/20\n990102880808003,\n9.90305E+17,\n,2017-05-20\n" + idX + ",canary\n")
	h.must(h.Probe(t.Context()))
	r := h.Reports()[0]
	var got []string
	for _, f := range r.Findings {
		got = append(got, fmt.Sprint(f.Line, " ", f.Kind, " ", f.Column))
		if f.Cause == "" || f.Remedy == "" || r.Count(f.Kind) != 1 {
			t.Errorf("%+v, counted %d times", f, r.Count(f.Kind))
		}
	}
	want := []string{"4 repaired 号码", "4 duplicate 号码", "5 quarantined 号码", "6 unidentified 号码", "7 bad_cell 值"}
	if diff := cmp.Diff(want, got); diff != "" || r.Rows != 5 || r.Skipped != 1 || r.Reliable() {
		t.Errorf("%+v\n%s", r, diff)
	}
	if text := fmt.Sprint(r.Findings, r.Incomplete); strings.Contains(text, "990") || strings.Contains(text, "canary") {
		t.Errorf("the report quotes data: %s", text)
	}
}

func TestTimeOfTheExport(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	h.must(h.attachExport(exchange.Synthetic, "text", ""))
	file, content := filepath.Join(h.dir, "r.csv"), "号码,值\n"+idA+",已婚\n"
	check := func(want time.Time, pending bool) {
		t.Helper()
		for id, result := range map[string]error{idA: nil, idX: source.ErrNoRecord} {
			_, got, err := h.FetchDated(t.Context(), permit(t, "minzheng", marriage), person(id))
			if !got.Equal(want) || !errors.Is(err, result) || (h.Reports()[0].Warning != "") != pending {
				t.Errorf("got %v, %v, %+v; want %v", got, err, h.Reports(), want)
			}
		}
	}
	for _, at := range []time.Time{now().AddDate(0, -2, 0), now().AddDate(0, -1, 0)} { // the same content twice
		h.export(content)
		h.must(errors.Join(os.Chtimes(file, at, at), os.Chtimes(file+".sm3", at, at)))
		check(at, false)
		h.must(os.WriteFile(file, []byte(content+idX+",已婚\n"), 0o600))
		check(at, true)
	}
}

// Programs write configurations by marshalling them.
func TestConfigRoundTrip(t *testing.T) {
	t.Parallel()
	codes := map[exchange.Field]map[source.Literal]source.Literal{"v": {"01": "男", "true": "010"}}
	for _, options := range []*source.Options{nil, {Codes: codes, AllowEmpty: true}} {
		want := source.Query{About: exchange.Person, SQL: "SELECT 1", Options: options}
		var got source.Query
		text, err := yaml.Marshal(want)
		if err == nil {
			err = yaml.UnmarshalWithOptions(text, &got, yaml.Strict())
		}
		if options == nil && cmp.Equal(got.Options, &source.Options{}) {
			got.Options = nil
		}
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%v\n%s\n%s", err, text, diff)
		}
	}
}
