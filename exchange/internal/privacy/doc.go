// Package privacy is the domain of legal bases and subjects' rights.
//
// It owns consents and the other legal bases (consent), notices to subjects (notice), corrections and recalls
// (correction), blocked relationships (block), and the recovery of these records after a restore (recovery).
//
// It may import these domains: core, supply. assemble.NewPrivacy wires it into a node.
package privacy
