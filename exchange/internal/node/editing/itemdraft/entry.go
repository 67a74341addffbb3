package itemdraft

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
)

// startEntry fills in what follows from the mapping, and what a replaced entry has that nobody is asked for.
func (d *draft) startEntry() {
	d.entry = exchange.CatalogueItem{Item: d.Item, Version: d.old.Version + 1, Holder: d.Config.Department,
		TitleEN: cmp.Or(d.old.TitleEN, englishTitle(path.Base(string(d.Item)))), Format: d.origin.format(),
		Source: cmp.Or(d.old.Source, d.Config.Department), Provider: cmp.Or(d.old.Provider, d.Provider),
		About: []exchange.SubjectKind{d.about()}, Methods: []string{"interface"}, Sharing: exchange.Conditional,
		Rows: d.rows, Params: d.params, MaterialType: d.old.MaterialType, IssuedCodes: d.old.IssuedCodes,
		Keywords: d.old.Keywords}
}

func (d *draft) conditions(purposes []string) *exchange.Conditions {
	c := &exchange.Conditions{Terms: cmp.Or(d.old.Conditions, &exchange.Conditions{}).Terms}
	for _, purpose := range d.Book.Vocabulary.Purposes {
		if slices.Contains(purposes, purpose.Code) {
			c.Purposes = append(c.Purposes, exchange.Purpose(purpose.Code))
			c.Scope = append(c.Scope, cmp.Or(purpose.ZH, purpose.Code))
		}
	}
	return c
}

// addFields gives the entry the fields and the key as they are now.
func (d *draft) addFields() {
	d.entry.Fields = nil
	for _, f := range d.fields {
		shared := f.CatalogueField
		if len(f.Predicates) > 0 {
			shared.Modes = slices.Sorted(slices.Values(append(slices.Clone(f.Modes), exchange.Predicate)))
		}
		d.entry.Fields = append(d.entry.Fields, shared)
	}
	d.entry.Rows = d.rows
	d.entry.NameField = d.nameField()
}

// askEntry completes the catalogue entry. The item is shared on conditions: for the rule's purposes only.
func (d *draft) askEntry() {
	d.startEntry()
	e := &d.entry
	e.Conditions = d.conditions(d.terms.purposes)
	if d.given("issued-code") {
		e.IssuedCodes = splitList(strings.ToUpper(d.text("issued-code")))
	}
	e.Title = d.text("title")
	e.Class = d.text("class")
	e.Updated = d.oneOf("updated", "realtime", "daily", "weekly", "monthly", "quarterly", "yearly", "irregular")
	e.Grade = d.oneOf("grade", "general", "important")
	d.ask("sensitive", d.fieldNames()+"\n      "+d.sprintf("categories: %s", strings.Join(exchange.Categories(), ", ")),
		d.setSensitive)
	personal := d.subject.kind() == exchange.Person
	for _, f := range d.fields {
		f.Modes = []exchange.Mode{exchange.Compare, exchange.Value}
		if f.Sensitive || d.Match {
			personal, f.Modes = true, []exchange.Mode{cmp.Or(f.allowed, exchange.Compare)}
		}
		if f.Sensitive && f.allowed == exchange.Never && len(f.Predicates) > 0 {
			f.Modes = nil
		}
	}
	d.offerName()
	d.addFields()
	e.Privacy = d.askAssessment("privacy", personal)
	e.Risk = d.askAssessment("risk", e.Grade == "important")
	e.Approval = d.text("approval")
	d.ask("secrets", "", func(answer string) error {
		if answer != "none" {
			return exchange.Errorf("only data without state and work secrets can be shared")
		}
		e.NoStateSecret, e.NoWorkSecret = true, true
		return nil
	})
}

func (d *draft) setSensitive(answer string) error {
	for _, f := range d.fields {
		f.Sensitive, f.Category = false, ""
	}
	if answer == "none" {
		return nil
	}
	for _, spec := range splitList(answer) {
		name, category := cutColon(spec)
		f, err := d.field(name)
		if err != nil {
			return err
		}
		if !slices.Contains(exchange.Categories(), category) {
			return exchange.Errorf("%q needs one of the categories, as in %s:other", spec, name)
		}
		f.Sensitive, f.Category = true, category
	}
	return nil
}

func (d *draft) askAssessment(kind string, required bool) *exchange.Assessment {
	if !required && !d.given(kind+"-assessment") && !d.given(kind+"-report") {
		return nil
	}
	a := &exchange.Assessment{Number: d.text(kind + "-assessment")}
	d.ask(kind+"-report", "", func(name string) error {
		report, err := os.ReadFile(name)
		if err == nil && len(report) == 0 {
			err = exchange.Errorf("%s is empty", name)
		}
		a.Hash = sm3(report)
		return err
	})
	return a
}

func sm3(data []byte) string {
	sum := gm.Emmansun().Sum(data)
	return fmt.Sprintf("%x", sum[:])
}

// PutEntry adds or replaces an entry in the text of a catalogue, and keeps the comments and layout around it.
func PutEntry(text []byte, entry exchange.CatalogueItem) ([]byte, error) {
	return putEntry(text, fileEntry{CatalogueItem: entry})
}

// PutDraft is PutEntry for an entry that is not to be published yet.
func PutDraft(text []byte, entry exchange.CatalogueItem) ([]byte, error) {
	return putEntry(text, fileEntry{Draft: true, CatalogueItem: entry})
}

type fileEntry struct {
	Draft bool `json:"draft,omitempty"`
	exchange.CatalogueItem
}

func putEntry(text []byte, entry fileEntry) ([]byte, error) {
	var code []byte // text with comment lines blanked, so that offsets agree
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(bytes.TrimSpace(exchange.Typed(line)), []byte("//")) {
			line = bytes.Repeat([]byte(" "), len(line))
		}
		code = append(code, line...)
	}
	closing := bytes.LastIndexByte(code, ']')
	last := bytes.LastIndexAny(code[:max(closing, 0)], "[}")
	if last < 0 {
		return nil, errors.New("the catalogue is not a JSON list: write [] for an empty one")
	}
	comma, start := ",", "\n  "
	if code[last] == '[' {
		comma = ""
	}
	if text[closing-1] == '\n' {
		start = "  "
	}
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	enc.SetEscapeHTML(false) // predicates have < and >
	enc.SetIndent("  ", "  ")
	err := enc.Encode(entry)
	opening := max(bytes.IndexByte(code, '['), 0)
	dec := json.NewDecoder(bytes.NewReader(code[opening:]))
	for _, _ = dec.Token(); dec.More() && err == nil; { // a broken list fails below
		var old struct{ Item exchange.Item }
		from := opening + int(dec.InputOffset())
		if err = dec.Decode(&old); old.Item == entry.Item {
			from += bytes.IndexByte(code[from:], '{')
			added := fileedit.MatchLineEndings(strings.TrimSpace(out.String()), string(text))
			return slices.Concat(text[:from], []byte(added), text[opening+int(dec.InputOffset()):]), err
		}
	}
	added := fileedit.MatchLineEndings(start+out.String(), string(text))
	return slices.Concat(text[:last+1], []byte(comma), text[last+1:closing], []byte(added), text[closing:]), err
}
