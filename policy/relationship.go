package policy

import (
	"maps"
	"slices"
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
	// Born has a child's date of birth. Without it, a parent is confirmed only for a citizen number: the date that
	// goes with another document is the requester's own statement.
	Born exchange.Field
}

// Applies reports whether the kinds and ages of actor and subject allow the relationship at a time.
func (r Relationship) Applies(law profile.Profile, subject, actor exchange.Subject, at time.Time) bool {
	if actor.Same(subject) || AgeOf(law, actor, at) != Adult {
		return false
	}
	switch r.Kind {
	case Parent:
		_, dated := subject.Born()
		return dated && (subject.Document == "" || r.Born != "") && AgeOf(law, subject, at) != Adult
	case AppointedGuardian:
		return subject.Kind == exchange.Person
	case LegalRepresentative:
		return subject.Kind == exchange.Organisation
	}
	return false
}

// Comparisons returns the views of a request for the relationship, and what each is compared with.
func (r Relationship) Comparisons(subject, actor exchange.Subject) ([]exchange.View, map[exchange.Field]string) {
	expect := map[exchange.Field]string{}
	for _, field := range r.Fields {
		expect[field] = actor.Key()
	}
	if r.Born != "" && subject.Document != "" {
		expect[r.Born] = subject.BirthDate
	}
	var views []exchange.View
	for _, field := range slices.Sorted(maps.Keys(expect)) {
		views = append(views, exchange.View{Field: field, Mode: exchange.Compare})
	}
	return views, expect
}
