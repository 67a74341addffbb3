package source_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

func TestRegisterIdentifiers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ rows, id, want string }{
		"lower-case x":    {"99010219900101001x,已婚", IDX, "已婚"},
		"leading space":   {" " + IDA + ",已婚", IDA, "已婚"},
		"trailing space":  {IDA + " ,已婚", IDA, "已婚"},
		"tab":             {IDA + "\t,已婚", IDA, "已婚"},
		"apostrophe":      {"'" + IDA + ",已婚", IDA, "已婚"},
		"bare formula":    {`="` + IDA + `",已婚`, IDA, "已婚"},
		"quoted formula":  {`"=""` + IDA + `""",已婚`, IDA, "已婚"},
		"full width":      {"９９０１０２１９８８０８０８００３７,已婚", IDA, "已婚"},
		"15 digits":       {"990102880808003,已婚", IDA, "已婚"},
		"other century":   {"990102080808003,已婚", "990102200808080037", NoRecord},
		"footer":          {IDA + ",已婚\n共2条", IDA, "已婚"},
		"scientific":      {"9.90102E+17,已婚", IDA, Quarantined},
		"zeroed":          {"990102198808080000,已婚", IDA, Quarantined},
		"masked":          {"990102********0037,已婚", IDA, Quarantined},
		"shifted cells":   {"测," + IDA + ",已婚", IDA, Quarantined},
		"partial answer":  {IDA + ",未婚\n9.90102E+17,已婚", IDA, Quarantined},
		"hidden twin":     {IDA + ",未婚\n" + IDA + " ,已婚", IDA, Ambiguous},
		"identical twins": {IDA + ",已婚\n" + IDA + ",已婚", IDA, Ambiguous},
		"long and short":  {IDA + ",未婚\n990102880808003,已婚", IDA, Ambiguous},
	} {
		t.Run(name, func(t *testing.T) {
			h := NewHolder(t)
			h.Must(h.AttachExport(exchange.Synthetic, "text", ""))
			h.Export("婚姻登记表,\n号码,值\n" + IDOther + ",丧偶\n" + c.rows + "\n")
			h.Want(c.id, "v", c.want)
			h.Want(IDOther, "v", "丧偶")
			h.Want(IDNone, "v", NoRecord)
		})
	}
}

func TestRegisterOfOrganisations(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.About = exchange.Organisation
	h.Must(h.AttachExport(exchange.Synthetic, "text", ""))
	h.Export("号码,值\n91990100ma1a000220,甲\nMA1A0003-3,乙\n91990100MA1B0O9990,丙\n")
	h.Want("91990100MA1A000220", "v", "甲")
	h.Want("91990100MA1A000330", "v", "乙")
	h.Want("91990100MA1B009990", "v", Quarantined)
	h.Want("91990100MA1A000440", "v", NoRecord)
}

func TestRegisterWithUserDefinedCharacter(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Must(h.AttachExport(exchange.Synthetic, "text", "encoding: gb18030"))
	h.Export("\xba\xc5\xc2\xeb,\xd6\xb5\n" + IDA + ",\xd2\xd1\xbb\xe9\n" + IDOther + ",\xb2\xe2\xaa\xa1\n")
	h.Want(IDA, "v", "已婚")
	h.Want(IDOther, "v", "测\ue000")
}

