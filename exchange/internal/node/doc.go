// Package node assembles one running node from a Config and takes it apart again. A node is a value: tests and the
// demo hold several.
//
// This package owns start-up, the listeners and health. Package assemble wires the domains of
// exchange/internal into it, and the other packages under internal open its resources, replicate, publish, search and
// repair.
package node
