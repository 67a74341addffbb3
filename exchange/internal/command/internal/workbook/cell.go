package workbook

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// An object is decoded JSON.
type object = map[string]any

// get returns the value at a pointer, or nil.
func get(v any, pointer string) any {
	for _, name := range strings.Split(pointer, "/")[1:] {
		o, _ := v.(object)
		v = o[name]
	}
	return v
}

// set puts a value at a pointer, and creates the objects above it.
func set(o object, pointer string, v any) {
	names := strings.Split(pointer, "/")[1:]
	for _, name := range names[:len(names)-1] {
		if o[name] == nil {
			o[name] = object{}
		}
		o = o[name].(object)
	}
	o[names[len(names)-1]] = v
}

// convert copies a value into another type through JSON.
func convert[T any](from any) (to T, err error) {
	b, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(b, &to)
	}
	return to, err
}

// format returns the cell for a value.
func (c column) format(v any) string {
	switch v := v.(type) {
	case string:
		if i := slices.IndexFunc(c.labels, func(l label) bool { return l.code == v }); i >= 0 {
			return c.labels[i].word
		}
		return v
	case object:
		return yes
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case []any:
		parts := make([]string, len(v))
		for i := range v {
			parts[i] = c.format(v[i])
		}
		return strings.Join(parts, map[kind]string{lines: "\n", codes: "、"}[c.kind])
	}
	switch {
	case v == true:
		return yes
	case c.kind.yesOrNo():
		return no
	}
	return ""
}

// clean removes what typing adds to a code: full-width forms, spaces and invisible characters.
func clean(cell string) string {
	return strings.TrimFunc(width.Fold.String(cell), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r)
	})
}

// plain repairs pasted text, which the catalogue would refuse for characters that the user cannot see. Tabs and special
// spaces become spaces, and zero-width spaces and soft hyphens are removed. The ideographic space is valid, and stays.
func plain(cell string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\t' || unicode.Is(unicode.Zs, r) && r != '\u3000':
			return ' '
		case strings.ContainsRune("\u00ad\u200b\u2060\ufeff", r):
			return -1
		}
		return r
	}, cell)
}

// parse returns the value of a cell, or nil for an empty one.
func (c column) parse(cell string) (any, error) {
	word := clean(cell)
	if word == "" && c.kind != decided {
		return nil, nil
	}
	switch c.kind {
	case exact:
		return cell, nil
	case text:
		return plain(cell), nil
	case code:
		return c.code(word), nil
	case number:
		n, err := strconv.ParseUint(word, 10, 32)
		if err != nil {
			return nil, fmt.Errorf("%.64q is not a whole number", word)
		}
		return float64(n), nil
	case flag, decided, present:
		if word == yes || word == no || strings.EqualFold(word, "true") || strings.EqualFold(word, "false") {
			return word == yes || strings.EqualFold(word, "true"), nil
		}
		return nil, fmt.Errorf("%.64q is neither %s nor %s", word, yes, no)
	}
	separators := map[kind]string{lines: "\r\n", codes: "\r\n、,，;； \u3000"}[c.kind]
	var list []any
	for part := range strings.FieldsFuncSeq(cell, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if word := clean(part); word != "" && c.kind == codes {
			list = append(list, c.code(word))
		} else if word != "" {
			list = append(list, plain(part))
		}
	}
	return list, nil
}

// store puts the value of a cell into its row's object.
func (c column) store(to object, cell string) error {
	v, err := c.parse(cell)
	switch exists := get(to, c.pointer) != nil; {
	case err != nil:
		return err
	case c.kind != present && v != nil:
		set(to, c.pointer, v)
	case c.kind == present && v == true && !exists:
		set(to, c.pointer, object{})
	case c.kind == present && v != true && exists:
		return fmt.Errorf("write %s, or empty the columns that depend on it", yes)
	}
	return nil
}

// code returns the code for a label. Any other word is left to the catalogue's checks.
func (c column) code(word string) string {
	if i := slices.IndexFunc(c.labels, func(l label) bool { return l.word == word }); i >= 0 {
		return c.labels[i].code
	}
	return word
}

// choices returns the words that a cell of the column can have, if they are fixed.
func (c column) choices() (words []string) {
	if c.kind.yesOrNo() {
		return []string{yes, no}
	}
	for _, l := range c.labels {
		words = append(words, l.word)
	}
	return words
}
