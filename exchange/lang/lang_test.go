package lang

import (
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

func TestLoad(t *testing.T) {
	files := catalogueFiles(`{"yes": "是"}`, `{"yes": "Yes"}`)
	if c, err := Load(files, "i18n"); err != nil || c["yes"].In(EN) != "Yes" || c["yes"].In("") != "是" {
		t.Errorf("Load = %v, %v", c, err)
	}
	if c, err := LoadTranslations(files, "i18n"); err != nil || c["yes"] != (Text{ZH: "是", EN: "yes"}) {
		t.Errorf("LoadTranslations = %v, %v", c, err)
	}
}

func TestLoadRejectsIncompleteCatalogues(t *testing.T) {
	for want, files := range map[string]fstest.MapFS{
		`"a" has no text in en`:    catalogueFiles(`{"a": "甲"}`, `{}`),
		`"b" has no text in zh-CN`: catalogueFiles(`{}`, `{"b": "B"}`),
		`"c" has no text in zh-CN`: catalogueFiles(`{"c": ""}`, `{"c": "C"}`),
		"i18n/en.json":             catalogueFiles(`{}`, `[`),
		"i18n/zh-CN.json":          {},
	} {
		if _, err := Load(files, "i18n"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
