package sharing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// unlisted is the choice of an officer who does not find a term in the baseline.
const unlisted = "?"

// A matterForm binds a definition. Its steps, and what refers to them, stay as the file has them.
type matterForm struct {
	IsNew                  bool
	Definition             matter.Definition
	Basics                 []web.Field
	Parties, Needs, Fields []web.Row
	Sources                []web.Option // of a further need

	r       *web.Request
	facts   matterfile.Facts
	items   itemIndex
	saved   []matter.Need
	granted map[heldItem][]exchange.View

	savedRows map[string]int // of each kind
}

// edit shows a matter's form, previews the change, or asks for the first signature. The parameter grant adds a need for
// each item of that grant.
func (c matterPages) edit(r *web.Request) error {
	d, err := c.editor.Matters(r.Context())
	if err != nil {
		return brokenFiles(r, rule.KindMatters, err)
	}
	shares, err := c.ownShares(r)
	if err != nil {
		return err
	}
	v, err := newMatterForm(r, d)
	if err != nil {
		return err
	}
	revision := beginEdit(r, d.Revision, v.Definition)
	v.useGrants(shares)
	more := r.PostForm.Get("more")
	r.Form.Del("more")
	if more == "need" {
		more = r.Form.Get("source")
	}
	if more != "" {
		r.Form.Add("added", more)
	}
	last := v.addRows(r.Form.Values["added"])
	if more != "" && r.Form.Refused() == nil {
		return r.Resume(last)
	}
	v.bindBasics(d.Files)
	v.bindParties()
	v.bindNeeds()
	v.bindFields()
	v.review()
	s := signing.Statement{Kind: "matter-draft", Fields: []signing.Field{
		{Name: "matter", Value: r.Local(v.Definition.Title) + " " + string(v.Definition.Matter)}}}
	return c.editPage(r, "matters_form", v, revision, s, func(action string) (approval.Change, error) {
		if action == "remove" {
			return d.Remove(v.Definition.Matter)
		}
		return d.Propose(v.Definition)
	})
}

func newMatterForm(r *web.Request, d approval.MatterDraft) (*matterForm, error) {
	v := &matterForm{IsNew: r.Query("id") == "", r: r, facts: d.Facts, items: indexItems(d.Facts.Catalogue),
		granted: map[heldItem][]exchange.View{}}
	if v.IsNew {
		applicant := matter.Party{Role: "applicant", Title: matter.Text{ZH: "申请人", EN: "Applicant"}, Min: 1, Max: 1}
		v.Definition = matter.Definition{Lead: r.Self, Parties: []matter.Party{applicant}}
		return v, nil
	}
	for _, f := range slices.Concat(d.Files, d.Removed) {
		if string(f.Matter) == r.Query("id") { // a deep copy, because the draft compares the edit with its own
			v.saved = f.Needs
			v.savedRows = map[string]int{"party": len(f.Parties), "need": len(f.Needs), "field": len(f.Form)}
			return v, canon.Unmarshal(canon.MustMarshal(f.Definition), &v.Definition)
		}
	}
	return nil, web.NotFound()
}

// addRows appends the rows that the officer has asked for, and returns the ID of the last.
func (v *matterForm) addRows(kinds []string) (last string) {
	d := &v.Definition
	for i, kind := range kinds {
		switch {
		case kind == "party" && len(d.Parties) < matterfile.MaxParties:
			role := freshID("party", d.Parties, func(p matter.Party) string { return p.Role })
			d.Parties = append(d.Parties, matter.Party{Role: role, Max: 1})
			last = fmt.Sprint("party-", len(d.Parties))
		case kind == "field" && len(d.Form) < matterfile.MaxFields:
			id := freshID("field", d.Form, func(f matter.Field) string { return f.ID })
			d.Form = append(d.Form, matter.Field{ID: id, Party: d.Parties[0].Role})
			last = fmt.Sprint("field-", len(d.Form))
		case kind != "party" && kind != "field" && len(d.Needs) < matterfile.MaxNeeds:
			d.Needs = append(d.Needs, v.newNeed(kind))
			last = fmt.Sprint("need-", len(d.Needs))
		default:
			v.r.Form.Refuse(web.Invalid("", "matters.error.full", matterfile.MaxParties, matterfile.MaxNeeds, matterfile.MaxFields))
			v.r.Form.Values["added"] = kinds[:i]
			return last
		}
	}
	return last
}

func freshID[T any](prefix string, list []T, idOf func(T) string) string {
	for n := len(list) + 1; ; n++ {
		if id := fmt.Sprint(prefix, n); !slices.ContainsFunc(list, func(e T) bool { return idOf(e) == id }) {
			return id
		}
	}
}

// bindRows binds each element of a list, and drops those that are removed. bind gets the prefix of its fields' names.
func bindRows[T any](v *matterForm, kind string, list *[]T, bind func(prefix string, element *T)) (rows []web.Row) {
	var kept []T
	for i, element := range *list {
		id := fmt.Sprint(kind, "-", i+1)
		row := v.r.BindRow(id, v.r.T("matters.row."+kind, i+1), func() { bind(id+"-", &element) })
		zh := row.Fields[0].Value() // each row begins with bindTitle
		row.Name = v.r.Either(zh, cmp.Or(row.Fields[1].Value(), zh))
		row.New = i >= v.savedRows[kind]
		rows = append(rows, row)
		if !row.Removed {
			kept = append(kept, element)
		}
	}
	*list = kept
	return rows
}

func (v *matterForm) field(prefix, name, kind string, options ...[]web.Option) web.Field {
	return v.r.FieldOf(prefix, "matters."+name, kind, options...)
}

