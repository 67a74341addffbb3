package lang

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
)

// A Catalogue holds a program's messages by key. The zero value has none.
type Catalogue struct {
	read func() (map[string]Text, error)
}

// Load returns the catalogue of every zh-CN.json in some embedded files. Such a file maps keys to Chinese texts. The
// English text is the key itself, unless there is an en.json beside it, which must then have the same keys.
//
// The files are read on first use, so a package variable does not slow the program's start. Invalid files are a fault
// of the build: All reports them to tests, and the other methods panic.
func Load(files ...fs.FS) Catalogue {
	return Catalogue{sync.OnceValues(func() (map[string]Text, error) {
		all := map[string]Text{}
		for _, fsys := range files {
			err := fs.WalkDir(fsys, ".", func(name string, entry fs.DirEntry, err error) error {
				if err != nil || entry.Name() != "zh-CN.json" {
					return err
				}
				return addDirectory(all, fsys, path.Dir(name))
			})
			if err != nil {
				return nil, fmt.Errorf("load message catalogue: %w", err)
			}
		}
		return all, nil
	})}
}

func addDirectory(all map[string]Text, fsys fs.FS, dir string) error {
	zh, err := readMessages(fsys, dir, ZH)
	if err != nil {
		return err
	}
	en, err := readMessages(fsys, dir, EN)
	keysAreEnglish := errors.Is(err, fs.ErrNotExist)
	if err != nil && !keysAreEnglish {
		return err
	}
	for key := range en {
		if zh[key] == "" {
			return fmt.Errorf("%s: key %q has no text in %s", dir, key, ZH)
		}
	}
	for key, chinese := range zh {
		text := Text{ZH: chinese, EN: en[key]}
		if keysAreEnglish {
			text.EN = key
		}
		for _, l := range []Language{ZH, EN} {
			if text.In(l) == "" {
				return fmt.Errorf("%s: key %q has no text in %s", dir, key, l)
			}
		}
		if _, taken := all[key]; taken {
			return fmt.Errorf("%s: key %q is defined twice", dir, key)
		}
		all[key] = text
	}
	return nil
}

func readMessages(fsys fs.FS, dir string, l Language) (map[string]string, error) {
	name := path.Join(dir, string(l)+".json")
	data, err := fs.ReadFile(fsys, name)
	if err != nil {
		return nil, err
	}
	messages := map[string]string{}
	if err := json.Unmarshal(data, &messages); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return messages, nil
}

// All returns every message, or what is wrong with the files. The caller must not change the map.
func (c Catalogue) All() (map[string]Text, error) {
	if c.read == nil {
		return nil, nil
	}
	return c.read()
}

// Lookup returns a message as it is written, or the zero Text for an unknown key.
func (c Catalogue) Lookup(key string) Text {
	all, err := c.All()
	if err != nil {
		panic(err)
	}
	return all[key]
}

// Has reports whether the catalogue has a key.
func (c Catalogue) Has(key string) bool { return c.Lookup(key) != Text{} }

// Format returns a message in l, with the arguments in its verbs, which are those of fmt.Errorf. An unknown key is
// its own text. A message without verbs ignores its arguments, and one without arguments keeps its verbs.
func (c Catalogue) Format(l Language, key string, args ...any) string {
	format := cmp.Or(c.Lookup(key).In(l), key)
	if len(args) == 0 || !strings.Contains(format, "%") {
		return strings.ReplaceAll(format, "%%", "%")
	}
	args = slices.Clone(args)
	for i, arg := range args {
		if n, ok := arg.(float64); ok {
			args[i] = jsonNumber(n)
		}
	}
	return fmt.Errorf(format, args...).Error()
}

// Text returns Format's result in both languages.
func (c Catalogue) Text(key string, args ...any) Text {
	return Text{ZH: c.Format(ZH, key, args...), EN: c.Format(EN, key, args...)}
}

// TranslateErrors returns a copy of a message's arguments in which each error has the text that translate gives it.
func TranslateErrors(args []any, translate func(error) string) []any {
	args = slices.Clone(args)
	for i, arg := range args {
		if err, ok := arg.(error); ok {
			args[i] = errors.New(translate(err))
		}
	}
	return args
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
