package ofd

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
	maxXMLDepth = 256
	maxElements = 100_000 // that are kept
)

// An XML file is edited by replacing byte ranges, so that prefixes, comments and unknown elements stay as they are.
type XML struct {
	Source []byte // in UTF-8, without the declaration
	Nodes  int    // how many elements and attributes were kept
	Root   *Element
	edits  []edit
}

type edit struct {
	from, to int
	text     string
}

// An Element knows its place in the source. The methods that read accept nil, for a missing element.
type Element struct {
	xml.StartElement
	prefix                 string // with its colon
	Start, Body, Tail, End int    // of the start tag, the content and the end tag
	text                   []byte
	Children               []*Element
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

// ParseXML reads a file in any encoding, and keeps its elements down to keptDepth.
func ParseXML(src []byte, keptDepth int) (*XML, error) {
	src, err := toUTF8(src)
	if err != nil {
		return nil, err
	}
	d, top := xml.NewDecoder(bytes.NewReader(src)), &Element{}
	open, depth, count := []*Element{top}, 0, 0
	attributes := 0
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
				e := &Element{StartElement: t, prefix: strings.TrimSuffix(string(name), t.Name.Local), Start: before,
					Body: after}
				current.Children, open, count = append(current.Children, e), append(open, e), count+1
				attributes += len(t.Attr)
			}
		case xml.CharData:
			if depth <= keptDepth && len(current.Children) == 0 {
				current.text = append(current.text, t...)
			}
		case xml.EndElement:
			if depth <= keptDepth {
				current.Tail, current.End, open = before, after, open[:len(open)-1]
			}
			if depth--; depth == 0 {
				return &XML{Source: src, Root: current, Nodes: count + attributes}, nil
			}
		}
	}
}

// All returns the children with a name or, with further names, the descendants along that path.
func (e *Element) All(name string, below ...string) (found []*Element) {
	if e == nil {
		return nil
	}
	for _, c := range e.Children {
		if c.Name.Local == name && len(below) == 0 {
			found = append(found, c)
		} else if c.Name.Local == name {
			found = append(found, c.All(below[0], below[1:]...)...)
		}
	}
	return found
}

// First returns the first child with a name.
func (e *Element) First(name string) *Element {
	if found := e.All(name); len(found) > 0 {
		return found[0]
	}
	return nil
}

// Value returns the text before any child.
func (e *Element) Value() string {
	if e == nil {
		return ""
	}
	return string(bytes.TrimSpace(e.text))
}

// Attribute returns the value of an attribute.
func (e *Element) Attribute(name string) string {
	if e == nil {
		return ""
	}
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return strings.TrimSpace(a.Value)
		}
	}
	return ""
}

// qualify gives the tags of markup the element's prefix, which is bound for all its children.
func (e *Element) qualify(markup string) string {
	return strings.NewReplacer("</", "</"+e.prefix, "<", "<"+e.prefix).Replace(markup)
}

// Insert adds markup to parent, in front of its first child with one of the names, or else at its end.
func (f *XML) Insert(parent *Element, markup string, before ...string) {
	at := parent.Tail
	if i := slices.IndexFunc(parent.Children, func(c *Element) bool {
		return slices.Contains(before, c.Name.Local)
	}); i >= 0 {
		at = parent.Children[i].Start
	}
	if parent.Tail < parent.End {
		f.edits = append(f.edits, edit{at, at, parent.qualify(markup)})
		return
	}
	// An empty-element tag is opened once. Its edits are applied in the order of their positions.
	slash := parent.End - len("/>")
	if opened := (edit{slash, slash, ">"}); !slices.Contains(f.edits, opened) {
		f.edits = append(f.edits, opened, edit{slash, parent.End, parent.qualify("</" + parent.Name.Local + ">")})
	}
	f.edits = append(f.edits, edit{slash, slash, parent.qualify(markup)})
}

// Replace puts markup in the place of a child of parent.
func (f *XML) Replace(parent, child *Element, markup string) {
	f.edits = append(f.edits, edit{child.Start, child.End, parent.qualify(markup)})
}

// Bytes returns the edited file.
func (f *XML) Bytes() []byte {
	slices.SortStableFunc(f.edits, func(a, b edit) int { return a.from - b.from + a.to - b.to })
	out, at := []byte(`<?xml version="1.0" encoding="UTF-8"?>`), 0
	for _, e := range f.edits {
		out, at = append(append(out, f.Source[at:e.from]...), e.text...), e.to
	}
	return append(out, f.Source[at:]...)
}
