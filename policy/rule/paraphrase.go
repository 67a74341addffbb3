package rule

import (
	"cmp"
	"embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
)

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// Paraphrase says in plain words who may see which fields, for what and on what
// basis. It is what approvers read beside the rule. The vocabulary supplies the
// names; a code without one stands as it is. Languages other than English get
// Chinese. Departments stand with their codes: their names can come from a node that
// calls one by the name of another. Fields of the item that the rule does not mention are
// listed among those never shown.
func Paraphrase(r policy.Rule, v Vocabulary, language string) string {
	w := wording{lang.Of(language)}
	var b strings.Builder
	c, _ := v.item(r.Item)
	b.WriteString(w.text("title", w.dept(v, r.Provider), w.pick(c.Title, c.TitleEN, string(r.Item)), r.ID))
	byStaff := !r.OnlyOwnRequests()
	for _, to := range r.To {
		if slices.Contains(r.Basis, exchange.BasisSubjectRequest) {
			b.WriteString(w.text("own-who", w.dept(v, to.Dept), names(&w, v.Matters, to.Matters)))
		}
		if !byStaff {
			continue
		}
		b.WriteString(w.text("who", w.dept(v, to.Dept), names(&w, v.Roles, to.Roles), names(&w, v.Matters, to.Matters)))
		if to.Signed {
			b.WriteString(w.text("signed"))
		}
	}
	b.WriteString(w.text("why", names(&w, v.Purposes, r.Purposes), w.bases(r.Basis)))
	if len(r.Statute) > 0 {
		b.WriteString(w.text("statute", strings.Join(r.Statute, w.text("comma"))))
	}
	if r.IsMatch() {
		b.WriteString(w.text("match", r.Limits.Batch, r.Limits.Matches))
	} else {
		w.fields(&b, r, c)
	}
	w.params(&b, r, c)
	w.ownRequests(&b, r, c)
	if r.Limits.PerCase > 0 && byStaff {
		b.WriteString(w.text("per-case", r.Limits.PerCase))
	}
	if r.Limits.PerOfficerDay > 0 && byStaff {
		b.WriteString(w.text("per-day", r.Limits.PerOfficerDay))
	}
	if guesses(r, c) && !r.IsMatch() {
		b.WriteString(w.text("probes", r.Limits.MostProbes(v.Law), w.period(v.Law.GuessesCount)))
	}
	if c.Table == nil && byStaff { // a table is about an area, which has no age
		b.WriteString(w.text("minors"))
	}
	if slices.Contains(r.Basis, exchange.BasisConsent) {
		b.WriteString(w.text("guardian", guardianUnder(r, v.Law)))
	}
	if len(r.Assurance) > 0 {
		ways := make([]string, len(r.Assurance))
		for i, l := range r.Assurance {
			ways[i] = w.label("level", l)
		}
		b.WriteString(w.text("assurance", strings.Join(ways, w.text("comma"))))
	}
	if r.Confirm {
		b.WriteString(w.text("confirm"))
	}
	if r.Watch {
		b.WriteString(w.text("watch"))
	}
	b.WriteString(w.text("retain", w.span(r.Retain)))
	if r.Onward == "deny" {
		b.WriteString(w.text("onward"))
	}
	at := exchange.Zone()
	b.WriteString(w.text("valid", r.NotBefore.In(at).Format("2006-01-02"), r.NotAfter.In(at).Format("2006-01-02")))
	return b.String()
}

// guesses reports whether something under the rule answers a guess: views do, and the name with which
// anybody may ask. Of an item that is not known here that is not known either, and so is said.
func guesses(r policy.Rule, c exchange.CatalogueItem) bool {
	if c.NameField != "" || c.Item == "" {
		return true
	}
	for _, views := range r.Fields {
		if slices.ContainsFunc(views, policy.Probes) {
			return true
		}
	}
	return false
}

// wording is one language of Paraphrase.
type wording struct{ language lang.Language }

func (w *wording) text(key string, args ...any) string {
	return messages.Format(w.language, key, args...)
}

// label returns the name of a value, or "" if it has none.
func (w *wording) label(kind string, value any) string {
	return messages.Lookup(fmt.Sprint(kind, ".", value)).In(w.language)
}

func (w *wording) pick(zh, en, code string) string {
	return cmp.Or(lang.Text{ZH: zh, EN: en}.In(w.language), code)
}

func (w *wording) period(p calendar.Period) string {
	return lang.Text{ZH: p.ZH(), EN: p.String()}.In(w.language)
}

