package lang

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"
)

func TestParse(t *testing.T) {
	for tag, want := range map[string]Language{"zh": ZH, "zh-Hans-CN": ZH, "en": EN, "EN-gb": EN} {
		if got, ok := Parse(tag); got != want || !ok {
			t.Errorf("Parse(%q) = %s, %v; want %s", tag, got, ok, want)
		}
	}
	for _, tag := range []string{"", "fr", "enm", "*"} {
		if got, ok := Parse(tag); got != ZH || ok {
			t.Errorf("Parse(%q) = %s, %v; want the default", tag, got, ok)
		}
	}
}

func TestNegotiate(t *testing.T) {
	for header, want := range map[string]Language{
		"": ZH, "fr": ZH, "en,zh": ZH, "en;q=0": ZH, "en;q=x": ZH, "en;q=0.5,*": ZH,
		"en-US": EN, "fr, en;q=0.1": EN, "zh ; q = 0.4, en;q=0.5": EN, "zh;q=NaN,en": EN,
	} {
		if got := Negotiate(header); got != want {
			t.Errorf("Negotiate(%q) = %s, want %s", header, got, want)
		}
	}
}

func FuzzNegotiate(f *testing.F) {
	f.Add("en-GB,zh;q=0.5", "*;q=NaN")
	f.Fuzz(func(t *testing.T, a, b string) {
		if got, swapped := Negotiate(a, b), Negotiate(b, a); got != swapped || got != ZH && got != EN {
			t.Errorf("got %q, and %q in the other order", got, swapped)
		}
	})
}

func catalogueFiles(zh, en string) fstest.MapFS {
	return fstest.MapFS{"i18n/zh-CN.json": {Data: []byte(zh)}, "i18n/en.json": {Data: []byte(en)}}
}

func TestLoadRejectsIncompleteCatalogues(t *testing.T) {
	for want, files := range map[string]fstest.MapFS{
		`"a" has no text in en`:    catalogueFiles(`{"a": "甲"}`, `{}`),
		`"b" has no text in zh-CN`: catalogueFiles(`{}`, `{"b": "B"}`),
		`"c" has no text in zh-CN`: catalogueFiles(`{"c": ""}`, `{"c": "C"}`),
		"i18n/en.json":             catalogueFiles(`{}`, `[`),
		"i18n/zh-CN.json":          catalogueFiles(`[`, `{}`),
		`"d" is defined twice`: {"a/zh-CN.json": {Data: []byte(`{"d": "丁"}`)},
			"b/zh-CN.json": {Data: []byte(`{"d": "丁"}`)}},
	} {
		if _, err := Load(files).All(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestFormat(t *testing.T) {
	c := Load(catalogueFiles(`{"count": "%[2]s：%[1]d", "yes": "是"}`, `{"count": "%d of %s", "yes": "Yes"}`),
		fstest.MapFS{"zh-CN.json": {Data: []byte(`{"open: %w": "打开：%w"}`)}})
	cause := TranslateErrors([]any{errors.New("yes")}, func(err error) string { return c.Format(ZH, err.Error()) })
	for want, got := range map[Text]Text{
		{"a：2", "2 of a"}:           c.Text("count", 2, "a"),
		{"b：3", "3 of b"}:           c.Text("count", 3.0, "b"), // as it arrives in JSON
		{"%[2]s：%[1]d", "%d of %s"}: c.Text("count"),
		{"是", "Yes"}:                c.Text("yes", "unused"),
		{"打开：是", "open: 是"}:         c.Text("open: %w", cause...),
		{"unknown 1", "unknown 1"}:  c.Text("unknown %d", 1),
		{"100%", "100%"}:            Catalogue{}.Text("100%%"),
		{}:                          c.Lookup("unknown"),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
