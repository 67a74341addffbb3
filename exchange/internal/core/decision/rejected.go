package decision

import (
	"slices"

	"xinqiao/exchange"
)

// SignatureRejected reports whether the holder did not accept the signature of one of a row's Signed: a signature of
// the request was invalid, old or used before, or the person's key was not on the roster.
func SignatureRejected(row exchange.LedgerRow, who exchange.Operator) bool {
	return slices.ContainsFunc(row.Reasons, func(r exchange.Reason) bool {
		switch r.Code {
		case exchange.DenyUnsigned:
			return r.Detail == "signature"
		case exchange.DenyOperator: // the detail is the role on the roster
			return r.Detail == "" && who == row.Operator
		case exchange.DenySupervisor:
			return r.Detail == "" && who == row.Supervisor
		}
		return r.Code == exchange.DenyRoster || r.Code == exchange.DenyBadMessage
	})
}
