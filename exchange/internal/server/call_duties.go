package server

import (
	"context"

	"xinqiao/exchange"
)

// CallDuties registers the statutory duties of calls to endpoints.
type CallDuties interface {
	// Register is like Authorities.RegisterDuty, but prefers the unused duty of an equal call. The caller calls unused
	// if its exchange has read nothing and will not be continued.
	Register(ctx context.Context, system, key string, f exchange.DutyForm) (id string, unused func(), err error)
}

// leavesDutyUnused reports whether a later call may take over the duty of a call that has ended like this. A call with
// an idempotency key can be retried after an error, and then still needs its duty.
func leavesDutyUnused(a exchange.Answer, err error, hasKey bool) bool {
	if err == nil {
		return a.Outcome == exchange.Refused
	}
	return !hasKey && exchange.KindOf(err) != exchange.Undetermined
}
