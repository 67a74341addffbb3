package normalize_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/schema"
)

func value(fieldType, raw string) (string, error) {
	return normalize.Format{}.Value(exchange.CatalogueField{Type: fieldType}, raw)
}

func TestValues(t *testing.T) {
	for _, c := range []struct {
		fieldType, want string
		spellings       []string
	}{
		{"date", "2017-05-20", []string{"2017-05-20", "2017/5/20", "2017.5.20", "20170520", "2017年5月20日",
			"２０１７－０５－２０", " 2017-05-20 17:30:00.0", "2017/5/20 9:05", "20170520173000", "2017-05-19T16:00:00Z",
			"2017-05-20 00:00:00+08", "2017-05-19T12:30-03:30", "20/05/2017", "5/20/2017 5:30:00 PM", "20-MAY-2017",
			"May 20, 2017", `="2017-05-20"`, "2017年05月20日 17时30分"}},
		{"date", "2017-05-20", []string{"2017-05-20+08:00", "2017-05-20-05:00", "2017-05-20Z", "二〇一七年五月二十日",
			"May 20, 2017 12:00:00 AM", "May 20, 2017, 11:59:00\u202fPM", "Sat May 20 00:00:00 CST 2017",
			"Fri May 19 16:00:00 UTC 2017", "Sat May 20 00:00:00 GMT+08:00 2017", "/Date(1495209600000+0800)/",
			"2017-05-20T00:00+08:00[Asia/Shanghai]", "Fri, 19 May 2017 16:00:00 GMT", "5/19/2017 4:00:00 PM +00:00",
			"Saturday, May 20, 2017", "五月 20, 2017", "2017年5月20日 星期六", "2017-05-20T00:00:00.0000000+08:00"}},
		{"date", "2010-12-31", []string{"二零一零年十二月三十一日"}},
		{"date", "1970-01-01", []string{"1970-01-01", "1970/1/1", "1970-01-01 00:00:00"}},
		{"date", "", []string{"0001-01-01T00:00:00", "0001-01-01", "/Date(-62135596800000)/", "1753-01-01",
			"1900-01-01 00:00:00.000", "1899/12/30"}},
		{"date", "9999-12-31", []string{"99991231", "9999-12-31T23:59:59Z"}},
		{"date", "", []string{"", `\N`, "0000-00-00", "0000-00-00 00:00:00", "—", "无"}},
		{"number", "1450.00", []string{"1450.00", "1,450.00", "￥1,450.00", "1450.00元", "+01450.00", "１４５０．００",
			"1\u00a0450.00", "1.45000E+03"}},
		{"number", "-0.05", []string{"-.05", "−0.05", "(0.05)", "¥-0.05", "-5e-2", "-0.05000000000000000000"}},
		{"number", "100000000000000000", []string{"100,000,000,000,000,000"}},
		{"number", "", []string{"NULL", " - ", "N/A"}},
		{"text", "已婚", []string{"已婚  ", "\u3000已婚\u200b", "已婚\x00\x00"}},
		{"text", "", []string{`\N`, "NULL", "   "}},
		{"code", "001", []string{"001", "'001", `="001"`}},
		{"text", "99010219900101001X", []string{"99010219900101001x "}},
	} {
		for _, raw := range c.spellings {
			if got, err := value(c.fieldType, raw); got != c.want || err != nil {
				t.Errorf("%s %q: got %q, %v; want %q", c.fieldType, raw, got, err, c.want)
			}
		}
	}
}

func TestTextKeepsItsBytes(t *testing.T) {
	for _, raw := range []string{"无", "-", "Null", "测　一", "（甲）１号", "'t Hart", "2017/5/20", "a\nb", "测\ue863",
		"José·Muñoz", "NÃO", "Ääni", "Þórður", "Çağrı", "Nguyễn Đỗ", "Хан", "Иванов", "Ελένη", "ئەلى", "Ω·m", "α",
		"濮光海", "濮\ue863", "濮阳市", "鄢然", "阿测·买试", "90m²", "±5°", "××", "R&D 50%", "why?", "a.b@example.cn"} {
		if got, err := value("text", raw); got != raw || err != nil {
			t.Errorf("%q: got %q, %v", raw, got, err)
		}
	}
}

