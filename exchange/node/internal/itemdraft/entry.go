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
	"xinqiao/exchange/node/internal/fileedit"
)

// askEntry completes the catalogue entry. The item is shared on conditions: for the rule's purposes only.
func (d *draft) askEntry() {
	e := &d.entry
	*e = exchange.CatalogueItem{Item: d.Item, Version: 1, TitleEN: englishTitle(path.Base(string(d.Item))),
		Holder: d.Config.Department, Source: d.Config.Department, Provider: d.Provider, Format: d.origin.format(),
		About: []exchange.SubjectKind{d.subject.kind()}, Methods: []string{"interface"},
		Sharing: exchange.Conditional, Conditions: &exchange.Conditions{}, Rows: d.rows, Params: d.params}
	for _, purpose := range d.Book.Words.Purposes {
		if slices.Contains(d.terms.purposes, purpose.Code) {
			e.Conditions.Purposes = append(e.Conditions.Purposes, exchange.Purpose(purpose.Code))
			e.Conditions.Scope = append(e.Conditions.Scope, cmp.Or(purpose.ZH, purpose.Code))
		}
	}
	if d.given("issued-code") {
		e.IssuedCodes = splitList(strings.ToUpper(d.text("issued-code")))
	}
	e.Title = d.text("title")
	e.Class = d.text("class")
	e.Updated = d.oneOf("updated", "realtime", "daily", "weekly", "monthly", "quarterly", "yearly", "irregular")
	e.Grade = d.oneOf("grade", "general", "important")
	d.ask("sensitive", d.fieldNames()+"\n      categories: "+strings.Join(exchange.Categories(), ", "), d.setSensitive)
	personal := d.subject.kind() == exchange.Person
	for _, f := range d.fields {
		f.Modes = []exchange.Mode{exchange.Compare, exchange.Value}
		if f.Sensitive {
			personal, f.Modes = true, []exchange.Mode{cmp.Or(f.allowed, exchange.Compare)}
		} else if f.Name == "name" && f.Type == "text" && d.rows == nil && len(d.otherSubjects) == 0 {
			e.NameField = f.Name
		}
		if f.Sensitive && f.allowed == exchange.Never && len(f.Predicates) > 0 {
			f.Modes = nil
		}
		if len(f.Predicates) > 0 {
			f.Modes = slices.Sorted(slices.Values(append(f.Modes, exchange.Predicate)))
		}
		e.Fields = append(e.Fields, f.CatalogueField)
	}
	e.Privacy = d.askAssessment("privacy", personal)
	e.Risk = d.askAssessment("risk", e.Grade == "important")
	e.Approval = d.text("approval")
	d.ask("secrets", "", func(answer string) error {
		if answer != "none" {
			return errors.New("only data without state and work secrets can be shared")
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
			return fmt.Errorf("%q needs one of the categories, as in %s:other", spec, name)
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
			err = fmt.Errorf("%s is empty", name)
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

// appendEntry adds an entry to the text of a catalogue, and keeps its comments and layout.
func appendEntry(text []byte, entry exchange.CatalogueItem) ([]byte, error) {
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
	added := fileedit.MatchLineEndings(start+out.String(), string(text))
	return slices.Concat(text[:last+1], []byte(comma), text[last+1:closing], []byte(added), text[closing:]), err
}
