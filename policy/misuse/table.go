package misuse

import "slices"

// A Table is what the rules know of the people in a delivered table.
type Table struct {
	Rows     int  `cbor:"1,keyasint,omitempty"`
	Children int  `cbor:"2,keyasint,omitempty"` // rows that name a minor
	Watched  bool `cbor:"3,keyasint,omitempty"` // it names a subject on the watch list
	Own      bool `cbor:"4,keyasint,omitempty"` // it names the operator or a declared relative
}

// TableFindings applies the rules about people to the table that an access has delivered. They need no history, so it
// may be called at any time after the access.
func (g *Engine) TableFindings(actor Actor, access Evidence, t Table) (findings []Finding) {
	report := func(r Reason) {
		if !slices.Contains(g.limits.Disabled, r.Rule) {
			r.Threshold = 1
			r.Window = incidentGap
			findings = append(findings, Finding{Reason: r, Actor: actor, Evidence: []Evidence{access}})
		}
	}
	if t.Watched {
		report(Reason{Rule: WatchListed, Variant: InTable, Observed: 1})
	}
	if t.Own {
		report(Reason{Rule: OwnRecord, Variant: InTable, Observed: 1})
	}
	if t.Children > 0 {
		report(Reason{Rule: Children, Observed: t.Children, Base: t.Rows})
	}
	return findings
}
