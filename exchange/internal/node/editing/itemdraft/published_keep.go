package itemdraft

import (
	"bytes"
	"cmp"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/source/quality"
)

// unchanged reports whether the officer has left an answer as it was filled in.
func (p *published) unchanged(answers url.Values, name string) bool {
	return strings.TrimSpace(answers.Get(name)) == p.answers.Get(name)
}

// mapColumns is draft.mapColumns, but fields keep their names. Unchanged codes and periods are not drafted again,
// because the item may have more to them than the form can read back.
func (p *published) mapColumns(d *draft, answers url.Values) error {
	a := maps.Clone(answers)
	for _, f := range p.fields {
		n := d.number(f.column)
		a.Set("name-"+n, p.answers.Get("name-"+n))
		if p.unchanged(answers, "codes-"+n) && p.unchanged(answers, "type-"+n) {
			a.Del("codes-" + n)
		}
	}
	if p.keepsPeriod(answers) {
		a.Del("period")
	}
	if err := d.mapColumns(a); err != nil {
		return err
	}
	p.keepMapping(d, answers)
	for _, f := range d.fields {
		if old, _ := p.entry.Field(f.Name); old.Unit != "" && old.Unit != f.Unit { // publishing would refuse it
			return d.refuseColumn(f.column, "measure", "measure")
		}
	}
	return nil
}

func (p *published) keepsPeriod(answers url.Values) bool {
	return p.unchanged(answers, "period") && (answers.Get("period") == "" || p.unchanged(answers, "unit"))
}

// keepMapping restores the first subject, the parameters, and the fields' order and properties.
func (p *published) keepMapping(d *draft, answers url.Values) {
	if i := slices.Index(d.otherSubjects, p.subject); i >= 0 {
		d.otherSubjects[i] = d.subject
		d.subject = p.subject
	}
	if p.keepsPeriod(answers) {
		d.params = p.entry.Params
	}
	var fields []*field
	for _, old := range p.fields {
		switch drafted := d.fieldOf(old.column); {
		case drafted.column == nil:
		case old == p.fieldIn(old.column):
			fields = append(fields, p.mergeField(old, drafted, answers, "-"+d.number(old.column)))
		default: // a second field from one column, which the form does not show
			fields = append(fields, p.copyField(old))
		}
	}
	added := slices.DeleteFunc(d.fields, func(f *field) bool { return p.fieldIn(f.column) != nil })
	d.fields = append(fields, added...)
}

// copyField returns a field with its codes. It leaves out the mode for predicates, which addFields adds.
func (p *published) copyField(old *field) *field {
	f := &field{CatalogueField: old.CatalogueField, column: old.column, codes: map[string]string{}}
	for code, meaning := range p.options.Codes[old.Name] {
		f.codes[string(code)] = string(meaning)
	}
	f.Modes = slices.DeleteFunc(slices.Clone(f.Modes), func(m exchange.Mode) bool { return m == exchange.Predicate })
	return f
}

// mergeField applies the officer's changes to a published field. n ends the names of its answers.
func (p *published) mergeField(old, drafted *field, answers url.Values, n string) *field {
	f := p.copyField(old)
	f.KeyPart = drafted.KeyPart
	if !slices.Equal(slices.Sorted(slices.Values(f.Modes)), slices.Sorted(slices.Values(drafted.Modes))) {
		f.Modes = drafted.Modes
	}
	f.Predicates = slices.DeleteFunc(slices.Clone(old.Predicates), func(predicate string) bool {
		inForm := predicate == countPrefix(f.Name)+p.answers.Get("count") ||
			predicate == sumPrefix(f.Name)+p.answers.Get("least") && "-"+p.answers.Get("sum") == n
		return inForm && !slices.Contains(drafted.Predicates, predicate)
	})
	for _, predicate := range drafted.Predicates {
		if !slices.Contains(f.Predicates, predicate) {
			f.Predicates = append(f.Predicates, predicate)
		}
	}
	if drafted.onlyCompared { // the officer no longer shares it, and it has no other answers
		return f
	}
	f.Title = drafted.Title
	if old.TitleEN == old.Title {
		f.TitleEN = f.Title
	}
	if !p.unchanged(answers, "category"+n) {
		f.Sensitive = drafted.Sensitive
		f.Category = drafted.Category
	}
	if !p.unchanged(answers, "type"+n) || !p.unchanged(answers, "codes"+n) || drafted.Type != p.answers.Get("type"+n) {
		f.Type = drafted.Type
		f.Values = drafted.Values
		f.Pattern = ""
		f.codes = drafted.codes
	}
	f.Unit = drafted.Unit
	return f
}

