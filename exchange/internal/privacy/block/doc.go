// Package block lets a register of relationships stop one person from acting for another.
//
// Everything that decides is on the ledger, so no recovery of a node can lose a block or undo its lifting. The facts
// are set once, under tags that need the register's one master key that is never rotated. A block has a fact of its
// own, a link in the list of each pair of identifiers, of each identifier of its subject and of all blocks, and at last
// a lifting. Other members can read none of that, and ask the register.
package block
