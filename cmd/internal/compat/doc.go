// Package compat tests this tree against every release.
//
// The tests have the build tag compat. Run them with make compat, which takes the releases from the git history.
package compat
