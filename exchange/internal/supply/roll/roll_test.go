package roll

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/matches"
)

func number(digits string) string { return digits + string(exchange.CitizenCheck(digits)) }

var (
	first  = number("99010119500101001")
	second = number("99010119520304002")
	today  = time.Date(2026, 9, 1, 0, 0, 0, 0, time.UTC)
)

func noPause() {}

func read(text string) (Roll, error) {
	return Read([]byte(text), matches.Layout{}, exchange.Real, today, noPause)
}

func TestSpellingDoesNotMatter(t *testing.T) {
	clean := "身份证号,姓名\n" + second + ",李四\n" + first + ",张三\n"
	gbk := strings.NewReplacer("身份证号", "\xc9\xed\xb7\xdd\xd6\xa4\xba\xc5", "姓名", "\xd0\xd5\xc3\xfb",
		"张三", "\xd5\xc5\xc8\xfd", "李四", "\xc0\xee\xcb\xc4").Replace(clean)
	for name, text := range map[string]string{
		"clean":             clean,
		"GBK":               gbk,
		"title and total":   "待遇名册\n" + clean + "合计,2\n",
		"tabs and CRLF":     strings.NewReplacer(",", "\t", "\n", "\r\n").Replace(clean),
		"short number":      strings.Replace(clean, first, first[:6]+first[8:17], 1),
		"guard and padding": strings.Replace(clean, first+",", "'"+first+" ,　", 1),
		"repeat":            clean + first + ",张 三\n",
		"English":           strings.Replace(clean, "身份证号,姓名", "Citizen No.,Full name", 1),
		"further columns": "ID,社会保障号码,配偶姓名,姓 名,公民身份号码\n1," + second + ",甲,李四," + second +
			"\n2,,,张三," + first + "\n",
	} {
		r, err := read(text)
		people := maps.Collect(r.File.People(noPause))
		if err != nil || len(r.Bad) > 0 || !maps.Equal(people, map[string]string{first: "张三", second: "李四"}) {
			t.Errorf("%s: got %v and %v: %v", name, people, r.Bad, err)
		}
	}
}

func TestBadLines(t *testing.T) {
	for line, want := range map[string]matches.Cause{
		",李四":                           matches.NoID,
		second[:17] + ",李四":             matches.DamagedID,
		second[:10] + "****0021,李四":     matches.DamagedID,
		"9.90101E+17,李四":                matches.RoundedID,
		"passport:FRA:12AB34567,Dupont": matches.OtherDocument,
		second + ",":                    matches.NoName,
		second + ",同上":                  matches.DamagedName,
		second + ",#N/A":                matches.DamagedName,
		second + ",陈?":                  matches.DamagedName,
		second + ",李*":                  matches.DamagedName,
		second + ",李,四":                 matches.Malformed,
	} {
		r, err := read("身份证号,姓名\n" + line + "\n" + first + ",张三\n")
		if err != nil || !slices.Equal(r.Bad, []matches.BadLine{{Line: 2, Cause: want}}) || len(r.Lines) != 1 {
			t.Errorf("%s: got %v, want %s: %v", line, r.Bad, want, err)
		}
	}
	r, _ := read("身份证号,姓名\n" + second + ",李四\n" + first + ",张三\n" + second + ",王五\n")
	want := []matches.BadLine{{Line: 2, Cause: matches.NamesDiffer}, {Line: 4, Cause: matches.NamesDiffer}}
	if !slices.Equal(r.Bad, want) || !slices.Equal(r.Lines, []uint32{3}) {
		t.Errorf("one number with two names: %v, %v", r.Bad, r.Lines)
	}
	if r.BadNames[2] == "" || r.BadNames[4] == "" || r.BadNames[2] == r.BadNames[4] {
		t.Errorf("the names on those lines are %v", r.BadNames)
	}
}

func TestValidNumberInARoundedColumn(t *testing.T) {
	var zeroEnded string
	for day := 1; !strings.HasSuffix(zeroEnded, "000"); day++ {
		zeroEnded = number(fmt.Sprintf("990101195001%02d100", day))
	}
	text := "身份证号,姓名\n" + first + ",张三\n" + zeroEnded + ",李四\n"
	if r, err := read(text); err != nil || len(r.Lines) != 2 {
		t.Errorf("among exact numbers: %v, %v", r.Bad, err)
	}
	if r, err := read(text + "9.90101E+17,王五\n"); err != nil || len(r.Bad) != 2 {
		t.Errorf("beside a rounded number: %v, %v", r.Bad, err)
	}
}

