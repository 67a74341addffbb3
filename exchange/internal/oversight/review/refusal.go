package review

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
)

// A Refusal is why an officer's step was not taken. The console explains it in the officer's language.
type Refusal string

// The refusals.
const (
	ErrOwnAct       Refusal = "own_act"
	ErrRole         Refusal = "role"
	ErrSamePerson   Refusal = "same_person"
	ErrStale        Refusal = "stale"
	ErrNotWaiting   Refusal = "not_waiting"
	ErrState        Refusal = "state"
	ErrTooManySteps Refusal = "too_many_steps"
	ErrTooManyRows  Refusal = "too_many_rows"
	ErrNoDetail     Refusal = "no_detail"
	ErrNoText               = Refusal(audit.NoText)
	ErrLongText             = Refusal(audit.LongText)
	ErrCharacters           = Refusal(audit.Characters)
	ErrIdentifier           = Refusal(audit.Identifier)
	ErrVerdict      Refusal = "verdict"
	ErrDeadline     Refusal = "deadline"
	ErrOperator     Refusal = "operator"
	ErrNotServing   Refusal = "not_serving"
)

// Error names the refusal for a log.
func (r Refusal) Error() string { return "review step refused: " + string(r) }

// Key names the console's text for the refusal.
func (r Refusal) Key() string { return "review.refused." + string(r) }

// Refusal implements webui.Refusal.
func (r Refusal) Refusal() (kind exchange.Kind, field, key string, args []any) {
	switch r {
	case ErrOwnAct, ErrRole, ErrSamePerson:
		return exchange.Denied, "", r.Key(), nil
	case ErrStale, ErrNotWaiting, ErrState, ErrNotServing:
		return exchange.Conflict, "", r.Key(), nil
	}
	fields := map[Refusal]string{ErrNoText: "text", ErrLongText: "text", ErrCharacters: "text", ErrIdentifier: "text",
		"long_reason": "text", ErrVerdict: "verdict", ErrDeadline: "due", ErrOperator: "operator"}
	return exchange.Invalid, fields[r], r.Key(), nil
}

// maxText limits a question, justification or reason, in characters.
const maxText = 2000

// CleanText is audit.CleanText with its fault as a Refusal.
func CleanText(text string, limit int) (string, error) {
	text, fault := audit.CleanText(text, limit)
	if fault != "" {
		return "", Refusal(fault)
	}
	return text, nil
}
