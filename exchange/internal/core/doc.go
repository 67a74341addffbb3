// Package core is the base of the other domains.
//
// It owns the department's access to the ledger (local), local records (records, lifecycle), background work (jobs,
// priority, agreed), the callers' shares (fair), events and webhooks (event), and audited reads (viewlog, audit).
//
// It also has the formats that need no node: the inputs of a decision (decision), certified materials (material), the
// documents that are signed offline (governance, impact), identifiers (normalize), OFD documents and their seals (ofd,
// seal), and the messages of endpoints (endpoint, template). The remaining packages are small utilities.
//
// It may import no other domain. assemble.NewCore wires it into a node.
package core
