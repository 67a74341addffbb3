package public

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/everyday"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

// A page is the input of a template. Its own data is V.
type page struct {
	site                    *site
	Lang                    lang.Language
	Template, Section, Name string
	Portal                  string // its address, or ""
	V                       any

	// Of a list:
	Number, Count  int
	Previous, Next string
}

// With returns the page with other data, for a shared template.
func (p page) With(v any) page {
	p.V = v
	return p
}

// T returns the text of a key. A missing key shows itself.
func (p page) T(key string, args ...any) string { return messages.Format(p.Lang, key, args...) }

// Other returns the page in the other language.
func (p page) Other() page {
	p.Lang = p.Lang.Other()
	return p
}

// Link returns the file of a page in this page's language.
func (p page) Link(name string) string {
	return name + lang.Text{ZH: ".html", EN: ".en.html"}.In(p.Lang)
}

// Sections lists the menu.
func (page) Sections() []string {
	return []string{"index", "matters", "catalogue", "refusals", "register", "topics"}
}

// Report returns the site's indicators and checkpoint.
func (p page) Report() Report { return p.site.report }

// Pick chooses a text by language. It falls back to Chinese.
func (p page) Pick(zh, en string) string { return cmp.Or(lang.Text{ZH: zh, EN: en}.In(p.Lang), zh) }

// Dept names a department. A former member has its ID.
func (p page) Dept(d exchange.Dept) string {
	return cmp.Or(p.Pick(p.site.names[d].ZH, p.site.names[d].EN), string(d))
}

// Checked returns a free text from the ledger, unless it has personal data.
func (p page) Checked(text string) string {
	if p.site.scanner.Scan(text) != "" {
		return p.T("withheld")
	}
	return text
}

// Synonyms returns the everyday words as JSON, for the search.
func (page) Synonyms() (string, error) {
	text, err := json.Marshal(everyday.Synonyms())
	return string(text), err
}

// Day formats a time as a day in Beijing.
func (page) Day(t time.Time) string { return t.In(exchange.Zone()).Format(time.DateOnly) }

// Hex formats a hash.
func (page) Hex(d gm.Digest) string { return hex.EncodeToString(d[:]) }

// InRegister reports whether the site has a page for a register item.
func (p page) InRegister(id string) bool {
	item, known := p.site.register[id]
	return known && !item.Topic
}

// A needGroup lists the materials of a matter that are provided in one way.
type needGroup struct {
	Key   string
	Needs []matter.Need
}

// distinct lists a material once for each person, however many steps need it. It is optional only if it is in every
// step. Different exceptions stay apart, so that each reason is shown.
func distinct(needs []matter.Need) (list []matter.Need) {
	type material struct {
		title     string
		exception matter.Exception
	}
	listed := map[material][]string{} // roles
	for _, optional := range []bool{false, true} {
		for _, n := range needs {
			if n.Optional != optional {
				continue
			}
			m := material{n.Title.ZH, *cmp.Or(n.Exception, &matter.Exception{})}
			roles, known := listed[m]
			n.Parties = slices.DeleteFunc(slices.Clone(n.Parties),
				func(role string) bool { return slices.Contains(roles, role) })
			listed[m] = append(roles, n.Parties...)
			if !known || len(n.Parties) > 0 {
				list = append(list, n)
			}
		}
	}
	return list
}

// Needs groups a matter's materials, beginning with those to bring.
func (page) Needs(d matter.Definition) []needGroup {
	groups := []needGroup{{Key: "bring"}, {Key: "deposit"}, {Key: "state"}, {Key: "spared"}}
	at := map[matter.Origin]int{matter.Upload: 0, matter.Deposit: 1, matter.Declared: 2, matter.Exchange: 3,
		matter.Own: 3}
	for _, n := range d.Needs {
		groups[at[n.Origin]].Needs = append(groups[at[n.Origin]].Needs, n)
	}
	for i := range groups {
		groups[i].Needs = distinct(groups[i].Needs)
	}
	var first []needGroup
	if len(groups[0].Needs)+len(groups[1].Needs) == 0 {
		first = []needGroup{{Key: "nothing"}}
	}
	return append(first, slices.DeleteFunc(groups, func(g needGroup) bool { return len(g.Needs) == 0 })...)
}

// Parties names those of a matter's parties who need a material.
func (p page) Parties(d matter.Definition, n matter.Need) string {
	var names []string
	for _, role := range n.Parties {
		for _, party := range d.Parties {
			if party.Role == role {
				names = append(names, p.Pick(party.Title.ZH, party.Title.EN))
			}
		}
	}
	return strings.Join(names, p.T("comma"))
}
