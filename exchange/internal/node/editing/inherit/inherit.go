// Package inherit drafts a successor's catalogue entries, rules, matter definitions and share requests from what its
// predecessors have published. It only writes files: no draft takes effect until somebody signs or publishes it.
package inherit

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/node/host"
)

// drafter collects the files of one run.
type drafter struct {
	cfg      host.Config
	snapshot governance.Snapshot
	files    []fileedit.File
}

// Draft writes the drafts that are still missing, all or none, and returns their paths. s must have the estates. The
// share requests go into the directory requests.
func Draft(cfg host.Config, s governance.Snapshot, requests string, now time.Time) (paths []string, err error) {
	tasks, err := s.Tasks(cfg.Department, now)
	if err != nil {
		return nil, err
	}
	d := &drafter{cfg: cfg, snapshot: s}
	if err := errors.Join(d.items(tasks.Items), d.rules(tasks.Rules), d.matters(tasks.Matters),
		d.requests(tasks.Grants, requests)); err != nil {
		return nil, err
	}
	for _, f := range d.files {
		if err := os.MkdirAll(filepath.Dir(f.Path), 0o755); err != nil {
			return nil, err
		}
		paths = append(paths, f.Path)
	}
	return paths, fileedit.WriteAll(d.files, cfg.Catalogue)
}

// add adds a new file. It never replaces one, which may be an earlier draft that somebody has edited.
func (d *drafter) add(path string, content []byte) {
	_, err := os.Lstat(path)
	if err != nil && !slices.ContainsFunc(d.files, func(f fileedit.File) bool { return f.Path == path }) {
		d.files = append(d.files, fileedit.File{Path: path, Content: content})
	}
}

// items adds entries that are marked as drafts, because a node publishes the others when it starts. They lack the
// approval, which was that of the predecessor's head.
func (d *drafter) items(tasks []governance.Inherited[exchange.Item]) error {
	self := d.cfg.Department
	own, err := host.ReadAllItems(d.cfg)
	if err != nil {
		return err
	}
	file, err := fileedit.Edit(d.cfg.Catalogue, func(text []byte) (_ []byte, err error) {
		for _, t := range tasks {
			version := d.snapshot.Catalogue.Entry(self, t.Name).Version + 1
			drafted := func(c exchange.CatalogueItem) bool { return c.Item == t.Name && c.Version >= version }
			if t.From == "" || slices.ContainsFunc(own, drafted) {
				continue
			}
			entry := d.snapshot.Catalogue.Entry(t.From, t.Name).CatalogueItem
			if entry.Source == t.From {
				entry.Source = self
			}
			entry.Holder = self
			entry.Provider = d.snapshot.Member(self).USCC
			entry.Version = version
			entry.Approval = ""
			if text, err = itemdraft.PutDraft(text, entry); err != nil {
				return nil, err
			}
		}
		return text, nil
	})
	if err == nil && !slices.Equal(file.Content, file.Old) {
		d.files = append(d.files, file)
	}
	return err
}

// requests adds the share requests. Each is named after its content, so that two grants of one item both get a file.
func (d *drafter) requests(grants []governance.CharterGrant, dir string) error {
	for _, g := range grants {
		text, err := yaml.Marshal(g)
		if err != nil {
			return err
		}
		sum := gm.Emmansun().Sum(text)
		item := strings.ReplaceAll(string(g.Item), "/", "-")
		d.add(filepath.Join(dir, fmt.Sprintf("%s-%s-%s-%x.yaml", g.Requester, g.Provider, item, sum[:3])), text)
	}
	return nil
}
