package api

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fieldname"
)

// Limits of a page.
const (
	defaultLimit = 50
	maxLimit     = 200
)

// query returns the request's parameters, each of which must be allowed and,
// unless it is repeatable, stand once.
func query(r *http.Request, repeatable string, allowed ...string) (url.Values, error) {
	q, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, invalid(exchange.CodeField, "", "the query string is malformed")
	}
	for name, values := range q {
		switch {
		case name == "subject":
			return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
				Msg:  "identifiers must not appear in a URL",
				Hint: "POST the search to /api/v1/ledger/entries/search"}
		case name != repeatable && !slices.Contains(allowed, name):
			return nil, invalid(exchange.CodeField, "", "the query has an unknown parameter %s",
				fieldname.Quote("", name))
		case name != repeatable && len(values) > 1:
			return nil, invalid(exchange.CodeField, "", "the query parameter %s appears twice", name)
		}
	}
	return q, nil
}

func limitOf(s string) (int, error) {
	if s == "" {
		return defaultLimit, nil
	}
	n, err := strconv.Atoi(s)
	if err != nil || n < 1 || n > maxLimit {
		return 0, invalid(exchange.CodeField, "/limit", "limit is not a number from 1 to %d", maxLimit)
	}
	return n, nil
}

func itemKey(c exchange.CatalogueItem) string { return string(c.Holder) + " " + string(c.Item) }

func (s *server) catalogue(w http.ResponseWriter, r *http.Request, sys System) error {
	q, err := query(r, "", "q", "cursor", "limit")
	if err != nil {
		return err
	}
	limit, err := limitOf(q.Get("limit"))
	if err != nil {
		return err
	}
	l := s.listing(sys, "catalogue", q.Get("q"))
	after, err := l.place(q.Get("cursor"))
	if err != nil {
		return err
	}
	items, err := s.cfg.Catalogue.Catalogue(r.Context())
	if err != nil {
		return err
	}
	from, known := slices.BinarySearchFunc(items, after, func(c exchange.CatalogueItem, key string) int { return cmp.Compare(itemKey(c), key) })
	if known {
		from++
	}
	page := CataloguePage{Items: []exchange.CatalogueItem{}}
	want := strings.ToLower(q.Get("q"))
	for _, c := range items[from:] {
		if !mentions(c, want) {
			continue
		}
		if len(page.Items) == limit {
			page.Next = l.cursor(itemKey(page.Items[limit-1]))
			break
		}
		page.Items = append(page.Items, c)
	}
	return s.keepableJSON(w, r, page)
}

func mentions(c exchange.CatalogueItem, want string) bool {
	if want == "" || holds(string(c.Holder), want) || holds(string(c.Item), want) || holds(c.Title, want) || holds(c.TitleEN, want) {
		return true
	}
	for _, f := range c.Fields {
		if holds(f.Title, want) || holds(f.TitleEN, want) || holds(string(f.Name), want) {
			return true
		}
	}
	return false
}

// holds reports whether text has want in it, which is in lower case and not empty. A search
// asks this of every text of thousands of items, so it makes none anew.
func holds(text, want string) bool {
	for i := 0; i+len(want) <= len(text); i++ {
		first := text[i]
		if 'A' <= first && first <= 'Z' {
			first += 'a' - 'A'
		}
		if first == want[0] && strings.EqualFold(text[i:i+len(want)], want) {
			return true
		}
	}
	return false
}

// catalogueItem returns the item as each department that holds it describes it.
func (s *server) catalogueItem(w http.ResponseWriter, r *http.Request, _ System) error {
	want := exchange.Item(r.PathValue("class") + "/" + r.PathValue("name"))
	if !want.Valid() {
		return invalid(exchange.CodeField, "", `the item in the address does not have the form "class/name"`)
	}
	items, err := s.cfg.Catalogue.Catalogue(r.Context())
	if err != nil {
		return err
	}
	page := CataloguePage{}
	for _, c := range items {
		if c.Item == want {
			page.Items = append(page.Items, c)
		}
	}
	if len(page.Items) == 0 {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Msg: "no department's catalogue has this item"}
	}
	return s.keepableJSON(w, r, page)
}

// schema returns what the records of a department's item look like.
func (s *server) schema(w http.ResponseWriter, r *http.Request, _ System) error {
	want, holder := exchange.Item(r.PathValue("class")+"/"+r.PathValue("name")), exchange.Dept(r.PathValue("holder"))
	if !want.Valid() || !holder.Valid() {
		return invalid(exchange.CodeField, "", `the address does not have the form "department/class/name" at its end`)
	}
	items, err := s.cfg.Catalogue.Catalogue(r.Context())
	if err != nil {
		return err
	}
	i := slices.IndexFunc(items, func(c exchange.CatalogueItem) bool { return c.Item == want && c.Holder == holder })
	if i < 0 {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeUnknownItem, Msg: "the department's catalogue does not have this item"}
	}
	return s.keepableJSON(w, r, items[i].Schema())
}
