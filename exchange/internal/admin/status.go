package admin

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/ledger"
)

// ClusterStatus is the cluster as one node sees it.
type ClusterStatus struct {
	Department exchange.Dept `json:"department"`
	Origin     string        `json:"origin"` // of the ledger
	Ready      bool          `json:"ready"`
	Problems   []string      `json:"problems,omitempty"` // why the node is not ready
	Leader     exchange.Dept `json:"leader"`             // empty if the node knows none
	Term       uint64        `json:"term"`
	Entries    uint64        `json:"entries"`
	Cosigned   uint64        `json:"cosigned"` // entries under the newest checkpoint
	// ProblemKeys holds the translatable form of each problem that is not a fixed text, by its index in Problems.
	ProblemKeys map[int]*exchange.Message `json:"problemKeys,omitempty"`
	// Fault is this host's own; see MemberStatus. If it keeps the node from reading its state, only Department and the
	// problems are set with it.
	Fault string `json:"fault,omitempty"`

	Voters          int `json:"voters"` // in the Raft configuration
	ReachableVoters int `json:"reachableVoters"`
	Quorum          int `json:"quorum"` // voters needed for a leader

	Witnesses          int `json:"witnesses"`          // members that cosign checkpoints
	AvailableWitnesses int `json:"availableWitnesses"` // those that are reachable, healthy and can sign
	CosignQuorum       int `json:"cosignQuorum"`
	// FailureTolerance is how many more nodes, whichever they are, may fail before exchanges stop. It is negative when
	// they have stopped.
	FailureTolerance int `json:"failureTolerance"`

	Expiries []Expiry `json:"expiries"` // earliest first
	// Quotas has the department's use of each quota. Only an active host reports them.
	Quotas []ledger.Quota `json:"quotas,omitempty"`
	// Limits names the calling systems and holders that are at a limit, or were within about a minute.
	Limits []fair.Reached `json:"limits,omitempty"`

	WebCertificateExpires time.Time      `json:"webCertificateExpires"`
	LastBackup            *time.Time     `json:"lastBackup"` // nil if none is recorded
	Members               []MemberStatus `json:"members"`    // by department, this node included

	// Standby is set on each host of a department that has two. A standby is never Ready; a healthy one has no Problems.
	Standby *PairStatus `json:"standby,omitempty"`
	// ConfigWriteError says why such a host could not store the other's configuration.
	ConfigWriteError string `json:"configWriteError,omitempty"`
	// Syslog is set on an active host that forwards its audit events.
	Syslog *audit.SyslogStatus `json:"syslog,omitempty"`
	// TimestampError says why an active host's last attempt to obtain a time-stamp failed.
	TimestampError string `json:"timestampError,omitempty"`
	// TimestampHost is the authority from which its last attempt has obtained a time-stamp, at TimestampTime.
	TimestampHost string    `json:"timestampHost,omitempty"`
	TimestampTime time.Time `json:"timestampTime,omitzero"`
	// TimestampExpires is when the first certificate of its newest time-stamp expires.
	TimestampExpires time.Time `json:"timestampExpires,omitzero"`
	Custody          Custody   `json:"custody"`
	// KeysInForce are the public keys, in hexadecimal, of the department's certificates on the ledger.
	KeysInForce []string `json:"keysInForce,omitempty"`
	// LogDropped is the number of log lines that were lost since the start, because the log could not be written.
	LogDropped uint64 `json:"logDropped,omitempty"`
}

// Custody says where a node's keys are, as its key agent reports. What is unknown is false.
type Custody struct {
	Agent          bool `json:"agent"`          // the keys are outside the node's process
	SignInDevice   bool `json:"signInDevice"`   // the key of the current signing certificate
	EncInDevice    bool `json:"encInDevice"`    // the key of the current encryption certificate
	MastersWrapped bool `json:"mastersWrapped"` // the keyring file is wrapped by a device
}

// MemberStatus is what a node knows about one member.
type MemberStatus struct {
	Department exchange.Dept `json:"department"`
	Voter      bool          `json:"voter"` // in the Raft configuration
	Raft       string        `json:"raft"`  // the addresses of its active host, as the ledger has them
	Peer       string        `json:"peer"`
	// Vote is set for a voter with two hosts.
	Vote HostVote `json:"vote,omitzero"`
	// CertificateExpires is the earlier expiry of its signing and encryption certificates; zero if they are withdrawn.
	CertificateExpires time.Time `json:"certificateExpires,omitzero"`

	Reachable  bool   `json:"reachable"`
	Error      string `json:"error,omitempty"`      // why it is unreachable
	CannotSign bool   `json:"cannotSign,omitempty"` // its certificate has expired or its key is unavailable
	// ErrorKey is Error in translatable form, if it has one.
	ErrorKey *exchange.Message `json:"errorKey,omitempty"`
	// LookupFailed means that the member is unreachable because this node cannot resolve its host name.
	LookupFailed bool `json:"lookupFailed,omitempty"`

	// Fault says why a running member does not do its work: disk, keys, peer-port, raft-port, stalled, leader-link or
	// clock. Problem describes it, and ProblemKey is Problem in translatable form.
	Fault      string            `json:"fault,omitempty"`
	Problem    string            `json:"problem,omitempty"`
	ProblemKey *exchange.Message `json:"problemKey,omitempty"`

	// The rest is set only for a reachable member.
	Version string  `json:"version,omitempty"`
	Lag     *uint64 `json:"lag,omitempty"` // entries of the longest reachable ledger that it has not verified yet
	Halted  bool    `json:"halted,omitempty"`
}

// Expiry is one thing with an end date that a node depends on.
type Expiry struct {
	Kind    string    `json:"kind"`
	Name    string    `json:"name"` // unique within the kind
	Expires time.Time `json:"expires"`
	Due     bool      `json:"due"`   // it has expired, or will within 30 days
	Renew   string    `json:"renew"` // the commands that renew it
}
