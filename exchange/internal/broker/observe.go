package broker

import (
	"errors"
	"time"

	"xinqiao/exchange"
)

// hintPartlyHeld is the hint of a hold that may refuse only the subjects without a record. Both nodes recognise such
// a refusal by it.
const hintPartlyHeld = "retry later with the same idempotency key, when the holder's data is complete"

// A PeerObserver measures exchanges with one other department. It learns neither the item nor the outcome: an
// exchange has succeeded if it was allowed, denied or found no record.
type PeerObserver func(peer exchange.Dept, succeeded bool, took time.Duration)

// start times an exchange. The caller defers the result with the address of its error.
func (o PeerObserver) start(peer exchange.Dept, clock func() time.Time) (end func(*error)) {
	began := clock()
	return func(err *error) { o.observe(peer, clock().Sub(began), *err) }
}

// observe reports an exchange that has ended with err.
func (o PeerObserver) observe(peer exchange.Dept, took time.Duration, err error) {
	switch {
	case o == nil:
	case err == nil:
		o(peer, true, took)
	case errors.Is(err, errWatchPermitted): // no exchange has taken place
	case exchange.AsError(err).Hint == hintPartlyHeld:
		// The metrics name the held item, so these failures would be a count of its absences.
	default:
		o(peer, isRefusal(exchange.AsError(err)), took)
	}
}

// isRefusal reports whether working nodes have turned a request down.
func isRefusal(e *exchange.Error) bool {
	return e.Kind == exchange.Denied || e.Kind == exchange.Invalid || e.Code == exchange.CodeQuota
}
