package admin

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// SystemHistory lists the recorded changes of this department's calling systems, oldest first.
func SystemHistory() Operation[None, SystemChanges] {
	return declare[SystemChanges]("/systems/history", SocketUser, noInput())
}

// SystemChanges is the result of SystemHistory.
type SystemChanges struct {
	Changes []SystemChange `json:"changes"`
	Pending int            `json:"pending"` // configurations that wait to be recorded
}

// A SystemChange is one system as it was added, as it is after a change, or as it was before its removal.
type SystemChange struct {
	Index       uint64         `json:"index"` // of the ledger entry
	Time        time.Time      `json:"time"`  // when the change took effect, by the node's clock
	System      string         `json:"system"`
	Change      string         `json:"change"`           // added | changed | removed
	Fields      []string       `json:"fields,omitempty"` // changed: credentials, scopes, expires, rate, unit, endpoints
	Credentials []string       `json:"credentials"`      // the kinds that it has: token, key, certificate
	Scopes      []server.Scope `json:"scopes"`
	Expires     time.Time      `json:"expires"`
	Rate        int            `json:"rate"`
	Unit        exchange.Unit  `json:"unit,omitempty"`
	Endpoints   []string       `json:"endpoints,omitempty"` // the names of those in force
}

// A WithheldEndpoint is configured, but the node does not serve it.
type WithheldEndpoint struct {
	System string         `json:"system"`
	Name   string         `json:"name"`
	Reason WithheldReason `json:"reason"`
}

// WithheldReason says why an endpoint is not served.
type WithheldReason string

// The reasons.
const (
	WithheldUnsigned WithheldReason = "unsigned" // the signed list lacks it, or has another version
	WithheldOnHold   WithheldReason = "on-hold"  // after a restore, it differs from what the ledger recorded
)

// SystemListStatus says how the configured systems compare with the department's signed list.
type SystemListStatus struct {
	Version  uint64   `json:"version"`            // 0 until the department signs a list
	Unsigned []string `json:"unsigned,omitempty"` // as in SystemsChange
	Invalid  string   `json:"invalid,omitempty"`  // why the list admits no system
}

// SignedSystems returns the status as of the last start, reload or publication.
func SignedSystems() Operation[None, SystemListStatus] {
	return declare[SystemListStatus]("/systems/signed", SocketUser, noInput())
}

// PublishSystems publishes the signed list of systems and puts it into effect.
func PublishSystems() Operation[None, []Published] {
	return declare[[]Published]("/systems/publish", SocketUser, noInput())
}
