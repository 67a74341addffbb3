package casefile

import (
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
)

// NoCase returns the error for a case that does not exist, or that the caller may not see.
func NoCase() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "there is no such case",
		Hint: "a case belongs to the system that planned it, and a plan expires after 24 hours"}
}

// Invalid returns the error for the input at a JSON pointer.
func Invalid(pointer, hint, format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer, Hint: hint,
		Msg: fmt.Sprintf(format, args...)}
}

// Conflict returns the error for a call that the state of the case does not permit.
func Conflict(hint, format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeCaseState, Hint: hint,
		Msg: fmt.Sprintf(format, args...)}
}

// Final reports whether repeating an action would only repeat its error.
func Final(err error) bool {
	return err != nil && !local.IsTransient(err) && !exchange.Is(err, exchange.Internal) &&
		!exchange.Is(err, exchange.Integrity)
}

// NotYetClosed returns the error for a closing that is stored, and is not on the ledger yet.
func NotYetClosed() error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum,
		Msg:  "the case is closed here, but the ledger has not recorded that yet",
		Hint: "the node retries by itself; repeat the request to see when it is done"}
}

// ErrNameInDoubt returns the error for a call that has to wait until a party's name is cleared.
func ErrNameInDoubt(party string) error {
	return Conflict("see nameCheck in the case's parties", "the case is stopped: the name of %s is not cleared", party)
}
