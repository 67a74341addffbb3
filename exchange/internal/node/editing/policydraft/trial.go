package policydraft

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy"
	"xinqiao/policy/catalogue"
	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

// TrialMatter is a matter, and the files of a trial, where one person acts for every department.
type TrialMatter struct {
	Definition   matter.Definition
	Text         []byte // of the definition
	Baseline     string // the file's path
	Snapshot     governance.Snapshot
	Lead, Holder host.Config
	Supervisor   exchange.Operator // who joins the lead's operators
}

// Draft adds what the matter needs to the baseline, to the holder's catalogue and rules, and to the lead's operators
// and matters. It writes all these files or none, removes no permission, and signs nothing.
func (m TrialMatter) Draft(now time.Time) error {
	var vocabulary rule.Vocabulary
	baseline, err := fileedit.Edit(m.Baseline, func(text []byte) ([]byte, error) { return m.extend(text, &vocabulary) })
	if err != nil {
		return err
	}
	b, err := readBook(m.Holder, vocabulary, readRule)
	if err != nil {
		return err
	}
	items, err := fileedit.Edit(m.Holder.Catalogue, func(text []byte) (_ []byte, err error) {
		for _, n := range m.Definition.Needs {
			if n.Origin == matter.Exchange && err == nil {
				text, err = m.open(b, text, n, now)
			}
		}
		return text, err
	})
	if err != nil {
		return err
	}
	config, err := fileedit.Edit(host.ConfigFile(m.Lead), func(text []byte) ([]byte, error) {
		if slices.ContainsFunc(m.Lead.Operators, func(o host.Operator) bool { return o.ID == m.Supervisor }) {
			return text, nil
		}
		return fileedit.EditList(text, "operators", nil,
			fileedit.Mapping{}.With("id", string(m.Supervisor)).With("role", string(policy.Supervisor)))
	})
	if err != nil {
		return err
	}
	definition := fileedit.File{Content: m.Text,
		Path: filepath.Join(governance.MattersDir(m.Lead.Rules), "matter-"+string(m.Definition.Matter)+".yaml")}
	definition.Old, _ = os.ReadFile(definition.Path) // there is none the first time
	return fileedit.WriteAll(append(b.changes(), baseline, items, config, definition), host.ConfigFile(m.Holder))
}

// extend adds the matter's codes to the text of a baseline, and sets words to the result.
func (m TrialMatter) extend(text []byte, vocabulary *rule.Vocabulary) ([]byte, error) {
	d := m.Definition
	var parsed governance.RuleBook
	change, err := m.Snapshot.NewBaseline(text)
	m.Snapshot.Rules = &governance.RuleSnapshot{Baseline: change.Content}
	err = cmp.Or(err, parsed.LoadBaseline(m.Holder.Department, m.Snapshot))
	base := parsed.Baseline
	add := func(key string, list *[]policy.Term, code string, title matter.Text) {
		if err == nil && !slices.ContainsFunc(*list, func(t policy.Term) bool { return t.Code == code }) {
			*list = append(*list, policy.Term{Code: code})
			text, err = fileedit.EditList(text, key, nil,
				fileedit.Mapping{}.With("code", code).With("zh", title.ZH).With("en", title.EN))
		}
	}
	add("matters", &base.Matters, string(d.Matter), d.Title)
	add("purposes", &base.Purposes, string(d.Purpose), d.Title)
	add("roles", &base.Roles, string(policy.Supervisor), matter.Text{ZH: "负责人", EN: "supervisor"})
	for _, s := range d.Steps {
		add("purposes", &base.Purposes, string(s.Purpose), s.Title)
	}
	for _, n := range d.Needs {
		add("materials", &base.Materials, n.Type, n.Title)
		if err == nil && n.Basis != "" && !slices.Contains(base.Bases, n.Basis) {
			base.Bases = append(base.Bases, n.Basis)
			text, err = fileedit.Set(text, []string{"bases"}, fileedit.Sorted(base.Bases))
		}
	}
	*vocabulary = parsed.Vocabulary.WithBaseline(base)
	return text, err
}

// open offers what a need asks for in the text of the catalogue, and permits it in the book.
func (m TrialMatter) open(b book, text []byte, n matter.Need, now time.Time) (_ []byte, err error) {
	i := slices.IndexFunc(b.vocabulary.Items, func(c exchange.CatalogueItem) bool { return c.Item == n.Item })
	if i < 0 {
		return nil, exchange.Errorf("need %s: there is no item %s; run xinqiao item add %s --config %s --file FILE",
			n.ID, n.Item, n.Item, host.ConfigFile(m.Holder))
	}
	item, changed := &b.vocabulary.Items[i], false
	requester, purpose := m.Definition.Obtainer(n)
	if c := item.Conditions; c != nil && !slices.Contains(c.Purposes, purpose) {
		c.Purposes, changed = append(c.Purposes, purpose), true
	}
	var names []string
	for _, f := range item.Fields {
		names = append(names, string(f.Name)+" "+f.Title)
	}
	for _, v := range n.Views {
		at := slices.IndexFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == v.Field })
		if at < 0 {
			return nil, exchange.Errorf("need %s: %s has no field %s; use one of %q", n.ID, n.Item, v.Field, names)
		}
		if f := &item.Fields[at]; !f.Permits(v) || v.Predicate != "" && !slices.Contains(f.Predicates, v.Predicate) {
			f.Modes, changed = slices.Compact(slices.Sorted(slices.Values(append(f.Modes, v.Mode)))), true
			if v.Predicate != "" {
				f.Predicates = append(f.Predicates, v.Predicate)
			}
		}
	}
	r := b.permit(*item, requester, policy.GrantItem{Views: n.Views, Purposes: []exchange.Purpose{purpose}},
		now, now.AddDate(1, 0, 0), []matter.Definition{m.Definition})
	if err := b.put(r); err != nil || !changed {
		return text, err
	}
	if faults := catalogue.Check(*item); len(faults) > 0 {
		return nil, exchange.Errorf("need %s: %w", n.ID, faults[0])
	}
	item.Version++
	return itemdraft.PutEntry(text, *item)
}
