package health

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
)

// A Fault is the reason why a running node does not do its work. The empty Fault is none.
type Fault string

// The faults. Their values are sent to other nodes.
const (
	Disk       Fault = "disk"        // writes hang, fail or take about a second
	Keys       Fault = "keys"        // the key agent or its device does not sign
	PeerPort   Fault = "peer-port"   // most voters respond to the node, but their calls do not arrive
	RaftPort   Fault = "raft-port"   // most voters have a leader, but its messages do not arrive
	Stalled    Fault = "stalled"     // the node has work and makes no progress, for another reason
	LeaderLink Fault = "leader-link" // the node cannot append through the leader; either of them may be the cause
	Clock      Fault = "clock"       // its clock differs from most voters'; it can append, but must not lead
)

// Faults lists the faults, causes before their effects. A node that has several reports the first.
func Faults() []Fault { return []Fault{Disk, Keys, PeerPort, RaftPort, Stalled, LeaderLink, Clock} }

// Local reports whether the cause is at the node that has the fault.
func (f Fault) Local() bool { return f != "" && f != LeaderLink }

// A Report is a node's own view of its health. It is JSON on the wire, so that later releases can add fields.
type Report struct {
	Fault     Fault         `json:"fault,omitempty"`     // has lasted for seconds
	Suspected Fault         `json:"suspected,omitempty"` // is present now, perhaps briefly; set whenever Fault is
	Leader    exchange.Dept `json:"leader,omitempty"`
	Committed uint64        `json:"committed,omitempty"` // Raft's commit index
	Time      time.Time     `json:"time,omitzero"`       // by the node's clock; zero if it has not responded

	Waiting   bool      `json:"waiting,omitempty"`   // it does not vote until it has caught up
	Reach     Reach     `json:"reach,omitempty"`     // of all voters and the members in the request
	Handovers handovers `json:"handovers,omitempty"` // of the last hour
}

type request struct {
	CallBack bool `json:"callBack,omitempty"` // the caller wants to know whether it can be reached

	// Only the leader sends these.
	Reach     []exchange.Dept `json:"reach,omitempty"`     // whom a successor must reach, besides the voters
	Handovers handovers       `json:"handovers,omitempty"` // the one that is about to happen
}

// Peers carries health messages; *peer.Client does.
type Peers interface {
	Health(ctx context.Context, dept exchange.Dept, message []byte) ([]byte, error)
}

// Query returns the report of a member's active host, or of this department's other host.
func Query(ctx context.Context, peers Peers, dept exchange.Dept) (Report, error) {
	return query(ctx, peers, dept, request{})
}

func query(ctx context.Context, peers Peers, dept exchange.Dept, req request) (Report, error) {
	message, err := json.Marshal(req)
	if err != nil {
		return Report{}, err
	}
	response, err := peers.Health(ctx, dept, message)
	if err != nil {
		return Report{}, err
	}
	var r Report
	if err := json.Unmarshal(response, &r); err != nil {
		return Report{}, fmt.Errorf("decode the health report of %s: %w", dept, err)
	}
	r.Fault = r.Fault.known()
	r.Suspected = r.Suspected.known()
	if !r.Leader.Valid() {
		r.Leader = ""
	}
	return r, nil
}

// known keeps another node's text out of messages and metric labels. A later release's fault counts as Stalled.
func (f Fault) known() Fault {
	if f == "" || slices.Contains(Faults(), f) {
		return f
	}
	return Stalled
}
