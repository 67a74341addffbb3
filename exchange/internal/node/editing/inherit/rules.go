package inherit

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/rulefile"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// rules adds the predecessors' rules for the items that have no rule file yet.
func (d *drafter) rules(tasks []governance.Inherited[exchange.Item]) error {
	own, _, err := governance.ReadRules(d.cfg.Rules)
	if err != nil {
		return err
	}
	ruled := map[exchange.Item]bool{}
	ids := map[string]bool{}
	for name, text := range own {
		r, err := rule.ReadRule(name, text)
		if err != nil {
			return err
		}
		ruled[r.Item] = true
		ids[r.ID] = true
	}
	for _, from := range slices.Sorted(maps.Keys(d.snapshot.Estates)) {
		files := d.snapshot.Estates[from].RuleFiles
		for _, name := range slices.Sorted(maps.Keys(files)) {
			was, err := rule.ReadRule(name, files[name])
			task := governance.Inherited[exchange.Item]{Name: was.Item, From: from}
			if err != nil || ruled[was.Item] || !slices.Contains(tasks, task) {
				continue
			}
			id := was.ID
			for n := 2; ids[id] || own[id+".yaml"] != nil; n++ {
				id = fmt.Sprintf("%.58s-%d", was.ID, n)
			}
			ids[id] = true
			text, err := d.rewriteRule(files[name], was, id, d.snapshot.Catalogue.Entry(from, was.Item).CatalogueItem)
			if err != nil {
				return fmt.Errorf("%s: %s: %w", from, name, err)
			}
			if text != nil {
				d.add(filepath.Join(d.cfg.Rules, id+".yaml"), text)
			}
		}
	}
	return nil
}

// rewriteRule makes a predecessor's rule this department's own. It returns nil if no other recipient is left.
func (d *drafter) rewriteRule(text []byte, was policy.Rule, id string, item exchange.CatalogueItem) ([]byte, error) {
	var book governance.RuleBook
	if err := book.LoadBaseline(d.cfg.Department, d.snapshot); err != nil {
		return nil, err
	}
	next := was
	next.ID = id
	next.Provider = d.cfg.Department
	next.To = slices.DeleteFunc(slices.Clone(was.To), func(to policy.Recipient) bool {
		return to.Dept == next.Provider
	})
	if len(next.To) == 0 {
		return nil, nil
	}
	text, err := fileedit.Set(text, []string{"provider"}, string(next.Provider))
	if err == nil {
		text, err = fileedit.Set(text, []string{"rule"}, id)
	}
	if err != nil {
		return nil, err
	}
	item.Holder = next.Provider
	book.Vocabulary.Items = []exchange.CatalogueItem{item}
	if rewritten, err := rulefile.Rewrite(text, was, next, book.Vocabulary); err == nil {
		return rewritten, nil
	}
	return text, nil // it no longer fits the baseline or the item, and xinqiao policy check says where
}
