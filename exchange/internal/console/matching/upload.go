package matching

import (
	"mime/multipart"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/matches"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

const (
	dutyDays = 30  // how long the hits are readable, unless the clerk changes that
	maxDuty  = 100 // characters
)

type uploadView struct {
	counter.DutyRule
	Fields, Layout []web.Field
}

// upload shows the form of a new match under one rule, and takes it.
func (r clerk) upload() error {
	rules, err := r.rules(func(c exchange.CatalogueItem) bool {
		return c.IsMatch() && string(c.Holder) == r.PathValue("holder")
	})
	if err != nil {
		return err
	}
	i := slices.IndexFunc(rules, func(d counter.DutyRule) bool { return d.Rule.ID == r.PathValue("rule") })
	if i < 0 {
		return web.NotFound()
	}
	supervisors, err := r.desk.Colleagues(r.Context(), true)
	if err != nil {
		return err
	}
	v := uploadView{DutyRule: rules[i]}
	f := r.bindForm(v.DutyRule, supervisors)
	v.Fields = r.Form.Take()
	f.Layout = matches.Layout{IDColumn: r.Field("match.idColumn", "text").BindText(""),
		NameColumn: r.Field("match.nameColumn", "text").BindText(""),
		Sheet:      r.Field("match.sheet", "text").BindText(""),
		InForce:    r.bindLines("match.inForce"),
		NotInForce: r.bindLines("match.notInForce")}
	v.Layout = r.Form.Take()
	if !r.Posted() || r.Form.Refused() != nil {
		return r.Render("match_new", v, nil)
	}
	m, err := r.prepare(f)
	if err != nil {
		return r.Render("match_new", v, err)
	}
	r.SetTarget(m.ID)
	return r.Redirect(listPath + "/" + m.ID)
}

func (r clerk) bindLines(key string) (lines []string) {
	for line := range strings.Lines(r.Field(key, "textarea").BindText("")) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

func (r clerk) bindForm(d counter.DutyRule, supervisors []authority.Ticket) matches.Form {
	choose := func(key string, options []web.Option) string {
		if len(options) != 1 {
			options = append(r.Blank("counter.choose"), options...)
		}
		return r.Field(key, "select*", options).BindText("")
	}
	var names []web.Option
	for _, t := range supervisors {
		names = append(names, web.Option{Value: string(t.Operator), Label: r.OperatorName("", t.Operator)})
	}
	f := matches.Form{Holder: d.Item.Holder, Item: d.Item.Item, Operator: r.id}
	f.Matter = exchange.Matter(choose("match.matter", termsOf(r, r.vocabulary.Matters, d.To.Matters...)))
	f.Purpose = exchange.Purpose(choose("match.purpose", termsOf(r, r.vocabulary.Purposes, d.Rule.Purposes...)))
	f.Case = exchange.Case(r.Field("match.case", "text*").BindText(""))
	r.Form.CheckLast(f.Case.Valid(), "counter.error.case")

	// Any split gives the rule's citation again.
	act, article, _ := strings.Cut(choose("match.statutes", r.Plain(d.Rule.Statute)), " ")
	r.Form.CheckLast(article != "", "match.error.statutes")
	duty, fault := audit.CleanText(r.Field("match.duty", "text*").BindText(""), maxDuty)
	r.Form.CheckLast(fault == "", "edit.error.text", maxDuty)
	f.Statutes = []exchange.Statute{{Act: act, Article: article, Duty: duty}}

	now := r.Clock()
	latest := r.vocabulary.Law.DutyLasts.From(now.UTC())
	f.NotAfter = r.Field("match.notAfter", "date*").BindDate(now.AddDate(0, 0, dutyDays-1)).AddDate(0, 0, 1)
	r.Form.CheckLast(f.NotAfter.After(now) && !f.NotAfter.After(latest), "match.period",
		web.Date(latest.AddDate(0, 0, -1)))
	f.Supervisor = exchange.Operator(choose("match.supervisor", names))
	return f
}

func termsOf[T ~string](r clerk, terms []policy.Term, codes ...T) []web.Option {
	return r.Terms(terms, func(code string) bool { return slices.Contains(codes, T(code)) })
}

// prepare streams the roll to the service. The file is the form's last field, so the others have been read.
func (r clerk) prepare(f matches.Form) (m matches.Match, err error) {
	by := matches.Caller{System: r.desk.Caller.System, Unit: r.desk.Caller.Unit}
	key := r.IdempotencyKey()
	err = r.Upload(matches.MaxFile, func(file *multipart.Part) (err error) {
		m, err = r.service.Prepare(r.Context(), by, key, f, file)
		return r.explain(err)
	})
	if err == nil && m.ID == "" {
		err = web.Invalid("file", "form.required")
	}
	return m, err
}
