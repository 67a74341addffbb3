// Package demodata declares the demo's departments and their catalogues.
//
// It is a fixture without wiring. It imports no domain and, unlike package demo, not the node, so tests of lower layers
// can use it without compiling the node again.
package demodata
