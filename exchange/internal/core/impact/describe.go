package impact

import (
	"cmp"
	"embed"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// maxCodes is how many codes of one cause a description lists.
const maxCodes = 5

// Names has what people call the codes in a use. A code that it lacks is shown alone.
type Names struct {
	Department func(exchange.Dept) lang.Text // returns the zero text for an unknown one
	Baseline   policy.Baseline
	Items      []exchange.CatalogueItem
}

// Describe returns one sentence for each use, about its faults.
func Describe(uses []Use, names Names) []lang.Text {
	chinese := describer{lang.ZH, names}
	english := describer{lang.EN, names}
	sentences := make([]lang.Text, len(uses))
	for i, u := range uses {
		sentences[i] = lang.Text{ZH: chinese.use(u), EN: english.use(u)}
	}
	return sentences
}

type describer struct {
	language lang.Language
	names    Names
}

// text fills in the placeholders of a text, which are given as pairs of name and value. They have names instead of
// verbs, because each cause takes a different few of seven values.
func (d describer) text(key string, pairs ...string) string {
	return strings.NewReplacer(pairs...).Replace(messages.Lookup(key).In(d.language))
}

func (d describer) department(dept exchange.Dept) string {
	name := d.names.Department(dept)
	return cmp.Or(name.In(d.language), name.ZH, string(dept))
}

// named returns a name with its code, which those who edit the files need.
func (d describer) named(code, zh, en string) string {
	name := cmp.Or(lang.Text{ZH: zh, EN: en}.In(d.language), zh)
	if name == "" || name == code {
		return code
	}
	return d.text("named", "{name}", name, "{code}", code)
}

// item returns the catalogue entry of a use, or the zero one.
func (d describer) item(u Use) exchange.CatalogueItem {
	for i := range d.names.Items {
		if item := &d.names.Items[i]; item.Holder == u.Holder && item.Item == u.Item {
			return *item
		}
	}
	return exchange.CatalogueItem{}
}

// code names the code of a fault.
func (d describer) code(f Fault, item exchange.CatalogueItem) string {
	var terms []policy.Term
	switch f.Cause {
	case RetiredMatter, NoRuleMatter:
		terms = d.names.Baseline.Matters
	case RetiredPurpose, NoPurpose, NoRule, NoGrant:
		terms = d.names.Baseline.Purposes
	case RetiredRole:
		terms = d.names.Baseline.Roles
	case WrongSubject, NoRuleBasis:
		return cmp.Or(d.text("word."+f.Code), f.Code)
	case Withdrawn:
		return d.department(exchange.Dept(f.Code))
	case RetiredMaterial:
		terms = d.names.Baseline.Materials
	case Prohibited, NoField, NoRuleField, Unprotected, NoGrantField, NotDate, NotNumber:
		field, _ := item.Field(exchange.Field(f.Code))
		return d.named(f.Code, field.Label(), field.LabelEN())
	}
	if i := slices.IndexFunc(terms, func(t policy.Term) bool { return t.Code == f.Code }); i >= 0 {
		return d.named(f.Code, terms[i].ZH, terms[i].EN)
	}
	return f.Code
}

func (d describer) use(u Use) string {
	item := d.item(u)
	names := []string{"{id}", u.ID, "{title}", u.Title.In(d.language),
		"{item}", d.named(string(u.Item), item.Title, item.TitleEN),
		"{owner}", d.department(u.Owner), "{holder}", d.department(u.Holder), "{requester}", d.department(u.Requester)}
	var order []Cause
	codes := map[Cause][]string{}
	for _, f := range u.Faults {
		if codes[f.Cause] == nil {
			order = append(order, f.Cause)
		}
		codes[f.Cause] = append(codes[f.Cause], d.code(f, item))
	}
	var clauses []string
	for _, cause := range order {
		clauses = append(clauses, d.text("cause."+string(cause), append(names, "{codes}", d.list(codes[cause]))...))
	}
	if u.OpenCases > 0 {
		clauses = append(clauses, d.text("cases", "{count}", fmt.Sprint(u.OpenCases)))
	}
	return d.text("kind."+string(u.Kind), names...) + strings.Join(clauses, d.text("semicolon"))
}

func (d describer) list(codes []string) string {
	text := strings.Join(codes[:min(len(codes), maxCodes)], d.text("comma"))
	if len(codes) > maxCodes {
		text += d.text("more", "{count}", fmt.Sprint(len(codes)-maxCodes))
	}
	return text
}
