// Package node assembles one running node from a Config and takes it apart again. A node is a value: tests and the
// demo hold several.
//
// This package owns start-up, the listeners and health. Package assemble wires the domains into it, and the other
// packages below it open its resources, replicate, publish, search and repair.
package node
