package itemdraft

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/node/internal/editing/fileedit"
	"xinqiao/policy"
)

// ruleTerms says who may request the item, and why.
type ruleTerms struct{ departments, purposes, matters, roles, bases, statutes []string }

// otherDepartments returns the members that could request the item and have not been chosen.
func (d *draft) otherDepartments() []policy.Term {
	return slices.DeleteFunc(slices.Clone(d.Book.Words.Depts), func(t policy.Term) bool {
		return t.Code == string(d.Config.Department) || slices.Contains(d.terms.departments, t.Code)
	})
}

func (d *draft) askRule() {
	words, t := d.Book.Words, &d.terms
	d.ask("allow", d.fieldNames(), d.setAllowed)
	t.departments = d.someOf("to", d.otherDepartments())
	t.purposes = d.someOf("purpose", words.Purposes)
	t.matters = d.someOf("matter", words.Matters)
	t.roles = d.someOf("role", words.Roles)
	var bases []policy.Term
	for _, basis := range d.Book.Baseline.Bases {
		bases = append(bases, policy.Term{Code: string(basis)})
	}
	t.bases, t.statutes = d.someOf("basis", bases), d.answers["statute"]
	if slices.Contains(t.bases, string(policy.StatutoryDuty)) && len(t.statutes) == 0 {
		t.statutes = []string{d.text("statute")}
	}
}

func (d *draft) setAllowed(answer string) error {
	for _, f := range d.fields {
		f.allowed, f.Predicates = exchange.Never, nil
	}
	for _, spec := range splitList(answer) {
		if strings.HasPrefix(spec, "count(") || strings.HasPrefix(spec, "sum(") {
			if err := d.allowTotal(strings.ReplaceAll(spec, " ", "")); err != nil {
				return err
			}
			continue
		}
		name, mode := cutColon(spec)
		f, err := d.field(name)
		if err = cmp.Or(err, checkChoices([]string{"", "exists", "compare", "mask", "value"}, mode)); err != nil {
			return err
		}
		if f.allowed != exchange.Never {
			return fmt.Errorf("%s is given with two modes", name)
		}
		if f.allowed, err = exchange.ParseMode(cmp.Or(mode, "value")); err != nil {
			return err
		}
	}
	return nil
}

func (d *draft) slug() string {
	return fmt.Sprintf("%.58s", strings.ReplaceAll(string(d.Item), "/", "-"))
}

// ruleName returns an unused rule ID, and the path of an unused file of that name.
func (d *draft) ruleName() (id, path string) {
	for n := 1; ; n++ {
		id = fmt.Sprintf("%s-%02d", d.slug(), n)
		path = filepath.Join(d.Config.Rules, id+".yaml")
		_, err := os.Lstat(path)
		if err != nil && !slices.ContainsFunc(d.Book.Rules, func(r policy.Rule) bool { return r.ID == id }) {
			return id, path
		}
	}
}

// ruleText returns a rule that permits what was answered and nothing else, for one year.
func (d *draft) ruleText(id string) []byte {
	var text []byte
	line := func(format string, args ...any) { text = fmt.Appendf(text, format+"\n", args...) }
	day := func(years, days int) string {
		return d.Now.In(exchange.Zone()).AddDate(years, 0, days).Format(time.DateOnly)
	}
	t := d.terms
	line("# Whatever this rule does not list is denied. Review it before signing; see xinqiao manual govern/rules.")
	line("rule: %s\nitem: %s\nprovider: %s\nto:", id, d.Item, fileedit.Scalar(string(d.Config.Department)))
	for _, dept := range t.departments {
		line("  - {dept: %s, matters: %s, roles: %s}", fileedit.Scalar(dept), fileedit.Sequence(t.matters),
			fileedit.Sequence(t.roles))
	}
	line("purposes: %s\nbasis: %s", fileedit.Sequence(t.purposes), fileedit.Sequence(t.bases))
	if len(t.statutes) > 0 {
		line("statute: %s", fileedit.Sequence(t.statutes))
	}
	line("fields:")
	var open, closed mapping
	for _, f := range d.fields {
		modes := f.allowed.String()
		if totals := "{predicate: " + fileedit.Sequence(f.Predicates) +
			"}"; len(f.Predicates) > 0 && f.allowed == exchange.Never {
			modes = totals
		} else if len(f.Predicates) > 0 {
			modes = "[" + modes + ", " + totals + "]"
		}
		line("  %s: %s", fileedit.Scalar(string(f.Name)), modes)
		if f.allowed == exchange.Never {
			closed = append(closed, pair(string(f.Name), "value"))
		}
		if modes != exchange.Never.String() {
			open = append(open, pair(string(f.Name), fileedit.Encoded(modes)))
		}
	}
	if len(d.params) > 0 {
		line("params:%s", d.paramLines())
	}
	line("limits: {per_case: 10, batch: 1}\nretain: P30D\nonward: deny")
	line("valid: {from: %s, to: %s}", day(0, 0), day(1, 0))
	line("examples: # checked whenever the rule is read; update them when you change it")
	line("  - allow: {views: %s}", open.Flow())
	line("  - allow: {at: %s, views: %s}", day(1, -1), open[:1].Flow())
	deny := func(condition string, views mapping, reason string) {
		line("  - deny: {%sviews: %s}\n    because: %s", condition, views[:1].Flow(), reason)
	}
	deny("at: "+day(1, 0)+", ", open, "rule_expired")
	deny("authority: withdrawn, ", open, "withdrawn")
	deny("grant: missing, ", open, "no_grant")
	if others := d.otherDepartments(); len(others) > 0 {
		deny("dept: "+fileedit.Scalar(others[0].Code)+", ", open, "no_rule")
	}
	if closed != nil {
		deny("", closed, "field")
	}
	return text
}