// bindLine binds a text that everybody can read on the ledger.
func (v *matterForm) bindLine(f web.Field, initial string) string {
	const most = 200
	typed := f.BindText(initial)
	if typed == initial {
		return initial
	}
	text, fault := audit.CleanText(strings.Join(strings.Fields(typed), " "), most)
	v.r.Form.CheckLast(fault == "" || fault == audit.NoText, "edit.error.text", most)
	return text
}

func (v *matterForm) bindTitle(prefix string, t matter.Text) matter.Text {
	if t.EN == t.ZH {
		t.EN = ""
	}
	zh := v.bindLine(v.field(prefix, "title", "text*"), t.ZH)
	return matter.Text{ZH: zh, EN: cmp.Or(v.bindLine(v.field(prefix, "title-en", "text"), t.EN), zh)}
}

// bindTerm binds a term of the baseline. name is also that of the finding which says what to ask of the authority.
func (v *matterForm) bindTerm(prefix, name string, terms []web.Option, initial string) string {
	f := v.field(prefix, name, "select*", v.r.Blank("matters.choose"), terms,
		[]web.Option{{Value: unlisted, Label: v.r.T("matters.unlisted")}})
	if initial != "" && !slices.ContainsFunc(terms, func(o web.Option) bool { return o.Value == initial }) {
		initial = unlisted
	}
	if terms == nil {
		f.Hint = v.r.T("matters.finding." + name)
	}
	code := f.BindText(initial)
	v.r.Form.CheckLast(code != unlisted, "matters.finding."+name)
	return code
}

func (v *matterForm) bindBasics(files []matterfile.File) {
	d := &v.Definition
	if v.IsNew {
		taken := map[exchange.Matter]bool{}
		for _, f := range files {
			taken[f.Matter] = true
		}
		for _, other := range v.facts.Published {
			taken[other.Matter] = true
		}
		free := v.r.Terms(v.facts.Baseline.Matters, func(code string) bool { return !taken[exchange.Matter(code)] })
		d.Matter = exchange.Matter(v.bindTerm("", "matter", free, ""))
	}
	d.Title = v.bindTitle("", d.Title)
	purposes := v.r.Terms(v.facts.Baseline.Purposes, nil)
	d.Purpose = exchange.Purpose(v.bindTerm("", "purpose", purposes, string(d.Purpose)))
	v.Basics = v.r.Form.Take()
}

func (v *matterForm) bindParties() {
	d := &v.Definition
	v.Parties = bindRows(v, "party", &d.Parties, func(prefix string, p *matter.Party) {
		p.Title = v.bindTitle(prefix, p.Title)
		p.Min = int(v.field(prefix, "min", "number*").BindNumber(uint32(p.Min), 0, matterfile.MaxPeople))
		least := min(max(1, p.Min), matterfile.MaxPeople)
		p.Max = int(v.field(prefix, "max", "number*").BindNumber(uint32(p.Max), least, matterfile.MaxPeople))
	})
	v.r.Form.Check(slices.ContainsFunc(d.Parties, func(p matter.Party) bool { return p.Min > 0 }), "party-1-min",
		"matters.error.applicant")
}

func (v *matterForm) partyOptions() (list []web.Option) {
	for i, p := range v.Definition.Parties {
		list = append(list,
			web.Option{Value: p.Role, Label: cmp.Or(v.r.Local(p.Title), v.r.T("matters.row.party", i+1))})
	}
	return list
}

func (v *matterForm) bindFields() {
	r := v.r
	values := r.Options("matters.from", "")
	parties := map[string][]string{} // for whom each value is obtained
	for _, n := range v.Definition.Needs {
		for _, field := range v.valuesOf(n) {
			from := n.ID + "." + field.Value
			values = append(values, web.Option{Value: from, Label: r.Local(n.Title) + " · " + field.Label})
			parties[from] = n.Parties
		}
	}
	v.Fields = bindRows(v, "field", &v.Definition.Form, func(prefix string, f *matter.Field) {
		f.Title = v.bindTitle(prefix, f.Title)
		f.Party = v.field(prefix, "party", "select*", r.Blank("matters.choose"), v.partyOptions()).BindText(f.Party)
		f.Required = v.field(prefix, "required", "select",
			r.Options("matters.is", "false", "true")).BindBool(f.Required)
		from := v.field(prefix, "from", "select", values).BindText(strings.TrimSuffix(f.Need+"."+string(f.From), "."))
		r.Form.CheckLast(r.Form.Get(prefix+"from") == "" || slices.Contains(parties[from], f.Party),
			"matters.error.from")
		need, field, _ := strings.Cut(from, ".")
		f.Need = need
		f.From = exchange.Field(field)
	})
}

// review refuses what the ledger would not let the department publish.
func (v *matterForm) review() {
	if !v.r.Form.Submitted() || v.r.Form.Refused() != nil {
		return
	}
	rows := slices.DeleteFunc(slices.Clone(v.Needs), func(row web.Row) bool { return row.Removed })
	for _, f := range matterfile.Review([]matterfile.File{{Definition: v.Definition}}, v.facts) {
		var field string
		if i := slices.IndexFunc(v.Definition.Needs, func(n matter.Need) bool { return n.ID == f.Need }); i >= 0 {
			field = rows[i].ID + "-material-type"
			if f.Check == "deceased" {
				field = rows[i].ID + "-basis"
			}
		}
		v.r.Form.Check(f.Severity != matterfile.Refused, field, findingKey(f))
	}
}
