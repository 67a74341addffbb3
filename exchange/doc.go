// Package exchange defines the values that all parts of Xinqiao share: departments, subjects, catalogue items, requests,
// responses and legal bases, and the [Error] type that crosses package and network boundaries.
//
// It does no I/O and imports no other Xinqiao package. Zero values grant no access. DESIGN.md describes the protocol.
//
// The package is stable: the changelog announces every change that can break a caller.
package exchange
