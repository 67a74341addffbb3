// Package matterfile reads the YAML files in which a department defines its service matters, and reviews them against
// the catalogue, the grants and the rules. It has no clock and does no I/O.
package matterfile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

// Limits of a definition.
const (
	MaxParties     = 8
	MaxPeople      = 16 // with one role
	MaxNeeds       = 32
	MaxFields      = 128
	maxSteps       = 16
	maxWorkingDays = 250
	maxAgeDays     = 36500
)

// A File is a definition with its place in the text.
type File struct {
	matter.Definition
	Name string
	// Lines has the line of each need by its id.
	Lines map[string]int
}

// ParseBundle reads all files of one department, and returns them in order of matter.
func ParseBundle(lead exchange.Dept, version uint32, texts map[string][]byte) ([]File, error) {
	return ParseBundleWith(lead, version, texts, Parse)
}

// ParseBundleWith is ParseBundle with a replacement for Parse, such as one that keeps its results.
func ParseBundleWith(lead exchange.Dept, version uint32, texts map[string][]byte,
	parse func(name string, src []byte) (File, error)) ([]File, error) {
	var files []File
	var problems []error
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		f, err := parse(name, texts[name])
		twin := slices.IndexFunc(files, func(other File) bool { return other.Matter == f.Matter })
		switch {
		case err != nil:
			problems = append(problems, err)
		case f.Lead != lead:
			problems = append(problems, &rule.Error{File: name, Line: 1, Column: 1, Msg: fmt.Sprintf(
				"the lead is %s, and these are the matters of %s: only the lead publishes a matter", f.Lead, lead)})
		case twin >= 0:
			problems = append(problems, &rule.Error{File: name, Line: 1, Column: 1, Msg: fmt.Sprintf(
				"matter %s is also defined in %s: remove one of the files", f.Matter, files[twin].Name)})
		default:
			f.Version = version
			files = append(files, f)
		}
	}
	if err := errors.Join(problems...); err != nil {
		return nil, err
	}
	slices.SortFunc(files, func(a, b File) int { return strings.Compare(string(a.Matter), string(b.Matter)) })
	return files, nil
}

// Parse reads one definition and checks that it is consistent in itself. Review compares it with the ledger.
// The error lists every *rule.Error found.
func Parse(name string, src []byte) (File, error) {
	root, err := rule.ParseDocument(name, src)
	if err != nil {
		return File{}, err
	}
	o := root.Object("matter!", "lead!", "title!", "purpose!", "parties!", "needs!", "form", "steps")
	p := parser{File{Name: name, Lines: map[string]int{}}}
	p.Matter = code[exchange.Matter](o["matter"], "a matter code of 6 to 31 digits")
	p.Lead, p.Title, p.Purpose = department(o["lead"]), title(o["title"]), purpose(o["purpose"])
	for _, n := range list(o["parties"], MaxParties) {
		p.party(n)
	}
	if len(p.Parties) > 0 && !slices.ContainsFunc(p.Parties, func(party matter.Party) bool { return party.Min > 0 }) {
		o["parties"].Fail("every party is optional: give the applicant min: 1")
	}
	p.steps(list(o["steps"], maxSteps))
	for _, n := range list(o["needs"], MaxNeeds) {
		p.need(n)
	}
	for _, n := range list(o["form"], MaxFields) {
		p.field(n)
	}
	if err := root.Err(); err != nil {
		return File{}, err
	}
	return p.File, nil
}

// parser reads each part after the parts that it may refer to.
type parser struct{ File }

func (p *parser) party(n rule.Node) {
	o := n.Object("role!", "title!", "min", "max")
	party := matter.Party{Role: newID(o["role"], p.roles()), Title: title(o["title"]), Min: number(o["min"], 0, MaxPeople, 1)}
	party.Max = number(o["max"], 1, MaxPeople, max(1, party.Min))
	if party.Max < party.Min {
		o["max"].Fail("max is below min: raise it to at least %d", party.Min)
	}
	p.Parties = append(p.Parties, party)
}

