package server

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/core/everyday"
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
	page := api.CataloguePage{Items: []exchange.CatalogueItem{}}
	matches := s.itemMatcher(q.Get("q"))
	for _, c := range items[from:] {
		if !matches(c) {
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

// itemMatcher returns a function that reports whether a search finds an item.
func (s *server) itemMatcher(text string) func(exchange.CatalogueItem) bool {
	search := everyday.Parse(text)
	byHolder := map[exchange.Dept]everyday.Search{} // what the holder's names leave to be found
	return func(c exchange.CatalogueItem) bool {
		rest, known := byHolder[c.Holder]
		if !known {
			rest = search.Without(string(c.Holder))
			if name := s.cfg.DepartmentName; name != nil && len(rest) > 0 {
				rest = rest.Without(name(c.Holder, "zh-CN"), name(c.Holder, "en"))
			}
			byHolder[c.Holder] = rest
		}
		return len(rest.WithoutItem(&c).WithoutFields(c.Fields...)) == 0
	}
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
	page := api.CataloguePage{}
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
