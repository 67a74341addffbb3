package signing

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// wording writes signed content as a title and sentences in one language. Which sentences there are depends on that
// content alone.
type wording struct {
	language lang.Language
	names    Names
	law      profile.Profile
}

func (w wording) text(key string, args ...any) string {
	if !messages.Has(key) { // it may end in a value from the payload, which must not pass for a sentence
		return ""
	}
	return messages.Format(w.language, key, args...)
}

// clause returns a further line of a sentence, or "" unless it applies.
func (w wording) clause(applies bool, key string, args ...any) string {
	if !applies {
		return ""
	}
	return "\n· " + w.text(key, args...)
}

func list[T any](w wording, values []T, word func(T) string) string {
	var words []string
	for _, v := range values {
		words = append(words, word(v))
	}
	return strings.Join(words, w.text("comma"))
}

// named lists codes of one kind with their names.
func named[T ~string](w wording, kind string, codes ...T) string {
	return list(w, codes, func(code T) string { return w.names.beside(w.language, kind, string(code)) })
}

func terms[T ~string](w wording, kind string, codes []T) (terms []policy.Term) {
	for _, code := range codes {
		name := named(w, kind, code)
		terms = append(terms, policy.Term{Code: string(code), ZH: name, EN: name})
	}
	return terms
}

func (w wording) unreadable(file string) []string { return []string{quote(file), w.text("unreadable")} }

func (w wording) rule(r policy.Rule) []string {
	if len(r.Statute) > 0 {
		r.Statute = []string{list(w, r.Statute, quote)}
	}
	fields := map[exchange.Field][]exchange.View{}
	for field, views := range r.Fields {
		fields[field] = slices.Clone(views)
		for i, v := range views {
			if _, total := v.Total(); v.Mode == exchange.Predicate && !total {
				fields[field][i].Predicate = w.predicate(v)
			}
		}
	}
	r.Fields = fields
	text := rule.Paraphrase(r, w.vocabulary(r), string(w.language))
	text = strings.ReplaceAll(text, "\n    ", w.text("semicolon")) // an indented line continues the previous one
	return strings.Split(strings.TrimSpace(text), "\n")
}

// vocabulary has exactly the rule's codes. With the node's catalogue, rule.Paraphrase would leave out a field that the
// node does not list, and the sentences about minors and guesses for some kinds of item.
func (w wording) vocabulary(r policy.Rule) rule.Vocabulary {
	item := w.item(r.Item, slices.Sorted(maps.Keys(r.Fields))...)
	item.NameField = "name"
	for _, t := range terms(w, paramOf(r.Item), slices.Collect(maps.Keys(r.Params))) {
		item.Params = append(item.Params, exchange.Param{Name: t.Code, Title: t.ZH, TitleEN: t.EN})
	}
	v := rule.Vocabulary{Law: w.law, Items: []exchange.CatalogueItem{item}, Purposes: terms(w, "purpose", r.Purposes)}
	for _, to := range append([]policy.Recipient{{Dept: r.Provider}}, r.To...) {
		name := cmp.Or(w.names.marked(w.language, "dept", string(to.Dept)), w.text("department"))
		v.Depts = append(v.Depts, policy.Term{Code: string(to.Dept), ZH: name, EN: name})
		v.Roles = append(v.Roles, terms(w, "role", to.Roles)...)
		v.Matters = append(v.Matters, terms(w, "matter", to.Matters)...)
	}
	return v
}

func (w wording) item(code exchange.Item, fields ...exchange.Field) exchange.CatalogueItem {
	title := named(w, "item", code)
	item := exchange.CatalogueItem{Item: code, Title: title, TitleEN: title}
	for _, f := range fields {
		title := named(w, fieldOf(code), f)
		item.Fields = append(item.Fields, exchange.CatalogueField{Name: f, Title: title, TitleEN: title})
	}
	return item
}

var predicateForm = regexp.MustCompile(`^([\w-]+)([<>]=)(-?\d+)$`)

func (w wording) predicate(v exchange.View) string {
	switch m := predicateForm.FindStringSubmatch(v.Predicate); {
	case m != nil && m[1] == string(v.Field):
		return w.text("predicate"+m[2], m[3])
	case m != nil && m[1] == "age":
		return w.text("predicate.age"+m[2], m[3])
	}
	return quote(v.Predicate)
}

func (w wording) restrictions(r policy.Restrictions) []string {
	lines := []string{w.text("own.title", named(w, "dept", r.Dept), r.ID)}
	for _, item := range r.Rolls {
		lines = append(lines, w.text("own.rolls", named(w, "item", item)))
	}
	if len(r.Limit) == 0 {
		return append(lines, w.text("own.none"))
	}
	for _, l := range r.Limit {
		who := w.text("own.everybody")
		if l.Unit != "" {
			who = w.text("own.unit", quote(string(l.Unit)))
		}
		what := w.text("own.everything")
		if l.Item != "" {
			what = named(w, "item", l.Item)
		}
		hours := cmp.Or(l.Hours, &policy.Hours{})
		lines = append(lines, w.text("own.scope", who, what, l.ID)+
			w.clause(len(l.Units) > 0, "own.units", named(w, "unit", l.Units...))+
			w.clause(len(l.Roles) > 0, "own.roles", named(w, "role", l.Roles...))+
			w.clause(len(l.Purposes) > 0, "own.purposes", named(w, "purpose", l.Purposes...))+
			w.clause(len(l.Never) > 0, "own.never", named(w, fieldOf(l.Item), l.Never...))+
			w.clause(l.Hours != nil, "own.hours", hours.From/60, hours.From%60, hours.To/60, hours.To%60)+
			w.clause(l.PerDay > 0, "own.per-day", l.PerDay)+
			w.clause(l.Signed, "own.signed"))
	}
	return lines
}

// person words the tickets of one operator.
func (w wording) person(tickets []authority.Ticket) (lines []string) {
	if len(tickets) == 0 {
		return nil
	}
	for _, t := range tickets {
		hasKey := t.Key != authority.Key{}
		lines = append(lines, w.text("ticket.role", named(w, "role", t.Role))+
			w.clause(t.Unit != "", "ticket.unit", quote(string(t.Unit)))+
			w.clause(hasKey, "ticket.key", Fingerprint(gm.Emmansun(), t.Key[:]))+
			w.clause(!hasKey, "ticket.no-key"))
	}
	return slices.Insert(lines, 0, named(w, "operator", tickets[0].Operator))
}
