package portal

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestTemplatesHaveTheirTexts(t *testing.T) {
	texts, err := messages.All()
	if err != nil {
		t.Fatal(err)
	}
	verbs, uses := regexp.MustCompile(`%.`), regexp.MustCompile(`\.T "([^"]+)"`)
	for key, text := range texts {
		if !slices.Equal(verbs.FindAllString(text.ZH, -1), verbs.FindAllString(text.EN, -1)) {
			t.Errorf("%s has other verbs in English than in Chinese", key)
		}
		base, acting := strings.CutPrefix(key, "for.")
		own, known := texts[base]
		if acting && (!known || !slices.Equal(verbs.FindAllString(own.ZH, -1), verbs.FindAllString(text.ZH, -1))) {
			t.Errorf("%s cannot stand for %s", key, base)
		}
	}
	err = fs.WalkDir(files, "templates", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		source, err := files.ReadFile(name)
		for _, use := range uses.FindAllSubmatch(source, -1) {
			if _, ok := texts[string(use[1])]; !ok {
				t.Errorf("%s: no text for %s", name, use[1])
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
