// Package simulation drives real nodes with a seeded sequence of actions, and checks what they show against a model.
// It has only tests. Run them with make simulate.
package simulation
