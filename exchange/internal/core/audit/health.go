package audit

import (
	"time"

	"xinqiao/exchange"
)

// Health is a member's condition, as this node sees it: one of the constants, or the fault of a sick member.
type Health string

// The conditions.
const (
	Healthy     Health = "healthy"
	Unchecked   Health = "unchecked" // no recent survey has the member
	Unreachable Health = "unreachable"
	Halted      Health = "halted"
	CannotSign  Health = "cannot-sign"
	Lagging     Health = "lagging"
)

// Faulty reports whether the member is known to have a problem.
func (h Health) Faulty() bool { return h != Healthy && h != Unchecked }

// A Member is a department's node.
type Member struct {
	Department exchange.Dept
	Health     Health
	Voter      bool
}

// Exchange is the state of all members.
type Exchange struct {
	Members   []Member
	Tolerance int // how many more nodes may fail; negative if exchanges have stopped
}

// SyslogStatus is the state of the forwarding of audit events.
type SyslogStatus struct {
	Address       string    `json:"address"`
	TLS           bool      `json:"tls"`
	OldestPending time.Time `json:"oldestPending,omitzero"` // the time of the oldest undelivered event
	LastDelivery  time.Time `json:"lastDelivery,omitzero"`  // since the node started
	Error         string    `json:"error,omitempty"`        // of the last attempt
}
