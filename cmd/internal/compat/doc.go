// Package compat tests this tree against the last release.
//
// The tests have the build tag compat. Run them with make compat, which takes the release from the git history.
package compat
