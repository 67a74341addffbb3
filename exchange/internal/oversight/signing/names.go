package signing

import (
	"bytes"
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// Names holds the node's names for the codes in a payload, under keys such as "role case_handler". They are not
// signed. A view shows each between 〖 and 〗, beside its code, and takes nothing else from them.
type Names map[string]lang.Text

// A Glossary is what a node can name. Any part may be missing.
type Glossary struct {
	Vocabulary rule.Vocabulary
	Materials  []policy.Term
	Operator   func(exchange.Operator) string
}

// Names returns the names of the codes that a bundle's payload mentions.
func (g Glossary) Names(p Payload) Names {
	c, err := p.change()
	if err != nil {
		return nil
	}
	return g.namesIn(p.Body, c)
}

func (g Glossary) namesIn(body []byte, c Change) Names {
	words := c.words()
	mentions := func(code string) bool { return words[code] || bytes.Contains(body, []byte(code)) }
	names := Names{}
	for kind, terms := range map[string][]policy.Term{"dept": g.Vocabulary.Depts, "matter": g.Vocabulary.Matters,
		"purpose": g.Vocabulary.Purposes, "role": g.Vocabulary.Roles, "material": g.Materials} {
		for _, t := range terms {
			if mentions(t.Code) {
				names[kind+" "+t.Code] = lang.Text{ZH: t.ZH, EN: t.EN}
			}
		}
	}
	for _, item := range g.Vocabulary.Items {
		if mentions(string(item.Item)) {
			names.addItem(item)
		}
		for _, f := range item.Fields {
			if c.Files[rule.RestrictionsFile] != nil && mentions(string(f.Name)) {
				names.addFieldOfAnyItem(f)
			}
		}
	}
	for _, t := range c.Tickets {
		g.addOperator(names, t.Operator)
	}
	return names
}

func (g Glossary) addOperator(names Names, o exchange.Operator) {
	if g.Operator != nil {
		names["operator "+string(o)] = lang.Text{ZH: g.Operator(o)}
	}
}

// words returns everything in a change that could be a code.
func (c Change) words() map[string]bool {
	words := map[string]bool{}
	for _, t := range c.Tickets {
		words[string(t.Role)] = true
	}
	versions := []map[string][]byte{c.Files}
	if c.Previous != nil {
		versions = append(versions, c.Previous.Files)
	}
	separates := func(r rune) bool {
		return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-/", r)
	}
	for _, files := range versions {
		for name, text := range files {
			if name == rule.RosterFile {
				continue
			}
			for word := range strings.FieldsFuncSeq(string(text), separates) {
				words[word] = true
			}
		}
	}
	return words
}

func fieldOf(item exchange.Item) string { return "field " + string(item) }
func paramOf(item exchange.Item) string { return "param " + string(item) }

func (n Names) addItem(c exchange.CatalogueItem) {
	n["item "+string(c.Item)] = lang.Text{ZH: c.Title, EN: c.TitleEN}
	for _, f := range c.Fields {
		n[fieldOf(c.Item)+" "+string(f.Name)] = lang.Text{ZH: f.Label(), EN: f.LabelEN()}
	}
	for _, p := range c.Params {
		n[paramOf(c.Item)+" "+p.Name] = lang.Text{ZH: p.Title, EN: p.TitleEN}
	}
}

// addFieldOfAnyItem collects the titles that different items give to one field name.
func (n Names) addFieldOfAnyItem(f exchange.CatalogueField) {
	key := fieldOf("") + " " + string(f.Name)
	if known, ok := n[key]; !ok {
		n[key] = lang.Text{ZH: f.Title, EN: f.TitleEN}
	} else if !strings.Contains(known.ZH, f.Title) {
		n[key] = lang.Text{ZH: known.ZH + "/" + f.Title, EN: known.EN + "/" + f.TitleEN}
	}
}

// marked returns a code's name between its marks, or "".
func (n Names) marked(l lang.Language, kind, code string) string {
	name := n[kind+" "+code]
	return mark(cmp.Or(name.In(l), name.ZH))
}

// beside returns a signed code with its name.
func (n Names) beside(l lang.Language, kind, code string) string {
	if name := n.marked(l, kind, code); name != "" {
		return name + " (" + plain(code) + ")"
	}
	return plain(code)
}

func (n Names) text(kind, code string) lang.Text {
	return lang.Text{ZH: n.beside(lang.ZH, kind, code), EN: n.beside(lang.EN, kind, code)}
}

const maxName = 60 // characters

// mark encloses a name from the node. It keeps only words, so that the name cannot close its mark, end a sentence,
// start a line, or cover or reorder other text. Rare characters of people's names may be in the private use area.
func mark(name string) string {
	words := strings.FieldsFunc(name, func(r rune) bool {
		return !unicode.In(r, unicode.Han, unicode.Latin, unicode.Co) && !strings.ContainsRune("0123456789-/'·、%+", r)
	})
	kept := []rune(strings.Join(words, " "))
	if len(kept) == 0 {
		return ""
	}
	if len(kept) > maxName {
		kept = append(kept[:maxName], '…')
	}
	return "〖" + string(kept) + "〗"
}

var codeForm = regexp.MustCompile(`^[\w./-]+$`)

// plain returns a signed code, in quotes if it could pass for something else.
func plain(code string) string {
	if codeForm.MatchString(code) {
		return code
	}
	return quote(code)
}

// quote encloses a signed text, which then can neither end its quotation nor pass for a name from the node.
func quote(text string) string {
	text = Visible(strconv.QuoteToGraphic(text))
	escapes := strings.NewReplacer("“", "‘", "”", "’", "‘", `\‘`, "’", `\’`, "〖", `\u3016`, "〗", `\u3017`)
	return "“" + escapes.Replace(text[1:len(text)-1]) + "”"
}