// span says an ISO 8601 duration of years, months, weeks and days in words; another stays as it is.
func (w *wording) span(duration string) string {
	units := map[rune]calendar.Period{'Y': {N: 1, Unit: calendar.Years}, 'M': {N: 1, Unit: calendar.Months}, 'W': {N: 7, Unit: calendar.Days}, 'D': {N: 1, Unit: calendar.Days}}
	var parts []string
	n := 0
	for _, r := range strings.TrimPrefix(duration, "P") {
		if r >= '0' && r <= '9' {
			n = n*10 + int(r-'0')
			continue
		}
		p, known := units[r]
		if !known {
			return duration
		}
		p.N *= n
		parts, n = append(parts, w.period(p)), 0
	}
	return strings.Join(parts, w.text("comma"))
}

func (w *wording) name(terms []policy.Term, code string) string {
	for _, t := range terms {
		if t.Code == code {
			return w.pick(t.ZH, t.EN, code)
		}
	}
	return code
}

func (w *wording) dept(v Vocabulary, d exchange.Dept) string {
	return w.name(v.Depts, string(d)) + " (" + string(d) + ")"
}

// names renders the codes of a list.
func names[T ~string](w *wording, terms []policy.Term, list []T) string {
	out := make([]string, len(list))
	for i, c := range list {
		out[i] = w.text("quoted", w.name(terms, string(c)))
	}
	return strings.Join(out, w.text("comma"))
}

func (w *wording) bases(list []exchange.BasisKind) string {
	out := make([]string, len(list))
	for i, b := range list {
		out[i] = w.label("basis", b)
	}
	return strings.Join(out, w.text("comma"))
}

// fields lists the fields by mode, the most open first, and last those that
// are never shown.
func (w *wording) fields(b *strings.Builder, r policy.Rule, c exchange.CatalogueItem) {
	title := func(f exchange.Field) string {
		cf, _ := field(c, f)
		return w.pick(cf.Label(), cf.LabelEN(), string(f))
	}
	order := slices.Sorted(maps.Keys(r.Fields))
	if len(c.Fields) > 0 {
		order = order[:0]
		for _, cf := range c.Fields {
			order = append(order, cf.Name)
		}
	}
	for mode := exchange.Value; mode > exchange.Never; mode-- {
		var list []string
		for _, f := range order {
			for _, v := range r.Fields[f] {
				switch zh, en, total := c.DescribeTotal(v); {
				case v.Mode != mode:
				case total:
					list = append(list, w.pick(zh, strings.TrimPrefix(en, "whether "), v.Predicate))
				case mode == exchange.Predicate:
					list = append(list, title(f)+" ("+v.Predicate+")")
				default:
					list = append(list, title(f))
				}
			}
		}
		if len(list) > 0 {
			b.WriteString(w.text("line", w.label("mode", mode), strings.Join(list, w.text("comma"))))
		}
	}
	var never []string
	for _, f := range order {
		if len(r.Fields[f]) == 0 {
			never = append(never, title(f))
		}
	}
	if len(never) > 0 {
		b.WriteString(w.text("line", w.text("never"), strings.Join(never, w.text("comma"))))
	}
}

// ownRequests says how people prove their own requests, and what their representatives get.
func (w *wording) ownRequests(b *strings.Builder, r policy.Rule, c exchange.CatalogueItem) {
	if !slices.Contains(r.Basis, exchange.BasisSubjectRequest) {
		return
	}
	var logins, fields []string
	for _, login := range r.Logins {
		logins = append(logins, w.label("login", login))
	}
	b.WriteString(w.text("logins", cmp.Or(strings.Join(logins, w.text("comma")), w.text("any-login"))))
	for _, name := range r.Representatives {
		f, _ := c.Field(name)
		fields = append(fields, w.pick(f.Label(), f.LabelEN(), string(name)))
	}
	if fields != nil {
		b.WriteString(w.text("represented", strings.Join(fields, w.text("comma"))))
	}
}

// params says which periods may be requested.
func (w *wording) params(b *strings.Builder, r policy.Rule, c exchange.CatalogueItem) {
	for _, name := range paramNames(&r) {
		title := name
		if i := slices.IndexFunc(c.Params, func(p exchange.Param) bool { return p.Name == name }); i >= 0 {
			title = w.pick(c.Params[i].Title, c.Params[i].TitleEN, name)
		}
		b.WriteString(w.text("years-back", title, r.Params[name].MaxYearsBack))
		if months := r.Params[name].MaxMonths; months > 0 {
			b.WriteString(w.text("max-months", title, months))
		}
	}
}
