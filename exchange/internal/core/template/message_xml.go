package template

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// repeatAttribute marks the element that is written once for each row. The message does not have it.
const repeatAttribute = "xq-repeat"

// The namespaces of SOAP's envelopes.
const (
	SOAP11Namespace = "http://schemas.xmlsoap.org/soap/envelope/"
	SOAP12Namespace = "http://www.w3.org/2003/05/soap-envelope"
)

var xmlAttribute = regexp.MustCompile(`\s+[^\s=]+\s*=\s*("[^"]*"|'[^']*')`)

type xmlParser struct {
	*parser
	dec *xml.Decoder
}

func (p *parser) xml() (m *Message, err error) {
	if p.depth == 0 { // a nested document is text, whatever it declares
		if p.Charset, err = declaredCharset(p.text, p.Charset); err != nil {
			return nil, err
		}
	}
	x := xmlParser{parser: p, dec: newXMLDecoder(p.text)}
	m = &Message{Syntax: XML, Charset: p.Charset, text: p.text, root: span{to: len(p.text)}}
	for {
		token, at, err := x.token()
		if err == io.EOF && len(m.root.inner) == 1 {
			m.root.inner[0].dropsWith = nil // a document needs its root
			return m, nil
		} else if err == io.EOF {
			return nil, errors.New("the XML must have exactly one root element")
		} else if err != nil {
			return nil, err
		}
		if start, ok := token.(xml.StartElement); ok {
			m.Syntax = xmlSyntax(start.Name)
			root, err := x.element(start, at)
			if err != nil {
				return nil, err
			}
			m.root.inner = append(m.root.inner, root)
		}
	}
}

func xmlSyntax(root xml.Name) Syntax {
	switch root {
	case xml.Name{Space: SOAP11Namespace, Local: "Envelope"}:
		return SOAP11
	case xml.Name{Space: SOAP12Namespace, Local: "Envelope"}:
		return SOAP12
	}
	return XML
}

// token returns the next token with its extent.
func (x xmlParser) token() (xml.Token, span, error) {
	from := int(x.dec.InputOffset())
	token, err := x.dec.Token()
	return token, span{from: from, to: int(x.dec.InputOffset())}, err
}

// element reads the rest of an element, whose start tag is s.
func (x xmlParser) element(start xml.StartElement, s span) (span, error) {
	if err := errors.Join(x.descend(), x.attributes(start, &s)); err != nil {
		return s, err
	}
	content := span{from: s.to}
	var text strings.Builder
	parent := false
	for {
		token, at, err := x.token()
		if err != nil {
			return s, err
		}
		switch token := token.(type) {
		case xml.CharData:
			text.Write(token)
		case xml.StartElement:
			child, err := x.element(token, at)
			if err != nil {
				return s, err
			}
			parent = true
			s.inner = append(s.inner, child)
		case xml.EndElement:
			x.depth--
			content.to = at.from
			s.to = at.to
			if found := slotPattern.FindString(text.String()); parent && found != "" {
				return s, fmt.Errorf("%s must be the whole content of an element", found)
			}
			return s, x.content(&s, content, text.String())
		}
	}
}

// content adds an element's text, if that has placeholders. An element without its value is left out, because readers
// take an empty one for an empty text or for 0.
func (x xmlParser) content(element *span, content span, text string) error {
	escape := x.characters
	if strings.HasPrefix(strings.TrimSpace(x.text[content.from:content.to]), "<![CDATA[") {
		escape = x.cdata
	}
	found, err := x.value(&content, text, escape)
	if !found {
		return err
	}
	if len(element.slots(false)) == 0 { // otherwise its attributes have values of their own
		element.dropsWith = content.slot
	}
	element.inner = append(element.inner, content)
	return nil
}

// attributes adds the attributes that have placeholders, and removes the mark of a repeated element.
func (x xmlParser) attributes(start xml.StartElement, element *span) error {
	extents := xmlAttribute.FindAllStringSubmatchIndex(x.text[element.from:element.to], -1)
	if len(extents) != len(start.Attr) {
		return fmt.Errorf("the attributes of <%s> must be separated by spaces", start.Name.Local)
	}
	for i, a := range start.Attr {
		at := extents[i]
		whole := span{from: element.from + at[0], to: element.from + at[1]}
		value := span{from: element.from + at[2] + 1, to: element.from + at[3] - 1}
		if a.Name.Local == repeatAttribute {
			element.repeats = true
			element.inner = append(element.inner, span{from: whole.from, to: whole.to, omitted: true})
			continue
		}
		found, err := x.value(&value, a.Value, x.characters)
		if err != nil {
			return err
		} else if found {
			whole.inner = []span{value}
			whole.dropsWith = value.slot
			element.inner = append(element.inner, whole)
		}
	}
	return nil
}

func (p *parser) characters(value string) (string, bool) {
	escaped, ok := escapeXML(value)
	return p.withinCharset(escaped, xmlReference), ok
}

func (p *parser) cdata(value string) (string, bool) {
	escaped, ok := escapeCDATA(value)
	outside := func(r rune) string { return "]]>" + xmlReference(r) + "<![CDATA[" }
	return "<![CDATA[" + p.withinCharset(escaped, outside) + "]]>", ok
}

func xmlReference(r rune) string { return fmt.Sprintf("&#x%X;", r) }
