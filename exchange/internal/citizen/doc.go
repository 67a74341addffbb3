// Package citizen is the domain of the citizen portal and the public site.
//
// It owns the portal's pages (portal), logins and calls to all members (inquiry), a person's accesses (accesslist) and
// records (holdings), complaints (complaint), the disclosure register (disclosure) and the public site (public). This
// package declares the types that they share.
//
// It may import these domains: core, supply, privacy, casework. assemble.NewCitizen wires it into a node.
package citizen
