package exchange

import (
	"fmt"
	"slices"
	"time"
)

// A Watch (变更订阅) is a standing request to be told that a subject's record has changed. It names no person.
type Watch struct {
	ID        string     `json:"id"`
	State     WatchState `json:"state"`
	Holder    Dept       `json:"holder"`
	Item      Item       `json:"item"`
	Fields    []Field    `json:"fields"`
	Authority string     `json:"authority"`
	Created   time.Time  `json:"created"`
	Changes   uint32     `json:"changes"` // how many the holder has reported
	// LastChange and LastEntry are the time and ledger index of the latest report.
	LastChange time.Time `json:"lastChange,omitzero"`
	LastEntry  uint64    `json:"lastEntry,omitempty"`
	Reasons    []Reason  `json:"reasons,omitempty"` // why it is blocked, or was denied
	// LastGap is when this node last learnt that the holder was restored. Changes before it may be unreported.
	LastGap time.Time `json:"lastGap,omitzero"`
}

// WatchState is the state of a Watch. All states but the first three are final.
type WatchState string

// The states.
const (
	WatchPending   WatchState = "pending" // the holder has not answered yet
	WatchActive    WatchState = "active"
	WatchBlocked   WatchState = "blocked" // the current rules or roster would deny a report
	WatchDenied    WatchState = "denied"
	WatchCancelled WatchState = "cancelled"
	WatchWithdrawn WatchState = "withdrawn" // its legal basis was withdrawn, or its case closed
	WatchExhausted WatchState = "exhausted" // its legal basis has no reads left
	WatchExpired   WatchState = "expired"   // its legal basis, its signing certificate or its system's access ended
	WatchLost      WatchState = "lost"      // the holder's node was restored from a backup that lacks it
)

// CheckWatch reports why a well-formed question cannot be a watch, or nil.
func (q Question) CheckWatch() *Error {
	bad := func(pointer, msg, hint string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Pointer: pointer, Msg: msg, Hint: hint}
	}
	if i := slices.IndexFunc(q.Views, func(v View) bool { return v.Mode != Value }); i >= 0 {
		return bad(fmt.Sprintf("/fields/%d/mode", i), "only a field whose value may be read can be watched",
			"use the mode value")
	}
	switch {
	case q.Authority == "":
		return bad("/authority", "a watch needs a legal basis", "register a consent or duty with periodic set")
	case q.Deferral != nil:
		return bad("/deferral", "the notices of a watch cannot be deferred in advance", "omit deferral")
	case q.SubjectName != "":
		return bad("/subjectName", "a watch compares no name", "omit subjectName")
	case len(q.Params) > 0:
		return bad("/params", "an item with parameters cannot be watched", "request it again when you need it")
	case len(q.Signatures) > 0:
		return bad("/signatures", "an operator's signature covers one response, not a watch", "omit signatures")
	}
	return nil
}

// A ChangeReport is a holder's own system saying that fields of a subject's record have changed.
type ChangeReport struct {
	Item    Item    `json:"item" cbor:"Item"`
	Subject Subject `json:"subject" cbor:"Subject"`
	Fields  []Field `json:"fields" cbor:"Fields"`
}
