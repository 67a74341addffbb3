package complaint

import (
	"encoding/binary"
	"math"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// Kind says what a record is.
type Kind string

// The kinds. They are stored and never change.
const (
	Complaint   Kind = "complaint"
	FollowUp    Kind = "followup" // a bad rating
	plainRating Kind = "rating"   // any other
	asked       Kind = "asked"    // a question to Department, at the centre
	Question    Kind = "question" // a question from Department, the centre
)

// A record is a complaint, a rating or a question.
type record struct {
	ID         ledger.ID     `cbor:"1,keyasint"`
	Kind       Kind          `cbor:"2,keyasint"`
	Department exchange.Dept `cbor:"3,keyasint"`           // the accused, or the lead of the case
	Filed      int64         `cbor:"4,keyasint"`           // Unix milliseconds; only the day if it is sealed
	Due        int64         `cbor:"5,keyasint,omitempty"` // Unix seconds
	Expires    int64         `cbor:"6,keyasint"`           // Unix seconds
	Person     gm.Digest     `cbor:"7,keyasint"`           // keyed digest of the subject
	About      gm.Digest     `cbor:"8,keyasint"`           // keyed digest of the person and access, or of the case

	Content content `cbor:"9,keyasint,omitzero"`
	Sealed  []byte  `cbor:"10,keyasint,omitempty"` // Content for the sharing authority, in its place
	Answer  *answer `cbor:"11,keyasint,omitempty"`

	Salt     gm.Digest `cbor:"12,keyasint,omitzero"`  // of a complaint's commitment
	Recorded uint8     `cbor:"13,keyasint,omitempty"` // how many of its two statements are recorded
}

// content is what a person has submitted.
type content struct {
	Subject exchange.Subject `cbor:"1,keyasint"`
	Text    string           `cbor:"2,keyasint,omitempty"`

	Access string `cbor:"3,keyasint,omitempty"`
	Entry  uint64 `cbor:"4,keyasint,omitempty"` // the ledger index of the access

	Level  citizen.Level   `cbor:"5,keyasint,omitempty"`
	Matter exchange.Matter `cbor:"6,keyasint,omitempty"`
	Number exchange.Case   `cbor:"7,keyasint,omitempty"`
}

type answer struct {
	At     int64  `cbor:"1,keyasint"` // Unix milliseconds
	By     string `cbor:"2,keyasint"` // an administrator, or the sharing authority
	Upheld bool   `cbor:"3,keyasint,omitempty"`
	Text   string `cbor:"4,keyasint"`
	Signed []byte `cbor:"5,keyasint,omitempty"` // by the sharing authority
}

// The index maps keys with these prefixes to record ids. No key reveals a person, an access or a case.
const (
	personPrefix = "p" // Person and the id of a complaint
	casePrefix   = "r" // About of a rating
	askedPrefix  = "q" // About, which names the complaint, and the time and id of a question
	openPrefix   = "o" // the deadline and the id
	sealedPrefix = "s" // the same, of an open complaint that is sealed
	closedPrefix = "c" // the time of the answer, newest first, and the id
)

func prefixed(prefix string, tag gm.Digest) []byte { return append([]byte(prefix), tag[:]...) }

func (r record) indexKeys() [][]byte {
	ordered := func(prefix string, n int64) []byte {
		return append(binary.BigEndian.AppendUint64([]byte(prefix), uint64(n)), r.ID[:]...)
	}
	keys := [][]byte{prefixed(casePrefix, r.About)}
	switch r.Kind {
	case asked:
		return [][]byte{ordered(string(prefixed(askedPrefix, r.About)), r.Filed)}
	case Question:
		keys = nil
	case Complaint:
		keys[0] = slices.Concat(prefixed(personPrefix, r.Person), r.ID[:])
	}
	switch {
	case r.Answer != nil:
		return append(keys, ordered(closedPrefix, math.MaxInt64-r.Answer.At))
	case r.Sealed != nil:
		return append(keys, ordered(openPrefix, r.Due), ordered(sealedPrefix, r.Due))
	case r.Kind != plainRating:
		return append(keys, ordered(openPrefix, r.Due))
	}
	return keys
}

// The states of a complaint or follow-up.
const (
	stateOpen    = "open"
	stateOverdue = "overdue"
	stateClosed  = "closed"
)

func (r record) state(now time.Time) string {
	switch {
	case r.Answer != nil:
		return stateClosed
	case now.Unix() >= r.Due:
		return stateOverdue
	}
	return stateOpen
}

// notifies reports whether the person is told of the record's progress.
func (r record) notifies() bool {
	return (r.Kind == Complaint || r.Kind == FollowUp) && r.Sealed == nil
}

// event returns the event of reaching a state.
func (r record) event(state string) event.Draft {
	types := map[Kind]map[string]exchange.EventType{
		Complaint: {stateOpen: exchange.EventComplaintFiled, stateOverdue: exchange.EventComplaintOverdue,
			stateClosed: exchange.EventComplaintAnswered},
		FollowUp: {stateOpen: exchange.EventFollowUpOpened, stateOverdue: exchange.EventFollowUpOverdue,
			stateClosed: exchange.EventFollowUpClosed},
	}
	return event.Draft{Type: types[r.Kind][state], Ref: r.ID.String(), Audience: event.Audience{Scope: "notice"}}
}

func (r record) due() time.Time { return local.FromSeconds(r.Due) }

func (a *answer) public() *citizen.Answer {
	if a == nil {
		return nil
	}
	return &citizen.Answer{Time: local.FromMillis(a.At), Upheld: a.Upheld, Text: a.Text}
}