func TestRefusalsNameTheirCause(t *testing.T) {
	row := first + ",张三\n"
	for want, text := range map[string]string{
		"is empty":                  "",
		"no data rows":              "身份证号,姓名\n",
		"each person's name":        "身份证号,单位\n" + row,
		"1 (男方身份证号), 2 (女":          "男方身份证号,女方身份证号,姓名\n" + second + "," + row,
		"may have rounded":          "身份证号,姓名\n9.90101E+17,张三\n",
		"1 of its 5 pages":          "身份证号,姓名\n" + row + "第1页/共5页\n",
		"states 120 rows":           "名册（共120人）\n身份证号,姓名\n" + row,
		"1 (代领人身份证号) may be":        "代领人身份证号,姓名\n" + row,
		"1 (领款身份证号) may be":         "领款身份证号,姓名,id\n" + first + ",张三,1\n",
		"no title says whose names": "身份证号,经办人姓名\n" + row,
		"more than 1000000 li":      "身份证号,姓名\n" + strings.Repeat(row, exchange.MaxRoll+1),
	} {
		if _, err := read(text); !strings.Contains(fmt.Sprint(err), want) || strings.Contains(err.Error(), first) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestTwoColumnsOfPeopleNeedAChoice(t *testing.T) {
	text := "身份证号,姓名,身份证号2,姓名2\n" + first + ",张三," + second + ",李四\n"
	if _, err := read(text); !strings.Contains(fmt.Sprint(err), "columns 1 and 3 both") {
		t.Errorf("got %v", err)
	}
	r, err := Read([]byte(text), matches.Layout{IDColumn: "身份证号2", NameColumn: "4"}, exchange.Real, today, noPause)
	if people := maps.Collect(r.File.People(noPause)); !maps.Equal(people, map[string]string{second: "李四"}) {
		t.Errorf("got %v: %v", people, err)
	}
}

func TestPeopleWhoAreNotRead(t *testing.T) {
	rows := "\n" + first + ",张三," + second + ",李四\n"
	for _, c := range []struct {
		text    string
		layout  matches.Layout
		unread  int
		warning string
	}{
		{"身份证号,姓名,身份证号,姓名" + rows, matches.Layout{IDColumn: "1", NameColumn: "2"}, 1, "column 3 (身份证号) is not"},
		{"身份证号,姓名,代领人身份证号,代领人" + rows, matches.Layout{}, 1, "column 3 (代领人身份证号) is not"},
		{"身份证号,姓名,代领人身份证号,代领人" + rows + second + ",李四,,", matches.Layout{}, 0, "[]"},
		{"身份证号,姓名,备注\n" + first + ",张三,另有" + second, matches.Layout{InForce: []string{"备注:*"}}, 1, "(备注) is not"},
		{"身份证号,姓名,脱敏\n" + first + ",张三," + first[:6] + "********" + first[14:], matches.Layout{}, 0, "[]"},
		{"序号,身份证号,姓名\n7," + first + ",张三", matches.Layout{}, 0, "serial numbers start at 7"},
		{"代领人身份证号,姓名\n" + first + ",张三", matches.Layout{IDColumn: "1", NameColumn: "2"}, 0, "different people"},
	} {
		r, err := Read([]byte(c.text), c.layout, exchange.Real, today, noPause)
		if err != nil || r.Unread != c.unread || !strings.Contains(fmt.Sprint(r.Warnings), c.warning) {
			t.Errorf("%q: %d unread, %v: %v", c.text, r.Unread, r.Warnings, err)
		}
	}
	_, err := Read([]byte("身份证号,姓名,代领人身份证号,代领人"+rows), matches.Layout{NameColumn: "4"}, exchange.Real, today, noPause)
	if !strings.Contains(fmt.Sprint(err), "names of other people") {
		t.Errorf("an agent's name: %v", err)
	}
}

func TestOtherSheetsAndHiddenRowsAreCounted(t *testing.T) {
	f := excelize.NewFile()
	_, err := f.NewSheet("河东镇")
	err = errors.Join(err, f.SetSheetRow("Sheet1", "A1", &[]string{"身份证号", "姓名"}),
		f.SetSheetRow("Sheet1", "A2", &[]string{first, "张三"}), f.SetRowVisible("Sheet1", 2, false),
		f.SetSheetCol("河东镇", "B3", &[]string{first, second, second}))
	data, writeErr := f.WriteToBuffer()
	if err := errors.Join(err, writeErr); err != nil {
		t.Fatal(err)
	}
	layout := matches.Layout{Sheet: "Sheet1", InForce: []string{"(mark):hidden"}}
	r, err := Read(data.Bytes(), layout, exchange.Real, today, noPause)
	if err != nil || len(r.Lines) != 1 || r.Hidden != 1 || r.Unread != 1 ||
		!strings.Contains(fmt.Sprint(r.Warnings), "sheet 河东镇 is not read") {
		t.Errorf("%+v: %v", r, err)
	}
}

func TestFormat(t *testing.T) {
	e := gm.Emmansun()
	file := func(lines ...string) File { return File(strings.Repeat("s", saltSize) + strings.Join(lines, "")) }
	good := file(first+"张三\n", second+"李四\n")
	golden.Value(t, "subject", good.Subject(e, 2))
	if err := good.Check(e, good.Subject(e, 2), exchange.Real, noPause); err != nil {
		t.Fatal(err)
	}
	for name, f := range map[string]File{
		"more people than signed": append(bytes.Clone(good), number("99010119600101001")+"王五\n"...),
		"out of order":            file(second+"李四\n", first+"张三\n"),
		"two guesses at a name":   file(first+"张三\n", first+"李四\n"),
		"no name":                 file(first+"\n", second+"李四\n"),
		"unterminated":            good[:len(good)-1],
	} {
		if f.Check(e, f.Subject(e, 2), exchange.Real, noPause) == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

// Whatever the requester reads, the holder accepts. Neither panics on any other input.
func FuzzRoll(f *testing.F) {
	f.Add("身份证号,姓名\n" + second + ",\"李\n四\"\n" + first + ",张三\n1,2\n")
	f.Add(strings.Repeat("s", saltSize) + first + "张三\n")
	f.Fuzz(func(t *testing.T, text string) {
		e := gm.Emmansun()
		if File(text).Check(e, exchange.RollSubject(1, gm.Digest{}), exchange.Real, noPause) == nil {
			t.Error("a file without its hash is accepted")
		}
		if r, err := read(text); err == nil {
			if err := r.File.Check(e, r.File.Subject(e, len(r.Lines)), exchange.Real, noPause); err != nil {
				t.Error(err)
			}
		}
	})
}
