package web

import (
	"net/http"
	"slices"
	"strings"
)

// A Section is a part of the menu.
type Section int

// The sections, in order. The first has no heading.
const (
	Top Section = iota
	Use
	Provide
	Oversight
	Ledger
	Organisation
)

// A Link is an item of the menu.
type Link struct {
	If   func(*Request) bool // if set, whether the menu has it now
	Also []string            // the paths of its pages that are not below its address

	section      Section
	key, address string
	roles        Roles
}

// Page adds the route of a page, and its item in the menu. key is that of the item's text.
func (a *Area) Page(section Section, key, path string, roles Roles, show Handler) *Link {
	a.Handle(http.MethodGet+" "+path, roles, show)
	return a.Link(section, key, path, roles)
}

// Link adds an item to the menu.
func (a *Area) Link(section Section, key, address string, roles Roles) *Link {
	link := &Link{section: section, key: key, address: address, roles: roles}
	a.links = append(a.links, link)
	return link
}

type menuItem struct {
	Heading       string // of the section that the item begins
	Text, Address string
	Current       bool
}

// menu lists the pages that the officer may open.
func (r *Request) menu() (items []menuItem) {
	headings := []string{Use: "use", Provide: "provide", Oversight: "oversight", Ledger: "ledger",
		Organisation: "organisation"}
	within := func(path string) bool { return strings.HasPrefix(r.URL.Path+"/", path+"/") }
	section := Top
	for _, l := range r.server.links {
		if !r.Is(l.roles) || l.If != nil && !l.If(r) {
			continue
		}
		item := menuItem{Text: r.T(l.key), Address: l.address,
			Current: within(l.address) || slices.ContainsFunc(l.Also, within)}
		if l.section != section {
			section = l.section
			item.Heading = r.T("menu.section." + headings[section])
		}
		items = append(items, item)
	}
	return items
}
