// Package casefile has a case as one department stores it: the Record, the rules that follow from a record alone, and
// the Store with its index.
//
// It sends no request and no message. Packages casework, joint and counter do that, and share this one; see
// ../DESIGN.md.
package casefile
