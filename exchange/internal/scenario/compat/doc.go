// Package compat tests this tree against the releases. It checks three things:
//
//   - What any release stored opens whole, and its unfinished work continues.
//   - The interfaces of the last release still work, unless the changelog announces the break.
//   - A network of the last release upgrades one node at a time under load.
//
// The tests have the build tag compat. Run them with make compat, which takes the releases from the git history.
package compat