func TestBadValuesNameTheCause(t *testing.T) {
	for _, c := range [][3]string{
		{"date", "03/04/2017", "date_order"}, {"date", "17/5/20", "two digits"}, {"date", "42875", "serial"},
		{"date", "2017-02-30", "no such day"}, {"date", "2018-06", "not a date"},
		{"date", "2018-01-01 至 2019-01-01", "followed"}, {"number", "1450,5", "decimal comma"},
		{"number", "0,450", "decimal comma"}, {"number", "1.2万", "not a number"}, {"number", "10²", "not a number"},
		{"number", "1.23457E+11", "lost digits"}, {"number", "1234567890123456789", "18 characters"},
		{"text", "9.90102E+17", "lost digits"}, {"text", "#REF!", "spreadsheet error"}, {"text", "\xff\xd8", "binary"},
		{"text", "å·²å©š", "garbled"}, {"text", "å¼\u00a0", "garbled"}, {"text", "JosÃ©", "garbled"},
		{"text", "ÒÑ»é", "garbled"}, {"code", "ÄÐ", "garbled"}, {"code", "Ů", "garbled"}, {"text", "лΰ", "garbled"},
		{"text", "寮犱笁", "garbled"}, {"text", "宸插\ue7f7", "garbled"}, {"code", "鐢?", "garbled"},
		{"text", "锟斤拷", "garbled"}, {"text", "???", "garbled"}, {"text", "&#24050;&#23130;", "garbled"},
		{"text", `\u5df2`, "garbled"}, {"text", "=C2+D2", "formula"}, {"text", "[B@1b6d3586", "reference"},
		{"text", "同上", "reference"}, {"code", "1.25E7", "lost digits"}, {"number", normalize.MergedAmount, "merged"},
		{"date", "2612-01-08", "after 2199"}, {"date", "0217-05-20", "before 1800"},
		{"date", "1970-01-01 08:00:00", "Unix time"}, {"date", "Sat May 20 00:00:00 PDT 2017", "followed"},
		{"code", "\x01", "binary"}, {"text", "测\ufffd", "lost a character"},
	} {
		got, err := value(c[0], c[1])
		if err == nil || !strings.Contains(err.Error(), c[2]) || strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s %q: got %q, %v; want an error with %q", c[0], c[1], got, err, c[2])
		}
	}
}

