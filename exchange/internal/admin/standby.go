package admin

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
)

// PairStatus is a department's two hosts as one of them sees them.
type PairStatus struct {
	Active ledger.Host `json:"active"` // by this host's ledger, like Paired and Epoch
	Paired bool        `json:"paired"`
	Epoch  uint64      `json:"epoch"` // the version of the host fact; 0 before the first pairing
	This   HostStatus  `json:"this"`
	Other  *HostStatus `json:"other"` // nil if the authority has signed no second host
}

// Hosts returns this host and, if there is one, the other.
func (s PairStatus) Hosts() []HostStatus {
	if s.Other == nil {
		return []HostStatus{s.This}
	}
	return []HostStatus{s.This, *s.Other}
}

// Redundant reports whether one host serves and the other would take over. Paired alone may be out of date.
func (s PairStatus) Redundant() bool {
	if !s.Paired || s.Other == nil || s.This.Unfit || s.Other.Unfit {
		return false
	}
	return s.This.State == HostActive && s.Other.State == HostStandby ||
		s.This.State == HostStandby && s.Other.State == HostActive
}

// HostStatus is what a host reports about itself.
type HostStatus struct {
	Host    ledger.Host `json:"host"`
	Peer    string      `json:"peer"` // its address on the ledger
	State   HostState   `json:"state"`
	Version string      `json:"version,omitempty"`
	// CompleteAt is when a host that does not serve last had every write. It is zero if it never had.
	CompleteAt time.Time `json:"completeAt,omitzero"`
	Problem    string    `json:"problem,omitempty"` // why it is unreachable, does not serve, or is not paired
	// ProblemKey is Problem in translatable form, if it has arguments.
	ProblemKey *exchange.Message `json:"problemKey,omitempty"`
	// Unfit is set if a host that does not serve could not take over even with every write. Problem says why.
	Unfit bool `json:"unfit,omitempty"`
	// UpgradeMode is set for the host that reports, while it is in that mode. The hosts pair only afterwards.
	UpgradeMode bool `json:"upgradeMode,omitempty"`
}

// HostState is what a host is doing.
type HostState string

// The states.
const (
	HostActive      HostState = "active"     // it serves
	HostStarting    HostState = "starting"   // it is learning its role, or is active and not ready yet
	HostStandby     HostState = "standby"    // it has every write and would take over
	HostCopying     HostState = "copying"    // it is receiving what it lacks
	HostIncomplete  HostState = "incomplete" // it may lack writes and does not take over by itself
	HostDeposed     HostState = "deposed"    // it was active, and has not become the standby yet
	HostUnreachable HostState = "unreachable"
)

// HostVote says which of a member's two hosts has its vote.
type HostVote struct {
	Host    ledger.Host `json:"host"`
	Raft    string      `json:"raft"`
	Standby bool        `json:"standby"` // the vote has not moved to the active host
	// These are set only for a standby. MemberStatus describes the active host.
	Unreachable bool   `json:"unreachable,omitempty"`
	Fault       string `json:"fault,omitempty"`
}

// Promotion is what an incomplete host lacks.
type Promotion struct {
	Promoted   bool            `json:"promoted"`
	CompleteAt time.Time       `json:"completeAt"` // local records written since then are lost
	Losses     recovery.Losses `json:"losses"`     // what the ledger shows of them
}

// StandbyStatus reports on both hosts.
func StandbyStatus() Operation[None, PairStatus] {
	return declare[PairStatus]("/standby/status", SocketUser, noInput())
}

// SwitchHosts has the active host hand over to its standby. It returns when the change is on the ledger.
func SwitchHosts() Operation[None, None] {
	return declare[None]("/standby/switch", SocketUser, noInput())
}

// Promote lists what an incomplete host lacks and, if the input is true, makes it the active one.
func Promote() Operation[bool, Promotion] {
	return withoutTimeout(declare[Promotion]("/standby/promote", SocketUser, param[bool]("accept-loss")))
}
