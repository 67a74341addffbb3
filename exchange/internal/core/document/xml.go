package document

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

// ErrFault reports a SOAP fault, which is never a result.
var ErrFault = errors.New("the response is a SOAP fault")

var errXML = errors.New("the XML is malformed or truncated, or is an HTML page")

const maxDepth = 100

// element is an XML element. Fields holds its children by local name and its attributes as @name. A name that occurs
// several times has an []any, and an element with xsi:nil is nil.
type element struct {
	Text   string
	Fields map[string]any
	Parent bool // it has child elements
}

func (e *element) add(name string, v any) {
	if e.Fields == nil {
		e.Fields = map[string]any{}
	}
	if list, ok := e.Fields[name].([]any); ok {
		v = append(list, v)
	} else if first, ok := e.Fields[name]; ok {
		v = []any{first, v}
	}
	e.Fields[name] = v
}

// parseXML returns an element whose only child is the root. Entities other than XML's own five are errors.
func parseXML(text string) (any, error) {
	dec := xml.NewDecoder(strings.NewReader(text))
	dec.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	top := &element{}
	if err := top.read(dec, 0); err != nil {
		return nil, err
	}
	for _, root := range top.Fields {
		if _, several := root.([]any); several {
			return nil, errXML
		}
	}
	if len(top.Fields) != 1 || trim(top.Text) != "" {
		return nil, errXML
	}
	if body, _, _ := (Value{v: top}).Get("/Envelope/Body"); body.IsObject() {
		if _, fault := body.fields()["Fault"]; fault {
			return nil, ErrFault
		}
		if _, refers := body.fields()["multiRef"]; refers { // each reference would read as an empty value
			return nil, errors.New("SOAP multi-reference encoding is not supported")
		}
	}
	return top, nil
}

// read reads e's content up to its end tag.
func (e *element) read(dec *xml.Decoder, depth int) error {
	var text strings.Builder
	for depth <= maxDepth {
		token, err := dec.Token()
		if _, end := token.(xml.EndElement); end || err == io.EOF && depth == 0 {
			e.Text = text.String()
			return nil
		} else if err != nil {
			return errXML
		}
		switch t := token.(type) {
		case xml.CharData:
			text.Write(t)
		case xml.StartElement:
			child, null := newElement(t.Attr)
			if err := child.read(dec, depth+1); err != nil {
				return err
			}
			if e.Parent = true; null {
				e.add(t.Name.Local, nil)
			} else {
				e.add(t.Name.Local, child)
			}
		}
	}
	return errors.New("the XML is nested more than 100 levels deep")
}

func newElement(attributes []xml.Attr) (e *element, null bool) {
	e = &element{}
	for _, a := range attributes {
		switch {
		case a.Name.Space == "xmlns" || a.Name.Local == "xmlns":
		case a.Name.Space == "xsi" || strings.HasSuffix(a.Name.Space, "/XMLSchema-instance"):
			null = null || a.Name.Local == "nil" && (a.Value == "true" || a.Value == "1")
		case !strings.HasPrefix(a.Name.Space, "http://schemas.xmlsoap.org/soap/"):
			e.add("@"+a.Name.Local, a.Value)
		}
	}
	return e, null && !Value{v: e}.isReference() // WCF marks a reference as nil
}
