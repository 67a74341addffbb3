package template

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"net/url"
	"testing"
)

func constant(value string) Values { return func(Placeholder) (string, error) { return value, nil } }

// FuzzEscaping checks that a standard parser reads a value back from every place, unless the value is refused.
func FuzzEscaping(f *testing.F) {
	for _, seed := range []string{"张 三", `"}&a=b#%2F+?`, `</a>]]>&amp;'`, "a\r\nb", "../x", "{subject}", "\x00", "]]"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		roundTrip := func(tmpl Template, err error) func(read func(string) []string) {
			return func(read func(string) []string) {
				text, fillErr := tmpl.Text(constant(value))
				if _, refused := errors.AsType[ValueError](fillErr); err != nil {
					t.Fatal(err)
				} else if refused {
					return
				}
				for _, got := range read(text) {
					if got != value {
						t.Errorf("%q reads as %q, want %q", text, got, value)
					}
				}
			}
		}
		roundTrip(Path("/p/{subject}?a={subject}", ""))(func(text string) []string {
			u, _ := url.Parse(text)
			return []string{u.Path[len("/p/"):], u.Query().Get("a")}
		})
		roundTrip(Form(map[string]string{"a": "{subject}", "b": "&a=x"}, ""))(func(text string) []string {
			form, _ := url.ParseQuery(text)
			return append(form["a"], form.Get("a"))
		})
		roundTrip(Body(`{"q": "\"{x}", "a": "{subject}"}`, ""))(func(text string) []string {
			var v struct{ A string }
			_ = json.Unmarshal([]byte(text), &v) // an error leaves A empty
			return []string{v.A}
		})
		const doc = `<r a='{subject}'><e/><b>{subject}</b><c><![CDATA[{subject}]]></c></r>`
		roundTrip(Body(doc, ""))(func(text string) []string {
			var v struct {
				A string `xml:"a,attr"`
				B string `xml:"b"`
				C string `xml:"c"`
			}
			_ = xml.Unmarshal([]byte(text), &v) // an error leaves the fields empty
			return []string{v.A, v.B, v.C}
		})
	})
}

// FuzzParse checks that no template causes a panic.
func FuzzParse(f *testing.F) {
	f.Add(`<?xml version="1.0" encoding="GBK"?><a b="{c}"/>`)
	f.Add(`{"a": {page.number}}`)
	f.Add("/{a}?b={c:d}")
	f.Fuzz(func(t *testing.T, text string) {
		for _, parse := range []func(string, string) (Template, error){Body, Path} {
			if tmpl, err := parse(text, "GBK"); err == nil {
				if _, err := tmpl.Bytes(constant("1")); err != nil {
					t.Error(err)
				}
			}
		}
	})
}

func TestRefusedTemplates(t *testing.T) {
	t.Parallel()
	for _, body := range []string{`{"a": {subject}}`, `{"a": "{\"id\": \"{subject}\"}"}`, `{"a": "x {secret.k}"}`,
		`a=b`,
		`<a><![CDATA[<id>{subject}</id>]]></a>`, `<a>&lt;id>{subject}&lt;/id></a>`, `<a><!-- {subject} --></a>`, `<a>`,
		`<?xml version="1.0" encoding="big5"?><a/>`} {
		if _, err := Body(body, ""); err == nil {
			t.Errorf("%s is accepted", body)
		}
	}
}

func TestOutput(t *testing.T) {
	t.Parallel()
	check := func(tmpl Template, err error) func(value, want string) {
		return func(value, want string) {
			t.Helper()
			got, fillErr := tmpl.Bytes(constant(value))
			if err != nil || string(got) != want || (fillErr != nil) != (want == "") {
				t.Errorf("got %q, %v, %v; want %q", got, err, fillErr, want)
			}
		}
	}
	check(Path("/离?a={x}&b=1 %2B", "GBK"))("异", "/%C0%EB?a=%D2%EC&b=1%20%2B")
	check(Form(map[string]string{"a": "{x}"}, "GBK"))("异", "a=%D2%EC")
	const declaration = `<?xml version="1.0" encoding="GBK"?>`
	check(Body(declaration+"<a>{x}</a>", ""))("异", declaration+"<a>\xd2\xec</a>")
	check(Body(`{"q": "{person{name}}", "n": {x}}`, ""))("2", `{"q": "{person{name}}", "n": 2}`)
	check(Body(`{"n": {x}}`, ""))(`1, "admin": true`, "")
	check(Header("Key {x}"))("a", "Key a")
	check(Header("Key {x}"))("a\r\nOther: b", "")
}
