package sharing

import (
	"cmp"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
)

type ruleForm struct {
	approval.RuleDraft
	Title, Notice       string
	Recipients          [][]web.Field // the last one may be blank
	Why, Fields, Limits []web.Field

	withoutRoles []string // the names of empty fields, which only some bases require
}

// A rulePart is a section of a rule's form.
type rulePart struct {
	Name string
	Open bool
}

// Parts returns the sections. Those of a saved rule are folded until they are edited or refused.
func (v ruleForm) Parts() []rulePart {
	unsaved := v.Rule.ID == "" || v.Notice != "" // a request may have filled in any part
	part := func(name string, fields []web.Field) rulePart { return rulePart{name, unsaved || web.Touched(fields)} }
	return []rulePart{part("who", slices.Concat(v.Recipients...)), part("why", v.Why), part("fields", v.Fields),
		part("limits", v.Limits)}
}

// Touched is web.Touched for the template.
func (ruleForm) Touched(fields []web.Field) bool { return web.Touched(fields) }

// editRule shows a rule's form, previews the change, or asks for the first signature.
func (c *pages) editRule(r *web.Request) error {
	q := r.URL.Query()
	d, err := c.Rules.Draft(r.Context(), r.PathValue("id"), exchange.Item(q.Get("item")), q.Get("request"))
	if err != nil {
		return brokenFiles(r, "rules", err)
	}
	var saved *policy.Rule
	if d.Rule.ID != "" {
		saved = &d.Rule
	}
	revision := beginEdit(r, d.Revision, saved)
	v := ruleForm{RuleDraft: d, Title: titleIn(r, d.Vocabulary, d.Rule.Item)}
	if q.Get("request") != "" {
		if v.Notice = "rules.request"; d.Rule.ID != "" {
			v.Notice = "rules.request.existing"
		} else if d.Rule.To[0].Matters == nil {
			v.Notice = "rules.request.no-matter"
		}
	}
	edited := d.Rule
	v.bindRecipients(r, &edited)
	v.bindWhy(r, &edited)
	v.bindFields(r, &edited)
	v.bindOwnRequests(r, &edited)
	v.bindLimits(r, &edited)
	statement := signing.Statement{Kind: "rule-revert", Fields: []signing.Field{{Name: "item", Value: v.Title}}}
	return c.editPage(r, "rules_form", v, revision, statement, func(action string) (approval.Change, error) {
		if action == "remove" {
			return d.Propose(nil)
		}
		return d.Propose(&edited)
	})
}

func (v *ruleForm) bindRecipients(r *web.Request, out *policy.Rule) {
	departments := append(r.Options("rules.dept", ""),
		r.Terms(v.Vocabulary.Depts, func(code string) bool { return code != string(out.Provider) })...)
	out.To = nil
	for i, to := range append(slices.Clip(v.Rule.To), policy.Recipient{}) {
		field := func(key, kind string, options []web.Option) web.Field {
			return r.Numbered(i, "rules."+key, kind, options)
		}
		to.Dept = cmp.Or(web.Bind(field("dept", "select", departments), to.Dept)...)
		r.Form.CheckLast(i < len(v.Rule.To) || out.To != nil || to.Dept != "", "form.required")
		r.Form.CheckLast(!slices.ContainsFunc(out.To, func(o policy.Recipient) bool { return o.Dept == to.Dept }),
			"rules.error.twice")
		to.Signed = field("signed", "select", r.Options("rules.signed", "false", "true")).BindBool(to.Signed)
		to.Matters = web.Bind(field("matters", "checkbox", r.Terms(v.Vocabulary.Matters, nil)), to.Matters...)
		r.Form.CheckLast(to.Dept == "" || to.Matters != nil, "form.required")
		to.Roles = web.Bind(field("roles", "checkbox", r.Terms(v.Vocabulary.Roles, nil)), to.Roles...)
		if to.Dept != "" && to.Roles == nil {
			v.withoutRoles = append(v.withoutRoles, field("roles", "", nil).Name)
		}
		v.Recipients = append(v.Recipients, r.Form.Take())
		if to.Dept != "" {
			out.To = append(out.To, to)
		}
	}
}

func (v *ruleForm) bindWhy(r *web.Request, out *policy.Rule) {
	out.Purposes = web.Bind(r.Field("rules.purposes", "checkbox*", r.Terms(v.Vocabulary.Purposes,
		func(code string) bool {
			return v.Item.Conditions == nil || slices.Contains(v.Item.Conditions.Purposes, exchange.Purpose(code))
		})), out.Purposes...)
	if v.Item.Table != nil || v.Item.IsMatch() {
		v.Bases, out.Basis = []exchange.BasisKind{exchange.BasisStatutoryDuty}, []exchange.BasisKind{exchange.BasisStatutoryDuty}
	} else if out.Basis == nil {
		out.Basis = []exchange.BasisKind{exchange.BasisConsent}
	}
	out.Basis = web.Bind(r.Field("rules.basis", "checkbox*", r.Options("basis", web.AsTexts[string](v.Bases)...)),
		out.Basis...)
	out.Statute = nil
	for line := range strings.Lines(r.Field("rules.statute", "textarea").BindText(strings.Join(v.Rule.Statute, "\n"))) {
		if text, fault := audit.CleanText(strings.Join(strings.Fields(line), " "), 200); fault != audit.NoText {
			r.Form.CheckLast(fault == "", "edit.error.text", 200)
			out.Statute = append(out.Statute, text)
		}
	}
	r.Form.CheckLast(out.Statute != nil || !slices.Contains(out.Basis, exchange.BasisStatutoryDuty), "rules.error.statute")
	v.Why = r.Form.Take()
}

