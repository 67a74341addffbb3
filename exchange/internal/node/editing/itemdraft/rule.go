package itemdraft

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/rulefile"
	"xinqiao/policy"
)

// ruleTerms says who may request the item, and why.
type ruleTerms struct {
	departments, purposes, matters, roles, bases, statutes []string
	limits                                                 policy.Limits // of a match
}

// otherDepartments returns the members that could request the item.
func (d *draft) otherDepartments() []policy.Term {
	return slices.DeleteFunc(slices.Clone(d.Book.Vocabulary.Depts), func(t policy.Term) bool {
		return t.Code == string(d.Config.Department)
	})
}

func (d *draft) askRule() {
	vocabulary, t := d.Book.Vocabulary, &d.terms
	d.ask("allow", d.fieldNames(), d.setAllowed)
	t.departments = d.someOf("to", d.otherDepartments())
	t.purposes = d.someOf("purpose", vocabulary.Purposes)
	t.matters = d.someOf("matter", vocabulary.Matters)
	if !slices.Equal(d.answers["basis"], []string{string(exchange.BasisSubjectRequest)}) {
		t.roles = d.someOf("role", vocabulary.Roles)
	}
	var bases []policy.Term
	for _, basis := range d.Book.Baseline.Bases {
		bases = append(bases, policy.Term{Code: string(basis)})
	}
	if d.Match {
		bases = []policy.Term{{Code: string(exchange.BasisStatutoryDuty)}}
	}
	t.bases, t.statutes = d.someOf("basis", bases), d.answers["statute"]
	if slices.Contains(t.bases, string(exchange.BasisStatutoryDuty)) && len(t.statutes) == 0 {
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
			return exchange.Errorf("%s is given with two modes", name)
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
func (d *draft) ruleText(id string) ([]byte, error) {
	today := d.Clock().In(exchange.Zone())
	r := rulefile.Default(d.entry, today, today.AddDate(1, 0, 0))
	r.ID = id
	r.Purposes = typed[exchange.Purpose](d.terms.purposes)
	r.Basis = typed[exchange.BasisKind](d.terms.bases)
	r.Statute = d.terms.statutes
	r.Limits.Batch = 1
	if d.Match {
		r.Limits = d.terms.limits
	}
	for _, dept := range d.terms.departments {
		r.To = append(r.To, policy.Recipient{Dept: exchange.Dept(dept),
			Matters: typed[exchange.Matter](d.terms.matters), Roles: typed[exchange.Role](d.terms.roles)})
	}
	var order []exchange.Field
	for _, f := range d.fields {
		var views []exchange.View
		if f.allowed != exchange.Never {
			views = append(views, exchange.View{Field: f.Name, Mode: f.allowed})
		}
		for _, predicate := range f.Predicates {
			views = append(views, exchange.View{Field: f.Name, Mode: exchange.Predicate, Predicate: predicate})
		}
		r.Fields[f.Name] = views
		order = append(order, f.Name)
	}
	vocabulary := d.Book.Vocabulary
	vocabulary.Items = []exchange.CatalogueItem{d.entry}
	return rulefile.Rewrite(nil, policy.Rule{}, r, vocabulary, order...)
}

func typed[T ~string](codes []string) (list []T) {
	for _, code := range codes {
		list = append(list, T(code))
	}
	return list
}
