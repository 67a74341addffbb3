package document

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"
)

const (
	gbk  = "\xc0\xeb\xd2\xec" // 离异
	soap = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"
		xmlns:i="http://www.w3.org/2001/XMLSchema-instance"><s:Body><r:res xmlns:r="urn:r" r:id="7">
		<row><v>1</v></row><row><v>2</v></row><one><v i:type="x">a &amp; b</v></one><null i:nil="true"/><empty/>
		<cdata><![CDATA[<?xml version="1.0" encoding="GBK"?><a>离异</a>]]></cdata><json>{"a": [5]}</json>
		</r:res></s:Body></s:Envelope>`
)

func get(doc, charset, path string) string {
	v, err := Parse([]byte(doc), charset)
	found := false
	if err == nil {
		v, found, err = v.Get(path)
	}
	switch {
	case err != nil:
		return "error"
	case !found:
		return Absent
	}
	return v.Literal()
}

func TestGet(t *testing.T) {
	t.Parallel()
	const res = "/Envelope/Body/res"
	inBase64 := func(doc string) string { return `{"d":"` + base64.StdEncoding.EncodeToString([]byte(doc)) + `"}` }
	for _, c := range [][3]string{
		{`{"a/b":{"~":990102199403120023}}`, "/a~1b/~0", "990102199403120023"},
		{`{"a":null}`, "/a/b", "null"},
		{`{"a":""}`, "/a/b", Absent},
		{`{"a":5}`, "/a/b", "error"},
		{`{"a":{"0":true,"*":1}}`, "/a/0", "true"},
		{`{"a":[{"b":1},{"b":null},{"b":234}]}`, "/a/*/b", "1、234"},
		{`{"a":[{"b":1},{}]}`, "/a/*/b", "error"},
		{`{"a":[{"b":1}]}`, "/a/b", "error"},
		{`{"a":[]}`, "/a/0/b", Absent},
		{`{"d":"{\"e\":\"<f g='1'/>\"}"}`, "/d/e/f/@g", "1"},
		{`{"d":"{\"e\":"}`, "/d/e", "error"},
		{`{"d":"system busy"}`, "/d/e", "error"},
		{inBase64("<a>离异</a>"), "/d/a", "离异"},
		{inBase64(`<?xml version="1.0" encoding="GBK"?><a>` + gbk + "</a>"), "/d/a", "离异"},
		{inBase64(`<?xml version="1.0" encoding="GBK"?><a>离异</a>`), "/d/a", "离异"},
		{inBase64("<a>" + gbk + "</a>"), "/d/a", "error"},
		{soap, "/x:Envelope/y:Body/res/@z:id", "7"},
		{soap, res + "/row/1/v", "2"},
		{soap, res + "/row/v", "error"},
		{soap, res + "/row/*/v", "1、2"},
		{soap, res + "/one/0/v", "a & b"},
		{soap, res + "/one/*/v", "a & b"},
		{soap, res + "/one/1/v", Absent},
		{soap, res + "/null", "null"},
		{soap, res + "/empty", ""},
		{soap, res + "/cdata/a", "离异"},
		{soap, res + "/json/a/0", "5"},
		{"\ufeff\r\n<a>1</a>\n", "/a", "1"},
		{"\xff\xfe[\x001\x00]\x00", "/0", "1"},
		{"<a>1</a><a>2</a>", "/a/0", "error"},
		{"<a>1</a>text", "/a", "error"},
		{`<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>`, "/a", "error"},
		{strings.Repeat("<a>", 200) + strings.Repeat("</a>", 200), "/b", "error"},
		{`<Envelope><Body><a href="#1"/><multiRef id="1">x</multiRef></Body></Envelope>`, "/Envelope/Body/a", "error"},
	} {
		if got := get(c[0], "", c[1]); got != c[2] {
			t.Errorf("%s in %.60q: got %q, want %q", c[1], c[0], got, c[2])
		}
	}
}

func TestCharsets(t *testing.T) {
	t.Parallel()
	for _, c := range [][3]string{
		{gbk, "GBK", "离异"}, {gbk, "gb2312", "离异"}, {"\x95\x32\x82\x36", "GB18030", "𠀀"},
		{"\xd6\xa3\xce\xb0", "GBK", "郑伟"}, // also valid UTF-8
		{"离异", "GBK", "离异"}, {"离异", "ISO-8859-1", "离异"}, {gbk, "utf8", "error"}, {gbk, "", "error"},
	} {
		if got := get(`["`+c[0]+`"]`, c[1], "/0"); got != c[2] {
			t.Errorf("%q as %s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestFault(t *testing.T) {
	t.Parallel()
	const fault = `<e:Envelope xmlns:e="http://www.w3.org/2003/05/soap-envelope">
		<e:Body><e:Fault/></e:Body></e:Envelope>`
	if _, err := Parse([]byte(fault), ""); !errors.Is(err, ErrFault) {
		t.Error(err)
	}
}

func TestAbsentIsNotAMisspelling(t *testing.T) {
	t.Parallel()
	none := Condition{"/r/head/code": "0", "/r/row": Absent}
	for rest, want := range map[string]bool{
		"": true, "<msg>ok</msg>": true, "<row/>": false, "<Row><v>1</v></Row>": false, `<Row v="1"/>`: false,
		`<data>{"v":1}</data>`: false, "<data>PGEvPg==</data>": false,
	} {
		v, err := Parse([]byte("<r><head><code>0</code></head>"+rest+"</r>"), "")
		if err != nil || none.Matches(v) != want {
			t.Errorf("%s: want %v (%v)", rest, want, err)
		}
		if (Condition{"/r/head/code": "0", "/r/body/row": Absent}).Matches(v) {
			t.Errorf("%s: matches without the parent", rest)
		}
	}
}

// FuzzParse checks that no document or path causes a panic.
func FuzzParse(f *testing.F) {
	f.Add([]byte(soap), "/Envelope/Body/res/row/*/v")
	f.Add([]byte(`{"a":["PGEvPg==","[1]"]}`), "/a/0/a")
	f.Add([]byte(`[]`), "")
	f.Fuzz(func(t *testing.T, raw []byte, path string) {
		v, err := Parse(raw, "gbk")
		if err != nil {
			return
		}
		v.Unmapped([]string{path})
		v.Leaves("", map[string]string{})
		absent := Condition{path: Absent}.Matches(v)
		if got, found, _ := v.Get(path); found && absent && got.Literal() != Absent {
			t.Errorf("%q is both present and absent", path)
		}
	})
}
