package admin

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/core/renewal"
)

// Overview asks every member for a report that is signed together with the given challenge.
func Overview() Operation[string, overview.Collected] {
	return declare[overview.Collected]("/overview", SocketUser, param[string]("challenge"))
}

// An Inbox is the whole governance snapshot, with everything else that waits for the sharing authority. Whatever reads
// a snapshot can read it.
type Inbox struct {
	governance.Snapshot
	// Versions is there while a feature is disabled.
	Versions FeatureReport `json:"versions,omitzero"`
	// Renewals are the members' requests for new certificates.
	Renewals [][]byte `json:"renewals,omitempty"`
	// Silent are the members whose nodes did not say whether they have one.
	Silent []exchange.Dept `json:"silent,omitempty"`
}

// FetchInbox returns the sharing authority's inbox.
func FetchInbox() Operation[None, Inbox] { return declare[Inbox]("/inbox", SocketUser, noInput()) }

// Delivered says what a department's node has done with the reply to its renewal request.
type Delivered struct {
	Outcome renewal.Outcome `json:"outcome"`
}

// DeliverRenewal takes the reply to a renewal request to its department.
func DeliverRenewal() Operation[[]byte, Delivered] {
	return declare[Delivered]("/renewals", SocketUser, rawBody(renewal.MaxSize))
}
