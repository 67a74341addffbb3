package itemdraft

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
)

// published is the item that a Form revises. It fills in the form, and restores what the form cannot express.
type published struct {
	entry   exchange.CatalogueItem
	config  department.Config // with only this item
	options source.Options
	// columnOf returns the column that the settings mean by a name, or nil if the data has lost it.
	columnOf func(name string) *column
	subject  *column
	fields   []*field // in the entry's order, without those whose column is lost
	answers  url.Values

	next department.Config // config, as the last check has read it
}

// NewRevisionForm reads the data of a published item. c is its source, without other items.
func NewRevisionForm(ctx context.Context, r Request, entry exchange.CatalogueItem, c department.Config,
	scratch string) (
	*Form, error) {
	p := &published{entry: entry, config: c}
	r.Item = entry.Item
	r.Replace = true
	r.Match = entry.IsMatch()
	subject := subjectAlias
	var options *source.Options
	var aliases map[string]string // the columns by the settings' names for them, where those differ
	if c.Tables != nil {
		t := c.Tables.Items[r.Item]
		r.File = filepath.Join(c.Tables.Dir, t.File)
		r.Sheet = t.Sheet
		r.Encoding = t.Encoding
		subject = t.Subject
		options = t.Options
	} else {
		q := c.Database.Queries[r.Item]
		r.URLFile = c.Database.URLFile
		r.RowSecurity = q.RowSecurity
		options = q.Options
		r.Query, aliases = ParseDrafted(q)
		if aliases == nil {
			r.written = &q
		}
	}
	f, err := NewForm(ctx, r, scratch)
	if err != nil {
		return nil, err
	}
	p.options = *cmp.Or(options, &source.Options{})
	f.d.hidesRareValues = true
	f.d.keepOldSheets()
	if err := f.d.readSheets(); err != nil {
		return nil, err
	}
	p.columnOf = func(name string) *column {
		title := foldTitle(cmp.Or(aliases[name], name))
		at := slices.IndexFunc(f.d.columns, func(c *column) bool { return title != "" && foldTitle(c.name) == title })
		if at < 0 {
			return nil
		}
		return f.d.columns[at]
	}
	p.subject = p.columnOf(subject)
	for _, old := range entry.Fields {
		name := string(old.Name)
		if c.Tables != nil {
			name = c.Tables.Items[r.Item].Fields[old.Name]
		}
		if column := p.columnOf(name); column != nil {
			p.fields = append(p.fields, &field{CatalogueField: old, column: column})
		}
	}
	f.d.old = entry
	f.d.published = p
	return f, nil
}

// foldTitle removes differences of white space, width and letter case, as a source does.
func foldTitle(title string) string {
	return strings.ToLower(strings.Join(strings.Fields(normalize.Fold(normalize.Text(title))), ""))
}

// fieldIn returns the first field that is read from a column, or nil.
func (p *published) fieldIn(c *column) *field {
	if i := slices.IndexFunc(p.fields, func(f *field) bool { return f.column == c }); i >= 0 {
		return p.fields[i]
	}
	return nil
}

// number returns the form's value for a column, which is empty for nil.
func (d *draft) number(c *column) string {
	if c == nil {
		return ""
	}
	return strconv.Itoa(slices.Index(d.columns, c) + 1)
}

// fillIn replaces guessed answers by the item's present definition. It leaves open whose an undeclared identifier is.
func (p *published) fillIn(d *draft, columns []offer.Column, guessed url.Values) url.Values {
	a := maps.Clone(guessed)
	for _, name := range []string{"key", "key-parts", "most"} {
		a.Del(name)
	}
	a.Set("name-column", "none")
	roles := map[*column]string{p.subject: "subject"}
	for role, names := range map[string][]string{"subject": p.options.OtherSubjects, "other": p.options.NotSubjects} {
		for _, name := range names {
			roles[p.columnOf(name)] = role
		}
	}
	for i := range columns {
		shown := &columns[i]
		c := d.columns[shown.Number-1]
		a.Set("role-"+d.number(c), roles[c])
		shown.Identifiers = shown.Identifiers || roles[c] != ""
		if d.written != nil {
			a.Set("name-"+d.number(c), c.name) // such a query's columns are named as the fields
		}
		if f := p.fieldIn(c); f != nil {
			p.fillInField(a, shown, f.CatalogueField)
		}
	}
	for _, f := range p.fields {
		p.fillInUses(a, d.number(f.column), f.CatalogueField)
	}
	for _, t := range p.typedTerms(d) {
		a.Set(flagOf(t.Setting), strings.Join(t.Values, ","))
		a.Set(flagOf(t.Setting)+"-column", d.number(p.columnOf(t.Column)))
	}
	a.Set("date-order", string(p.options.DateOrder))
	a.Set("issuedCodes", strings.Join(p.entry.IssuedCodes, ","))
	p.answers = maps.Clone(a)
	return a
}

