package exchange

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Roll is the subject of a match (数据比对): a list of people (名册), identified by its size and a salted hash.
const Roll SubjectKind = "roll"

// MatchField is the only field of an item about rolls. It is the person's name, and is never disclosed.
const MatchField Field = "name"

// Limits of a match.
const (
	MaxRoll     = 1_000_000           // people
	MaxMatches  = 12                  // admissions of one item for one requester in MatchPeriod
	MatchPeriod = 30 * 24 * time.Hour // how long an admission counts against a rule's limit
	RollLife    = 24 * time.Hour      // how long a node keeps a roll at most
)

// MatchViews returns the views of every request about a roll.
func MatchViews() []View { return []View{{Field: MatchField, Mode: Exists}} }

// IsMatch reports whether the item is matched against rolls, instead of looked up by person.
func (c CatalogueItem) IsMatch() bool { return slices.Contains(c.About, Roll) }

// IsGroup reports whether a subject of this kind stands for many people, whom only the parties' indexes name.
func (k SubjectKind) IsGroup() bool { return k == Area || k == Roll }

// RollSubject returns the subject of a roll. The size is readable, so that officers sign it and rules can bound it.
func RollSubject(people int, commitment [32]byte) Subject {
	return Subject{Kind: Roll, ID: fmt.Sprintf("%d-%x", people, commitment)}
}

// RollSize returns the number of people on a roll, or 0 if the subject is not a well-formed roll.
func (s Subject) RollSize() int {
	if s != (Subject{Kind: Roll, ID: s.ID}) {
		return 0
	}
	size, commitment, _ := strings.Cut(s.ID, "-")
	people, err := strconv.Atoi(size)
	if err != nil || people < 1 || people > MaxRoll || strconv.Itoa(people) != size || !ValidHash(commitment) {
		return 0
	}
	return people
}

// Presence is what a source says about one person on a roll. The zero value certifies nothing.
type Presence uint8

// The findings of a source. A requester sees PresenceOtherName as "unsure".
const (
	PresenceUnsure    Presence = iota // a single lookup would be denied because of the data
	PresenceOtherName                 // the number has rows, but none is known to have the stated name
	PresenceFound                     // a row in force has the number and the name
	PresenceAbsent                    // a single lookup would say "no record"
)

// checkRoll checks what only a request about a roll may have, and what it may not.
func (q Question) checkRoll() *Error {
	invalid := func(pointer, msg string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Pointer: pointer, Msg: msg,
			Hint: "see xinqiao manual integrate/matches"}
	}
	switch isRoll := q.Subject.Kind == Roll; {
	case q.Admission != "" && (!isRoll || !ValidID(q.Admission)):
		return invalid("/subject/kind", "only the result of a match names an admission")
	case isRoll && q.Deferral != nil:
		return invalid("/deferral", "a match cannot be kept from the people on its roll")
	}
	return nil
}