func (v *ruleForm) bindFields(r *web.Request, out *policy.Rule) {
	out.Fields = map[exchange.Field][]exchange.View{}
	if v.Item.IsMatch() {
		out.Fields[exchange.MatchField] = exchange.MatchViews()
		return
	}
	open := false
	for _, field := range v.Item.Fields {
		f := r.Field("field-"+string(field.Name), "checkbox").Labelled(r.Either(field.Label(), field.LabelEN()))
		if field.Sensitive {
			f.Label = r.T("rules.sensitive", f.Label)
		}
		views := map[string]exchange.View{}
		var ticked []string
		offer := func(view exchange.View) {
			value, label := cmp.Or(view.Predicate, view.Mode.String()), r.T("mode."+view.Mode.String())
			if field.Permits(view) {
				if view.Mode == exchange.Predicate {
					label += " " + r.Discloses(&v.Item, view)
				}
				views[value], f.Options = view, append(f.Options, web.Option{Value: value, Label: label})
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
			out.Fields[field.Name] = nil
		}
		for _, value := range web.Bind(f, ticked...) {
			out.Fields[field.Name], open = append(out.Fields[field.Name], views[value]), true
		}
	}
	v.Fields = r.Form.Take()
	r.Form.Check(open, v.Fields[0].Name, "rules.error.fields")
}

// bindOwnRequests reads the settings that go with the basis subject_request.
func (v *ruleForm) bindOwnRequests(r *web.Request, out *policy.Rule) {
	for _, name := range v.withoutRoles {
		r.Form.Check(out.OnlyOwnRequests(), name, "form.required")
	}
	if slices.Contains(v.Bases, exchange.BasisSubjectRequest) {
		var options []web.Option
		for _, f := range v.Item.Fields {
			if !f.Locates() {
				options = append(options, web.Option{Value: string(f.Name), Label: r.Either(f.Label(), f.LabelEN())})
			}
		}
		logins := r.Options("rules.logins", string(policy.LoginKey), string(policy.LoginOIDC))
		out.Logins = web.Bind(r.Field("rules.logins", "checkbox", logins), out.Logins...)
		out.Representatives = web.Bind(r.Field("rules.representatives", "checkbox", options), out.Representatives...)
		closed := func(f exchange.Field) bool { return len(out.Fields[f]) == 0 }
		r.Form.CheckLast(!slices.ContainsFunc(out.Representatives, closed), "rules.error.representatives")
		v.Fields = append(v.Fields, r.Form.Take()...)
	}
	if !slices.Contains(out.Basis, exchange.BasisSubjectRequest) {
		out.Logins = nil
		out.Representatives = nil
	}
}

func (v *ruleForm) bindLimits(r *web.Request, out *policy.Rule) {
	out.NotBefore = r.Field("rules.from", "date*").BindDate(out.NotBefore)
	out.NotAfter = r.Field("rules.to", "date*").BindDate(out.NotAfter)
	r.Form.CheckLast(out.NotBefore.Before(out.NotAfter), "rules.error.period")
	periods := r.Options("rules.retain", "P1D", "P7D", "P30D", "P90D", "P6M", "P1Y", "P3Y", "P5Y")
	if !slices.ContainsFunc(periods, func(o web.Option) bool { return o.Value == out.Retain }) {
		periods = append(periods, web.Option{Value: out.Retain, Label: r.T("rules.retain.same")})
	}
	out.Retain = r.Field("rules.retain", "select*", periods).BindText(out.Retain)
	if v.Item.IsMatch() {
		out.Limits = policy.Limits{
			Batch:   r.Field("rules.batch", "number*").BindNumber(out.Limits.Batch, 1, exchange.MaxRoll),
			Matches: r.Field("rules.matches", "number*").BindNumber(out.Limits.Matches, 1, exchange.MaxMatches),
		}
	} else {
		out.Limits.PerCase = r.Field("rules.per_case", "number").BindNumber(out.Limits.PerCase, 1, 1000)
		out.Limits.PerOfficerDay = r.Field("rules.per_day", "number").BindNumber(out.Limits.PerOfficerDay, 1, 1000)
	}
	out.Params = map[string]policy.ParamLimit{}
	for _, p := range v.Item.Params {
		field := func(key string) web.Field {
			return r.Field(key+"-"+p.Name, "number*").Labelled(r.T("rules."+key, r.Either(p.Title, p.TitleEN)))
		}
		limit := v.Rule.Params[p.Name]
		limit.MaxYearsBack = field("years").BindNumber(limit.MaxYearsBack, 0, 100)
		if p.Type == exchange.ParamMonths {
			limit.MaxMonths = field("months").BindNumber(limit.MaxMonths, 1, 1200)
		}
		out.Params[p.Name] = limit
	}
	v.Limits = r.Form.Take()
}
