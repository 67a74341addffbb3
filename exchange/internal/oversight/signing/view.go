package signing

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/rule"
)

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// Reasons for which a payload cannot be shown, and so must not be signed.
var (
	errDomain    = errors.New("the payload is of an unknown kind")
	errMalformed = errors.New("the payload is malformed")
	ErrMismatch  = errors.New("the attached files do not match the manifest")
)

// A View is a payload in a form for people.
type View struct {
	Title    lang.Text   `json:"title"`
	Warnings []lang.Text `json:"warnings"`
	Rows     []Row       `json:"rows"`
	Files    []FileView  `json:"files"`
	// Sections words the files of a bundle. What has changed comes first.
	Sections []Section `json:"sections"`
	// Confirmed is set if the previous version can be trusted. Only then may unchanged sentences be folded away.
	Confirmed bool `json:"confirmed"`
}

// A Row is a labelled value.
type Row struct {
	Label lang.Text `json:"label"`
	Value lang.Text `json:"value"`
	// Detail lists what Value only counts.
	Detail string `json:"detail,omitempty"`
	// Department is set if the value is a department's ID. The console knows its name; the signer page does not.
	Department exchange.Dept `json:"-"`

	codes      []string // of the departments and operators in Value
	endsInCode bool     // Value may be a signed name, followed by its code in brackets
}

// A Viewer renders payloads.
type Viewer struct {
	engine gm.Engine
}

// NewViewer returns a Viewer that hashes and verifies with e.
func NewViewer(e gm.Engine) *Viewer { return &Viewer{engine: e} }

// View renders a payload from the bytes that would be signed, and from attachments that match their hashes in those
// bytes. key is the public key of an officer who does not trust the node: the view then warns of an earlier version
// that they did not sign. It is empty in the console.
func (v *Viewer) View(p Payload, key string) (View, error) {
	switch p.Domain {
	case Domain:
		return v.statement(p, p.Body)
	case rootDomain:
		return v.statement(p, p.Attachment)
	case rule.DomainBundle:
		return v.bundle(p, key)
	case exchange.DomainBatch:
		return v.batch(p)
	case exchange.DomainStatement:
		return v.match(p)
	case InquiryDomain:
		return v.inquiry(p)
	}
	return View{}, errDomain
}

func (v *Viewer) statement(p Payload, body []byte) (View, error) {
	var s Statement
	if err := canon.Unmarshal(body, &s); err != nil {
		return View{}, fmt.Errorf("%w: %w", errMalformed, err)
	}
	if want := s.Payload(v.engine); want.Domain != p.Domain || !bytes.Equal(want.Body, p.Body) {
		return View{}, ErrMismatch
	}
	view := View{Title: v.label("kind.", s.Kind)}
	if !messages.Has("kind." + s.Kind) {
		view.Warnings = append(view.Warnings, messages.Lookup("warning.kind"))
	}
	for _, f := range s.Fields {
		row := Row{Label: v.label("field.", f.Name), Value: literal(f.Value)}
		switch dept := exchange.Dept(f.Value); {
		case f.Name == "verdict" || f.Name == "answer":
			row.Value = v.label("value."+f.Name+"=", f.Value)
		case f.Name == "bundle":
			row.Value = v.label("bundle.", f.Value)
		case (f.Name == "requester" || f.Name == "holder") && dept.Valid():
			row = departmentRow(row.Label, dept, p.Names)
		case f.Name == "requester" || f.Name == "holder" || f.Name == "item":
			row.endsInCode = true
		case f.Name == "operator":
			row = operatorRow(row.Label, f.Value, s.Department, p.Names)
		case f.Name == "entries":
			row = v.entriesRow(row.Label, f.Value)
		}
		view.Rows = append(view.Rows, row)
	}
	for _, x := range s.Excerpts() {
		view.Rows = append(view.Rows, departmentRow(messages.Lookup("field.holder"), x.Holder, p.Names),
			v.entriesRow(messages.Lookup("row.held-entries"), Ranges(x.Entries)))
	}
	view.Rows = append(view.Rows, v.department(s.Department, p.Names), v.row("origin", s.Origin))
	return view, nil
}

// label translates a name. An unknown name is quoted, so that it cannot pass for a translation.
func (v *Viewer) label(prefix, name string) lang.Text {
	if messages.Has(prefix + name) {
		return messages.Lookup(prefix + name)
	}
	return literal(`"` + name + `"`)
}

func (v *Viewer) row(key, value string) Row {
	return Row{Label: messages.Lookup("row." + key), Value: literal(value)}
}

func (v *Viewer) department(d exchange.Dept, names Names) Row {
	return departmentRow(messages.Lookup("row.department"), d, names)
}

func literal(s string) lang.Text {
	s = Visible(s)
	return lang.Text{ZH: s, EN: s}
}

// Visible spells out the characters that a browser would hide or that would reorder the text around them.
func Visible(s string) string {
	var b strings.Builder
	for s = strings.ReplaceAll(s, "\r\n", "\n"); s != ""; {
		r, size := utf8.DecodeRuneInString(s)
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, "<0x%02X>", s[0])
		case r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp,
			unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point):
			fmt.Fprintf(&b, "<%U>", r)
		default:
			b.WriteRune(r)
		}
		s = s[size:]
	}
	return b.String()
}
