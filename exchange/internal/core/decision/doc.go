// Package decision reads the inputs of a decision: the signed request, and the facts that the ledger has about it, in
// the form that package policy evaluates.
//
// A node reads them to decide, and whoever checks a past decision reads them again,
// from the versions that stood then. So it has no keys, keeps nothing, and knows no
// other ledger than the View in hand.
package decision