func TestRegisterValues(t *testing.T) {
	t.Parallel()
	const codes = "codes: {v: {1: 男, 02: 女, 010: 007, 1.0: true, 9: ''}}"
	for _, c := range []struct{ fieldType, options, cell, want string }{
		{"text", "", `\N`, ""}, {"text", "", "已婚  ", "已婚"}, {"number", "", `"1,450.00"`, "1450.00"},
		{"date", "", "2017/5/20", "2017-05-20"}, {"date", "", "20170520", "2017-05-20"},
		{"date", "", "03/04/2017", BadValue}, {"date", "date_order: dmy", "03/04/2017", "2017-04-03"},
		{"date", "", "1988-08-07T15:00:00Z", "1988-08-08"}, {"date", "zone: '+06:00'", "2017-05-19T17:00:00Z", "2017-05-19"},
		{"date", "codes: {v: {长期: 9999-12-31}}", "长期", "9999-12-31"},
		{"code", codes, " 1", "男"}, {"code", codes, "02", "女"}, {"code", codes, "010", "007"}, {"code", codes, "1.0", "true"},
		{"code", codes, "女", "女"}, {"code", codes, "9", ""}, {"code", codes, "2", BadValue},
		{"code", codes, "8", BadValue},
	} {
		h := NewHolder(t)
		h.Must(h.AttachExport(exchange.Synthetic, c.fieldType, c.options))
		h.Export("号码,值\n" + IDA + "," + c.cell + "\n")
		if got := h.Get(IDA, "v"); got != c.want {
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
		err := NewHolder(t).AttachExport(exchange.Real, "date", option)
		if err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s: got %v", option, err)
		}
	}
}

func TestNoRecordNeedsIdentifiedRows(t *testing.T) {
	t.Parallel()
	rows := func(n int) string { return strings.Repeat(IDOther+",已婚\n", n) }
	for _, c := range []struct{ name, options, rows, want string }{
		{"empty", "", "", Held},
		{"declared empty", "allow_empty: true", "", NoRecord},
		{"at the limit", "max_nobodys_percent: 1", rows(99) + ",已婚\n", NoRecord},
		{"above the limit", "max_nobodys_percent: 1", rows(98) + ",已婚\n", Incomplete},
		{"no tolerance", "", rows(998) + "无,已婚\n", Incomplete},
		{"swapped columns", "", "已婚," + IDOther + "\n", Incomplete},
		{"one swapped row", "", rows(998) + "已婚," + IDA + "\n", Quarantined},
	} {
		h := NewHolder(t)
		h.Must(h.AttachExport(exchange.Synthetic, "text", c.options))
		h.Export("号码,值\n" + c.rows)
		for range 5 { // final errors must not open the circuit breaker
			if got := h.Get(IDA, "v"); got != c.want {
				t.Errorf("%s: got %s, want %s", c.name, got, c.want)
			}
		}
	}
}

func TestReport(t *testing.T) {
	t.Parallel()
	h := NewHolder(t)
	h.Must(h.AttachExport(exchange.Synthetic, "date", ""))
	h.Export("表\n号码,值\n" + IDA + ",2017/5/20\n990102880808003,\n9.90305E+17,\n,2017-05-20\n" + IDX + ",canary\n")
	h.Must(h.Probe(t.Context()))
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
	h := NewHolder(t)
	h.Must(h.AttachExport(exchange.Synthetic, "text", ""))
	file, content := filepath.Join(h.Dir, "r.csv"), "号码,值\n"+IDA+",已婚\n"
	check := func(want time.Time, pending bool) {
		t.Helper()
		for id, result := range map[string]error{IDA: nil, IDX: source.ErrNoRecord} {
			_, got, err := h.FetchDated(t.Context(), Permit(t, "minzheng", Marriage), Person(id))
			if !got.Equal(want) || !errors.Is(err, result) || (h.Reports()[0].Warning != "") != pending {
				t.Errorf("got %v, %v, %+v; want %v", got, err, h.Reports(), want)
			}
		}
	}
	for _, at := range []time.Time{Now().AddDate(0, -2, 0), Now().AddDate(0, -1, 0)} { // the same content twice
		h.Export(content)
		h.Must(errors.Join(os.Chtimes(file, at, at), os.Chtimes(file+".sm3", at, at)))
		check(at, false)
		h.Must(os.WriteFile(file, []byte(content+IDX+",已婚\n"), 0o600))
		check(at, true)
	}
}

// Programs write configurations by marshalling them.
func TestConfigRoundTrip(t *testing.T) {
	t.Parallel()
	codes := map[exchange.Field]map[source.Literal]source.Literal{"v": {"01": "男", "true": "010"}}
	for _, options := range []*source.Options{nil, {Codes: codes, AllowEmpty: true}} {
		want := database.Query{About: exchange.Person, SQL: "SELECT 1", Options: options}
		var got database.Query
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
