package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
)

type ruleForm struct {
	approval.RuleDraft
	Title, Notice       string
	Recipients          [][]formField // the last one may be blank
	Why, Fields, Limits []formField
}

// editRule shows a rule's form, previews the change, or asks for the first signature.
func (c *console) editRule(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	q := r.URL.Query()
	d, err := c.cfg.Rules.Draft(r.Context(), r.PathValue("id"), exchange.Item(q.Get("item")), q.Get("request"))
	if err != nil {
		return c.brokenFiles(w, r, "rules", err)
	}
	b := c.newBinder(r, d.Revision)
	v := ruleForm{RuleDraft: d, Title: b.itemTitle(d.Words, d.Rule.Item)}
	if q.Get("request") != "" {
		if v.Notice = "rules.request"; d.Rule.ID != "" {
			v.Notice = "rules.request.existing"
		} else if d.Rule.To[0].Matters == nil {
			v.Notice = "rules.request.no-matter"
		}
	}
	edited := d.Rule
	v.bindRecipients(b, &edited)
	v.bindWhy(b, &edited)
	v.bindFields(b, &edited)
	v.bindLimits(b, &edited)
	statement := signing.Statement{Kind: "rule-revert", Fields: []signing.Field{{Name: "item", Value: v.Title}}}
	return c.editPage(w, r, "rules_form", v, b, d.Revision, statement, func(action string) (approval.Change, error) {
		if action == "remove" {
			return d.Propose(nil)
		}
		return d.Propose(&edited)
	})
}

func (v *ruleForm) bindRecipients(b *binder, r *policy.Rule) {
	departments := append(b.Options("rules.dept", ""),
		b.terms(v.Words.Depts, func(code string) bool { return code != string(r.Provider) })...)
	r.To = nil
	for i, to := range append(slices.Clip(v.Rule.To), policy.Recipient{}) {
		field := func(key, kind string, options []option) formField {
			return b.Numbered(i, "rules."+key, kind, options)
		}
		to.Dept = cmp.Or(bind(b, field("dept", "select", departments), to.Dept)...)
		b.check(i < len(v.Rule.To) || r.To != nil || to.Dept != "", "edit.error.required")
		b.check(!slices.ContainsFunc(r.To, func(o policy.Recipient) bool { return o.Dept == to.Dept }),
			"rules.error.twice")
		to.Signed = b.text(field("signed", "select", b.Options("rules.signed", "false", "true")),
			fmt.Sprint(to.Signed)) == "true"
		to.Matters = bind(b, field("matters", "checkbox", b.terms(v.Words.Matters, nil)), to.Matters...)
		b.check(to.Dept == "" || to.Matters != nil, "edit.error.required")
		to.Roles = bind(b, field("roles", "checkbox", b.terms(v.Words.Roles, nil)), to.Roles...)
		b.check(to.Dept == "" || to.Roles != nil, "edit.error.required")
		if v.Recipients = append(v.Recipients, b.take()); to.Dept != "" {
			r.To = append(r.To, to)
		}
	}
}

func (v *ruleForm) bindWhy(b *binder, r *policy.Rule) {
	r.Purposes = bind(b, b.Field("rules.purposes", "checkbox*", b.terms(v.Words.Purposes, func(code string) bool {
		return v.Item.Conditions == nil || slices.Contains(v.Item.Conditions.Purposes, exchange.Purpose(code))
	})), r.Purposes...)
	if v.Item.Table != nil {
		v.Bases, r.Basis = []policy.BasisKind{policy.StatutoryDuty}, []policy.BasisKind{policy.StatutoryDuty}
	} else if r.Basis == nil {
		r.Basis = []policy.BasisKind{policy.Consent}
	}
	r.Basis = bind(b, b.Field("rules.basis", "checkbox*", b.Options("basis", asTexts[string](v.Bases)...)), r.Basis...)
	r.Statute = nil
	for line := range strings.Lines(b.text(b.Field("rules.statute", "textarea"), strings.Join(v.Rule.Statute, "\n"))) {
		if text, fault := audit.CleanText(strings.Join(strings.Fields(line), " "), 200); fault != audit.NoText {
			b.check(fault == "", "edit.error.text", 200)
			r.Statute = append(r.Statute, text)
		}
	}
	b.check(r.Statute != nil || !slices.Contains(r.Basis, policy.StatutoryDuty), "rules.error.statute")
	v.Why = b.take()
}

