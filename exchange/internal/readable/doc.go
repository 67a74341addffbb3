// Package readable is the domain of readable copies, which carry a visible annotation.
//
// It makes and verifies these copies, which the recipient's node signs, and owns the marking of PDF and OFD pages
// (stamp).
//
// It may import these domains: core. It is the only one that may import the broker. assemble.NewReadable wires it into
// a node.
package readable
