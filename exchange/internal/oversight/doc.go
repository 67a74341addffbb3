// Package oversight is the domain of the security officers' and administrators' work.
//
// It owns misuse flags (detect), reviews of accesses and emergencies (review), approvals (approval), decisions signed
// with a person's key (signing, signer), the offline pages (offline), the log of logins and acts (adminlog), the
// operators' declared ties (staff), the department's items as the console shows them (offer), and the forwarding of
// audit events (syslog).
//
// It may import these domains: core, privacy. assemble.NewOversight wires it into a node.
package oversight
