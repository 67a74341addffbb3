package policydraft

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/rulefile"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy"
	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

// A book is a department's rule files, with edits that are not written yet.
type book struct {
	dir          string
	vocabulary   rule.Vocabulary
	saved, texts map[string][]byte
	rules        map[string]policy.Rule // by file name; without those that cannot be parsed
	read         func(text []byte) (policy.Rule, bool)
}

func readBook(c host.Config, vocabulary rule.Vocabulary, read func([]byte) (policy.Rule, bool)) (b book, err error) {
	b = book{dir: c.Rules, vocabulary: vocabulary, read: read}
	if b.vocabulary.Items, err = host.ReadAllItems(c); err != nil {
		return b, err
	}
	b.saved, _, err = governance.ReadRules(c.Rules)
	b.texts, b.rules = maps.Clone(b.saved), b.parse(b.saved)
	return b, err
}

// parse ignores the catalogue and the baseline, so that a rule which no longer fits them can be shown and repaired.
func (b book) parse(texts map[string][]byte) map[string]policy.Rule {
	rules := map[string]policy.Rule{}
	for name, text := range texts {
		if r, ok := b.read(text); ok {
			rules[name] = r
		}
	}
	return rules
}

// readRule is a book's read function for one use.
func readRule(text []byte) (policy.Rule, bool) {
	r, err := rule.ReadRule("", text)
	return r, err == nil
}

// find returns the name of the first file whose rule matches, or "".
func (b book) find(match func(policy.Rule) bool) string {
	for _, name := range slices.Sorted(maps.Keys(b.rules)) {
		if match(b.rules[name]) {
			return name
		}
	}
	return ""
}

// overlap returns the file of another rule that opens r's item to one of its departments for one of its purposes.
func (b book) overlap(r policy.Rule) string {
	return b.find(func(o policy.Rule) bool {
		return o.ID != r.ID && o.Item == r.Item &&
			slices.ContainsFunc(o.Purposes, func(p exchange.Purpose) bool { return slices.Contains(r.Purposes, p) }) &&
			slices.ContainsFunc(o.To, func(to policy.Recipient) bool { return recipient(r, to.Dept) >= 0 })
	})
}

func recipient(r policy.Rule, dept exchange.Dept) int {
	return slices.IndexFunc(r.To, func(to policy.Recipient) bool { return to.Dept == dept })
}

func (b book) file(id string) string { return b.find(func(r policy.Rule) bool { return r.ID == id }) }

// put replaces the rule with r's ID, or adds r under a new ID.
func (b book) put(r policy.Rule) (err error) {
	name := b.file(r.ID)
	for n := 1; name == ""; n++ {
		r.ID = fmt.Sprintf("%.55s-%02d", strings.ReplaceAll(string(r.Item), "/", "-"), n)
		if b.texts[r.ID+".yaml"] == nil && b.file(r.ID) == "" {
			name = r.ID + ".yaml"
		}
	}
	b.texts[name], err = rulefile.Rewrite(b.texts[name], b.rules[name], r, b.vocabulary)
	maps.Copy(b.rules, b.parse(map[string][]byte{name: b.texts[name]}))
	return err
}

// changes returns the files to write or remove.
func (b book) changes() (files []fileedit.File) {
	for name := range b.rules {
		if text := b.texts[name]; !slices.Equal(text, b.saved[name]) {
			files = append(files,
				fileedit.File{Path: filepath.Join(b.dir, name), Content: text, Old: b.saved[name], Remove: text == nil})
		}
	}
	return files
}

// permit returns a rule under which a requester gets what it wants in those of the matters that need it. Two rules
// cannot overlap, so the result may be an existing rule, widened.
func (b book) permit(item exchange.CatalogueItem, requester exchange.Dept, wanted policy.GrantItem, from, to time.Time,
	matters []matter.Definition) policy.Rule {
	r := rulefile.Default(item, from, to)
	r.Purposes, r.To = wanted.Purposes, []policy.Recipient{{Dept: requester}}
	for _, role := range b.vocabulary.Roles { // a matter does not say who handles it
		if role.Code != string(policy.Supervisor) {
			r.To[0].Roles = append(r.To[0].Roles, exchange.Role(role.Code))
		}
	}
	if name := b.overlap(r); name != "" {
		r = b.rules[name]
		r.To, r.Fields, r.Params = slices.Clone(r.To), maps.Clone(r.Fields), maps.Clone(r.Params)
		r.Purposes = slices.Concat(r.Purposes, wanted.Purposes)
		r.NotBefore = slices.MinFunc([]time.Time{r.NotBefore, from}, time.Time.Compare)
		r.NotAfter = slices.MaxFunc([]time.Time{r.NotAfter, to}, time.Time.Compare)
	}
	for _, v := range wanted.Views {
		if f, _ := item.Field(v.Field); v.Mode == exchange.Predicate && !slices.Contains(f.Predicates, v.Predicate) {
			v = exchange.View{Field: v.Field, Mode: exchange.Value} // a rule can name only the catalogue's predicates
		}
		if !slices.ContainsFunc(r.Fields[v.Field], func(have exchange.View) bool { return have.Covers(v) }) {
			r.Fields[v.Field] = append(r.Fields[v.Field], v)
		}
	}
	who := &r.To[recipient(r, requester)]
	for _, d := range matters {
		for _, n := range d.Needs {
			if by, purpose := d.Obtainer(n); by == requester && n.Item == item.Item &&
				slices.Contains(n.Holders, item.Holder) && slices.Contains(wanted.Purposes, purpose) {
				who.Matters, r.Basis = append(who.Matters, d.Matter), append(r.Basis, n.Basis)
				widenParams(r.Params, n.ParamsAt(from), from)
				for _, s := range n.Statute {
					r.Statute = fileedit.Sorted(append(slices.Clip(r.Statute), s.Citation()))
				}
			}
		}
	}
	return r
}

// widenParams raises the limits until they admit the periods, also after the next turn of the year.
func widenParams(limits map[string]policy.ParamLimit, periods exchange.Params, at time.Time) {
	for name, limit := range limits {
		if p, _, ok := exchange.ParsePeriod(periods[name]); ok {
			limit.MaxYearsBack = uint32(max(int(limit.MaxYearsBack), at.Year()+1-p.First.Year()))
			if limit.MaxMonths > 0 {
				limit.MaxMonths = max(limit.MaxMonths, uint32(p.Months()))
			}
			limits[name] = limit
		}
	}
}

// item returns an entry of the department's catalogue, or the zero entry.
func (b book) item(name exchange.Item) (item exchange.CatalogueItem) {
	if i := slices.IndexFunc(b.vocabulary.Items, func(c exchange.CatalogueItem) bool { return c.Item == name }); i >= 0 {
		item = b.vocabulary.Items[i]
	}
	return item
}
