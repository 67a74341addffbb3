// Package source adapts a department's own systems to the exchange: it gives the
// certified material of one subject to a caller who holds a policy.Permit, which
// only a decision that allowed can make.
//
// There are the built-in Vault, and the department's own systems: a SQL
// Database, an HTTPS Service, and exported CSV files and workbooks.
// DESIGN.md shows what another kind takes.
package source
