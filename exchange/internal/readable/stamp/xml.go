package stamp

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const (
	keptDepth   = 4 // OFD's structure lies above it, a page's drawing below
	maxXMLDepth = 256
	maxElements = 100_000 // down to keptDepth
)

// An xmlFile is edited by replacing byte ranges, so that prefixes, comments and unknown elements stay as they are.
type xmlFile struct {
	src   []byte
	root  *element
	edits []edit
}

type edit struct {
	from, to int
	text     string
}

// An element knows its place in the source. The methods that read accept nil, for a missing element.
type element struct {
	xml.StartElement
	prefix                 string // with its colon
	start, body, tail, end int    // of the start tag, the content and the end tag
	text                   string
	children               []*element
}

// toUTF8 converts a file that has a byte order mark or declares another encoding, and drops the declaration.
func toUTF8(src []byte) ([]byte, error) {
	declaration := regexp.MustCompile(`^\s*<\?xml\s(?:[^>]*?encoding\s*=\s*["']([^"']+))?[^>]*>`)
	decoder := transform.Transformer(transform.Nop)
	if m := declaration.FindSubmatch(src); m != nil && m[1] != nil &&
		!bytes.HasPrefix(bytes.ToLower(m[1]), []byte("utf")) {
		encoding, err := htmlindex.Get(string(m[1]))
		if err != nil {
			return nil, err
		}
		decoder = encoding.NewDecoder()
	}
	src, _, err := transform.Bytes(unicode.BOMOverride(decoder), src)
	return src[len(declaration.Find(src)):], err
}

func parseXML(src []byte) (*xmlFile, error) {
	src, err := toUTF8(src)
	if err != nil {
		return nil, err
	}
	d, top := xml.NewDecoder(bytes.NewReader(src)), &element{}
	open, depth, count := []*element{top}, 0, 0
	for {
		before := int(d.InputOffset())
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return nil, ErrDamaged
		} else if err != nil {
			return nil, err
		}
		current, after := open[len(open)-1], int(d.InputOffset())
		switch t := token.(type) {
		case xml.StartElement:
			if depth++; depth > maxXMLDepth || count > maxElements {
				return nil, ErrTooLarge
			} else if depth <= keptDepth {
				name := src[before+1 : before+bytes.IndexAny(src[before:], " \t\r\n/>")]
				e := &element{StartElement: t, prefix: strings.TrimSuffix(string(name), t.Name.Local), start: before,
					body: after}
				current.children, open, count = append(current.children, e), append(open, e), count+1
			}
		case xml.CharData:
			if depth <= keptDepth && current.text == "" {
				current.text = string(bytes.TrimSpace(t))
			}
		case xml.EndElement:
			if depth <= keptDepth {
				current.tail, current.end, open = before, after, open[:len(open)-1]
			}
			if depth--; depth == 0 {
				return &xmlFile{src: src, root: current}, nil
			}
		}
	}
}

func (e *element) all(name string) (found []*element) {
	if e == nil {
		return nil
	}
	for _, c := range e.children {
		if c.Name.Local == name {
			found = append(found, c)
		}
	}
	return found
}

func (e *element) first(name string) *element {
	if found := e.all(name); len(found) > 0 {
		return found[0]
	}
	return nil
}

func (e *element) value() string {
	if e == nil {
		return ""
	}
	return e.text
}

func (e *element) attr(name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return strings.TrimSpace(a.Value)
		}
	}
	return ""
}

// qualify gives the tags of markup the element's prefix, which is bound for all its children.
func (e *element) qualify(markup string) string {
	return strings.NewReplacer("</", "</"+e.prefix, "<", "<"+e.prefix).Replace(markup)
}

// insert adds markup to parent, in front of its first child with one of the names, or else at its end.
func (f *xmlFile) insert(parent *element, markup string, before ...string) {
	at := parent.tail
	if i := slices.IndexFunc(parent.children, func(c *element) bool {
		return slices.Contains(before, c.Name.Local)
	}); i >= 0 {
		at = parent.children[i].start
	}
	if parent.tail < parent.end {
		f.edits = append(f.edits, edit{at, at, parent.qualify(markup)})
		return
	}
	// An empty-element tag is opened once. Its edits are applied in the order of their positions.
	slash := parent.end - len("/>")
	if opened := (edit{slash, slash, ">"}); !slices.Contains(f.edits, opened) {
		f.edits = append(f.edits, opened, edit{slash, parent.end, parent.qualify("</" + parent.Name.Local + ">")})
	}
	f.edits = append(f.edits, edit{slash, slash, parent.qualify(markup)})
}

// replace puts markup in the place of a child of parent.
func (f *xmlFile) replace(parent, child *element, markup string) {
	f.edits = append(f.edits, edit{child.start, child.end, parent.qualify(markup)})
}

// bytes returns the edited file.
func (f *xmlFile) bytes() []byte {
	slices.SortStableFunc(f.edits, func(a, b edit) int { return a.from - b.from + a.to - b.to })
	out, at := []byte(`<?xml version="1.0" encoding="UTF-8"?>`), 0
	for _, e := range f.edits {
		out, at = append(append(out, f.src[at:e.from]...), e.text...), e.to
	}
	return append(out, f.src[at:]...)
}