// keptTerms returns the contract's terms that the form's text fields do not show, as far as they still apply.
func (p *published) keptTerms(d *draft) (kept contract) {
	typed := p.typedTerms(d)
	title := func(name string) string { return d.titleOf(p.columnOf(name), name) }
	settled := p.options.Contract.Settled(title)
	terms := settled.Terms()
	for name, column := range settled.Columns {
		if column.ReaderDecides && !column.Confirmed {
			terms = append(terms, quality.Term{Column: name, Setting: readerDecides, Values: []string{"true"}})
		}
	}
	for _, t := range terms {
		if slices.ContainsFunc(typed, func(other quality.Term) bool { return reflect.DeepEqual(other, t) }) {
			continue
		}
		if t.Column == "" || reading.IsPseudoColumn(t.Column) {
			kept = append(kept, t)
			continue
		}
		c := p.columnOf(t.Column)
		f := d.fieldOf(c)
		needsField := t.Setting == quality.SetNoValue
		if c != nil && (f.column != nil || !needsField) && (f.Type == "date" || t.Setting != quality.SetNoEnd) {
			t.Column = d.origin.nameOf(d, c) // a database's column changes its name when it becomes a field
			kept = append(kept, t)
		}
	}
	return kept
}

// keepEntry returns the published entry with what the mapping decides of the drafted one.
func (p *published) keepEntry(d *draft) exchange.CatalogueItem {
	e := p.entry
	e.Version = d.entry.Version
	e.Fields = d.entry.Fields
	e.Rows = d.entry.Rows
	e.Params = d.entry.Params
	e.IssuedCodes = d.entry.IssuedCodes
	if d.subject != p.subject {
		e.About = d.entry.About
	}
	_, nameStays := e.Field(e.NameField)
	beyondForm := !d.canCheckNames() && (p.entry.Rows != nil || len(p.options.OtherSubjects) > 0)
	if !nameStays || !beyondForm {
		e.NameField = d.entry.NameField
	}
	return e
}

// keepSettings puts what the form can express of the drafted settings into a copy of the published ones.
func (p *published) keepSettings(d *draft, drafted department.Config) department.Config {
	item := p.entry.Item
	merge := func(drafted *source.Options) *source.Options {
		drafted = cmp.Or(drafted, &source.Options{})
		o := p.options
		o.Codes = drafted.Codes
		o.DateOrder = drafted.DateOrder
		o.OtherSubjects = drafted.OtherSubjects
		o.NotSubjects = drafted.NotSubjects
		o.Contract = drafted.Contract
		o.MaxUnidentifiedPercent = cmp.Or(drafted.MaxUnidentifiedPercent, o.MaxUnidentifiedPercent)
		o.MaxNobodysPercent = cmp.Or(drafted.MaxNobodysPercent, o.MaxNobodysPercent)
		o.OtherNames = maps.Clone(o.OtherNames)
		maps.DeleteFunc(o.OtherNames, func(id, _ string) bool { return !slices.Contains(o.OtherSubjects, id) })
		return &o
	}
	next := p.config
	if next.Tables != nil {
		t := drafted.Tables.Items[item]
		if d.subject == p.subject {
			t.About = next.Tables.Items[item].About
		}
		t.Options = merge(t.Options)
		next.Tables = &export.Config{Dir: next.Tables.Dir, Items: map[exchange.Item]export.Table{item: t}}
		return next
	}
	q := next.Database.Queries[item]
	now := drafted.Database.Queries[item]
	if d.subject != p.subject {
		q.About = now.About
	}
	q.SQL = now.SQL
	q.Scan = now.Scan
	if !q.CoversReloads() {
		q.StoredRows = now.StoredRows
		q.NeverReloaded = now.NeverReloaded
	}
	q.Options = merge(now.Options)
	next.Database = new(*next.Database)
	next.Database.Queries = map[exchange.Item]database.Query{item: q}
	return next
}

// Revise is Declare for a form of NewRevisionForm. It returns the item's next entry and source. The entry keeps its
// version if nothing else in it changes.
func (f *Form) Revise(answers url.Values) (exchange.CatalogueItem, department.Config, error) {
	d := f.d
	d.declare(answers)
	e := d.entry
	old := d.old
	purposes := func(c *exchange.Conditions) []exchange.Purpose {
		return slices.Sorted(slices.Values(cmp.Or(c, &exchange.Conditions{}).Purposes))
	}
	if old.Conditions == nil || slices.Equal(purposes(old.Conditions), purposes(e.Conditions)) {
		e.Conditions = old.Conditions
	}
	e.Version = old.Version
	if !bytes.Equal(canon.MustMarshal(e), canon.MustMarshal(old)) {
		e.Version++
	}
	return e, d.published.next, refuseEntry(e)
}
