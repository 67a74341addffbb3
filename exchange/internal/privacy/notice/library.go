package notice

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// A Library rebuilds the notices that people were shown before they consented.
type Library struct {
	self    exchange.Dept
	contact string
	texts   map[string]texts
}

// NewLibrary returns a Library of the built-in notices and the department's own.
func NewLibrary(self exchange.Dept, contact string, own []ConsentNotice) Library {
	return Library{self, contact, shippedTexts(own)}
}

// Wording fills in the template whose hash the consent names. It returns "" if this node lacks that template.
// Another department's contact details are unknown here, so the template's default stands for them.
func (l Library) Wording(r authority.Record, vocabulary rule.Vocabulary, unit exchange.Unit, retain,
	lang string) string {
	if r.Sheet != nil {
		var blocks []string
		for _, p := range r.Sheet.Blocks {
			blocks = append(blocks, p.Block.Text)
		}
		return strings.Join(blocks, "\n\n")
	}
	for _, t := range l.texts {
		template, ok := t.shown(r.Notice)
		if !ok {
			continue
		}
		s := Renderer{vocabulary: vocabulary, items: vocabulary.Items, self: r.Grantee, texts: t}
		if r.Grantee == l.self {
			s.contact = l.contact
		}
		_, text := s.Consent(template, r, exchange.Covered{Unit: unit, Case: r.Case, MaxReads: r.Use.MaxReads}, retain,
			lang)
		return text
	}
	return ""
}
