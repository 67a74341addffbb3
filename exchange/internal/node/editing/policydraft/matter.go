package policydraft

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// Matters returns the definitions in the department's files, and what the ledger has that they depend on.
func (e *Editor) Matters(ctx context.Context) (d approval.MatterDraft, err error) {
	saved, err := governance.ReadMatters(e.Host.Config.Rules)
	if err == nil {
		d.Files, err = e.Publisher.Matters().Parse(e.Host.Config.Department, 0, saved)
	}
	if err != nil {
		return d, fmt.Errorf("%w: %w", approval.ErrBroken, err)
	}
	_, published, err := e.published(ctx)
	if err != nil {
		return d, err
	}
	texts := maps.Clone(saved)
	for _, name := range slices.Sorted(maps.Keys(published[rule.KindMatters])) {
		if saved[name] != nil {
			continue
		}
		texts[name] = published[rule.KindMatters][name]
		if f, err := matterfile.Parse(name, texts[name]); err == nil && matterFile(d.Files, f.Matter).Name == "" {
			d.Removed = append(d.Removed, f)
		}
	}
	known := slices.Concat(d.Files, d.Removed)
	d.Revision = e.revision(saved)
	d.Remove = func(code exchange.Matter) (approval.Change, error) {
		return e.proposeMatter(ctx, saved, matterFile(known, code).Name, nil)
	}
	d.Propose = func(def matter.Definition) (approval.Change, error) {
		was := matterFile(known, def.Matter)
		for n := 1; was.Name == ""; n++ {
			if name := fmt.Sprintf("matter-%s-%02d.yaml", def.Matter, n); texts[name] == nil {
				was.Name = name
			}
		}
		text, err := rewriteMatter(texts[was.Name], was.Definition, def)
		if err != nil {
			return approval.Change{}, fmt.Errorf("%w: %s: %w", approval.ErrBroken, was.Name, err)
		}
		return e.proposeMatter(ctx, saved, was.Name, text)
	}
	d.Facts, err = e.Publisher.Matters().Facts(ctx)
	return d, err
}

// matterFile returns the file of a matter, or the zero file.
func matterFile(files []matterfile.File, code exchange.Matter) matterfile.File {
	if i := slices.IndexFunc(files, func(f matterfile.File) bool { return f.Matter == code }); i >= 0 {
		return files[i]
	}
	return matterfile.File{}
}

// proposeMatter proposes a new text for one of the saved files. Nil removes the file.
func (e *Editor) proposeMatter(ctx context.Context, saved map[string][]byte, name string,
	text []byte) (approval.Change, error) {
	if slices.Equal(text, saved[name]) {
		return approval.Change{}, approval.ErrUnchanged
	}
	texts := maps.Clone(saved)
	texts[name] = text
	if text == nil {
		delete(texts, name)
	}
	file := fileedit.File{Path: filepath.Join(governance.MattersDir(e.Host.Config.Rules), name), Content: text,
		Old: saved[name], Remove: text == nil}
	return e.propose(ctx, approval.Edit{Kind: rule.KindMatters, Rules: texts}, []fileedit.File{file})
}
