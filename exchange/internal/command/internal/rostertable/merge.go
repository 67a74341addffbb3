package rostertable

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
)

// A Change is what an import does to the operators.
type Change struct {
	Added     []Person `json:"added"`
	Changed   []Update `json:"changed"`
	Removed   []Person `json:"removed"`
	Unchanged int      `json:"unchanged"`
}

// An Update is an operator with another name, unit or roles.
type Update struct {
	Before Person `json:"before"`
	After  Person `json:"after"`
}

// RemovesMany reports whether more than a tenth of the operators go, as they would if the table were partial.
func (c Change) RemovesMany() bool {
	return 10*len(c.Removed) > len(c.Removed)+len(c.Changed)+c.Unchanged
}

// Merge returns the operators after the import of a table. Keys, tags and links to administrators stay.
func (im Import) Merge(cmd *cobra.Command, data []byte, operators []host.Operator) ([]host.Operator, Change, error) {
	var current people
	for _, o := range operators {
		p := current.add(Person{ID: o.ID, Name: o.Name, Roles: []exchange.Role{o.Role}, Unit: o.Unit})
		p.entries = append(p.entries, o)
	}
	listed, err := im.read(cmd, data, current)
	if err != nil {
		return nil, Change{}, err
	}
	var next []host.Operator
	c := Change{Added: []Person{}, Changed: []Update{}, Removed: []Person{}}
	for _, old := range current.list {
		p := listed.byID[old.ID]
		if p == nil && im.KeepOthers {
			p = old
		}
		if p == nil || p.left {
			c.Removed = append(c.Removed, *old)
			continue
		}
		p.Name = cmp.Or(p.Name, old.Name)
		if p.Name == old.Name && p.Unit == old.Unit && slices.Equal(p.Roles, old.Roles) {
			c.Unchanged++
			next = append(next, old.entries...)
			continue
		}
		c.Changed = append(c.Changed, Update{*old, *p})
		next = append(next, p.replace(old.entries)...)
	}
	for _, p := range listed.list {
		if current.byID[p.ID] == nil && !p.left {
			c.Added = append(c.Added, *p)
			next = append(next, p.replace(nil)...)
		}
	}
	return next, c, nil
}

// replace returns an entry for each of the person's roles. The first has the ties of all the old entries.
func (p *Person) replace(old []host.Operator) (entries []host.Operator) {
	var kept host.Operator
	var relatives []string
	for _, o := range old {
		kept.Key = cmp.Or(kept.Key, o.Key)
		kept.Self = cmp.Or(kept.Self, o.Self)
		kept.Administrator = cmp.Or(kept.Administrator, o.Administrator)
		if o.Relatives != nil {
			relatives = append(relatives, *o.Relatives...)
			kept.Relatives = &relatives
		}
	}
	for _, role := range p.Roles {
		entries = append(entries, host.Operator{ID: p.ID, Name: p.Name, Role: role, Unit: p.Unit, Key: kept.Key})
	}
	entries[0].Self = kept.Self
	entries[0].Administrator = kept.Administrator
	entries[0].Relatives = kept.Relatives
	return entries
}
