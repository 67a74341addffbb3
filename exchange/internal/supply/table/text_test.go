package table_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"

	"xinqiao/exchange/internal/supply/table"
)

const (
	idA = "990102198808080037"
	idX = "99010219900101001X"
)

var (
	expand  = strings.NewReplacer("$A", idA, "$X", idX, "$H", "身份证号,状况").Replace
	columns = []string{"身份证号", "状况"}
)

// dump renders the rows as "line:cell|cell", with "!" for a row error, "~" for a struck row,
// and the skipped rows as "-n".
func dump(data []byte, o table.Options) (string, error) {
	r, err := table.Open(data, o)
	if err != nil {
		return "", err
	}
	defer r.Close()
	var out []string
	for {
		row, err := r.Next()
		switch {
		case err == io.EOF:
			if r.Skipped() > 0 {
				out = append(out, fmt.Sprint(-r.Skipped()))
			}
			return strings.Join(out, " "), nil
		case err != nil:
			return "", err
		case row.Err != nil:
			out = append(out, fmt.Sprint(row.Line, "!", strings.Join(row.Cells, "|")))
		case row.Struck:
			out = append(out, fmt.Sprint(row.Line, "~", strings.Join(row.Cells, "|")))
		default:
			out = append(out, fmt.Sprint(row.Line, ":", strings.Join(row.Cells[:len(r.Columns())], "|")))
		}
	}
}

func wantRows(t *testing.T, name string, data []byte, o table.Options, want string) {
	t.Helper()
	if got, err := dump(data, o); err != nil || got != expand(want) {
		t.Errorf("%s, %+v: got %q, %v; want %q", name, o, got, err, expand(want))
	}
}

func wantError(t *testing.T, name string, data []byte, o table.Options, want string) {
	t.Helper()
	got, err := dump(data, o)
	if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), idA[:6]) {
		t.Errorf("%s: got %q, %v; want an error with %q and no identifier", name, got, err, want)
	}
}

func encode(e encoding.Encoding, text string) string {
	out, err := e.NewEncoder().String(expand(text))
	if err != nil {
		panic(err)
	}
	return out
}

func gb(text string) string { return encode(simplifiedchinese.GB18030, text) }

var textCases = map[string]struct{ file, want string }{
	"clean":            {"$H\n$A,已婚\n$X, 未婚 ", "2:$A|已婚 3:$X| 未婚 "},
	"header only":      {"$H\n", ""},
	"semicolons":       {"\ufeff身份证号;状况\r\n$A;1,5\r\n", "2:$A|1,5"},
	"tabs":             {"\"身份证号\"\t\"状况\"\n$A\ta,b;c\n", "2:$A|a,b;c"},
	"sep":              {"sep=;\r\n身份证号;状况\n$A;a\n\x1a", "3:$A|a"},
	"pipes":            {"甲,乙\n身份证号|状况\n$A|a\n$X|\n", "3:$A|a 4:$X| -1"},
	"pipes and commas": {"身份证号|状况|\n$A|a,b;c|\n", "2:$A|a,b;c"},
	"double pipes":     {"身份证号||状况\n$A||a|b\n$X||\n", "2:$A|a|b 3:$X|"},
	"long delimiter":   {"身份证号|+|状况\n$A|+|+1\n", "2:$A|+1"},
	"carets":           {"\"身份证号\"^\"状况\"\n\"$A\"^\"a^b\"\n", "2:$A|a^b"},
	"tildes":           {gb("身份证号~状况\n$A~葉亅\n"), "2:$A|葉亅"},
	"Hive":             {"身份证号\x01状况\n$A\x01a\n", "2:$A|a"},
	"pipes in cells":   {"$H,a|b|c|d\n$A,a,1|2|3|4\n", "2:$A|a|1|2|3|4"},
	"psql": {" 身份证号 | 状况\n---+---\n $A | A+\n $X | b+\n   | c\n(2 rows)\n",
		"3: $A | A+ 4! $X | b+ 5:   | c -2"},
	"mysql": {"+--+--+\n| 身份证号 | 状况 |\n+--+--+\n| $A | a |\n+--+--+\n1 row in set (0.00 sec)\n",
		"4:| $A | a  -4"},
	"CR":                 {"$H\r$A,a\r$X,b\r", "2:$A|a 3:$X|b"},
	"mixed line endings": {"$H\n$A,a\r$X,b\r\n", "2:$A|a 3:$X|b"},
	"CR in a cell":       {"$H\n$A,a\rb\n", "2:$A|a\rb"},
	"guards":             {"$H\n=\"$A\",a\n\"=\"\"$X\"\"\",=\"1,2\"\n", "2:$A|a 3:$X|1,2"},
	"quotes":             {"$H\n$A, \"a,\"\"\r\nb\" \n$X,5\"\n", "2:$A|a,\"\nb 4:$X|5\""},
	"identifier in note": {"$H\n$A,\"配偶\n$X\"\n", "2:$A|配偶\n$X"},
	"text after quote":   {"$H\n$A,\"a\"b\n$X,c\n", "2!$A|ab 3:$X|c"},
	"titles":             {"登记表,\n导出时间：,2026-12-25 10:00\n\n 身份 证号\u200b,状况 \n,\n$A,a\n", "6:$A|a -2"},
	"pages":              {"登记表\n$H\n$A,a\n第1页\n登记表\n\ufeff$H\n$X,b\n", "3:$A|a 7:$X|b -4"},
	"footers":            {"$H\n$A,a\n合 计,12.5\n共1条\n(1 row)\n制表人：,测一\n", "2:$A|a -4"},
	"not footers":        {"$H\n合计,$A\n,已婚\n3人,测一\n不详\n", "2:合计|$A 3:|已婚 4:3人|测一 5!不详|"},
	"above the header":   {"$X,b\n9.90102E+17,c\n$H\n$A,a\n", "1!$X|b 2!9.90102E+17|c 4:$A|a"},
	"trailing in rows":   {"$H\n$A,a,\n$X,b,\n", "2:$A|a 3:$X|b"},
	"trailing in header": {"$H,\n$A,a\n$X,b,\n", "2:$A|a 3:$X|b"},
	"shifted":            {"$H,备注\n$A,1,450,\n$X,2,\n", "2!$A|1|450| 3:$X|2|"},
	"ragged":             {"$H\n$A\n$X,a,b\n", "2!$A| 3!$X|a|b"},
	"other delimiter":    {"$H\n$A;a\n\"$X,b\"\n", "2!$A|a 3!$X|b"},
	"NUL":                {"$H\n$A,\x00\n", "2:$A|\x00"},
	"GB 18030":           {gb("\ufeff$H\n$A,𠮷\n"), "2:$A|𠮷"},
	"user-defined": {gb("$H\n$A,") + "\xaa\xa1\xfe\xfe\xa1\x40\xa7\xa0\xd7\xfa",
		"2:$A|\ue000\ue4c5\ue4c6\ue765\ue810"},
	"UTF-16":   {encode(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "$H\n$A,𠮷"), "2:$A|𠮷"},
	"UTF-16LE": {encode(unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "$H\n$A,一"), "2:$A|一"},
	"UTF-16BE": {encode(unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "$H\n$A,一"), "2:$A|一"},
}

