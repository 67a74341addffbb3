package policydraft

import (
	"path/filepath"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// Restore rewrites the files behind an unsigned bundle, so that they match the version that was signed last.
func (e *Editor) Restore(next *governance.Signing, change governance.RosterChange, before approval.Staff) error {
	dir := e.Host.Config.Rules
	switch next.Kind {
	case rule.KindRoster:
		return e.restoreRoster(next.Last, change, before)
	case rule.KindMatters:
		dir = governance.MattersDir(dir)
	}
	var files []fileedit.File
	for name, text := range next.Files {
		if next.Last[name] == nil {
			files = append(files, fileedit.File{Path: filepath.Join(dir, name), Old: text, Remove: true})
		}
	}
	for name, text := range next.Last {
		if !slices.Equal(text, next.Files[name]) {
			files = append(files, fileedit.File{Path: filepath.Join(dir, name), Old: next.Files[name], Content: text})
		}
	}
	return e.write(files)
}

// restoreRoster writes one person at a time. After a failure, it can be repeated for the rest.
func (e *Editor) restoreRoster(last map[string][]byte, change governance.RosterChange, before approval.Staff) error {
	tickets, err := governance.ReadTickets(e.Host.Config.Rules)
	if err != nil {
		return err
	}
	roster, _ := authority.DecodeRoster(last[rule.RosterFile]) // empty before the first version
	keys := map[exchange.Operator]authority.Key{}
	for _, t := range roster.Select(e.Host.ID.Engine, tickets) {
		keys[t.Operator] = t.Key
	}
	people := slices.Clone(change.Removed)
	for _, pair := range change.Changed {
		people = append(people, pair[0])
	}
	for _, added := range change.Added {
		people = append(people, governance.Listed{ID: added.ID})
	}
	for _, was := range people {
		p := approval.Person{ID: was.ID, Name: e.Name(was.ID), Roles: was.Roles, Unit: was.Unit,
			Ties: e.Ties().Of[was.ID]}
		if old, edited := before[was.ID]; edited {
			p.Name = old.Name
			p.Ties = old.Ties
		}
		key := keys[p.ID]
		p.Key, _ = gm.ParsePublicKey(key[:]) // zero if there is none
		if err := e.writePerson(p); err != nil {
			return err
		}
	}
	return nil
}

func (e *Editor) writePerson(p approval.Person) error {
	path := host.ConfigFile(e.Host.Config)
	file, _, listed, err := e.readOperators(path)
	if err != nil {
		return err
	}
	files, err := rewriteOperator(path, file, listed, p)
	if err != nil {
		return err
	}
	return e.write(files)
}
