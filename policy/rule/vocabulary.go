package rule

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// Vocabulary is the closed set of words that files may use. The authority's
// baseline carries the code lists, the members' catalogues carry the items.
type Vocabulary struct {
	Depts    []policy.Term
	Matters  []policy.Term
	Purposes []policy.Term
	Roles    []policy.Term
	Items    []exchange.CatalogueItem
	Law      profile.Profile // the baseline's
	// Published says that the text stands on the ledger, where its author has
	// checked it: items and fields that no catalogue here has are accepted, examples about
	// them are not played, and without Depts any department will do. Otherwise a
	// department could stop everybody's decisions by emptying its own catalogue, and
	// nobody could read old rules without knowing all members of then.
	Published bool

	anyCode bool // there are no code lists: see ReadRule
}

// allowed returns the codes that the list at n may have.
func (v *Vocabulary) allowed(n node, terms []policy.Term) []string {
	if v.anyCode {
		return n.texts()
	}
	return codes(terms)
}

// dept reads the name of a department.
func (v *Vocabulary) dept(n node) exchange.Dept {
	if !v.Published || v.Depts != nil {
		return code[exchange.Dept](n, "department", codes(v.Depts))
	}
	d := exchange.Dept(n.text())
	if d != "" && !d.Valid() {
		n.fail("%q is not the name of a department", d)
	}
	return d
}

// depts reads a list of departments, each once.
func (v *Vocabulary) depts(n node) []exchange.Dept {
	return each(n, v.dept)
}

// setItem reads the name of an item.
func (v *Vocabulary) setItem(to *exchange.Item, n node) {
	if n.at == nil {
		return
	}
	if !v.Published {
		*to = code[exchange.Item](n, "item", itemNames(*v))
		return
	}
	if *to = exchange.Item(n.text()); !to.Valid() {
		n.fail("%q is not the name of an item", n.text())
	}
}

// WithBaseline returns v with the code lists and the law of the baseline in place of its own.
func (v Vocabulary) WithBaseline(b policy.Baseline) Vocabulary {
	v.Matters, v.Purposes, v.Roles, v.Law = b.Matters, b.Purposes, b.Roles, b.Law
	return v
}

func (v *Vocabulary) item(i exchange.Item) (exchange.CatalogueItem, bool) {
	for _, c := range v.Items {
		if c.Item == i {
			return c, true
		}
	}
	return exchange.CatalogueItem{}, false
}

func field(c exchange.CatalogueItem, f exchange.Field) (exchange.CatalogueField, bool) {
	for _, cf := range c.Fields {
		if cf.Name == f {
			return cf, true
		}
	}
	return exchange.CatalogueField{}, false
}

func (v *Vocabulary) hasField(f exchange.Field) bool {
	for _, c := range v.Items {
		if _, ok := field(c, f); ok {
			return true
		}
	}
	return false
}

func (v *Vocabulary) hasClass(class string) bool {
	return slices.ContainsFunc(v.Items, func(c exchange.CatalogueItem) bool { return c.Item.Class() == class })
}

func codes(terms []policy.Term) []string {
	out := make([]string, len(terms))
	for i, t := range terms {
		out[i] = t.Code
	}
	return out
}

// maxChoices is the longest list of codes that a message repeats.
const maxChoices = 30

// code reads one code that must be in the list.
func code[T ~string](n node, what string, known []string) T {
	s := n.text()
	switch {
	case s == "" || slices.Contains(known, s):
	case len(known) > maxChoices:
		n.fail("unknown %s %q: it is not among the %d that are listed", what, s, len(known))
	default:
		n.fail("unknown %s %q: want one of %q", what, s, known)
	}
	return T(s)
}

// codeList reads a list of codes that must be in the list, each once.
func codeList[T ~string](n node, what string, known []string) []T {
	return each(n, func(e node) T { return code[T](e, what, known) })
}

// each reads a list of codes, each once.
func each[T ~string](n node, read func(node) T) []T {
	var out []T
	for _, e := range n.list() {
		w := read(e)
		if w != "" && slices.Contains(out, w) {
			e.fail("%q stands twice", w)
			continue
		}
		out = append(out, w)
	}
	return out
}
