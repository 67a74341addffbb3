// Package console serves the administrators' web pages: searches of the access ledger, flags, reviews, approvals and
// reports. DESIGN.md has its structure and decisions.
package console