func TestText(t *testing.T) {
	for name, c := range textCases {
		wantRows(t, name, []byte(expand(c.file)), table.Options{}, c.want)
		wantRows(t, name, []byte(expand(c.file)), table.Options{Columns: columns}, c.want)
	}
}

func TestTextErrors(t *testing.T) {
	for name, c := range map[string]struct{ file, encoding, want string }{
		"empty":            {"\n", "", "empty"},
		"missing column":   {"身份证号;其他\n$A;a\n", "", `column "状况" is missing`},
		"unclosed quote":   {"$H\n$A,\"a\n$X,b\n", "", "line 2: a stray"},
		"two stray quotes": {"$H\n$A,\"a\n$X,b\"\n", "", "line 2: a stray"},
		"quote in header":  {"$H,\"备注\n$A,a,b\"\n", "", "line 1: a stray"},
		"reordered header": {"$H\n$A,a\n状况,身份证号\nb,$X\n", "", "line 3: a second header"},
		"damaged UTF-8":    {"$H\n$A,已婚\n$X,\xe5\xb7\n", "", "line 3: invalid UTF-8"},
		"mixed encodings":  {gb("$H\n$A,已婚已婚已婚\n") + "$X,未婚\n", "", "invalid UTF-8"},
		"Latin-1":          {"id,name\n$A,M\xfcller\n", "", "line 2: invalid UTF-8"},
		"damaged GB":       {gb("$H\n$A,已婚\n") + "\xff\xff", "gb18030", "line 3"},
		"damaged UTF-16":   {"\xff\xfea\x00\n\x00\x00\xd8", "", "line 2: invalid UTF-16"},
		"not GB":           {"$H\n", "gb18030", "is in UTF-8"},
		"not UTF-8":        {gb("$H\n"), "utf-8", "gb18030"},
		"unknown encoding": {"$H\n", "big5", "unknown encoding"},
		"too wide":         {"$H\n" + strings.Repeat(",", 20000), "", "more than 16384"},
		"HTML":             {"\n<html><table>", "", "HTML"},
		"xls":              {"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "", ".xls)"},
		"PNG":              {"\x89PNG\r\n\x1a\n\x00\x00", "", "is a picture"},
		"JPEG":             {"\xff\xd8\xff\xe0", "", "is a picture"},
		"BMP":              {"BM\x36\x10\x00\x00\x00\x00\x00\x00", "", "is a picture"},
		"HEIF":             {"\x00\x00\x00\x18ftypheic", "", "is a picture"},
		"PDF":              {"%PDF-1.7", "", "is a PDF document"},
		"RAR":              {"Rar!\x1a\x07\x00", "", "unpack it"},
	} {
		wantError(t, name, []byte(expand(c.file)), table.Options{Encoding: c.encoding, Columns: columns}, c.want)
	}
}

