package policy

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/profile"
)

// RelationshipKind says why one person may act for another.
type RelationshipKind string

// The kinds of relationship.
const (
	Parent              RelationshipKind = "parent"   // of a minor
	AppointedGuardian   RelationshipKind = "guardian" // of a minor or an adult
	LegalRepresentative RelationshipKind = "legal_representative"
)

// A Relationship names a register: an item whose record of a subject lists those who may act for them.
type Relationship struct {
	Kind   RelationshipKind
	Holder exchange.Dept
	Item   exchange.Item
	Fields []exchange.Field // each has the identifier of one such person
}

// Applies reports whether the kinds and ages of actor and subject allow the relationship at a time.
func (r Relationship) Applies(law profile.Profile, subject, actor exchange.Subject, at time.Time) bool {
	if actor.Same(subject) || AgeOf(law, actor, at) != Adult {
		return false
	}
	switch r.Kind {
	case Parent:
		_, dated := subject.Born()
		return dated && AgeOf(law, subject, at) != Adult
	case AppointedGuardian:
		return subject.Kind == exchange.Person
	case LegalRepresentative:
		return subject.Kind == exchange.Organisation
	}
	return false
}

// Views returns what a request for the relationship needs of the holder's rule and grant.
func (r Relationship) Views() (views []exchange.View) {
	for _, field := range r.Fields {
		views = append(views, exchange.View{Field: field, Mode: exchange.Compare})
	}
	return views
}
