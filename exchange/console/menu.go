package console

import (
	"net/http"
	"strings"
)

type menuItem struct {
	Key, Address string
	roles        roles
}

type menuLink struct {
	menuItem
	Current bool
}

// A menuSection is a part of the sidebar.
type menuSection struct {
	Key   string // of its heading; may be empty
	Links []menuLink
}

// section puts the menu items of areas under a heading.
func section(key string, areas ...area) []area {
	for i := range areas {
		areas[i].section = key
	}
	return areas
}

// menu lists the pages that the request's officer may open.
func (c *console) menu(r *http.Request) (sections []menuSection) {
	path := r.URL.Path
	if path == "/console/person" || strings.HasPrefix(path, "/console/entries/") {
		path = "/console/ledger"
	}
	for _, a := range c.areas {
		for _, item := range a.menu {
			if !item.roles.has(visitOf(r).role) || a.inMenu != nil && !a.inMenu(r) {
				continue
			}
			if len(sections) == 0 || sections[len(sections)-1].Key != a.section {
				sections = append(sections, menuSection{Key: a.section})
			}
			last := &sections[len(sections)-1]
			below := item.Address != "/console/" && strings.HasPrefix(path, item.Address+"/")
			last.Links = append(last.Links, menuLink{item, path == item.Address || below})
		}
	}
	return sections
}