func TestDateFormat(t *testing.T) {
	for _, c := range []struct {
		format    normalize.Format
		raw, want string
	}{
		{normalize.Format{DateOrder: normalize.DayFirst}, "03/04/2017", "2017-04-03"},
		{normalize.Format{DateOrder: normalize.MonthFirst}, "03/04/2017", "2017-03-04"},
		{normalize.Format{DateOrder: normalize.MonthFirst}, "20/05/2017", ""},
		{normalize.Format{Zone: time.UTC}, "2017-05-20T00:00:00+08:00", "2017-05-19"},
	} {
		if got, err := c.format.Date(c.raw); got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestEqual(t *testing.T) {
	for _, c := range [][4]string{
		{"number", "89.50", "89.5", "true"}, {"number", "1450", "1,450.0", "true"}, {"number", "89.5", "895", "false"},
		{"code", "01", "1", "false"}, {"date", "2017-05-20", "2017/5/20", "true"},
		{"date", "2017-04-03", "03/04/2017", "error"}, {"text", "", " ", "false"},
		{"text", "阿测•买试", "阿测·买试", "true"}, {"text", "阿测．买试", "阿测 · 买试", "true"},
		{"text", "测　一", "测一", "true"}, {"text", "测一", "测二", "false"}, {"text", "1 23", "12 3", "false"},
		{"text", "测\ue863", "测䶮", "error"}, {"text", "测䶮", "测\ue863", "error"}, {"text", "测?", "测䶮", "error"},
		{"text", "测\ue863", "测\ue863", "true"}, {"text", "99010219900101001X", "99010219900101001x", "true"},
		{"text", "990102900101001", "99010219900101001X", "true"},
		{"text", "990102199001010023", "99010219900101001X", "false"},
		{"text", "990102********001X", "99010219900101001X", "error"},
		{"text", "99010219900101001X", "900101001", "false"}, {"text", "91990100MA1A000220", "MA1A0002-2", "true"},
	} {
		equal, err := normalize.Equal(c[0], c[1], c[2])
		got := fmt.Sprint(equal)
		if err != nil {
			got = "error"
		}
		if got != c[3] {
			t.Errorf("%q: got %s", c, got)
		}
	}
}

func TestCase(t *testing.T) {
	for raw, want := range map[exchange.Case]exchange.Case{
		"住建〔2026〕12号": "住建〔2026〕12号", " 住建[２０２６] 12 号": "住建〔2026〕12号", "住建【2026】12号": "住建〔2026〕12号",
		"（2026）测0101民初1号": "(2026)测0101民初1号", "zj-2026/1.a_b": "zj-2026/1.a_b", "NULL": "NULL",
	} {
		if got := normalize.Case(raw); got != want || !got.Valid() {
			t.Errorf("%q: got %q (valid: %v), want %q", raw, got, got.Valid(), want)
		}
	}
	for _, raw := range []exchange.Case{"", "a b", "=1+1", "-1", "<b>", `a"b`, exchange.Case(strings.Repeat("号", 65))} {
		if normalize.Case(raw).Valid() {
			t.Errorf("%q is accepted", raw)
		}
	}
}

// FuzzValue checks that results conform to the item's schema, and that plausible dates and numbers do not change.
func FuzzValue(f *testing.F) {
	for _, seed := range []string{"2017/5/20 9:05+08", "(1,450.00)", "1.5e-3", `="001"`, "测\ue863"} {
		f.Add(seed)
	}
	schemas := map[string]*schema.Records{}
	for _, fieldType := range []string{"date", "number", "text"} {
		records, err := schema.Of(exchange.CatalogueItem{Fields: []exchange.CatalogueField{{Name: "f", Type: fieldType}}})
		if err != nil {
			f.Fatal(err)
		}
		schemas[fieldType] = records
	}
	f.Fuzz(func(t *testing.T, raw string) {
		for fieldType, records := range schemas {
			conforms := func(s string) bool { return records.Check(map[exchange.Field]string{"f": s}) == nil }
			got, err := value(fieldType, raw)
			if !conforms(got) || fieldType != "text" && conforms(raw) && got != raw &&
				(fieldType != "date" || raw > "1901" && raw < "2200") {
				t.Errorf("%s: got %q, %v", fieldType, got, err)
			}
			if equal, _ := normalize.Equal(fieldType, got, raw); !equal && got != "" && fieldType != "text" {
				t.Errorf("%s: %q does not equal its input", fieldType, got)
			}
		}
	})
}

func TestTime(t *testing.T) {
	for _, raw := range []string{"2017-05-20 17:30:05", "2017-05-20T09:30:05Z", "May 20, 2017 5:30:05 PM",
		"20170520173005", "2017/5/20 下午5:30:05"} {
		if got, err := (normalize.Format{}).Time(raw); got.Unix() != 1495272605 || err != nil {
			t.Errorf("%q: got %v, %v", raw, got, err)
		}
	}
}

func TestFindIDs(t *testing.T) {
	const a, x = "990102198808080037", "99010219900101001X"
	for text, want := range map[string]string{
		a: a, "共有人：测一（" + a + "）、99010219900101001x": a + x, a + " " + x: a + x, "ID" + a: a,
		"990102 19880808 0037": a, "９９０１０２１９８８０８０８００３７": a, "990102880808003": "990102880808003",
		"990102********0037": "990102*0037", "9.90102E+17": "9.90102E+17",
		"J990601-2017-000000001": "", "13800000000": "", "138****0000": "", "2017-05-20 17:30:00": "",
		"6222020200112233445": "",
	} {
		got := ""
		for _, id := range normalize.FindIDs(exchange.Person, text, exchange.Synthetic) {
			got += id.Key
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	if got := normalize.FindIDs(exchange.Organisation, "股东91990100ma1a000220，"+a, exchange.Real); len(got) != 1 {
		t.Errorf("credit codes: %v", got)
	}
}

func FuzzFindIDs(f *testing.F) {
	f.Add("990102 19880808 003")
	f.Fuzz(func(t *testing.T, text string) {
		const id = "990102198808080037"
		found := normalize.FindIDs(exchange.Person, text+"；"+id, exchange.Synthetic)
		if len(found) == 0 || found[len(found)-1].Key != id {
			t.Errorf("%q hides an identifier", text)
		}
		normalize.FindIDs(exchange.Person, text, exchange.Real)
		normalize.FindIDs(exchange.Organisation, text, exchange.Real)
	})
}