func (p *parser) field(n rule.Node) {
	o := n.Object("id!", "title!", "party!", "required", "from", "steps")
	f := matter.Field{ID: newID(o["id"], ids(p.Form, func(f matter.Field) string { return f.ID })), Title: title(o["title"]),
		Party: o["party"].Word("party", p.roles()...), Required: o["required"].Bool(),
		Steps: references(o["steps"], "step", p.stepIDs())}
	if from := o["from"].Text(); from != "" {
		need, field, _ := strings.Cut(from, ".")
		f.Need, f.From = need, exchange.Field(field)
		if problem := p.prefillProblem(f); problem != "" {
			o["from"].Fail("%s", problem)
		}
	}
	p.Form = append(p.Form, f)
}

// prefillProblem says why f cannot be filled from its need, or is empty.
func (p *parser) prefillProblem(f matter.Field) string {
	if !f.From.Valid() {
		return "want a need and one of its fields, as in household.name"
	}
	i := slices.Index(p.needIDs(), f.Need)
	if i < 0 {
		return fmt.Sprintf("unknown need %q: want one of %q", f.Need, p.needIDs())
	}
	switch need := p.Needs[i]; {
	case !slices.Contains(need.Parties, f.Party):
		return fmt.Sprintf("need %s is not obtained for %s: add the role to its parties", need.ID, f.Party)
	case need.Origin == matter.Own:
		return ""
	case need.Origin != matter.Exchange && need.Origin != matter.Deposit:
		return fmt.Sprintf("a need of origin %s has no values to fill in: remove from", need.Origin)
	case !slices.Contains(need.Views, exchange.View{Field: f.From, Mode: exchange.Value}):
		return fmt.Sprintf("need %s does not obtain the value of %s, and a predicate, mask or comparison never "+
			"fills a field: add \"%s: value\" to its views, or remove from", need.ID, f.From, f.From)
	}
	return ""
}

func (p *parser) roles() []string {
	return ids(p.Parties, func(x matter.Party) string { return x.Role })
}
func (p *parser) stepIDs() []string { return ids(p.Steps, func(x matter.Step) string { return x.ID }) }
func (p *parser) needIDs() []string { return ids(p.Needs, func(x matter.Need) string { return x.ID }) }

func ids[T any](parts []T, id func(T) string) []string {
	out := make([]string, len(parts))
	for i, part := range parts {
		out[i] = id(part)
	}
	return out
}

func list(n rule.Node, limit int) []rule.Node {
	entries := n.List()
	if len(entries) > limit {
		entries[limit].Fail("the list has %d entries, and the limit is %d: split the matter", len(entries), limit)
		return entries[:limit]
	}
	return entries
}

func code[T interface {
	~string
	Valid() bool
}](n rule.Node, want string) T {
	c := T(n.Text())
	if c != "" && !c.Valid() {
		n.Fail("%q is not %s", c, want)
	}
	return c
}

func department(n rule.Node) exchange.Dept {
	return code[exchange.Dept](n, "the name of a department: see xinqiao member list")
}

func purpose(n rule.Node) exchange.Purpose {
	return code[exchange.Purpose](n, "a purpose code, such as housing-eligibility")
}

func identifier(n rule.Node) string {
	return string(code[exchange.Field](n, "an identifier: use up to 64 lower-case letters, digits, - and _"))
}

// newID reads an identifier that is not yet taken.
func newID(n rule.Node, taken []string) string {
	id := identifier(n)
	if id != "" && slices.Contains(taken, id) {
		n.Fail("%q appears twice: rename one", id)
	}
	return id
}

// references reads a list of distinct known identifiers.
func references(n rule.Node, what string, known []string) (out []string) {
	for _, e := range n.List() {
		id := e.Word(what, known...)
		if slices.Contains(out, id) {
			e.Fail("%q appears twice: remove one", id)
		}
		out = append(out, id)
	}
	return out
}

func title(n rule.Node) matter.Text {
	o := n.Object("zh!", "en!")
	return matter.Text{ZH: o["zh"].Text(), EN: o["en"].Text()}
}

func number(n rule.Node, least, most, absent int) int {
	if !n.Present() {
		return absent
	}
	i, err := strconv.Atoi(n.Text())
	if err != nil || i < least || i > most {
		n.Fail("want a number from %d to %d", least, most)
		return absent
	}
	return i
}
