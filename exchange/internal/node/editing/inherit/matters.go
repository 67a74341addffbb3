package inherit

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
)

// matters adds the predecessors' definitions of the matters that have no file yet.
func (d *drafter) matters(tasks []governance.Inherited[exchange.Matter]) error {
	own, err := governance.ReadMatters(d.cfg.Rules)
	if err != nil {
		return err
	}
	files, err := matterfile.ParseBundle(d.cfg.Department, 0, own)
	if err != nil {
		return err
	}
	for _, from := range slices.Sorted(maps.Keys(d.snapshot.Estates)) {
		texts := d.snapshot.Estates[from].MatterFiles
		for _, name := range slices.Sorted(maps.Keys(texts)) {
			was, err := matterfile.Parse(name, texts[name])
			task := governance.Inherited[exchange.Matter]{Name: was.Matter, From: from}
			drafted := func(f matterfile.File) bool { return f.Matter == was.Matter }
			if err != nil || !slices.Contains(tasks, task) || slices.ContainsFunc(files, drafted) {
				continue
			}
			text, err := d.rewriteMatter(texts[name], was.Definition)
			if err != nil {
				return fmt.Errorf("%s: %s: %w", from, name, err)
			}
			d.add(filepath.Join(governance.MattersDir(d.cfg.Rules), "matter-"+string(was.Matter)+".yaml"), text)
		}
	}
	return nil
}

// An edit sets a key of a YAML file, or removes it if value is nil.
type edit struct {
	path  []string
	value any
}

// rewriteMatter makes this department the lead, gives it the old lead's steps, and names each need's present holder.
func (d *drafter) rewriteMatter(text []byte, was matter.Definition) (_ []byte, err error) {
	self := d.cfg.Department
	var file struct{ Needs, Steps []map[string]any } // in the file's order
	if err := yaml.Unmarshal(exchange.Typed(text), &file); err != nil {
		return nil, err
	}
	edits := []edit{{[]string{"lead"}, string(self)}}
	for i, step := range file.Steps {
		if step["department"] == string(was.Lead) {
			edits = append(edits, edit{[]string{"steps", strconv.Itoa(i), "department"}, string(self)})
		}
	}
	for i, n := range was.Needs {
		obtainer, _ := was.Obtainer(n)
		if obtainer == was.Lead {
			obtainer = self
		}
		for _, e := range d.needEdits(n, obtainer, file.Needs[i]) {
			edits = append(edits, edit{append([]string{"needs", strconv.Itoa(i)}, e.path...), e.value})
		}
	}
	for _, e := range edits {
		if text, err = fileedit.Set(text, e.path, e.value); err != nil {
			return nil, err
		}
	}
	return text, nil
}

// needEdits follows a need's item to its holders. A department cannot ask itself, so its own item is an own record.
func (d *drafter) needEdits(n matter.Need, obtainer exchange.Dept, keys map[string]any) (edits []edit) {
	var holders []exchange.Dept
	for _, holder := range n.Holders {
		if now := d.snapshot.Successions.Holder(holder, n.Item); now != obtainer && !slices.Contains(holders, now) {
			holders = append(holders, now)
		}
	}
	switch {
	case slices.Equal(holders, n.Holders):
		return nil
	case len(holders) > 0 && n.Origin == matter.Deposit:
		return []edit{{[]string{"holders"}, fileedit.Sorted(holders)}}
	case len(holders) > 0:
		return []edit{{[]string{"holder"}, string(holders[0])}}
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if !slices.Contains([]string{"id", "title", "parties", "type", "origin", "optional", "step"}, key) {
			edits = append(edits, edit{path: []string{key}})
		}
	}
	return append(edits, edit{[]string{"origin"}, string(matter.Own)})
}