func (v *ruleForm) bindFields(b *binder, r *policy.Rule) {
	r.Fields = map[exchange.Field][]exchange.View{}
	open := false
	for _, field := range v.Item.Fields {
		f := formField{Name: "field-" + string(field.Name), Type: "checkbox",
			Label: b.either(field.Title, field.TitleEN)}
		if field.Sensitive {
			f.Label = b.T("rules.sensitive", f.Label)
		}
		views := map[string]exchange.View{}
		var ticked []string
		offer := func(view exchange.View) {
			value, label := cmp.Or(view.Predicate, view.Mode.String()), b.T("mode."+view.Mode.String())
			zh, en, _ := v.Item.DescribeTotal(view)
			if field.Permits(view) {
				label += " " + cmp.Or(b.either(zh, en), strings.TrimPrefix(view.Predicate, string(field.Name)))
				views[value], f.Options = view, append(f.Options, option{value, label})
			}
			if slices.Contains(v.Rule.Fields[field.Name], view) {
				ticked = append(ticked, value)
			}
		}
		for _, mode := range []exchange.Mode{exchange.Exists, exchange.Compare, exchange.Mask, exchange.Value} {
			offer(exchange.View{Field: field.Name, Mode: mode})
		}
		for _, predicate := range field.Predicates {
			offer(exchange.View{Field: field.Name, Mode: exchange.Predicate, Predicate: predicate})
		}
		if _, listed := v.Rule.Fields[field.Name]; listed {
			r.Fields[field.Name] = nil
		}
		for _, value := range bind(b, f, ticked...) {
			r.Fields[field.Name], open = append(r.Fields[field.Name], views[value]), true
		}
	}
	if v.Fields = b.take(); !open && b.refused == nil {
		b.refused = textError("rules.error.fields")
	}
}

func (v *ruleForm) bindLimits(b *binder, r *policy.Rule) {
	r.NotBefore, r.NotAfter = b.date("rules.from", r.NotBefore), b.date("rules.to", r.NotAfter)
	b.check(r.NotBefore.Before(r.NotAfter), "rules.error.period")
	periods := b.Options("rules.retain", "P1D", "P7D", "P30D", "P90D", "P6M", "P1Y", "P3Y", "P5Y")
	if !slices.ContainsFunc(periods, func(o option) bool { return o.Value == r.Retain }) {
		periods = append(periods, option{r.Retain, b.T("rules.retain.same")})
	}
	r.Retain = b.text(b.Field("rules.retain", "select*", periods), r.Retain)
	r.Limits.PerCase = b.number(b.Field("rules.per_case", "number"), r.Limits.PerCase, 1, 1000)
	r.Limits.PerOfficerDay = b.number(b.Field("rules.per_day", "number"), r.Limits.PerOfficerDay, 1, 1000)
	r.Params = map[string]policy.ParamLimit{}
	for _, p := range v.Item.Params {
		field := func(key string) formField {
			return formField{Name: key + "-" + p.Name, Type: "number", Required: true,
				Label: b.T("rules."+key, b.either(p.Title, p.TitleEN))}
		}
		limit := v.Rule.Params[p.Name]
		if limit.MaxYearsBack = b.number(field("years"), limit.MaxYearsBack, 0, 100); p.Type == exchange.ParamMonths {
			limit.MaxMonths = b.number(field("months"), limit.MaxMonths, 1, 1200)
		}
		r.Params[p.Name] = limit
	}
	v.Limits = b.take()
}
