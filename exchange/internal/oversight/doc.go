// Package oversight is the domain of the security officers' and administrators' work.
//
// It owns misuse flags (detect), reviews of accesses and emergencies (review), approvals (approval), decisions signed
// with a person's key (signing, signer), and the offline pages (offline).
//
// It may import these domains: core, privacy. assemble.NewOversight wires it into a node.
package oversight
