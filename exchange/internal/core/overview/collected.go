// Package overview describes the state of every member, from the ledger and from the members' signed reports.
package overview

// Collected is what a node has gathered about all members.
type Collected struct{}
