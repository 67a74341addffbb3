package casefile

import (
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
)

// An Extension is what a case keeps of an extension's draft, besides its sheets.
type Extension struct {
	Plan      ledger.ID `cbor:"1,keyasint"`
	Submitted gm.Digest `cbor:"2,keyasint"`
	Witness   []byte    `cbor:"3,keyasint,omitempty"` // the statement at a counter, sealed under Plan
}

// Extended is what the draft of an extension knows about its case.
type Extended struct {
	ID      ledger.ID `cbor:"1,keyasint"`
	State   gm.Digest `cbor:"2,keyasint"` // covers what must not change until the submission
	Version uint32    `cbor:"3,keyasint"` // of the definition that names the holders
}

// Inherit gives an extension the parties, steps and definition of its case, and the sources of a later definition.
func (r *Record) Inherit(c *Record, later matter.Definition) {
	r.Matter = c.Matter
	for _, spec := range later.Needs {
		r.TakeSource(later, spec.ID)
	}
	r.Steps = c.Steps
	for _, p := range c.People {
		r.People = append(r.People, Person{Party: p.Party, Role: p.Role, Name: p.Name, Subject: p.Subject})
	}
}

// TakeSource has a need come from the holder, item and fields that another definition names for it.
func (r *Record) TakeSource(from matter.Definition, id string) {
	r.Matter.Needs = slices.Clone(r.Matter.Needs) // a case and its extension share them
	r.Matter.Form = slices.Clone(r.Matter.Form)
	spec := r.Spec(id)
	source := Find(from.Needs, func(n *matter.Need) bool { return n.ID == id })
	if spec == nil || spec.Origin != source.Origin {
		return
	}
	spec.Holders = source.Holders
	spec.Item = source.Item
	spec.Views = source.Views
	spec.Params = source.Params
	for _, later := range from.Form {
		f := Find(r.Matter.Form, func(f *matter.Field) bool { return f.ID == later.ID && f.Party == later.Party })
		if f != nil && f.Need == id && later.Need == id {
			f.From = later.From
		}
	}
}
