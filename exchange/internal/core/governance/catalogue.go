package governance

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/exchange"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/rule"
)

// fileItem is an item as its department writes it.
type fileItem struct {
	exchange.CatalogueItem
	Draft bool `json:"draft"` // not to be published yet
}

// ReadCatalogue reads what a department holds: a JSON list of items, in which a line that
// begins with // is a comment. Everything that keeps an item from being published is a
// *rule.Error with its line; a draft may lack anything but its name and holder. Without a
// department it is that of the first item.
func ReadCatalogue(path string, dept exchange.Dept) (published, drafts []exchange.CatalogueItem, err error) {
	src, err := os.ReadFile(path)
	if err != nil {
		return nil, nil, fmt.Errorf("read the catalogue: %w", err)
	}
	f := &catalogueFile{name: filepath.Base(path), src: blankComments(exchange.Typed(src))}
	// Comments are not published, so they alone may have another encoding.
	if bad := exchange.CheckUTF8(f.src); bad != nil && exchange.CheckUTF8(src) != nil {
		return nil, nil, errors.Join(&rule.Error{File: f.name, Line: bad.Line, Column: 1, Msg: bad.Reason()})
	}
	var raw []json.RawMessage
	if err := json.Unmarshal(f.src, &raw); err != nil {
		f.unread("", f.src, err)
		return nil, nil, errors.Join(f.found...)
	}
	seen := map[exchange.Item]bool{}
	var places []string // of the published items
	for i := range raw {
		at, item := fmt.Sprintf("/%d", i), fileItem{}
		dec := json.NewDecoder(bytes.NewReader(raw[i]))
		dec.DisallowUnknownFields()
		if err := dec.Decode(&item); err != nil {
			f.unread(at, raw[i], err)
			continue
		}
		if dept == "" {
			dept = item.Holder
		}
		if item.Holder != dept {
			f.fail(at+"/holder", fmt.Sprintf("%s: holder is %q, but the catalogue belongs to %q",
				item.Item, item.Holder, dept))
		}
		if seen[item.Item] {
			f.fail(at+"/item", fmt.Sprintf("%s stands twice", item.Item))
		}
		seen[item.Item] = true
		for _, e := range catalogue.Check(item.CatalogueItem) {
			if !item.Draft || e.Pointer == "/item" {
				f.fail(at+e.Pointer, e.Msg+": "+e.Hint)
			}
		}
		if item.Draft {
			drafts = append(drafts, item.CatalogueItem)
		} else {
			published = append(published, item.CatalogueItem)
			places = append(places, at)
		}
	}
	f.checkSizes(published, places)
	return published, drafts, errors.Join(f.found...)
}

// checkSizes reports the items that the ledger has no room for.
func (f *catalogueFile) checkSizes(items []exchange.CatalogueItem, places []string) {
	total := 0
	for i, item := range items {
		size := ItemSize(item)
		total += size
		if size > MaxCataloguePart {
			f.fail(places[i], fmt.Sprintf("%s is larger than %d bytes: shorten its texts", item.Item, MaxCataloguePart))
		} else if total > MaxCatalogue {
			f.fail(places[i], fmt.Sprintf("the catalogue is larger than %d bytes: remove unused items", MaxCatalogue))
			return
		}
	}
}

// blankComments keeps the length, so that every offset stays what it is.
func blankComments(src []byte) []byte {
	src = bytes.Clone(src)
	for line := range bytes.Lines(src) {
		if bytes.HasPrefix(bytes.TrimSpace(line), []byte("//")) {
			copy(line, bytes.Repeat([]byte(" "), len(bytes.TrimRight(line, "\r\n"))))
		}
	}
	return src
}

// catalogueFile is a file being read, with everything that is wrong with it.
type catalogueFile struct {
	name  string
	src   []byte
	found []error
	lines map[string]int // of each value by its JSON pointer; read once something is wrong
}

// fail notes what is wrong at a JSON pointer, or at the nearest value around it.
func (f *catalogueFile) fail(pointer, msg string) {
	if f.lines == nil {
		f.lines = linesOf(f.src)
	}
	line, known := f.lines[pointer]
	for !known && pointer != "" {
		pointer = pointer[:strings.LastIndexByte(pointer, '/')]
		line, known = f.lines[pointer]
	}
	f.found = append(f.found, &rule.Error{File: f.name, Line: max(1, line), Column: 1, Msg: msg})
}

// unread notes why the value at a pointer, whose text is raw, cannot be read.
func (f *catalogueFile) unread(pointer string, raw []byte, err error) {
	f.fail(pointer, err.Error())
	offset := 0
	var syntax *json.SyntaxError
	var kind *json.UnmarshalTypeError
	switch _, unknown, ok := strings.Cut(err.Error(), "unknown field "); {
	case errors.As(err, &syntax):
		offset = int(syntax.Offset)
	case errors.As(err, &kind):
		offset = int(kind.Offset)
	case ok:
		offset = max(0, bytes.Index(raw, []byte(unknown)))
	}
	last := f.found[len(f.found)-1].(*rule.Error)
	if pointer == "" { // the text begins with the file, not with its list
		last.Line = 1
	}
	last.Line += bytes.Count(raw[:min(offset, len(raw))], []byte("\n"))
}

// linesOf returns the line on which each value of a JSON text begins, by its pointer; a
// member begins with its name.
func linesOf(src []byte) map[string]int {
	lines := map[string]int{}
	dec := json.NewDecoder(bytes.NewReader(src))
	line, counted := 1, int64(0)
	note := func(pointer string) {
		if _, named := lines[pointer]; !named {
			line += bytes.Count(src[counted:dec.InputOffset()], []byte("\n"))
			counted, lines[pointer] = dec.InputOffset(), line
		}
	}
	var walk func(pointer string) error
	walk = func(pointer string) error {
		begin, err := dec.Token()
		if err != nil {
			return err
		}
		note(pointer)
		if begin != json.Delim('{') && begin != json.Delim('[') {
			return nil
		}
		for i := 0; dec.More(); i++ {
			member := fmt.Sprintf("%s/%d", pointer, i)
			if begin == json.Delim('{') {
				name, err := dec.Token()
				if err != nil {
					return err
				}
				member = fmt.Sprintf("%s/%v", pointer, name)
				note(member)
			}
			if err := walk(member); err != nil {
				return err
			}
		}
		_, err = dec.Token() // its end
		return err
	}
	_ = walk("") // of a text that is no JSON, as far as it is
	return lines
}