func TestEveryTwoByteGBCodeDecodes(t *testing.T) {
	file := []byte("name\n")
	for code := 0x8140; code <= 0xfefe; code++ {
		if trail := byte(code); trail >= 0x40 && trail != 0x7f && trail != 0xff {
			file = append(file, byte(code>>8), trail)
		}
	}
	got, err := dump(file, table.Options{Encoding: "gb18030", Columns: []string{"name"}})
	if n := len([]rune(got)) - len("2:"); err != nil || n != 126*190 || strings.ContainsRune(got, '\ufffd') {
		t.Errorf("%d characters, %v", n, err)
	}
}

func TestIndex(t *testing.T) {
	r, err := table.Open([]byte("ＩＤ ,a ,a,b,b\n"), table.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"id": "0 <nil>", "a": "2 <nil>",
		"b": `"b" appears twice`, "c": `"c" is missing`} {
		if got := fmt.Sprint(r.Index(name)); !strings.Contains(got, want) {
			t.Errorf("Index(%q) = %s, want %s", name, got, want)
		}
	}
}

func TestAgreesWithEncodingCSV(t *testing.T) {
	cell := rapid.StringOfN(rapid.RuneFrom([]rune("a1测 ,;\t\"\r\n")), 0, 6, -1)
	rapid.Check(t, func(t *rapid.T) {
		file := bytes.NewBufferString("状况,身份证号,备注\n")
		if err := csv.NewWriter(file).WriteAll([][]string{{cell.Draw(t, "first"), idA, cell.Draw(t, "last")}}); err != nil {
			t.Fatal(err)
		}
		got, err := dump(file.Bytes(), table.Options{Columns: columns})
		want, _ := csv.NewReader(file).ReadAll()
		if err != nil || got != "2:"+strings.Join(want[1], "|") {
			t.Fatalf("got %q, %v; want %q", got, err, want[1])
		}
	})
}

// Whatever the other cells contain, each identifier is returned as a cell of its own, or reading fails.
func TestNoRowIsLost(t *testing.T) {
	cell := rapid.SampledFrom([]string{"", "a", "a", `"`, `"a`, `a"`, `"a"`, "合计", "a,b", "状况", "注：a"})
	end := rapid.SampledFrom([]string{"\n", "\r", "\r\n"})
	rapid.Check(t, func(t *rapid.T) {
		file, ids := "状况,身份证号,备注\na,990102197201010011,a\n", []string{idA, idX, "990102880808003"}
		for _, id := range ids {
			file += cell.Draw(t, "first") + "," + id + "," + cell.Draw(t, "last") + end.Draw(t, "end")
		}
		got, err := dump([]byte(file), table.Options{Columns: columns})
		for _, id := range ids {
			if err == nil && !strings.Contains(got, "|"+id+"|") {
				t.Fatalf("%s is lost: %q gives %q", id, file, got)
			}
		}
	})
}

func FuzzOpen(f *testing.F) {
	for _, c := range textCases {
		f.Add([]byte(expand(c.file)), false)
	}
	for _, c := range htmlCases {
		f.Add([]byte(expand(c.file)), false)
	}
	f.Add([]byte(expand(rawRows)), true)
	f.Fuzz(func(t *testing.T, data []byte, asSheet bool) {
		if asSheet {
			data = rawWorkbook(t, string(data))
		}
		r, err := table.Open(data, table.Options{})
		for line := 0; err == nil; {
			var row table.Row
			if row, err = r.Next(); err == nil && (row.Line <= line || len(row.Cells) < len(r.Columns())) {
				t.Fatalf("after line %d: %+v", line, row)
			}
			line = row.Line
		}
	})
}

func BenchmarkCleanCSV(b *testing.B) {
	data := []byte(expand("姓名,$H,日期\n" + strings.Repeat("测一,$A,已婚,2017-05-20\n", 100000)))
	b.Run("table", func(b *testing.B) {
		for b.Loop() {
			r, err := table.Open(data, table.Options{Columns: columns})
			for err == nil {
				_, err = r.Next()
			}
		}
	})
	b.Run("encoding-csv", func(b *testing.B) {
		for b.Loop() {
			r := csv.NewReader(bytes.NewReader(data))
			for err := error(nil); err == nil; {
				_, err = r.Read()
			}
		}
	})
}
