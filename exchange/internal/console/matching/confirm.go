package matching

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/matches"
	"xinqiao/policy/authority"
)

// A lookup is one rule under which ordinary requests can confirm the hits, with its part of the form.
type lookup struct {
	Rule, Title string
	Fields      []web.Field

	form   matches.ConfirmForm
	labels []string // of what form requests
}

// lookups binds the holder's rules that cover the match's matter, purpose and statute. A rule that needs a signature
// on each request is of no use here.
func (r clerk) lookups(m ownMatch) (list []lookup, _ error) {
	rules, err := r.rules(func(c exchange.CatalogueItem) bool {
		return c.Holder == m.Form.Holder && slices.Contains(c.About, exchange.Person)
	})
	for _, d := range rules {
		cited := func(s exchange.Statute) bool { return slices.Contains(d.Rule.Statute, s.Citation()) }
		if !d.To.Signed && slices.Contains(d.To.Matters, m.Form.Matter) &&
			slices.Contains(d.Rule.Purposes, m.Form.Purpose) && slices.ContainsFunc(m.Form.Statutes, cited) {
			list = append(list, r.bindLookup(d))
		}
	}
	return list, err
}

func (r clerk) bindLookup(d counter.DutyRule) lookup {
	l := lookup{Rule: d.Rule.ID, Title: r.title(d.Item), form: matches.ConfirmForm{Item: d.Item.Item}}
	prefix := l.Rule + "-"
	unused := r.Form.Get("rule") != l.Rule
	var options []web.Option
	for _, v := range viewsOf(d) {
		option := web.Option{Value: viewName(v), Label: r.viewLabel(d.Item, v)}
		options = append(options, option)
		if r.Form.Chosen(prefix+"fields", option.Value) {
			l.form.Fields = append(l.form.Fields, v)
			l.labels = append(l.labels, option.Label)
		}
	}
	web.Bind[string](r.FieldOf(prefix, "match.fields", "checkbox", options))
	r.Form.CheckLast(unused || l.form.Fields != nil, "form.required")
	if len(d.Item.Params) > 0 {
		l.form.Params = exchange.Params{}
	}
	for _, p := range d.Item.Params {
		field := r.Field("", "text").Named(prefix + "param-" + p.Name).Labelled(r.Either(p.Title, p.TitleEN))
		field.Example = p.Type.Example()
		value := field.BindText("")
		r.Form.CheckLast(unused || d.Rule.PermitsParam(p.Name, value, r.Clock()), "match.error.params")
		l.form.Params[p.Name] = value
		l.labels = append(l.labels, field.Label+" "+value)
	}
	l.Fields = r.Form.Take()
	return l
}

// viewsOf lists what a rule permits, except files, which no cell holds, and comparisons, which need a value.
func viewsOf(d counter.DutyRule) (views []exchange.View) {
	for _, f := range d.Item.Fields {
		if f.Type != "file" && f.Type != "image" {
			views = append(views, d.Rule.Fields[f.Name]...)
		}
	}
	return slices.DeleteFunc(views, func(v exchange.View) bool { return !v.Valid() || v.Mode == exchange.Compare })
}

func (r clerk) viewLabel(item exchange.CatalogueItem, v exchange.View) string {
	if zh, en, ok := item.DescribeTotal(v); ok {
		return r.Either(zh, en)
	}
	label := string(v.Field)
	if f, ok := item.Field(v.Field); ok {
		label = r.Either(f.Label(), f.LabelEN())
	}
	if v.Mode == exchange.Value {
		return label
	}
	return r.T("form.about", label, r.Discloses(&item, v))
}

// confirm starts or resumes the requests about the hits. They are sent in the operator's name, so nobody else can.
func (r clerk) confirm(m ownMatch) error {
	if !m.IsOperator || !r.desk.Caller.Duties {
		return &exchange.Error{Kind: exchange.Denied}
	}
	if m.Confirmation != nil && !r.Form.Has("rule") {
		return r.Done(r.start(r.Context(), m, m.Confirmation.Form))
	}
	list, err := r.lookups(m)
	i := slices.IndexFunc(list, func(l lookup) bool { return l.Rule == r.Form.Get("rule") })
	switch {
	case err != nil:
		return err
	case i < 0:
		return web.Conflict("match.no-lookups")
	case r.Form.Refused() != nil:
		return r.Form.Refused()
	}
	return r.askSupervisor(m, list[i])
}

// askSupervisor starts the requests once the match's supervisor has signed for them. Their signature on the match
// covers no values, and as at the counter, no clerk reads those on a statutory duty alone.
func (r clerk) askSupervisor(m ownMatch, l lookup) error {
	serving, err := r.desk.Colleagues(r.Context(), true)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(serving, func(t authority.Ticket) bool { return t.Operator == m.Form.Supervisor })
	if i < 0 {
		return web.Invalid(l.Rule+"-fields", "match.error.supervisor")
	}
	l.form.Supervisor = m.Form.Supervisor
	request := r.Statement(signing.Statement{Kind: "match-confirm", Fields: []signing.Field{
		{Name: "sheet-case", Value: string(m.Form.Case)},
		{Name: "batch-requests", Value: fmt.Sprint(m.Hits())},
		{Name: "holder", Value: string(m.Form.Holder)},
		{Name: "item", Value: fmt.Sprintf("%s (%s)", l.Title, l.form.Item)},
		{Name: "fields", Value: strings.Join(l.labels, "\n")},
		{Name: "operator", Value: r.OperatorName("", r.id)},
		{Name: "match", Value: m.ID},
	}}, func(ctx context.Context, _ signing.Signed) (string, error) { return r.start(ctx, m, l.form) })
	request.Signer = signing.ClerkID(serving[i])
	return r.Await(request)
}

func (r clerk) start(ctx context.Context, m ownMatch, f matches.ConfirmForm) (next string, err error) {
	_, err = r.service.Confirm(ctx, m.by, m.ID, f)
	return m.Address, r.explain(err)
}