func (p *published) fillInField(a url.Values, shown *offer.Column, f exchange.CatalogueField) {
	set := func(name string, values ...string) { a[fmt.Sprint(name, "-", shown.Number)] = values }
	set("shared", "yes")
	set("name", string(f.Name))
	set("label", f.Title)
	set("type", f.Type)
	if checkChoices([]string{"text", "code", "number", "date"}, f.Type) != nil {
		set("type", "text")
	}
	set("measure", f.Unit)
	set("category", f.Category)
	if f.Sensitive && f.Category == "" {
		set("category", "other")
	}
	var modes []string
	for _, mode := range []exchange.Mode{exchange.Exists, exchange.Compare, exchange.Mask, exchange.Value} {
		if slices.Contains(f.Modes, mode) {
			modes = append(modes, mode.String())
		}
	}
	set("modes", modes...)
	set("codes", DescribeCodes(p.options.Codes[f.Name]))
	shown.Published = true
	shown.Numeric = shown.Numeric || f.Type == "number"
	shown.Coded = len(p.options.Codes[f.Name]) > 0
}

// DescribeCodes writes the meanings of a field's codes as the form takes them.
func DescribeCodes(codes map[source.Literal]source.Literal) string {
	var pairs []string
	for _, code := range slices.Sorted(maps.Keys(codes)) {
		pairs = append(pairs, string(code+"="+codes[code]))
	}
	return strings.Join(pairs, ",")
}

// fillInUses sets the answers that choose a field's column, which has that number.
func (p *published) fillInUses(a url.Values, number string, f exchange.CatalogueField) {
	e := p.entry
	if f.Name == e.NameField || e.IsMatch() {
		a.Set("name-column", number)
	}
	if f.KeyPart {
		a.Add("key-parts", number)
	}
	isKey := e.Rows != nil && e.Rows.Key == f.Name
	if isKey {
		a.Set("key", number)
		a.Set("most", strconv.Itoa(e.Rows.Max))
	}
	if len(e.Params) == 1 && e.Params[0].Field == f.Name {
		a.Set("period", number)
		a.Set("unit", string(e.Params[0].Type))
	}
	for _, predicate := range f.Predicates {
		if limit, ok := strings.CutPrefix(predicate, countPrefix(f.Name)); ok && isKey {
			a.Set("count", limit)
		} else if least, ok := strings.CutPrefix(predicate, sumPrefix(f.Name)); ok {
			a.Set("sum", number)
			a.Set("least", least)
		}
	}
}

func countPrefix(f exchange.Field) string { return "count(" + string(f) + ")<=" }
func sumPrefix(f exchange.Field) string   { return "sum(" + string(f) + ")>=" }

// typedTerms returns the terms that the form's text fields show, one for each at most. The values that do not count are
// changed in the step that confirms the reading.
func (p *published) typedTerms(d *draft) (terms contract) {
	for _, t := range p.options.Contract.Terms() {
		aboutColumn := t.Setting == quality.SetNoValue || t.Setting == quality.SetNoEnd ||
			t.Setting == quality.SetGroups
		hasField := aboutColumn && p.columnOf(t.Column) != nil || t.Setting == quality.SetMaxAge && d.File != ""
		taken := slices.ContainsFunc(terms, func(other quality.Term) bool { return other.Setting == t.Setting })
		typable := !slices.Contains(t.Values, "") && !strings.ContainsAny(strings.Join(t.Values, ""), ",，、")
		if hasField && !taken && typable {
			terms = append(terms, t)
		}
	}
	return terms
}

// Declarations returns a published item's answers for Declare, except that it has no secrets: the officer must declare
// that again.
func (f *Form) Declarations() url.Values {
	e := f.d.old
	a := url.Values{"title": {e.Title}, "titleEn": {e.TitleEN}, "class": {e.Class}, "updated": {e.Updated},
		"grade": {e.Grade}, "approval": {e.Approval}, "keywords": {strings.Join(e.Keywords, ", ")}}
	for _, purpose := range cmp.Or(e.Conditions, &exchange.Conditions{}).Purposes {
		a.Add("conditions", string(purpose))
	}
	for kind, assessment := range map[string]*exchange.Assessment{"privacy": e.Privacy, "risk": e.Risk} {
		if assessment != nil {
			a.Set(kind+"Assessment", assessment.Number)
			a.Set(kind+"Sum", assessment.Hash)
		}
	}
	return a
}
