package notice

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/lang"
	"xinqiao/policy/authority"
)

// caseTemplate is one version of the texts of once-only cases. A released file is never changed.
type caseTemplate struct {
	Name    string      `json:"name"`
	Version uint32      `json:"version"`
	ZH      caseWording `json:"zh-CN"`
	EN      caseWording `json:"en"`
	hash    string
}

type caseWording struct {
	Header, Main, Sensitive, Referral, Duty, Declaration, Signature, Withdraw string
	Receipt, Line, Recorded, Notice, Access, Optional                         string

	Lines  map[cases.LineKind]string
	States map[string]string

	Age, Value string // comparisons of an age, and of a field's own value
	Operators  map[string]string
}

var comparisonForm = regexp.MustCompile(`^([a-z0-9_]{1,64})(<=|>=|<|>)(-?[0-9]{1,18}(?:\.[0-9]{1,6})?)$`)

// comparison returns the form that says a predicate in words, or "" if there is none.
func (w *caseWording) comparison(v exchange.View) string {
	m := comparisonForm.FindStringSubmatch(v.Predicate)
	switch {
	case w == nil || m == nil:
		return ""
	case m[1] == "age":
		return fill(w.Age, "operator", w.Operators[m[2]], "n", m[3])
	case m[1] == string(v.Field):
		return fill(w.Value, "operator", w.Operators[m[2]], "n", m[3])
	}
	return ""
}

// caseSpeaker returns a speaker of t that also has the texts of cases.
func (s Renderer) caseSpeaker(t *template, l lang.Language) (p speaker) {
	if l == lang.EN {
		p = t.english(s)
		p.form = &s.texts.cases.EN
	} else {
		p = t.chinese(s)
		p.form = &s.texts.cases.ZH
	}
	return p
}

// A SheetWriter writes the consent sheets and receipts of one case, in one language.
type SheetWriter struct {
	speaker
	about    SheetCase
	language lang.Language
}

// SheetCase is what all sheets of a case have in common.
type SheetCase struct {
	Title    string // of the matter
	Case     exchange.Case
	Unit     exchange.Unit
	NotAfter time.Time
}

// Sheets returns a writer for a case that this department leads.
func (s Renderer) Sheets(l lang.Language, c SheetCase) SheetWriter {
	return SheetWriter{s.caseSpeaker(s.texts.newest(), l), c, l}
}

// Version returns the version of the sheet's template.
func (w SheetWriter) Version() uint32 { return w.texts.cases.Version }

func (w SheetWriter) write(form string, values ...string) string {
	return fill(form, append(values, "matter", w.about.Title, "case", string(w.about.Case),
		"lead", w.asking(w.about.Unit), "until", w.clock(w.about.NotAfter), "withdraw", w.Withdrawal())...)
}

func (w SheetWriter) dept(d exchange.Dept) string { return w.term(w.vocabulary.Depts, string(d)) }

// Withdrawal returns the sentence about how to withdraw.
func (w SheetWriter) Withdrawal() string {
	return fill(w.form.Withdraw, "requester", w.asking(w.about.Unit), "contact", w.reach())
}

// Header returns the first block of a person's sheet.
func (w SheetWriter) Header(name string, s exchange.Subject) string {
	return w.write(w.form.Header, "name", name, "id", s.ID[max(0, len(s.ID)-4):])
}

// Main returns the text of the line that consents to r.
func (w SheetWriter) Main(r authority.Record, retain string) string {
	purposes := make([]string, len(r.Purposes))
	for i, code := range r.Purposes {
		purposes[i] = w.term(w.vocabulary.Purposes, string(code))
	}
	return w.record(w.form.Main, r, "purposes", strings.Join(purposes, w.Comma), "reads", fmt.Sprint(r.Use.MaxReads),
		"retain", w.span(retain))
}

// Optional returns the text that precedes the main line of an optional need.
func (w SheetWriter) Optional() string { return w.form.Optional }

// Sensitive returns the text of the line that consents to r, which has only the sensitive views.
func (w SheetWriter) Sensitive(r authority.Record) string { return w.record(w.form.Sensitive, r) }

// Duty returns the text that announces a request on a statutory duty.
func (w SheetWriter) Duty(r authority.Record) string {
	var statutes []string
	for _, s := range r.Statute {
		statutes = append(statutes, s.Citation())
	}
	return w.record(w.form.Duty, r, "statutes", strings.Join(statutes, w.Comma))
}

func (w SheetWriter) record(form string, r authority.Record, values ...string) string {
	return w.write(form, append(values, "requester", w.dept(r.Grantee), "holder", w.dept(r.Provider),
		"items", w.items(r))...)
}

// Referral returns the text of the line that lets the lead pass form fields to the department that handles steps.
func (w SheetWriter) Referral(to exchange.Dept, steps, fields []string) string {
	return w.write(w.form.Referral, "requester", w.dept(to), "steps", strings.Join(steps, w.Comma),
		"fields", strings.Join(append([]string{""}, fields...), w.Comma))
}

// Names returns the names of the codes in a request.
func (w SheetWriter) Names(q exchange.Question) map[string]string {
	item := w.item(q.Holder, q.Item)
	names := map[string]string{string(q.Holder): w.dept(q.Holder), string(q.Matter): w.about.Title,
		string(q.Item):    w.named(item.Title, item.TitleEN, string(q.Item)),
		string(q.Purpose): w.term(w.vocabulary.Purposes, string(q.Purpose))}
	for _, v := range q.Views {
		f, _ := item.Field(v.Field)
		names[string(v.Field)] = w.named(f.Label(), f.LabelEN(), string(v.Field))
	}
	return names
}

// Labels words the views and the parameters of a request.
func (w SheetWriter) Labels(q exchange.Question) (views map[exchange.View]string, period string) {
	names, views := w.Names(q), map[exchange.View]string{}
	for _, v := range q.Views {
		if views[v] = names[string(v.Field)]; v.Mode != exchange.Value {
			_, views[v] = w.shown(q.Holder, q.Item, []exchange.View{v})
		}
		views[v] = w.inMonths(views[v], w.item(q.Holder, q.Item), v)
	}
	return views, w.period(q.Holder, q.Item, q.Params)
}

// inMonths rewords a count of records as one of months, such as 缴费月数, if the list has one record for each month.
// The sheets keep the general words, because their texts are hashed.
func (w SheetWriter) inMonths(label string, item exchange.CatalogueItem, v exchange.View) string {
	byMonth := func(p exchange.Param) bool { return p.Type == exchange.ParamMonths && p.Field == v.Field }
	if !v.IsTotal() || item.Rows == nil || item.Rows.Key != v.Field || !slices.ContainsFunc(item.Params, byMonth) {
		return label
	}
	f, _ := item.Field(v.Field)
	months := "有记录的月数"
	if what := monthTitle.FindStringSubmatch(f.Title); what != nil {
		months = what[1] + "月数"
	}
	return strings.NewReplacer("记录条数", months, "number of records", "number of months").Replace(label)
}

var monthTitle = regexp.MustCompile(`^(\p{Han}+)(?:月份|年月)$`)

// Declaration returns the last block of a sheet.
func (w SheetWriter) Declaration() string { return w.form.Declaration }

// Signature returns the text below the blocks. It shows the root, and is therefore not under it.
func (w SheetWriter) Signature(root string) string { return fill(w.form.Signature, "root", root) }
