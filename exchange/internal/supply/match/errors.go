package match

import (
	"xinqiao/exchange"
	"xinqiao/exchange/matches"
)

// Errors of the requester's side.
var (
	ErrNoMatch error = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
		Msg: "this caller has no such match", Hint: "check the ID; a node keeps a match for 30 days after its end"}
	ErrTooLate error = &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeExpired,
		Msg: "the match did not finish in time, and its roll was deleted", Hint: hintRestart}
	ErrNoAccess error = &exchange.Error{Kind: exchange.Expired, Code: exchange.CodeCredentials,
		Msg: "the calling system has lost its access", Hint: hintRestart}
	ErrSignAgain error = &exchange.Error{Kind: exchange.Expired, Code: exchange.DenyUnsigned,
		Msg:  "the signatures expired, or were used up, before the admission arrived",
		Hint: "have both officers sign the match again"}
)

// invalid refuses the field of an input.
func invalid(pointer, format string, args ...any) *exchange.Error {
	m := exchange.Messagef(format, args...)
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer, Msg: m.Error(), Key: m,
		Hint: hintManual}
}

// conflict refuses what the state of a match does not allow.
func conflict(format string, args ...any) error {
	err := invalid("", format, args...)
	err.Kind = exchange.Conflict
	err.Code = exchange.CodeCaseState
	return err
}

// forged reports a reply that an honest holder would not send.
func forged(cause string) error {
	return &exchange.Error{Kind: exchange.Forged, Code: exchange.CodeMaterial,
		Msg:  "the holder's reply was discarded: " + cause,
		Hint: "notify the operators of this node and the holder's"}
}

// denialOf returns a recorded denial as an error, and nil for any other answer.
func denialOf(a exchange.Answer) error {
	if a.Outcome != exchange.Refused {
		return nil
	}
	return &exchange.Error{Kind: exchange.Denied, Code: a.Reasons[0].Code, Msg: "the holder denied the request",
		Reasons: a.Reasons}
}

// isFinal reports whether a retry would fail alike. The fault of a node or a disk may be repaired within the day.
func isFinal(err error) bool {
	switch exchange.KindOf(err) {
	case exchange.Internal, exchange.Integrity, exchange.Unavailable, exchange.Undetermined:
		return false
	}
	return true
}

func hasCode(err error, code exchange.Code) bool {
	return err != nil && exchange.AsError(err).Code == code
}

func problemOf(err error) *matches.Problem {
	if err == nil {
		return nil
	}
	e := exchange.AsError(err)
	p := &matches.Problem{Code: e.Code, Message: e.Msg, Hint: e.Hint, Reasons: e.Reasons}
	if !isFinal(err) {
		p.Hint = "the node keeps trying"
	} else if e.Kind == exchange.Denied {
		p.Hint = "" // each reason has its own remedy
	}
	return p
}
