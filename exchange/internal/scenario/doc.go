// Package scenario tests the domains through the API, against real nodes.
//
// It owns their shared test clusters, and steps that need outside programs (e2etest). It may import any package. No
// program imports it, so it has no wiring.
package scenario
