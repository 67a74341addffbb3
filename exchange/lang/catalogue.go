package lang

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
)

// Catalogue maps message keys to texts.
type Catalogue map[string]Text

// Load reads zh-CN.json and en.json in dir, each a JSON object of keys and texts.
// It fails if a key lacks a text in either language.
func Load(fsys fs.FS, dir string) (Catalogue, error) {
	zh, err := readMessages(fsys, dir, ZH)
	if err != nil {
		return nil, err
	}
	en, err := readMessages(fsys, dir, EN)
	if err != nil {
		return nil, err
	}
	return combine(zh, en)
}

// LoadTranslations reads zh-CN.json in dir, for programs whose keys are the English texts themselves.
func LoadTranslations(fsys fs.FS, dir string) (Catalogue, error) {
	zh, err := readMessages(fsys, dir, ZH)
	if err != nil {
		return nil, err
	}
	c := make(Catalogue, len(zh))
	for key, text := range zh {
		if key == "" || text == "" {
			return nil, fmt.Errorf("load message catalogue: key %q has no text in %s", key, ZH)
		}
		c[key] = Text{ZH: text, EN: key}
	}
	return c, nil
}

// Format formats a message of fmt.Errorf, in Chinese if the catalogue has its format. It passes the arguments that are
// errors through translate.
func (c Catalogue) Format(format string, args []any, translate func(error) string) string {
	args = slices.Clone(args)
	for i, arg := range args {
		switch arg := arg.(type) {
		case error:
			args[i] = errors.New(translate(arg))
		case float64:
			args[i] = jsonNumber(arg)
		}
	}
	return fmt.Errorf(cmp.Or(c[format].ZH, format), args...).Error()
}

// jsonNumber is an argument that may have been an integer before a node sent it.
type jsonNumber float64

func (n jsonNumber) Format(w fmt.State, verb rune) {
	var value any = float64(n)
	if verb == 'd' {
		value = int64(n)
	}
	fmt.Fprintf(w, fmt.FormatString(w, verb), value)
}

func readMessages(fsys fs.FS, dir string, l Language) (messages map[string]string, err error) {
	name := path.Join(dir, string(l)+".json")
	data, err := fs.ReadFile(fsys, name)
	if err == nil {
		err = json.Unmarshal(data, &messages)
	}
	if err != nil {
		return nil, fmt.Errorf("load message catalogue %s: %w", name, err)
	}
	return messages, nil
}

func combine(zh, en map[string]string) (Catalogue, error) {
	c := make(Catalogue, len(zh))
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(zh)), slices.Sorted(maps.Keys(en))) {
		c[key] = Text{ZH: zh[key], EN: en[key]}
		for _, l := range []Language{ZH, EN} {
			if c[key].In(l) == "" {
				return nil, fmt.Errorf("load message catalogue: key %q has no text in %s", key, l)
			}
		}
	}
	return c, nil
}
