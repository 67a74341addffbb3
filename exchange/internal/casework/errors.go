package casework

import (
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/party"
)

func noCase() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "there is no such case",
		Hint: "a case belongs to the system that planned it, and a plan expires after 24 hours"}
}

func invalid(pointer, hint, format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer, Hint: hint,
		Msg: fmt.Sprintf(format, args...)}
}

func conflict(hint, format string, args ...any) error {
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeCaseState, Hint: hint,
		Msg: fmt.Sprintf(format, args...)}
}

// final reports whether repeating an action would only repeat its error.
func final(err error) bool {
	return err != nil && !party.IsTransient(err) && !exchange.Is(err, exchange.Internal) &&
		!exchange.Is(err, exchange.Integrity)
}

func notYetClosed() error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum,
		Msg:  "the case is closed here, but the ledger has not recorded that yet",
		Hint: "the node retries by itself; repeat the request to see when it is done"}
}

func errNameInDoubt(party string) error {
	return conflict("see nameCheck in the case's parties", "the case is stopped: the name of %s is not cleared", party)
}
